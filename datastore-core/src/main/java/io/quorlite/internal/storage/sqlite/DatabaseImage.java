package io.quorlite.internal.storage.sqlite;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One version of a closed database: its file, overlaid with some frames of its WAL. Valid while {@code source} is open.
 *
 * @param walOffsets the offsets of the pages that come from the WAL, by page number
 */
public record DatabaseImage(WalFrames source, SortedMap<Integer, Long> walOffsets, int pageCount) {
    private static final int LITTLE_ENDIAN_MAGIC = 0x377f0682;
    private static final int WAL_FORMAT = 3_007_000;

    public int pageBytes() {
        return source.pageBytes();
    }

    /** Returns a page, numbered from 1. A page that neither file has is all zeros. */
    public byte[] page(int page) throws IOException {
        byte[] content = new byte[pageBytes()];
        source.readPage(page, walOffsets.get(page), content);
        return content;
    }

    /** Returns whether SQLite's own recovery gives this version. */
    public boolean isRecoveredBySqlite() throws IOException {
        return source.isInUse() && equals(source.recovered());
    }

    /** Returns whether a checkpoint of this version would change the database file. */
    boolean differsFromFile() throws IOException {
        DatabaseImage file = source.checkpointed();
        for (int page : walOffsets.keySet()) {
            if (!Arrays.equals(page(page), file.page(page))) {
                return true;
            }
        }
        return false;
    }

    /** Runs a query on this version, without changing the database or its WAL. */
    public <T> T query(StoppedDatabase.Query<T> query) throws IOException, SQLException {
        if (!walOffsets.isEmpty() && !isRecoveredBySqlite()) {
            return StoppedDatabase.readLinked(source.file(), this::writeWal, query);
        }
        // These two versions need no disk space. A read-only connection never checkpoints.
        try (Connection connection = walOffsets.isEmpty()
                ? DatabaseCopies.open(source.file())
                : SqliteDatabase.connectReader(source.file(), "")) {
            return query.run(connection);
        }
    }

    /** Writes an unsynced WAL with one transaction, which turns the database file into this version. */
    void writeWal(Path target) throws IOException {
        long salt = ThreadLocalRandom.current().nextLong();
        ByteBuffer header = ByteBuffer.allocate(WalFrames.HEADER_BYTES);
        header.putInt(LITTLE_ENDIAN_MAGIC)
                .putInt(WAL_FORMAT)
                .putInt(pageBytes())
                .putInt(0)
                .putLong(salt);
        WalChecksum ofHeader = new WalChecksum(false, 0, 0);
        ofHeader.add(header.array(), 0, header.position());
        long checksum = ofHeader.both();
        try (OutputStream out = Files.newOutputStream(target)) {
            out.write(header.putLong(checksum).array());
            for (int page : walOffsets.keySet()) {
                ByteBuffer frame = ByteBuffer.allocate(WalFrames.FRAME_HEADER_BYTES + pageBytes());
                frame.putInt(page)
                        .putInt(page == walOffsets.lastKey() ? pageCount : 0)
                        .putLong(salt)
                        .put(WalFrames.FRAME_HEADER_BYTES, page(page));
                checksum = WalFrames.checksum(false, checksum, frame.array());
                out.write(frame.putLong(checksum).array());
            }
        }
    }

    /** Writes this version as an unsynced database file without a WAL. */
    public void copyTo(Path target) throws IOException {
        try (OutputStream out = Files.newOutputStream(target)) {
            for (int page = 1; page <= pageCount; page++) {
                out.write(page(page));
            }
        }
    }
}
