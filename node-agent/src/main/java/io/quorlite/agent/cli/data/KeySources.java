package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.BackupSource;
import io.quorlite.agent.data.keys.KeyFiles;
import io.quorlite.agent.data.keys.KeyVersions;
import io.quorlite.agent.data.keys.NodeKeys;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.storage.directory.DirectoryInUseException;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.data.backup.BackupInputs;
import io.quorlite.node.internal.data.restore.DecryptedFile;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ExitCode;
import java.io.IOException;
import java.time.Duration;

/**
 * Opens the source from which {@code sql --kv} reads etcd keys: a running node, a stopped node's data directory, or a
 * backup.
 */
final class KeySources {
    /** The default timeout of one admin API request for a page of keys. */
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(60);

    private KeySources() {}

    static KeyVersions ofNode(AgentCommand command, String prefix) throws IOException {
        AdminClient node = AdminClients.open(command);
        NodeKeys keys = new NodeKeys(node, prefix, command.timeout(PAGE_TIMEOUT));
        try {
            keys.extent();
            return keys;
        } catch (AgentException e) {
            boolean here = e.code().equals("NOT_RUNNING") && command.global.endpoint == null;
            if (!here || !command.folder().hasData()) {
                throw e;
            }
            throw new AgentException(
                    e.exitCode(),
                    e.code(),
                    String.valueOf(e.getMessage()),
                    e.hint() + "\nTo read the node's data directory without starting it, add --stopped.");
        }
    }

    /**
     * Copies a stopped node's key-value database and opens the copy. The node cannot start while it is being copied, so
     * the user must request this with {@code --stopped}.
     */
    static KeyVersions ofDirectory(AgentCommand command, String prefix) throws IOException {
        if (command.global.endpoint != null) {
            throw new AgentException(
                    ExitCode.USAGE, "--stopped reads a local data directory and cannot be used with --endpoint");
        }
        DataFolder folder = command.folder();
        String[] log = new String[1];
        KeyVersions keys = KeyFiles.throughCopy(
                copyDirectory -> {
                    try (StoppedDirectory stopped = StoppedDirectory.open(folder.root())) {
                        stopped.saveRollbackCopy(copyDirectory);
                        log[0] = unappliedEntriesNote(stopped);
                    } catch (DirectoryInUseException e) {
                        throw new AgentException(
                                ExitCode.CONFLICT,
                                "IN_USE",
                                "The node is running, starting or stopping: " + e.getMessage() + ".",
                                "Omit --stopped to query the running node, or retry after it has stopped.");
                    }
                    return copyDirectory.resolve("quorlite.db");
                },
                prefix);
        command.err()
                .println("The node is not running. Showing the data in " + folder.root() + " up to revision "
                        + keys.extent().revision() + "; the cluster may have newer data." + log[0]);
        command.err().flush();
        return keys;
    }

    /**
     * Returns a message that warns of Raft log entries that the stopped node has not applied to its database, or an
     * empty string if there are none. An unreadable log only changes the message, because the keys can still be read.
     */
    private static String unappliedEntriesNote(StoppedDirectory stopped) {
        try {
            long entries = stopped.unappliedEntries();
            return entries == 0
                    ? ""
                    : "\nThe node's Raft log has up to " + entries
                            + " unapplied entries, as is usual after a crash; their changes become visible after the"
                            + " node starts.";
        } catch (IOException | RuntimeException e) {
            return "\nThe node's Raft log may have unapplied entries, but cannot be read: " + e.getMessage();
        }
    }

    /**
     * Opens the keys of a backup.
     *
     * @param source the backup or etcd snapshot, as the user named it
     */
    static KeyVersions ofBackup(AgentCommand command, BackupSource options, String source, String prefix)
            throws IOException {
        try (DecryptedFile decrypted = options.open(command, source)) {
            return KeyFiles.ofFile(decrypted.file(), prefix);
        } catch (DamagedBackupException e) {
            throw BackupInputs.corrupt(source, e);
        }
    }
}
