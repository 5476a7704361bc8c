package io.quorlite.agent.cli.data;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.BackupSource;
import io.quorlite.agent.data.keys.KeyFiles;
import io.quorlite.agent.data.keys.KeyVersions;
import io.quorlite.agent.data.keys.NodeKeys;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.common.internal.Advice;
import io.quorlite.internal.backup.changes.LoggedData;
import io.quorlite.internal.storage.directory.DirectoryInUseException;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.data.backup.BackupInputs;
import io.quorlite.node.internal.data.restore.DecryptedFile;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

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
                    e.kind(),
                    e.code(),
                    Advice.of(e),
                    Advice.of(e.hint(), "\nTo read the node's data directory without starting it, add --stopped."));
        }
    }

    /**
     * Opens a copy of a stopped node's keys, with the changes that are only in its Raft log. The node cannot start
     * while it is being copied, so the user must request this with {@code --stopped}.
     *
     * @param stale whether to accept keys that may lack acknowledged writes
     */
    static KeyVersions ofDirectory(AgentCommand command, String prefix, boolean stale) throws IOException {
        if (command.global.endpoint != null) {
            throw new AgentException(
                    ErrorKind.USAGE, "--stopped reads a local data directory and cannot be used with --endpoint");
        }
        DataFolder folder = command.folder();
        List<String> doubts = new ArrayList<>();
        Consumer<String> doubt = reason -> {
            if (!stale) {
                throw new AgentException(
                        ErrorKind.REFUSED_UNSAFE,
                        "MAY_LACK_WRITES",
                        "Refused: the data in " + folder.root() + " may lack acknowledged writes, because " + reason
                                + ".",
                        "Query a running node, or add --stale to read this data anyway.");
            }
            doubts.add(" It may lack acknowledged writes, because " + reason + ".");
        };
        KeyVersions keys = KeyFiles.throughCopy(
                copyDirectory -> {
                    try (StoppedDirectory stopped = StoppedDirectory.open(folder.root())) {
                        return copyKeys(stopped, copyDirectory, doubt);
                    } catch (DirectoryInUseException e) {
                        throw new AgentException(
                                ErrorKind.CONFLICT,
                                "IN_USE",
                                "The node is running, starting or stopping: " + e.getMessage() + ".",
                                "Omit --stopped to query the running node, or retry after it has stopped.");
                    }
                },
                prefix);
        command.err()
                .println("The node is not running. Showing the data in " + folder.root() + " up to revision "
                        + keys.extent().revision() + "." + String.join("", doubts));
        command.err().flush();
        return keys;
    }

    /**
     * Copies the keys into {@code directory}, and returns the new file.
     *
     * @param doubt is called with each reason for which the copy may lack acknowledged writes, and may throw
     */
    private static Path copyKeys(StoppedDirectory stopped, Path directory, Consumer<String> doubt) throws IOException {
        try {
            long self = stopped.identity().memberId();
            if (stopped.position().members().stream().anyMatch(one -> one.id() != self && !one.learner())) {
                doubt.accept("other voters may have continued without this node");
            }
            if (stopped.unappliedEntries() > 0) {
                Path replayed = directory.resolve("replayed.db");
                LoggedData.writeDatabase(stopped, replayed);
                return replayed;
            }
        } catch (AgentException refused) {
            throw refused;
        } catch (IOException | RuntimeException e) {
            doubt.accept("its Raft log cannot be replayed: " + ErrorTranslator.describe(e));
        } catch (OutOfMemoryError e) {
            doubt.accept("the replay of its Raft log needs a larger NODE_AGENT_HEAP");
        }
        Path copy = directory.resolve("quorlite.db");
        stopped.copyDatabase(copy);
        return copy;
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
