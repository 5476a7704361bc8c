package io.quorlite.node.internal.runtime;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if {@code recover force-single} on another member has replaced this node's cluster. */
public final class ClusterReplacedException extends IOException {
    private static final long serialVersionUID = 1;

    private final String successor;

    ClusterReplacedException(String clusterId, SplitBrainCheck.Successor successor, Path marker) {
        super("Cluster " + clusterId + " was replaced: 'recover force-single' turned " + successor.name()
                + " (" + successor.address() + ") into the new cluster " + successor.clusterId()
                + ". This node will not run with the old cluster's data, which is left unchanged. To keep the old cluster, stop "
                + successor.name() + " permanently and delete " + marker
                + "; otherwise join the new cluster with an empty directory");
        this.successor = successor.name();
    }

    /** Returns the name of the member that has formed the new cluster. */
    public String successor() {
        return successor;
    }
}
