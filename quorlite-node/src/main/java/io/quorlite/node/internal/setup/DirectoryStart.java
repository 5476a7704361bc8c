package io.quorlite.node.internal.setup;

import io.quorlite.internal.storage.directory.DirectoryLock;
import io.quorlite.internal.storage.directory.StorePresence;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.host.config.NodeLauncher;
import java.io.IOException;

/**
 * The entry points' access to {@link StartPlanner}: inspects a directory, finishes interrupted operations and returns
 * the action. Stateless.
 */
public final class DirectoryStart {
    private DirectoryStart() {}

    /**
     * Finishes all interrupted operations. Call it before reading the configuration, which such an operation may
     * replace.
     */
    public static DirectorySurvey settle(DataFolder folder) throws IOException {
        folder.requireAccess();
        for (PendingStep step = PendingStep.in(folder); step != null; step = PendingStep.in(folder)) {
            step.run(folder);
        }
        return DirectorySurvey.of(folder);
    }

    /** Does the same as {@link #prepare(DataFolder, StartIntent, long)} for a caller without a join token. */
    public static StartAction prepare(DataFolder folder, StartIntent intent) throws IOException {
        return prepare(folder, intent, 0);
    }

    /**
     * Finishes all interrupted operations, and returns the caller's action.
     *
     * @param tokenCluster the cluster ID in the caller's join token, or 0 if unknown
     * @throws StartRefusedException if the caller must not use the directory
     */
    public static StartAction prepare(DataFolder folder, StartIntent intent, long tokenCluster) throws IOException {
        folder.requireAccess();
        StartPlan plan = StartPlanner.plan(DirectorySurvey.of(folder), intent, tokenCluster);
        if (plan instanceof PendingStep step) {
            step.run(folder);
            return prepare(folder, intent, tokenCluster);
        }
        return action(folder, plan);
    }

    /** Plans for a dry run: changes nothing, and ignores interrupted operations. */
    public static StartAction preview(DataFolder folder, StartIntent intent, long tokenCluster) throws IOException {
        folder.requireAccess();
        DirectorySurvey now = DirectorySurvey.of(folder);
        return action(
                folder,
                StartPlanner.plan(
                        new DirectorySurvey(now.state(), now.launcher(), now.configured(), null),
                        intent,
                        tokenCluster));
    }

    private static StartAction action(DataFolder folder, StartPlan plan) {
        if (plan instanceof StartRefusal refusal) {
            throw refusal.in(folder);
        }
        return (StartAction) plan;
    }

    /** Throws unless the agent manages the node's process. */
    public static void requireAgent(DataFolder folder) {
        NodeLauncher launcher = NodeLauncher.of(folder);
        if (launcher != NodeLauncher.AGENT) {
            throw (launcher == NodeLauncher.APPLICATION ? StartRefusal.OF_APPLICATION : StartRefusal.OF_ETCD_COMMAND)
                    .in(folder);
        }
    }

    /** Moves the files of a member aside, if there is one, so that a new member can start on the node. */
    public static void retireMember(DataFolder folder, String reason) throws IOException {
        if (StorePresence.in(folder.root()) != StorePresence.NONE) {
            try (DirectoryLock lock = DirectoryLock.take(folder.root())) {
                Loggers.getLogger(DirectoryStart.class)
                        .warn(
                                "{}, so a new one starts; its data was moved to {}",
                                reason,
                                InPlaceMove.moveNodeAside(folder.root()));
            }
        }
    }
}
