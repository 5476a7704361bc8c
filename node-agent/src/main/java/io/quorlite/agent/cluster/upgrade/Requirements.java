package io.quorlite.agent.cluster.upgrade;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.members.Release;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The preconditions for stopping a node to upgrade it or roll it back. Each check throws an {@code AgentException} if
 * it fails. Stateless.
 */
final class Requirements {
    private Requirements() {}

    /** Checks that the upgrade neither skips a minor version nor is a downgrade. */
    static void requireCompatible(Release cluster, NodeBinary running, NodeBinary target) {
        Optional<Release> to = Release.of(target.version());
        Optional<Release> from = Release.of(running.version());
        if (to.isEmpty() || from.isEmpty()) {
            return; // unreleased builds are not checked
        }
        if (to.get().compareTo(from.get()) < 0) {
            throw skew(
                    "Cannot downgrade: the node runs version " + running.version() + ", and this binary is version "
                            + target.version() + ".",
                    Advice.of("To return to the node's previous version: ", Step.of("upgrade rollback")));
        }
        String obstacle = to.get().obstacle(cluster);
        if (obstacle != null) {
            boolean unfinished = from.get().compareTo(cluster) > 0;
            throw skew(
                    capitalised(obstacle) + ".",
                    unfinished
                            ? Advice.of(
                                    "The previous upgrade has not been finalized. Finalize it first: ",
                                    Step.of("upgrade finalize"))
                            : "");
        }
    }

    private static String capitalised(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }

    private static AgentException skew(String message, CharSequence hint) {
        return new AgentException(ErrorKind.VERSION_SKEW, "VERSION_SKEW", message, hint);
    }

    /**
     * Checks that the new version is installed beside the old one. A version that was overwritten in place could not be
     * rolled back to.
     */
    static void requireSeparateInstall(NodeBinary running, NodeBinary target) {
        if (running.command().equals(target.command())) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "REPLACED",
                    "Version " + target.version() + " was installed over version " + running.version()
                            + ", which the node still runs, so a rollback would be impossible.",
                    Advice.of(
                            "Install each version in its own directory. Or upgrade without the option to roll back:"
                                    + " ",
                            Step.of("restart")));
        }
    }

    /**
     * Checks that a rollback to {@code former} is still possible, that is, the cluster version is not newer than that
     * binary's version. Once an upgrade is finalized, the data may use features that older versions cannot read.
     */
    static void requireNotFinalized(Release cluster, NodeBinary former) {
        if (Release.of(former.version())
                .filter(release -> release.compareTo(cluster) < 0)
                .isPresent()) {
            throw finalizedError(cluster);
        }
    }

    private static AgentException finalizedError(Release cluster) {
        return skew(
                "Cannot roll back: the cluster is finalized at version " + cluster
                        + ", and older versions cannot open its data.",
                Advice.of(
                        "To return to the state before the upgrade, restore a backup from that time: ",
                        Step.of("backup list")));
    }

    /** Returns the error that explains why the node has no version to roll back to. */
    static AgentException nothingToRollBack(Release cluster, NodeBinary running) {
        return Release.of(running.version()).filter(cluster::equals).isPresent()
                ? finalizedError(cluster)
                : new AgentException(
                        ErrorKind.CONFLICT,
                        "NOT_UPGRADED",
                        "Nothing to roll back: this node was not upgraded with 'upgrade run', or has already been"
                                + " rolled back. It runs version " + running.version() + ".",
                        "");
    }

    /** Checks that the previous version is still installed and accepts the current configuration. */
    static void requireUsable(NodeBinary former, DataFolder folder) throws IOException, InterruptedException {
        Path launcher = Path.of(former.command().get(0));
        if (!Files.isExecutable(launcher)) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "PROGRAM_GONE",
                    "Version " + former.version() + " is needed for a rollback, but " + launcher
                            + " is missing or not executable.",
                    "Reinstall that version at the same path.");
        }
        List<String> commandLine = new ArrayList<>(former.command());
        commandLine.addAll(
                List.of("config", "validate", "--data-dir", folder.root().toString()));
        ProcessBuilder builder = new ProcessBuilder(commandLine).redirectErrorStream(true);
        former.setEnvironment(builder.environment());
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "SETTINGS",
                    "Version " + former.version() + " rejects the current configuration: " + output.strip(),
                    "Remove the settings that this older version does not support from " + folder.config()
                            + " and the config.d directory next to it.");
        }
    }
}
