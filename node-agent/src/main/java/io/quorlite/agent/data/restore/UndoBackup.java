package io.quorlite.agent.data.restore;

import io.quorlite.internal.backup.online.PreRestoreData;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.RestoreRoute;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The backup with which an operator can undo the restore of a running cluster. Nodes write it after the restore.
 *
 * @param file the path in the node's data directory; empty unless the node has confirmed that the file exists
 * @param text the sentences for the operator
 */
public record UndoBackup(String file, String text) {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 25;
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * Waits until the node has written the backup. Reports a failure as text, because the restore itself has succeeded.
     */
    public static UndoBackup await(AdminClient node, long revision, Duration limit, ProgressListener progress)
            throws InterruptedException {
        long start = System.nanoTime();
        try {
            while (true) {
                PreRestoreData.Outcome outcome =
                        node.get(RestoreRoute.UNDO + revision, PreRestoreData.Outcome.class, CALL_TIMEOUT);
                long waited = System.nanoTime() - start;
                if (outcome.state() != PreRestoreData.State.SAVING || waited > limit.toNanos()) {
                    return new UndoBackup(outcome.file(), describe(outcome, revision));
                }
                if (waited > QUIET_NANOS) {
                    progress.inProgress("undo", "the node is saving the previous data", 0, 0);
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (AgentException stoppedOrOlder) {
            return new UndoBackup("", unconfirmed(revision));
        }
    }

    private static String describe(PreRestoreData.Outcome outcome, long revision) {
        String saved = "The node saved the previous data as a backup in its data directory: " + outcome.file()
                + ". To undo this restore, restore that file. The last three such backups are kept.";
        return switch (outcome.state()) {
            case SAVING -> unconfirmed(revision);
            case SAVED -> saved;
            case PARTIAL -> saved + " That backup LACKS the corrupt data: " + outcome.problem() + ".";
            case FAILED -> "The node could NOT save the previous data as a backup: " + outcome.problem() + ".";
        };
    }

    private static String unconfirmed(long revision) {
        return "The node has not confirmed a backup of the previous data. You can undo this restore only after db/before-"
                + revision + ".db has appeared in a node's data directory.";
    }
}
