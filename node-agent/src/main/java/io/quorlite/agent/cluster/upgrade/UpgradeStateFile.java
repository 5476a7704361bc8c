package io.quorlite.agent.cluster.upgrade;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** The file in the data directory that stores the {@link UpgradeState} of the node's upgrade or rollback. */
public final class UpgradeStateFile {
    private final Path directory;

    public UpgradeStateFile(DataFolder folder) {
        this.directory = folder.upgrade();
    }

    Path directory() {
        return directory;
    }

    /**
     * Locks out other upgrade commands on this node until the returned channel is closed or this process exits.
     *
     * @throws AgentException if another command holds the lock
     */
    FileChannel lock() throws IOException {
        DurableFile.makePrivateDirectory(directory);
        FileChannel channel =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (channel.tryLock() == null) {
            channel.close();
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "UNDER_WAY",
                    "Another upgrade or rollback is in progress on this node.",
                    Advice.of("Wait for it to finish. To check its progress: ", Step.of("upgrade")));
        }
        return channel;
    }

    /**
     * Returns the state of this node's most recent upgrade or rollback, whatever its outcome. Returns empty if there
     * has been none since the last upgrade was finalized.
     */
    public Optional<UpgradeState> read() throws IOException {
        return Files.exists(file())
                ? Optional.of(Json.read(Files.readString(file()), UpgradeState.class))
                : Optional.empty();
    }

    void write(UpgradeState state) throws IOException {
        DurableFile.makePrivateDirectory(directory);
        DurableFile.replace(file(), Json.write(state) + "\n", DurableFile.OWNER_ONLY);
    }

    private Path file() {
        return directory.resolve("change.json");
    }
}
