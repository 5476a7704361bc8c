package io.quorlite.node.internal.setup;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.Loggers;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * A copy of the configuration files with which the node last started. Operators edit those files, so they have no
 * checksum, and only an operator can tell an edit from corruption.
 */
public record LastGoodConfig(DataFolder folder) {
    private static final Logger LOG = Loggers.getLogger(LastGoodConfig.class);

    private Path copy() {
        return DataFile.LAST_GOOD_CONFIG.in(folder.root());
    }

    /** Returns the configuration files below {@code root}, relative to it. */
    private static List<Path> files(Path root) throws IOException {
        Path dropIns = DataFile.CONFIG_DROP_INS.in(root);
        try (Stream<Path> more = Files.isDirectory(dropIns) ? Files.list(dropIns) : Stream.empty()) {
            return Stream.concat(Stream.of(root.resolve(Configuration.FILE)), more)
                    .filter(Files::isRegularFile)
                    .map(root::relativize)
                    .sorted()
                    .toList();
        }
    }

    private boolean differs(Path name) throws IOException {
        Path current = folder.root().resolve(name);
        Path good = copy().resolve(name);
        return Files.notExists(current) || Files.notExists(good) || Files.mismatch(current, good) >= 0;
    }

    /** Copies the current files, and logs those that have changed. A failure, such as a full disk, is only logged. */
    void update() {
        try {
            for (Path name : files(copy())) {
                if (differs(name)) {
                    LOG.info("{} has changed since the last start", name);
                    DurableFile.delete(copy().resolve(name));
                }
            }
            for (Path name : files(folder.root())) {
                if (differs(name)) {
                    DurableFile.createDirectories(copy().resolve(name).resolveSibling(""));
                    DurableFile.copy(folder.root().resolve(name), copy().resolve(name));
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot update {}: {}", copy(), ErrorTranslator.describe(e));
        }
    }

    /** Throws if a node with certificates has lost its TLS setting, because it would serve in plain text. */
    public void requireTlsMode(Configuration configuration) {
        if (!configuration.isSet(SettingKey.TLS_MODE)
                && Files.isDirectory(copy())
                && new PkiDirectory(folder.pki()).hasNode()) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "The node in " + folder.root() + " has certificates, but its configuration does not set tls.mode.");
        }
    }

    /** Returns the command that restores the files which have changed since the last start, or an empty string. */
    public String advice() {
        List<String> commands = new ArrayList<>();
        try {
            for (Path name : files(copy())) {
                if (differs(name)) {
                    commands.add("cp " + Step.quoted(copy().resolve(name).toString()) + " "
                            + Step.quoted(folder.root().resolve(name).toString()));
                }
            }
        } catch (IOException e) {
            LOG.debug("cannot compare the configuration files", e);
        }
        return commands.isEmpty()
                ? ""
                : "The configuration has changed since the last start. To undo that: " + String.join("; ", commands);
    }
}
