package io.quorlite.node.internal.runtime;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if {@code recover force-single} on another member has replaced this node's cluster. */
public final class ClusterReplacedException extends IOException {
    private static final long serialVersionUID = 1;

    private final String problem;
    private final String alternative;
    private final String successor;

    ClusterReplacedException(String clusterId, SplitBrainCheck.Successor successor, Path marker) {
        this(
                "Cluster " + clusterId + " was replaced: 'recover force-single' turned " + successor.name()
                        + " (" + successor.address() + ") into the new cluster " + successor.clusterId()
                        + ". This node will not run with the old cluster's data, which is left unchanged. To join the new cluster, ",
                ". To keep the old cluster instead, stop " + successor.name() + " permanently and delete " + marker,
                successor.name());
    }

    private ClusterReplacedException(String problem, String alternative, String successor) {
        super(problem + "move the directory aside, and start as a new member" + alternative);
        this.problem = problem;
        this.alternative = alternative;
        this.successor = successor;
    }

    /** Returns the message with a host's own steps for joining the new cluster. */
    public String messageWith(String joinSteps) {
        return problem + joinSteps + alternative;
    }

    /** Returns the name of the member that has formed the new cluster. */
    public String successor() {
        return successor;
    }
}
