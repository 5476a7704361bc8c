package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.RecordedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The events of every revision, merged from the watches on all keys, and the state of the keys after each revision.
 * Covers revision 1, the empty store, up to {@link #knownTo}. Immutable.
 */
final class RevisionLog {
    /** The revision of an empty store, which has no events. */
    static final long FIRST = 1;

    /** The events of each revision, without previous values, indexed by {@code revision - FIRST}. */
    private final List<List<RecordedEvent>> events;
    /** The key space at each revision, indexed by {@code revision - FIRST}. */
    private final List<KeyTree> states;
    /**
     * For each revision, the index of the history line at which a watch first reported it. Indexed by {@code revision -
     * FIRST}.
     */
    private final List<Integer> firstReportedLines;

    private RevisionLog(List<List<RecordedEvent>> events, List<KeyTree> states, List<Integer> firstReportedLines) {
        this.events = events;
        this.states = states;
        this.firstReportedLines = firstReportedLines;
    }

    /**
     * Builds the revision log from the history's watches on all keys, and adds a finding for each inconsistency between
     * them.
     */
    static RevisionLog of(History history, Findings findings) {
        List<LogSource> sources = LogSource.in(history);
        NavigableMap<Long, LogSource.ReportedRevision> merged = merged(sources, findings);
        List<List<RecordedEvent>> events = new ArrayList<>(List.of(List.of()));
        List<KeyTree> states = new ArrayList<>(List.of(KeyTree.EMPTY));
        List<Integer> shown = new ArrayList<>(List.of(0));
        long known = sources.stream()
                // a watch on a future revision that received nothing covers no revision
                .filter(source -> source.to() >= source.from())
                .mapToLong(LogSource::to)
                .max()
                .orElse(FIRST);
        for (long revision = FIRST + 1; revision <= known; revision++) {
            LogSource.ReportedRevision at = merged.get(revision);
            if (at == null) {
                reportMissing(revision, sources, findings);
                break; // later revisions cannot be replayed
            }
            KeyTree before = states.get(states.size() - 1);
            EventRules.check(revision, at.events(), before, findings);
            events.add(at.events());
            states.add(after(before, at.events()));
            shown.add(at.index());
        }
        return new RevisionLog(events, states, shown);
    }

    long knownTo() {
        return FIRST + events.size() - 1;
    }

    boolean knows(long revision) {
        return revision >= FIRST && revision <= knownTo();
    }

    List<RecordedEvent> events(long revision) {
        return events.get(Math.toIntExact(revision - FIRST));
    }

    KeyTree state(long revision) {
        return states.get(Math.toIntExact(revision - FIRST));
    }

    /** Returns the history line at which a watch first received the revision's events. */
    int firstReportedAt(long revision) {
        return firstReportedLines.get(Math.toIntExact(revision - FIRST));
    }

    private static NavigableMap<Long, LogSource.ReportedRevision> merged(List<LogSource> sources, Findings findings) {
        NavigableMap<Long, LogSource.ReportedRevision> merged = new TreeMap<>();
        for (LogSource source : sources) {
            source.revisions().forEach((revision, reported) -> {
                LogSource.ReportedRevision other = merged.get(revision);
                if (other != null && !other.events().equals(reported.events())) {
                    findings.add("watches disagree on revision " + revision + ": " + source.watch() + " reported "
                            + reported.events() + ", but another watch reported " + other.events());
                }
                if (other == null || reported.index() < other.index()) {
                    merged.put(revision, reported);
                }
            });
        }
        for (LogSource source : sources) {
            for (long revision : merged.subMap(source.from(), true, Math.max(source.from(), source.to()), true)
                    .keySet()) {
                if (revision <= source.to() && !source.revisions().containsKey(revision)) {
                    findings.add(source.watch() + " skipped revision " + revision + ", which another watch reported");
                }
            }
        }
        return merged;
    }

    private static void reportMissing(long revision, List<LogSource> sources, Findings findings) {
        sources.stream()
                .filter(source -> source.from() <= revision && source.to() >= revision)
                .findFirst()
                .ifPresentOrElse(
                        source -> findings.add("revision " + revision + " is missing: " + source.watch()
                                + " covers all keys up to revision " + source.to() + ", but reported no events for it"),
                        () -> findings.undecided("no watch on all keys covers revision " + revision));
    }

    private static KeyTree after(KeyTree before, List<RecordedEvent> events) {
        KeyTree state = before;
        for (RecordedEvent event : events) {
            state = event.isDelete() ? state.without(event.key()) : state.with(event.kv());
        }
        return state;
    }
}
