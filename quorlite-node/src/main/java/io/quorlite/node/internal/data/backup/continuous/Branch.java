package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A listed timeline, which knows whether it has replaced the older ones. Restores, drills, listings and pruning all
 * take that decision from here.
 *
 * @param last the base backup or segment with the newest log entry; null if the timeline has no base backup
 * @param outlivedBy see {@link BackupTimeline#outlivedBy}
 */
record Branch(
        BackupTimeline timeline,
        List<ChainLink> bases,
        @Nullable ChainLink last,
        List<Integer> outlivedBy) {
    /** Lists the timelines that exist, oldest first. */
    static List<Branch> allIn(BackupTarget target) throws IOException {
        List<Branch> all = new ArrayList<>();
        for (BackupTimeline timeline : BackupTimeline.allIn(target)) {
            List<ChainLink> bases = timeline.bases();
            if (!bases.isEmpty()) {
                ChainLink last = timeline.chainsFrom(bases, bases.get(bases.size() - 1), Long.MAX_VALUE)
                        .last();
                all.add(new Branch(timeline, bases, last, all.isEmpty() ? List.of() : timeline.outlivedBy()));
            } else if (timeline.exists()) {
                all.add(new Branch(timeline, bases, null, List.of()));
            }
        }
        return all;
    }

    int number() {
        return timeline.number();
    }

    /** Returns the evidence that {@code older} continued beside this timeline, or null if there is none. */
    @Nullable String rivalry(Branch older) {
        if (older.number() >= number() || older.last == null || last == null) {
            return null;
        }
        String after = " after timeline " + number() + " began";
        if (older.last.millis() > bases.get(0).millis()) {
            return "timeline " + older.number() + " has a change at " + RecoveryTime.format(older.last.millis()) + ","
                    + after;
        }
        return outlivedBy.contains(older.number())
                ? "the cluster of timeline " + older.number() + " was still running" + after
                : null;
    }

    /** Returns the evidence that one of {@code all} continued beside this timeline, or null if there is none. */
    @Nullable String rivalry(List<Branch> all) {
        return all.stream()
                .map(this::rivalry)
                .filter(Objects::nonNull)
                .reduce((older, newer) -> newer)
                .orElse(null);
    }
}
