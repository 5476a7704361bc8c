package io.quorlite.internal.backup.changes;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.replication.CommittedEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of segments and base backups, in {@link DataOutputStream}'s types. Every later release must read it.
 *
 * <pre>
 * segment  "quorlite-segment 1", origin, entries
 * base     "quorlite-base 1", origin, the snapshot's length and bytes, entries
 * origin   cluster id, history id, cluster name, member name, version
 * entries  for each: 1, or 2 and the state hash after the entry; index, term, time, length, commands. Then 0.
 * </pre>
 */
final class ChangeFormat {
    static final String SEGMENT = "quorlite-segment 1";
    static final String BASE = "quorlite-base 1";

    private static final int END = 0;
    private static final int ENTRY = 1;
    private static final int ENTRY_WITH_HASH = 2;

    private ChangeFormat() {}

    /**
     * The member that wrote a stream.
     *
     * @param history an ID of the Raft log, which differs between two clusters that have the same cluster ID
     */
    record Origin(long clusterId, String history, String clusterName, String member, String version) {}

    /**
     * A log entry in a stream.
     *
     * @param millis a time at which the entry had been applied
     * @param stateHash the member's state hash after the entry; null if it was not recorded
     */
    record TimedEntry(
            CommittedEntry entry, long millis, @Nullable Long stateHash) {}

    static void writeHeader(DataOutputStream out, String format, Origin origin) throws IOException {
        out.writeUTF(format);
        out.writeLong(origin.clusterId());
        out.writeUTF(origin.history());
        out.writeUTF(origin.clusterName());
        out.writeUTF(origin.member());
        out.writeUTF(origin.version());
    }

    static Origin readHeader(DataInputStream in, String format) throws IOException {
        String found = in.readUTF();
        if (!found.equals(format)) {
            throw new DamagedBackupException("it has the format '" + found.replaceAll("\\P{Print}", "?")
                    + "', but this version expects '" + format + "'");
        }
        return new Origin(in.readLong(), in.readUTF(), in.readUTF(), in.readUTF(), in.readUTF());
    }

    /** Writes an entry, with the time of {@code mark}, the first mark at or after the entry. */
    static void writeEntry(DataOutputStream out, CommittedEntry entry, AppliedMark mark) throws IOException {
        if (mark.index() == entry.index()) {
            out.writeByte(ENTRY_WITH_HASH);
            out.writeLong(mark.stateHash());
        } else {
            out.writeByte(ENTRY);
        }
        out.writeLong(entry.index());
        out.writeLong(entry.term());
        out.writeLong(mark.millis());
        out.writeInt(entry.data().length);
        out.write(entry.data());
    }

    static void writeEnd(DataOutputStream out) throws IOException {
        out.writeByte(END);
        out.flush();
    }

    /** Reads the next entry, or returns null after the last one. */
    static @Nullable TimedEntry readEntry(DataInputStream in) throws IOException {
        int kind = in.readUnsignedByte();
        if (kind == END) {
            return null;
        }
        if (kind != ENTRY && kind != ENTRY_WITH_HASH) {
            throw new DamagedBackupException("it has a record of the unknown type " + kind);
        }
        Long stateHash = kind == ENTRY_WITH_HASH ? in.readLong() : null;
        long index = in.readLong();
        long term = in.readLong();
        long millis = in.readLong();
        int length = in.readInt();
        byte[] data = in.readNBytes(Math.max(0, length));
        if (data.length != length) {
            throw new EOFException();
        }
        return new TimedEntry(new CommittedEntry(index, term, data), millis, stateHash);
    }
}
