package io.quorlite.node.internal.host.config;

import io.quorlite.internal.storage.files.FileModes;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tells commands what a starting node waits for, while that node has no admin socket. The node locks the file, so the
 * notice of a killed process does not count. Thread-safe.
 */
public final class StartNotice {
    static final String FILE = "waiting";

    /** The locked files of this process, by path. */
    private static final Map<Path, FileChannel> POSTED = new HashMap<>();

    private StartNotice() {}

    /** Sets the reason until {@link #withdraw}. A failure, such as a full disk, is only logged. */
    public static synchronized void post(DataFolder folder, String reason) {
        Path file = folder.run().resolve(FILE);
        try {
            FileChannel channel = POSTED.get(file);
            if (channel == null) {
                Files.createDirectories(folder.run(), FileModes.of("rwx------"));
                channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                if (channel.tryLock() == null) {
                    channel.close();
                    return;
                }
                POSTED.put(file, channel);
            }
            channel.truncate(channel.write(StandardCharsets.UTF_8.encode(reason), 0));
        } catch (IOException e) {
            Loggers.getLogger(StartNotice.class).debug("cannot write {}", file, e);
        }
    }

    /** Removes this process's notice, if it has one. */
    public static synchronized void withdraw(DataFolder folder) throws IOException {
        Path file = folder.run().resolve(FILE);
        FileChannel channel = POSTED.remove(file);
        if (channel != null) {
            channel.close();
            Files.deleteIfExists(file);
        }
    }

    /** Returns the reason that another, running process has posted. */
    public static Optional<String> read(DataFolder folder) {
        Path file = folder.run().resolve(FILE);
        try (FileChannel channel = FileChannel.open(file)) {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null
                    ? Optional.of(Files.readString(file))
                    : Optional.empty();
        } catch (IOException | OverlappingFileLockException none) {
            return Optional.empty();
        }
    }
}
