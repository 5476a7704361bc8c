package io.quorlite.agent.node;

import io.quorlite.internal.support.Suggestion;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SalvageRequest;
import io.quorlite.node.internal.runtime.ClusterReplacedException;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.error.ExitCode;
import java.nio.file.Files;

/**
 * The exit codes and remedies for a node that has stopped on its data. Each text is one line, because {@code start}
 * shows only the log's last line.
 */
public final class StopAdvice {
    private StopAdvice() {}

    /** Returns the operator's next step after corruption, which depends on the size of the cluster. */
    public static String afterCorruption(DataFolder folder) {
        String directory = Suggestion.dataDir(folder.root());
        String salvage = SalvageRequest.ifNeededIn(folder)
                        .map(request -> request.instructions() + ", or outside a container run ")
                        .orElse("")
                + "node-agent recover salvage" + directory;
        int others = Peers.ofStoppedNode(folder).size();
        if (Peers.isKnownAlone(folder)) {
            return "This node is the only member. To keep the intact data and list any loss: " + salvage;
        }
        String replace = Files.isDirectory(folder.pki())
                ? Suggestion.on("a member", "remove-node <name>") + "; " + Suggestion.on("a member", "add-node")
                        + "; then here: node-agent join --reset <token>" + directory
                : "run 'etcdctl member remove' and 'etcdctl member add', and start it with an empty directory";
        return (others == 0 ? "This node has lost its list of members" : "The cluster has " + (others + 1) + " members")
                + ". If the others have a quorum, replace this one: " + replace
                + ". If they cannot regain one: " + Suggestion.on("an intact member", "recover force-single")
                + ". If no other member is intact: " + salvage;
    }

    /** Returns the error for a failure that corrupt files have caused. */
    public static AgentException corruption(DataFolder folder, Exception failure) {
        return new AgentException(
                ExitCode.CORRUPTION, ErrorTranslator.describe(failure) + ". " + afterCorruption(folder));
    }

    static AgentException replaced(DataFolder folder, ClusterReplacedException failure) {
        return new AgentException(
                ExitCode.CONFLICT,
                "CLUSTER_OVER",
                failure.messageWith("get a token: " + Suggestion.on(failure.successor(), "add-node")
                        + "; then run on this host: node-agent join --reset <token>"
                        + Suggestion.dataDir(folder.root())),
                "");
    }
}
