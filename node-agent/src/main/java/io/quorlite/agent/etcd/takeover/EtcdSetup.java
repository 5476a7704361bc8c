package io.quorlite.agent.etcd.takeover;

import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.http.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of the {@code etcd} command line that {@link ReturnToEtcd} needs. Each start records them as JSON in the
 * file {@code etcd-flags}.
 *
 * @param walDirectory the absolute path of {@code --wal-dir}; empty for the default
 */
public record EtcdSetup(String walDirectory, boolean peersUseTls) {
    private static final Logger log = LoggerFactory.getLogger(EtcdSetup.class);
    private static final String FILE = DataFile.ETCD_FLAGS.fileName();

    /** Returns the setup of the latest start in {@code root}, or empty if that start was by release 0.3. */
    static Optional<EtcdSetup> recorded(Path root) throws IOException {
        Path file = root.resolve(FILE);
        return Files.exists(file) ? Optional.of(Json.read(Files.readString(file), EtcdSetup.class)) : Optional.empty();
    }

    void record(Path root) {
        Path file = root.resolve(FILE);
        byte[] json = (Json.write(this) + "\n").getBytes(StandardCharsets.UTF_8);
        try {
            if (Files.notExists(file) || !Arrays.equals(Files.readAllBytes(file), json)) {
                DurableFile.replace(file, json);
            }
        } catch (IOException e) { // only warn: a member must be able to start on a full disk
            log.warn(
                    "cannot write {}, which '" + Step.of("recover to-etcd") + "' needs: {}",
                    file,
                    ErrorTranslator.describe(e));
        }
    }

    EtcdDirectory directory(Path root) {
        return new EtcdDirectory(root, walDirectory.isEmpty() ? root.resolve("member/wal") : Path.of(walDirectory));
    }
}
