package io.quorlite.agent.cli;

import io.quorlite.agent.config.DataFolder;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.agent.node.JoinTicket;
import io.quorlite.agent.pki.LeafIdentity;
import io.quorlite.agent.refusal.AgentException;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.directory.DirectoryLock;
import io.quorlite.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Handles existing data in a data directory. Such data is never deleted, and is moved aside only on request. */
final class OldData {
    private OldData() {}

    /** Returns whether the directory holds an interrupted join, which is resumed rather than treated as old data. */
    static boolean isUnfinishedJoin(DataFolder folder) throws IOException {
        return JoinTicket.read(folder).isPresent() || Files.exists(folder.pki().resolve("join.key"));
    }

    /**
     * Throws if the directory already has a node's data.
     *
     * @param clusterId the cluster that this node is to join, or 0 if unknown
     */
    static void requireNone(DataFolder folder, long clusterId) throws IOException {
        if ((folder.hasData() || folder.isInitialised()) && !isUnfinishedJoin(folder)) {
            boolean member = folder.isInitialised()
                    && !Files.exists(folder.removedMarker())
                    && folder.clusterId().equals(Optional.of(LeafIdentity.hex(clusterId)));
            if (member) {
                throw new AgentException(
                        ExitCode.CONFLICT,
                        "MEMBER",
                        "The node in " + folder.root() + " is already a member of that cluster.",
                        "Start it: node-agent start");
            }
            throw new AgentException(
                    ExitCode.CONFLICT,
                    "DATA_PRESENT",
                    "Refused to join: the data directory contains data of cluster " + cluster(folder)
                            + ". Use --reset to move it to " + folder.root()
                            + (InPlaceMove.isNeeded(folder.root()) ? "/" : ".") + "old-<timestamp>",
                    "");
        }
    }

    /**
     * Checks that no node is running on the directory.
     *
     * @throws AgentException if a node is running, unless it is an unfinished join and {@code reset} is false
     */
    static void requireStopped(DataFolder folder, boolean reset) throws IOException {
        boolean runs = new BackgroundProcess(folder).process().isPresent();
        if (runs && (reset || !isUnfinishedJoin(folder))) {
            throw new AgentException(
                    ExitCode.CONFLICT,
                    "RUNS",
                    "A node is running in " + folder.root() + ".",
                    "Stop it first: node-agent stop --data-dir " + folder.root());
        }
    }

    /** Returns the directory in which a joining node is prepared while the old node's data is still in place. */
    static DataFolder stagingFolder(DataFolder folder) throws IOException {
        return stagingFolder(folder, ".joining");
    }

    /** Returns a directory on the same disk: a sibling with {@code suffix}, or a subdirectory if the folder cannot be renamed. */
    static DataFolder stagingFolder(DataFolder folder, String suffix) throws IOException {
        Path root = folder.root();
        return new DataFolder(
                InPlaceMove.isNeeded(root) ? root.resolve(suffix) : root.resolveSibling(root.getFileName() + suffix));
    }

    /** Returns whether there is anything to move aside. A mount point counts only if it has a node's files, as it may be any disk. */
    static boolean exists(DataFolder folder) throws IOException {
        if (!InPlaceMove.isNeeded(folder.root())) {
            return Files.exists(folder.root());
        }
        return folder.hasData()
                || Files.exists(folder.removedMarker())
                || isUnfinishedJoin(folder)
                || folder.isInitialised();
    }

    /** Finishes an interrupted replacement inside a directory that cannot be renamed. */
    static void finishInPlace(DataFolder folder) throws IOException {
        if (InPlaceMove.isInterrupted(folder.root())) {
            try (DirectoryLock alone = lock(folder)) {
                InPlaceMove.finish(folder.root());
            }
        }
    }

    /**
     * Replaces the old data directory with {@code made}, and returns the old data's new location. If the second rename
     * fails, the old directory is restored.
     */
    static Path replace(DataFolder folder, DataFolder made) throws IOException {
        if (InPlaceMove.isNeeded(folder.root())) {
            return moveInPlace(folder, made.root());
        }
        Path aside = moveAside(folder);
        try {
            DurableFile.rename(made.root(), folder.root());
            return aside;
        } catch (IOException e) {
            if (Files.notExists(folder.root())) {
                DurableFile.rename(aside, folder.root());
            }
            throw e;
        }
    }

    /** Completes a {@link #replace} that was interrupted between its two renames. */
    static void finishReplacing(DataFolder folder) throws IOException {
        DataFolder made = stagingFolder(folder);
        if (Files.notExists(folder.root()) && JoinTicket.read(made).isPresent()) {
            Files.move(made.root(), folder.root(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Returns the shell command that moves the old data back. */
    static String undoCommand(DataFolder folder, Path aside) {
        return "mv " + SuggestedCommands.quoted(aside.toString()) + (aside.startsWith(folder.root()) ? "/* " : " ")
                + SuggestedCommands.quoted(folder.root().toString());
    }

    /**
     * Moves the whole directory aside and returns its new location. Takes the directory lock, which detects any process
     * that uses the directory, even one without a known PID.
     */
    static Path moveAside(DataFolder folder) throws IOException {
        if (InPlaceMove.isNeeded(folder.root())) {
            return moveInPlace(folder, null);
        }
        Path aside = unused(folder.root().resolveSibling(folder.root().getFileName() + ".old-"));
        try (DirectoryLock alone = lock(folder)) {
            return Files.move(folder.root(), aside, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new AgentException(
                    ExitCode.INTERNAL_ERROR,
                    "NOT_MOVED",
                    folder.root() + " cannot be moved to " + aside + ": " + e.getMessage(),
                    "Move its contents away by hand.");
        }
    }

    private static Path moveInPlace(DataFolder folder, @Nullable Path made) throws IOException {
        Path aside = unused(folder.root().resolve("old-"));
        try (DirectoryLock alone = lock(folder)) {
            InPlaceMove.run(folder.root(), aside, made);
        }
        return aside;
    }

    /** Appends the time to {@code prefix}, and a number if that name is taken. */
    private static Path unused(Path prefix) {
        String name = prefix + LocalDateTime.now().format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT));
        Path path = Path.of(name);
        for (int number = 2; Files.exists(path); number++) {
            path = Path.of(name + "-" + number);
        }
        return path;
    }

    private static DirectoryLock lock(DataFolder folder) {
        try {
            return DirectoryLock.take(folder.root());
        } catch (IOException e) {
            throw new AgentException(ExitCode.CONFLICT, "RUNS", "Nothing was moved: " + e.getMessage() + ".", "");
        }
    }

    /** Returns the cluster's short ID for messages. */
    private static String cluster(DataFolder folder) throws IOException {
        return folder.clusterId().map(StatusTable::shortId).orElse("unknown");
    }
}
