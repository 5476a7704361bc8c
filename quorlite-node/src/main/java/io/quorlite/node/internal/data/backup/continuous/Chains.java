package io.quorlite.node.internal.data.backup.continuous;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A set of base backups and log segments of one timeline, from which it computes chains: a base backup and the segments
 * that follow it without a gap. Uses only the objects' names, not their content. Immutable.
 */
final class Chains {
    private final List<ChainLink> bases;
    private final List<ChainLink> segments; // sorted by first log index; for equal indexes, longest first

    Chains(List<ChainLink> links) {
        bases = links.stream()
                .filter(ChainLink::isBase)
                .sorted(Comparator.comparingLong(ChainLink::lastIndex))
                .toList();
        segments = links.stream()
                .filter(link -> !link.isBase())
                .sorted(Comparator.comparingLong(ChainLink::firstIndex).thenComparingLong(link -> -link.lastIndex()))
                .toList();
    }

    /** A range of time without a gap, from a base backup to the last segment or base backup that can be reached. */
    record Span(ChainLink first, ChainLink last) {}

    /** Returns the base backups, oldest first. */
    List<ChainLink> bases() {
        return bases;
    }

    /** Returns the log index of the newest base backup, or 0 if there is none. */
    long newestBaseIndex() {
        return bases.isEmpty() ? 0 : bases.get(bases.size() - 1).lastIndex();
    }

    /** Returns a copy without the base backups and segments in {@code links}. */
    Chains without(List<ChainLink> links) {
        Set<ChainLink> gone = Set.copyOf(links);
        return new Chains(Stream.concat(bases.stream(), segments.stream())
                .filter(link -> !gone.contains(link))
                .toList());
    }

    /** Returns the segments that continue after the log entry {@code index}, in order, up to the first gap. */
    List<ChainLink> segmentsAfter(long index) {
        List<ChainLink> chain = new ArrayList<>();
        long reached = index;
        for (ChainLink segment : segments) {
            if (segment.firstIndex() > reached + 1) {
                break;
            }
            if (segment.lastIndex() > reached) {
                chain.add(segment);
                reached = segment.lastIndex();
            }
        }
        return chain;
    }

    /** Returns the last log entry that any base backup or segment has, or 0 if there is none. */
    long lastIndex() {
        return Stream.concat(bases.stream(), segments.stream())
                .mapToLong(ChainLink::lastIndex)
                .max()
                .orElse(0);
    }

    /** Returns the ranges of time that can be restored, oldest first. */
    List<Span> spans() {
        List<Span> spans = new ArrayList<>();
        long reached = -1;
        for (ChainLink base : bases) {
            if (base.lastIndex() > reached) {
                List<ChainLink> chain = segmentsAfter(base.lastIndex());
                ChainLink last = chain.isEmpty() ? base : chain.get(chain.size() - 1);
                spans.add(new Span(base, last));
                reached = last.lastIndex();
            }
        }
        return spans;
    }

    /** Two segments with a common log index. */
    record Overlap(ChainLink one, ChainLink other) {}

    /**
     * Returns the overlaps in which a segment ends after the entry {@code index}. They come from a change of the
     * uploader, or from a second cluster.
     */
    List<Overlap> overlapsAfter(long index) {
        List<Overlap> overlaps = new ArrayList<>();
        ChainLink furthest = null;
        for (ChainLink segment : segments) {
            if (furthest != null
                    && segment.firstIndex() <= furthest.lastIndex()
                    && Math.max(furthest.lastIndex(), segment.lastIndex()) > index) {
                overlaps.add(new Overlap(furthest, segment));
            }
            furthest = furthest == null || segment.lastIndex() > furthest.lastIndex() ? segment : furthest;
        }
        return overlaps;
    }

    /** Returns the segments, by their first entry. */
    List<ChainLink> segments() {
        return segments;
    }

    /** Returns the object with the newest log entry, or null if there is none. */
    @Nullable ChainLink last() {
        return Stream.concat(segments.stream(), bases.stream())
                .max(Comparator.comparingLong(ChainLink::lastIndex))
                .orElse(null);
    }
}
