package io.quorlite.node.internal.embedded;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SalvageRequest;
import io.quorlite.node.internal.runtime.CorruptNodeException;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.setup.StartRefusedException;
import java.io.IOException;
import java.nio.file.Path;

/** The remedies for a refused start, in the terms of an embedding application. Stateless. */
public final class EmbeddedAdvice {
    private static final String REPLACE =
            "remove this member from its cluster, empty the directory, and start with a new join token or as a replica. ";

    private EmbeddedAdvice() {}

    /** Words the steps for the application's operator, whose commands must name the node's directory. */
    public static String worded(CharSequence message, DataFolder folder) {
        return Advice.of(message)
                .worded(step -> (step.isForReporter() ? step.in(folder.root()) : step).line("quorlite", ""));
    }

    public static IOException explain(StartRefusedException refusal) {
        return new IOException(
                refusal.getMessage() + "\n" + worded(remedy(refusal), refusal.folder()), refusal.getCause());
    }

    static IOException explain(DataFolder folder, CorruptNodeException failure) {
        CharSequence salvage = Advice.of(
                SalvageRequest.ifNeededIn(folder)
                        .map(request -> request.instructions() + ", or run ")
                        .orElse(""),
                Step.of("recover salvage"));
        CharSequence before = Peers.isKnownAlone(folder)
                ? "This node is the only member. To keep the intact data and list any loss: "
                : Advice.of(
                        "If the other members have a quorum, " + REPLACE + "If they cannot regain one: ",
                        Step.on("an intact member", "recover force-single"),
                        ". If no other member is intact: ");
        return new IOException(failure.getMessage() + "\n" + worded(Advice.of(before, salvage), folder), failure);
    }

    private static CharSequence remedy(StartRefusedException refusal) {
        CharSequence restore = Advice.of("To bring the cluster back: ", Step.of("restore", "--no-start BACKUP"), ". ");

        return switch (refusal.reason()) {
            case NO_NODE, UNFINISHED_JOIN -> "Call join(token), or init() with an empty directory for a new cluster.";
            case OTHER_DATA -> Advice.of("Omit the token to keep the data, or move the data aside: ", Step.of("reset"));
            case NO_CLUSTER_CA ->
                "To keep the data, remove all other members from its cluster, and start this node with init().";
            case DATA_LOST, IDENTITY_LOST ->
                Advice.of(
                        "If the missing files still exist, put them back. If other members have the data, " + REPLACE,
                        restore,
                        "To start without the data, empty the directory.");
            case ETCD_DATA ->
                Advice.of(
                        "Restore a snapshot of etcd into another directory: ",
                        Step.of("restore", "--no-start FILE").in(Path.of("NEW_DIR")));
            case BACKUP_EXISTS -> Advice.of(restore, refusal.override());
            case BACKUP_UNREADABLE -> refusal.override();
            case PEERS_RUN ->
                Advice.of(
                        "If the directory is on a volume, mount that volume. Otherwise remove this instance from its cluster: ",
                        Step.on("a running member", "remove-node", "NAME"),
                        ". Call join(token) in place of init() afterwards, with a new token."
                                + " To found a new cluster at this address, first stop the old cluster's members.");
            case NO_QUORUM ->
                Advice.of(
                        "Start them, and then this node. If they cannot regain a quorum: ",
                        Step.on("an intact member", "recover force-single"));
            case REJOIN_FAILED -> "If that persists, " + REPLACE.strip();
            case NODE_EXISTS, ALREADY_MEMBER, OF_ETCD_COMMAND, OF_APPLICATION -> "Use another directory.";
        };
    }
}
