package io.quorlite.node.internal.host.config;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.directory.IdentityFile;
import io.quorlite.internal.storage.directory.MemberIdentity;
import java.io.IOException;
import java.util.Optional;

/**
 * The value of {@link #VARIABLE} that salvages one member during its start. All pods of a StatefulSet get the same
 * value, so it names the member. It also names the cluster, which a salvage replaces, so a forgotten value has no
 * effect.
 */
public record SalvageRequest(String name, long clusterId) {
    public static final String VARIABLE = "QUORLITE_SALVAGE";

    public String lossless() {
        return name + "@" + MemberIdentity.hex(clusterId);
    }

    /**
     * Returns the value that accepts the losses. With other voters, the value names the end of the log. If those voters
     * repair the member instead, its log grows, so a forgotten value cannot split the cluster later.
     */
    public String acceptingLoss(boolean hasOtherVoters, long lastIndex) {
        return lossless() + "+accept-data-loss" + (hasOtherVoters ? "-at-" + lastIndex : "");
    }

    /** Returns the instructions for a node that cannot be stopped for a command, as in a container. */
    public String instructions() {
        return "restart the node with the environment variable " + VARIABLE + "=" + Step.quoted(lossless())
                + " and read its log";
    }

    /** Returns the request for the member in {@code folder}, if another program than the agent launches that member. */
    public static Optional<SalvageRequest> ifNeededIn(DataFolder folder) {
        try {
            return NodeLauncher.of(folder) == NodeLauncher.AGENT ? Optional.empty() : of(folder);
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns the request for the member in {@code folder}, or empty if there is none. */
    public static Optional<SalvageRequest> of(DataFolder folder) throws IOException {
        return Optional.ofNullable(IdentityFile.find(folder.root()))
                .map(own -> new SalvageRequest(own.name(), own.clusterId()));
    }
}
