package io.quorlite.agent.node;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SalvageRequest;
import io.quorlite.node.internal.runtime.ClusterReplacedException;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.nio.file.Files;

/**
 * The exit codes and remedies for a node that has stopped on its data. Each text is one line, because {@code start}
 * shows only the log's last line.
 */
public final class StopAdvice {
    private StopAdvice() {}

    /** Returns the operator's next step after corruption, which depends on the size of the cluster. */
    public static CharSequence afterCorruption(DataFolder folder) {
        CharSequence salvage = Advice.of(
                SalvageRequest.ifNeededIn(folder)
                        .map(request -> request.instructions() + ", or outside a container run ")
                        .orElse(""),
                Step.of("recover salvage").in(folder.root()));
        int others = Peers.ofStoppedNode(folder).size();
        if (Peers.isKnownAlone(folder)) {
            return Advice.of("This node is the only member. To keep the intact data and list any loss: ", salvage);
        }
        CharSequence replace = Files.isDirectory(folder.pki())
                ? Advice.of(
                        Step.on("a member", "remove-node", "<name>"),
                        "; ",
                        Step.on("a member", "add-node"),
                        "; then here: ",
                        Step.of("join", "--reset <token>").in(folder.root()))
                : "run 'etcdctl member remove' and 'etcdctl member add', and start it with an empty directory";
        return Advice.of(
                (others == 0
                                ? "This node has lost its list of members"
                                : "The cluster has " + (others + 1) + " members")
                        + ". If the others have a quorum, replace this one: ",
                replace,
                ". If they cannot regain one: ",
                Step.on("an intact member", "recover force-single"),
                ". If no other member is intact: ",
                salvage);
    }

    /** Returns the error for a failure that corrupt files have caused. */
    public static AgentException corruption(DataFolder folder, Exception failure) {
        return new AgentException(
                ErrorKind.CORRUPTION, Advice.of(ErrorTranslator.advice(failure), ". ", afterCorruption(folder)));
    }

    static AgentException replaced(DataFolder folder, ClusterReplacedException failure) {
        return new AgentException(
                ErrorKind.CONFLICT,
                "CLUSTER_OVER",
                Advice.of(
                                "get a token: ",
                                Step.on(failure.successor(), "add-node"),
                                "; then run on this host: ",
                                Step.of("join", "--reset <token>").in(folder.root()))
                        .map(failure::messageWith),
                "");
    }
}
