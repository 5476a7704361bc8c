package io.quorlite.internal.command;

import io.quorlite.jdbc.session.internal.ByteReader;
import io.quorlite.jdbc.session.internal.ByteWriter;
import io.quorlite.mvcc.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes a {@link PageChunk}.
 *
 * <pre>
 * body  database(varint) sequence(varint) group(8 bytes) number(4 bytes) pages(length(varint), bytes)
 *       flags(1 byte; bit 0: last, bit 1: converts, bit 2: changes the schema)
 *       if last: base(8 bytes) checksum(8 bytes) page count(4 bytes)
 * </pre>
 *
 * Stateless.
 */
final class PageChunkCodec {
    private static final int LAST = 1;
    private static final int CONVERTS = 1 << 1;
    private static final int CHANGES_SCHEMA = 1 << 2;

    private PageChunkCodec() {}

    static void write(ByteWriter out, PageChunk chunk) {
        out.number(chunk.database());
        out.number(chunk.sequence());
        out.fixedLong(chunk.group());
        out.fixedInt(chunk.number());
        out.blob(chunk.pages().unsafeArray());
        PageChunk.Commit commit = chunk.commit();
        if (commit == null) {
            out.octet(0);
            return;
        }
        out.octet(LAST | (commit.converts() ? CONVERTS : 0) | (commit.changesSchema() ? CHANGES_SCHEMA : 0));
        out.fixedLong(commit.base());
        out.fixedLong(commit.checksum());
        out.fixedInt(commit.pageCount());
    }

    static PageChunk read(ByteReader in) {
        return new PageChunk(
                in.number(), in.number(), in.fixedLong(), in.fixedInt(), Bytes.wrap(in.blob()), readCommit(in));
    }

    private static PageChunk.@Nullable Commit readCommit(ByteReader in) {
        int flags = in.octet();
        if (flags == 0) {
            return null;
        }
        if ((flags & ~(CONVERTS | CHANGES_SCHEMA)) != LAST) {
            throw in.malformed("unknown flags " + flags + " in a chunk of SQL pages");
        }
        return new PageChunk.Commit(
                (flags & CONVERTS) != 0, (flags & CHANGES_SCHEMA) != 0, in.fixedLong(), in.fixedLong(), in.fixedInt());
    }
}
