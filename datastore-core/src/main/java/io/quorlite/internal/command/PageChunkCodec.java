package io.quorlite.internal.command;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.common.internal.ByteWriter;
import io.quorlite.mvcc.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes a {@link PageChunk}.
 *
 * <pre>
 * body  database(varint) sequence(varint) group(8 bytes) number(4 bytes) pages(length(varint), bytes)
 *       flags(1 byte; bit 0: last, bit 1: converts, bit 2: changes the schema, bit 3: has receipts)
 *       if last: base(8 bytes) checksum(8 bytes) page count(4 bytes)
 *       if it has receipts: count(varint), then for each: call id(8 bytes) complete(1 byte) changes(varint)
 *                           last rowid(signed varint)
 * </pre>
 *
 * Stateless.
 */
final class PageChunkCodec {
    private static final int LAST = 1;
    private static final int CONVERTS = 1 << 1;
    private static final int CHANGES_SCHEMA = 1 << 2;
    private static final int RECEIPTS = 1 << 3;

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
        out.octet(LAST
                | (commit.converts() ? CONVERTS : 0)
                | (commit.changesSchema() ? CHANGES_SCHEMA : 0)
                | (chunk.receipts().isEmpty() ? 0 : RECEIPTS));
        out.fixedLong(commit.base());
        out.fixedLong(commit.checksum());
        out.fixedInt(commit.pageCount());
        if (!chunk.receipts().isEmpty()) {
            out.number(chunk.receipts().size());
            for (CommitReceipt receipt : chunk.receipts()) {
                out.fixedLong(receipt.callId());
                out.octet(receipt.complete() ? 1 : 0);
                out.number(receipt.changes());
                out.signedNumber(receipt.lastRowid());
            }
        }
    }

    static PageChunk read(ByteReader in) {
        long database = in.number();
        long sequence = in.number();
        long group = in.fixedLong();
        int number = in.fixedInt();
        Bytes pages = Bytes.wrap(in.blob());
        int flags = in.octet();
        PageChunk chunk = new PageChunk(database, sequence, group, number, pages, readCommit(in, flags));
        return (flags & RECEIPTS) == 0 ? chunk : chunk.withReceipts(readReceipts(in));
    }

    private static List<CommitReceipt> readReceipts(ByteReader in) {
        List<CommitReceipt> receipts = new ArrayList<>();
        for (int count = in.count(); count > 0; count--) {
            receipts.add(new CommitReceipt(in.fixedLong(), in.octet() != 0, in.number(), in.signedNumber()));
        }
        return receipts;
    }

    private static PageChunk.@Nullable Commit readCommit(ByteReader in, int flags) {
        if (flags == 0) {
            return null;
        }
        if ((flags & ~(CONVERTS | CHANGES_SCHEMA | RECEIPTS)) != LAST) {
            throw in.malformed("unknown flags " + flags + " in a chunk of SQL pages");
        }
        return new PageChunk.Commit(
                (flags & CONVERTS) != 0, (flags & CHANGES_SCHEMA) != 0, in.fixedLong(), in.fixedLong(), in.fixedInt());
    }
}
