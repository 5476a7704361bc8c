package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.checkers.Checker;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.History;

/**
 * A check of every call against the store's revisions, in nearly linear time. It verifies that:
 *
 * <ul>
 *   <li>revisions are consecutive, and each has one writer;
 *   <li>an acknowledged write appears with exactly its effect, a failed write never, and a write of unknown outcome at
 *       most once;
 *   <li>reads match the replayed key space at their revision;
 *   <li>revisions respect real-time order.
 * </ul>
 *
 * <p>The store must start empty, and a watch on all keys must cover every revision from 1 to the last.
 */
public final class RevisionReplayChecker implements Checker {
    @Override
    public String name() {
        return "revisions";
    }

    @Override
    public Verdict check(History history) {
        Findings findings = new Findings(name());
        Replay replay = new Replay(history, findings);
        if (replay.log().knownTo() == RevisionLog.FIRST) {
            findings.undecided("no watch on all keys reported any write");
        }
        return findings.verdict(history.storeOperations().count() + " calls checked against revisions 1 to "
                + replay.log().knownTo());
    }
}
