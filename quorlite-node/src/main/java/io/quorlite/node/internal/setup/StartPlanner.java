package io.quorlite.node.internal.setup;

import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.host.config.NodeLauncher;

/**
 * The one decision of what an entry point does with a data directory. A directory with any trace of a member never
 * founds an empty cluster. Does no I/O.
 */
final class StartPlanner {
    private StartPlanner() {}

    /**
     * Plans the next step.
     *
     * @param tokenCluster the cluster ID in the caller's join token, or 0 if unknown
     */
    static StartPlan plan(DirectorySurvey directory, StartIntent intent, long tokenCluster) {
        PendingStep pending = directory.pending();
        if (pending != null) {
            return pending;
        }
        StartPlan plan = ofState(directory, intent, tokenCluster);
        if (intent == StartIntent.RESET || directory.launcher() == intent.launcher()) {
            return plan;
        }
        return switch (directory.launcher()) {
            case AGENT -> plan;
            case APPLICATION ->
                plan instanceof StartRefusal || intent == StartIntent.RESTORE || plan == StartAction.REPLACE
                        ? plan
                        : StartRefusal.OF_APPLICATION;
            case ETCD_COMMAND ->
                directory.state() instanceof DirectoryState.Lost lost ? refusal(lost) : StartRefusal.OF_ETCD_COMMAND;
        };
    }

    private static StartPlan ofState(DirectorySurvey directory, StartIntent intent, long tokenCluster) {
        DirectoryState state = directory.state();
        if (state instanceof DirectoryState.OfEtcd
                && intent.launcher() != NodeLauncher.ETCD_COMMAND
                && intent != StartIntent.RESET
                && intent != StartIntent.RESTORE) {
            return StartRefusal.ETCD_DATA;
        }
        return switch (intent) {
            case RESET -> directory.hasNode() ? StartAction.REPLACE : StartAction.NOTHING;
            case RESTORE -> directory.hasNode() ? StartAction.REPLACE : StartAction.RESTORE;
            case JOIN_RESET -> directory.hasNode() ? StartAction.REPLACE : StartAction.JOIN;
            case START -> directory.hasNode() ? StartAction.LAUNCH : StartRefusal.NO_NODE;
            case JOIN -> ofJoinCommand(directory, tokenCluster);
            case INIT -> directory.configured() ? StartRefusal.NODE_EXISTS : ofStartingNode(directory, intent, 0);
            case RUN_SECURED -> directory.configured() ? ofStartingNode(directory, intent, 0) : StartRefusal.NO_NODE;
            default -> ofStartingNode(directory, intent, tokenCluster);
        };
    }

    private static StartPlan ofJoinCommand(DirectorySurvey directory, long tokenCluster) {
        if (!directory.hasNode() || directory.isJoining()) {
            return StartAction.JOIN;
        }
        boolean member = directory.configured()
                && directory.state() instanceof DirectoryState.Stored stored
                && !stored.removed()
                && stored.clusterId().equals(LeafIdentity.hex(tokenCluster));
        return member ? StartRefusal.ALREADY_MEMBER : StartRefusal.OTHER_DATA;
    }

    private static StartPlan ofStartingNode(DirectorySurvey directory, StartIntent intent, long tokenCluster) {
        DirectoryState state = directory.state();
        if (state instanceof DirectoryState.Stored stored) {
            return tokenCluster != 0 && !stored.clusterId().equals(LeafIdentity.hex(tokenCluster))
                    ? StartRefusal.OTHER_DATA
                    : ofStored(directory.configured(), intent);
        }
        if (state instanceof DirectoryState.Lost lost) {
            return ofLost(lost, intent);
        }
        if (state instanceof DirectoryState.Joining joining) {
            return ofJoining(joining, intent);
        }
        if (state instanceof DirectoryState.Rejoining) {
            return intent.runsSecured() ? StartAction.REJOIN : StartRefusal.UNFINISHED_JOIN;
        }
        return switch (intent) {
            case INIT, RUN_ALONE, RUN_SECURED, EMBEDDED_INIT -> StartAction.FOUND;
            case EMBEDDED_JOIN, ETCD_EXISTING -> StartAction.JOIN;
            case RUN_STATIC, EMBEDDED_REPLICA, ETCD_NEW, ETCD_REPLICA -> StartAction.JOIN_OR_FOUND;
            default -> StartRefusal.NO_NODE;
        };
    }

    private static StartPlan ofStored(boolean configured, StartIntent intent) {
        if (configured) {
            return StartAction.OPEN;
        }
        if (intent == StartIntent.INIT || intent == StartIntent.EMBEDDED_INIT) {
            return StartAction.ADOPT;
        }
        return intent.runsSecured() ? StartRefusal.NO_CLUSTER_CA : StartAction.OPEN;
    }

    private static StartPlan ofJoining(DirectoryState.Joining joining, StartIntent intent) {
        if (intent == StartIntent.EMBEDDED_REPLICA) {
            return StartAction.JOIN_OR_RESTORE; // the leader rolls back the earlier join
        }
        if (joining.admitted() && intent.runsSecured()) {
            return StartAction.OPEN;
        }
        return intent == StartIntent.EMBEDDED_JOIN ? StartAction.JOIN : StartRefusal.UNFINISHED_JOIN;
    }

    private static StartPlan ofLost(DirectoryState.Lost lost, StartIntent intent) {
        StartPlan otherwise =
                intent.runsSecured() && lost.hadPeers() && !lost.removed() ? StartAction.REJOIN : refusal(lost);
        if (lost.remains()) {
            return otherwise;
        }
        boolean clusterMayRun = lost.hadPeers() || lost.removed();
        return switch (intent) {
            case EMBEDDED_REPLICA, ETCD_REPLICA -> StartAction.JOIN_OR_RESTORE;
            case ETCD_EXISTING -> StartAction.JOIN;
            case ETCD_NEW -> clusterMayRun ? StartAction.JOIN : StartAction.JOIN_OR_RESTORE;
            case RUN_ALONE -> clusterMayRun ? otherwise : StartAction.RESTORE;
            default -> otherwise;
        };
    }

    private static StartRefusal refusal(DirectoryState.Lost lost) {
        return lost.remains() ? StartRefusal.IDENTITY_LOST : StartRefusal.DATA_LOST;
    }
}
