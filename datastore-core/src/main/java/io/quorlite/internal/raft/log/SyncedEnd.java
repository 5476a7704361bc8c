package io.quorlite.internal.raft.log;

import io.quorlite.internal.support.Loggers;
import io.quorlite.sofajraft.entity.LogId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The file {@code end}, which names an entry that the only voter's log has synced. If a segment loses its last records
 * and their sync marker, it looks like a torn append, and no other voter can resend them. This file reveals that loss.
 * It is never synced, so it is a lower bound, and a corrupt file counts as missing.
 *
 * <pre>
 * term (8) | index (8) | CRC-32C of both (4)
 * </pre>
 */
public final class SyncedEnd {
    public static final String FILE = "end";

    private static final Logger log = Loggers.getLogger(SyncedEnd.class);
    private static final int CRC_AT = 2 * Long.BYTES;
    private static final int BYTES = CRC_AT + Integer.BYTES;

    private final Path path;
    private @Nullable FileChannel file;
    private boolean closed;

    /** @param directory the member's Raft directory */
    public SyncedEnd(Path directory) {
        this.path = directory.resolve(FILE);
    }

    /** Returns the noted entry, or index 0 if there is none. */
    public LogId read() throws IOException {
        ByteBuffer bytes =
                ByteBuffer.wrap(path.toFile().length() == BYTES ? Files.readAllBytes(path) : new byte[BYTES]);
        return bytes.getInt(CRC_AT) == crc(bytes)
                ? new LogId(bytes.getLong(Long.BYTES), bytes.getLong(0))
                : new LogId(0, 0);
    }

    /** Notes a synced entry. After a failure, such as a full disk, nothing more is noted until the next start. */
    public synchronized void note(LogId synced) {
        if (closed) {
            return;
        }
        try {
            if (file == null) {
                file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            }
            ByteBuffer bytes =
                    ByteBuffer.allocate(BYTES).putLong(synced.getTerm()).putLong(synced.getIndex());
            file.write(bytes.putInt(crc(bytes)).flip(), 0);
        } catch (IOException e) {
            log.warn("cannot write {}, which helps to detect a truncated Raft log: {}", path, e.toString());
            close();
        }
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, CRC_AT);
        return (int) crc.getValue();
    }

    public synchronized void close() {
        closed = true;
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            log.debug("cannot close {}", path, e);
        }
    }
}
