package io.quorlite.agent.cli.common;

import io.quorlite.node.internal.admin.api.SettingList;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.BackupRoute;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Path;
import java.time.Duration;

/** Tells commands whether the node encrypts its backups, so that they write no plain copy unasked. Stateless. */
public final class NodePassphrase {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private NodePassphrase() {}

    /** Returns the node's setting {@code backup.passphraseFile}, or an empty string if it has none. */
    public static String setting(AgentCommand command, AdminClient node) {
        String own = node.get("/v1/config", SettingList.class, command.timeout(CALL_TIMEOUT)).settings().stream()
                .filter(entry -> entry.key().equals(SettingKey.BACKUP_PASSPHRASE_FILE.path()))
                .map(entry -> entry.value().strip())
                .findFirst()
                .orElse("");
        return own.isEmpty() && command.global.endpoint == null // the node lists only its own settings
                ? SharedSettings.lastKnown(command.folder()).text(SettingKey.BACKUP_PASSPHRASE_FILE)
                : own;
    }

    /** Returns whether the operator has named the directory for an undo file, which cannot be encrypted. */
    public static boolean isChosen(Path undoDirectory) {
        return !undoDirectory.toString().isEmpty();
    }

    /** Throws if a plain undo file of a node with a passphrase would go into the current directory unasked. */
    public static void requireChosen(Path undoDirectory, AgentCommand command) {
        if (!isChosen(undoDirectory)
                && !setting(command, AdminClients.open(command)).isEmpty()) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    BackupRoute.ENCRYPTION_REQUIRED,
                    "Refused: the node has backup.passphraseFile, but the undo file cannot be encrypted. Nothing was changed.",
                    "Name a directory that may hold a plain copy of the data with --undo-dir.");
        }
    }
}
