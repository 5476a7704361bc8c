package io.quorlite.internal.backup.changes;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UTFDataFormatException;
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
 *
 * <p>A record with the index 0 is a <em>note</em>, whose term is its kind.
 *
 * <pre>
 * kind 1   the state hash after the entry that precedes the stream's first entry
 * kind 2   in the place of the time, the value of {@link TimedEntry#earliestMillis} for the following entries
 * </pre>
 */
final class ChangeFormat {
    static final String SEGMENT = "quorlite-segment 1";
    static final String BASE = "quorlite-base 1";

    private static final int END = 0;
    private static final int ENTRY = 1;
    private static final int ENTRY_WITH_HASH = 2;

    /**
     * The type code of a note (a record that is not a log entry) that holds the state hash before the segment's first
     * entry. That hash links the segment to the previous segment.
     */
    static final long PREDECESSOR = 1;

    /**
     * The type code of a note (a record that is not a log entry) that states how precise the timestamps of the
     * following log entries are.
     */
    static final long PRECISION = 2;

    /** The value of {@code earliestMillis} for an exact time, which the leader noted when the entry was committed. */
    static final long EXACT = -1;

    /**
     * The value of {@code earliestMillis} which means that an entry's timestamp is the time at which the member that
     * uploads the backup applied the entry. That time may be later than the commit. This value is the default until a
     * stream's first {@code PRECISION} record.
     */
    static final long BY_UPLOADER = -2;

    private ChangeFormat() {}

    /**
     * The member that wrote a stream.
     *
     * @param history an ID of the Raft log, which differs between two clusters that have the same cluster ID
     */
    record Origin(long clusterId, String history, String clusterName, String member, String version) {
        boolean isSameLog(Origin other) {
            return clusterId == other.clusterId && history.equals(other.history);
        }
    }

    /**
     * A log entry in a stream.
     *
     * @param millis a time at which the entry had been committed
     * @param earliestMillis {@link #EXACT}, {@link #BY_UPLOADER}, or a time before which the entry was not committed,
     *     which may be 0
     * @param stateHash the member's state hash after the entry; null if it was not recorded
     * @param predecessorHash the state hash before the entry; null if it was not recorded
     */
    record TimedEntry(
            CommittedEntry entry,
            long millis,
            long earliestMillis,
            @Nullable Long stateHash,
            @Nullable Long predecessorHash) {}

    static void writeHeader(DataOutputStream out, String format, Origin origin) throws IOException {
        out.writeUTF(format);
        out.writeLong(origin.clusterId());
        out.writeUTF(origin.history());
        out.writeUTF(origin.clusterName());
        out.writeUTF(origin.member());
        out.writeUTF(origin.version());
    }

    /** @throws DamagedBackupException if the header is truncated, corrupt or of another format */
    static Origin readHeader(DataInputStream in, String format) throws IOException {
        try {
            String found = in.readUTF();
            if (!found.equals(format)) {
                throw new DamagedBackupException("it has the format '" + found.replaceAll("\\P{Print}", "?")
                        + "', but this version expects '" + format + "'");
            }
            return new Origin(in.readLong(), in.readUTF(), in.readUTF(), in.readUTF(), in.readUTF());
        } catch (EOFException e) {
            throw truncated();
        } catch (UTFDataFormatException e) {
            throw new DamagedBackupException("its header is corrupt: a name is not valid text");
        }
    }

    static DamagedBackupException truncated() {
        return new DamagedBackupException("it is truncated");
    }

    /** Writes the entries of one stream. Not thread-safe. */
    static final class Writer {
        private final DataOutputStream out;
        private long precision = BY_UPLOADER;

        Writer(DataOutputStream out) {
            this.out = out;
        }

        void write(TimedEntry timed) throws IOException {
            if (timed.predecessorHash != null) {
                write(new CommittedEntry(0, PREDECESSOR, new byte[0]), 0, timed.predecessorHash);
            }
            if (timed.earliestMillis != precision) {
                precision = timed.earliestMillis;
                write(new CommittedEntry(0, PRECISION, new byte[0]), precision, null);
            }
            write(timed.entry, timed.millis, timed.stateHash);
        }

        private void write(CommittedEntry entry, long millis, @Nullable Long stateHash) throws IOException {
            out.writeByte(stateHash == null ? ENTRY : ENTRY_WITH_HASH);
            if (stateHash != null) {
                out.writeLong(stateHash);
            }
            out.writeLong(entry.index());
            out.writeLong(entry.term());
            out.writeLong(millis);
            out.writeInt(entry.data().length);
            out.write(entry.data());
        }

        void end() throws IOException {
            out.writeByte(END);
            out.flush();
        }
    }

    /** Reads the entries of one stream. Not thread-safe. */
    static final class Reader {
        private final DataInputStream in;
        private long precision = BY_UPLOADER;

        Reader(DataInputStream in) {
            this.in = in;
        }

        /**
         * Reads the next entry, or returns null after the last one.
         *
         * @throws DamagedBackupException if the stream is truncated or has an unknown record
         */
        @Nullable TimedEntry next() throws IOException {
            try {
                return read();
            } catch (EOFException e) {
                throw truncated();
            }
        }

        private @Nullable TimedEntry read() throws IOException {
            Long predecessorHash = null;
            for (int kind = in.readUnsignedByte(); kind != END; kind = in.readUnsignedByte()) {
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
                if (index != 0) {
                    return new TimedEntry(
                            new CommittedEntry(index, term, data), millis, precision, stateHash, predecessorHash);
                }
                predecessorHash = term == PREDECESSOR ? stateHash : predecessorHash;
                precision = term == PRECISION ? millis : precision;
            }
            return null;
        }
    }
}
