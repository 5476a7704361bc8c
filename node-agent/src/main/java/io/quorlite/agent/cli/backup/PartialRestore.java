package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.NodePassphrase;
import io.quorlite.agent.data.restore.DatabasePlan;
import io.quorlite.agent.data.restore.KeySelection;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.node.internal.data.backup.BackupInputs;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.KeyText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code restore} that select a part of the backup. The selecting options count only on the command
 * line: {@code NODE_AGENT_DATABASE} or {@code NODE_AGENT_PREFIX}, set for another command, must not change what is
 * restored.
 */
final class PartialRestore {
    private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    private static final List<String> SELECTING =
            List.of("--prefix", "--only-key", "--namespace", "--database", "--undo");

    private static final List<String> ONLY_PARTIAL =
            List.of("--as", "--etcd-prefix", "--no-delete", "--while-terminating", "--undo-dir", "--no-undo");

    private static final List<String> ONLY_WHOLE =
            List.of("--bump-revision", "--without-unreachable", "--others-running", "--staging-copy");

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Restore only the keys with this prefix. Repeatable.")
    List<String> prefixes = new ArrayList<>();

    @Option(names = "--only-key", paramLabel = "KEY", description = "Restore only this key. Repeatable.")
    List<String> singleKeys = new ArrayList<>();

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "Restore only this Kubernetes namespace and the objects in it. Repeatable.")
    List<String> namespaces = new ArrayList<>();

    @Option(names = "--database", paramLabel = "NAME", description = "Restore only this SQL database. Repeatable.")
    List<String> databases = new ArrayList<>();

    @Option(names = "--as", paramLabel = "NAME", description = "With one --database: restore it under this name.")
    @Nullable String newName;

    @Option(
            names = "--etcd-prefix",
            paramLabel = "PREFIX",
            description =
                    "With --namespace: the API server's --etcd-prefix (default: found in the backup). Repeatable.")
    List<String> etcdPrefixes = new ArrayList<>();

    @Option(
            names = "--no-delete",
            description = "With --prefix or --namespace: keep the keys that were created after the backup.")
    boolean noDelete;

    @Option(
            names = "--while-terminating",
            description = "With --namespace: restore a namespace that is being deleted, now or in the backup.")
    boolean whileTerminating;

    @Option(names = "--undo", description = "Undo a partial restore. SOURCE is the file undo.db that it saved.")
    boolean undo;

    @Option(
            names = "--undo-dir",
            paramLabel = "DIR",
            description = "Where a partial restore saves the data that it replaces (default: the current directory).")
    Path undoDirectory = Path.of("");

    @Option(names = "--no-undo", description = "Do not save the data that a partial restore replaces.")
    boolean noUndo;

    private boolean selected;

    /**
     * Rejects invalid options, and a node that is not running. Called before the backup is opened, which may be a long
     * download.
     */
    void validate(RestoreCommand command) {
        Predicate<String> typed = command.spec.commandLine().getParseResult()::hasMatchedOption;
        prefixes = typed.test("--prefix") ? prefixes : List.of();
        singleKeys = typed.test("--only-key") ? singleKeys : List.of();
        namespaces = typed.test("--namespace") ? namespaces : List.of();
        databases = typed.test("--database") ? databases.stream().distinct().toList() : List.of();
        newName = typed.test("--as") ? newName : null;
        undo &= typed.test("--undo");
        selected = SELECTING.stream().anyMatch(typed);
        if (!selected) {
            reject(ONLY_PARTIAL.stream().filter(typed), " requires --prefix, --namespace or --database");
            return;
        }
        String wholeOnly = " applies only to the restore of a whole backup";
        reject(ONLY_WHOLE.stream().filter(typed), wholeOnly);
        reject(
                command.options.given(command).keySet().stream()
                        .filter(key -> key != SettingKey.DATA_DIR)
                        .map(SettingKey::option),
                wholeOnly);
        if (undo) {
            reject(
                    Stream.of("--prefix", "--only-key", "--namespace", "--database", "--no-delete")
                            .filter(typed),
                    " cannot be used with --undo");
        }
        if (namespaces.isEmpty()) {
            reject(Stream.of("--etcd-prefix", "--while-terminating").filter(typed), " requires --namespace");
        }
        if (typed.test("--no-delete") && namespaces.isEmpty() && prefixes.isEmpty() && singleKeys.isEmpty()) {
            throw usage("--no-delete requires --prefix or --namespace");
        }
        if (noUndo && typed.test("--undo-dir")) {
            throw usage("--undo-dir and --no-undo cannot be used together");
        }
        validateValues(command.dryRun);
        requireRunning(command);
        if (!command.dryRun && !noUndo) {
            NodePassphrase.requireChosen(undoDirectory, command);
        }
    }

    private void validateValues(boolean dryRun) {
        if (prefixes.contains("")) {
            throw usage("--prefix: must not be empty; omit the option to restore the whole backup");
        }
        for (String namespace : namespaces) {
            if (!NAMESPACE.matcher(namespace).matches()) {
                throw usage("--namespace: '" + namespace + "' is not the name of a Kubernetes namespace; to restore"
                        + " several namespaces, repeat the option");
            }
        }
        databases.forEach(DatabasePlan::requireName);
        if (newName != null) {
            DatabasePlan.requireName(newName);
            if (databases.size() != 1) {
                throw usage("--as requires exactly one --database");
            }
        }
        Path directory = undoDirectory.toAbsolutePath();
        if (!dryRun && !noUndo && !(Files.isDirectory(directory) && Files.isWritable(directory))) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NO_UNDO_DIRECTORY",
                    "Cannot save the data that the restore replaces: " + directory + " is not a directory to which the"
                            + " user " + System.getProperty("user.name") + " can write.",
                    "Pass an existing directory of that user to --undo-dir, or add --no-undo.");
        }
    }

    private static void requireRunning(AgentCommand command) {
        try {
            PartialRestoreDialog.target(command).requireSupported();
        } catch (AgentException e) {
            if (!e.code().equals("NOT_RUNNING")) {
                throw e;
            }
            throw new AgentException(
                    e.kind(), e.code(), "A partial restore writes to a running cluster. " + e.getMessage(), e.hint());
        }
    }

    private static void reject(Stream<String> options, String reason) {
        options.findFirst().ifPresent(option -> {
            throw usage(option + reason);
        });
    }

    private static AgentException usage(String message) {
        return new AgentException(ErrorKind.USAGE, message);
    }

    /** Returns whether the user selected a part of the backup. Call {@link #validate} first. */
    boolean isSelected() {
        return selected;
    }

    KeySelection keys() {
        return new KeySelection(
                prefixes.stream().map(KeyText::parse).toList(),
                namespaces,
                // as the API server does, add the first slash and ignore repeated slashes
                etcdPrefixes.stream()
                        .map(prefix -> ("/" + prefix + "/").replaceAll("/+", "/"))
                        .toList(),
                Set.copyOf(singleKeys.stream().map(KeyText::parse).toList()));
    }

    /**
     * Restores the selected part into the running cluster.
     *
     * @param source the backup as the user named it, for messages
     * @param file a plain backup or an etcd snapshot; with {@code --undo}, an undo file
     */
    ExitCode run(RestoreCommand command, String source, Path file, boolean dryRun)
            throws IOException, InterruptedException {
        try {
            return new PartialRestoreDialog(command, this, source).run(file, dryRun);
        } catch (DamagedBackupException e) {
            throw BackupInputs.corrupt(source, e);
        } catch (SQLException e) {
            throw new IOException("cannot restore a part of " + source + ": " + e.getMessage(), e);
        }
    }
}
