package io.quorlite.node.internal.setup;

import io.quorlite.node.internal.host.config.DataFolder;
import org.jspecify.annotations.Nullable;

/** The reasons for which a node does not start. Each host adds its own advice, and the agent an exit code. */
public enum StartRefusal implements StartPlan {
    NO_NODE("No node found in DIR."),
    NODE_EXISTS("A node already exists in DIR."),
    ALREADY_MEMBER("The node in DIR is already a member of that cluster."),
    OTHER_DATA("The data in DIR belongs to another cluster than the join token."),
    NO_CLUSTER_CA("The data in DIR has no cluster CA."),
    UNFINISHED_JOIN("The node in DIR has not finished joining its cluster."),
    DATA_LOST("The node in DIR has lost its data (db and raft), and refuses to create an empty cluster."),
    IDENTITY_LOST("The node in DIR has data but no identity file."),
    ETCD_DATA("DIR is an etcd data directory, which Quorlite cannot open: the node would start empty."),
    OF_ETCD_COMMAND("The node in DIR runs as the etcd command, so no other program can start or replace it."),
    OF_APPLICATION("The node in DIR runs inside an application, so this command cannot manage its process."),
    BACKUP_EXISTS("Refused: this node would found an empty cluster, but its target holds a continuous backup:"),
    BACKUP_UNREADABLE("Cannot found a cluster, because the backup target may hold its data:"),
    PEERS_RUN(
            "The node in DIR has no data, and refuses to create a second cluster. A member of a running cluster connects to its peer port from"),
    NO_QUORUM("The member in DIR must be replaced, but no quorum of the other members could do so:"),
    REJOIN_FAILED("This node cannot join its cluster again:");

    private final String text;

    StartRefusal(String text) {
        this.text = text;
    }

    public StartRefusedException in(DataFolder folder) {
        return in(folder, "", null);
    }

    /** Returns the error with a detail after its text. */
    public StartRefusedException in(DataFolder folder, String detail, @Nullable Exception cause) {
        return new StartRefusedException(
                this, folder, (text.replace("DIR", folder.root().toString()) + " " + detail).strip(), cause);
    }
}
