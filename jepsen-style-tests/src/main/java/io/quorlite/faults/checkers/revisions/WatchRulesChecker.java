package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.checkers.Checker;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.Watch;

/**
 * A check of every watch against the replayed log. It verifies the nine watch guarantees of etcd's robustness tests:
 * filter, ordered, unique, atomic, bookmarkable, reliable, resumable, isCreate and prevKv. A tenth rule, protocol,
 * covers the order of messages. Watches that are open when the run has settled must have delivered all earlier events.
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
            findings.undecided("no watch told of any event");
        }
        return findings.verdict(history.watches().size() + " watches against revisions 1 to "
                + replay.log().knownTo());
    }

    /**
     * Returns the last revision observed before the final reads, or 0 if the run never settled. Later revisions are
     * excluded: a lease may still expire after the run has stopped waiting for the watches.
     */
    private static long settledRevision(History history, RevisionTimeline time) {
        int settled = phaseBefore(history, history.lines().size(), HistoryLine.Phase.SETTLED);
        if (settled < 0) {
            return 0;
        }
        int reads = phaseBefore(history, settled, HistoryLine.Phase.FINAL_READS);
        return time.seenBefore(reads < 0 ? settled : reads);
    }

    /** Returns the index of the last line before {@code end} that starts the named phase, or -1. */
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
