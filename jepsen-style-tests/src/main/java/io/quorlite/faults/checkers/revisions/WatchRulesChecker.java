package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.checkers.Checker;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.Watch;

/**
 * A check of every watch against the revision log that is reconstructed from the history. It verifies the nine watch
 * guarantees of etcd's robustness tests: filter, ordered, unique, atomic, bookmarkable, reliable, resumable, isCreate
 * and prevKv. A tenth rule, protocol, covers the order of messages. Watches that are still open at the end of the run
 * must have delivered all events from before the final reads.
 */
public final class WatchRulesChecker implements Checker {
    @Override
    public String name() {
        return "watch-rules";
    }

    @Override
    public Verdict check(History history) {
        Findings findings = new Findings(name());
        Replay replay = new Replay(history, new Findings("revisions")); // RevisionReplayChecker reports these findings
        long completeTo = Math.min(replay.log().knownTo(), settledRevision(history, replay.time()));
        for (Watch watch : history.watches()) {
            new SingleWatchRules(watch, replay.log(), replay.compactions(), findings)
                    .check(watch.isOpen() ? completeTo : 0);
        }
        if (history.watches().stream().allMatch(watch -> watch.events().isEmpty())) {
            findings.undecided("no watch reported any event");
        }
        return findings.verdict(history.watches().size() + " watches checked against revisions 1 to "
                + replay.log().knownTo());
    }

    /**
     * Returns the revision up to which open watches must have delivered all events: the last revision observed before
     * the run's final reads. Returns 0 if the run did not reach the phase in which all watches have caught up. Later
     * revisions are not required, because an expiring lease can still create one after the run has stopped waiting for
     * the watches.
     */
    private static long settledRevision(History history, RevisionTimeline time) {
        int settled = phaseBefore(history, history.lines().size(), HistoryLine.Phase.SETTLED);
        if (settled < 0) {
            return 0;
        }
        int reads = phaseBefore(history, settled, HistoryLine.Phase.FINAL_READS);
        return time.seenBefore(reads < 0 ? settled : reads);
    }

    /** Returns the index of the last history line before {@code end} that starts the run phase {@code name}, or -1. */
    private static int phaseBefore(History history, int end, String name) {
        int index = end - 1;
        while (index >= 0
                && !(history.lines().get(index) instanceof HistoryLine.Phase phase
                        && phase.name().equals(name))) {
            index--;
        }
        return index;
    }
}
