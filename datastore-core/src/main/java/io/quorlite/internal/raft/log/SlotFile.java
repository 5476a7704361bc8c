package io.quorlite.internal.raft.log;

import io.quorlite.replication.CorruptLogException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * A file with one small value that is replaced durably. Writes alternate between two slots, each with a sequence number
 * and a checksum. Not thread-safe.
 *
 * <pre>
 * Slot 0 is at offset 0 and slot 1 at 4096. Sequence n goes to slot n mod 2. A slot is one 512-byte sector:
 *     0 magic (8) | 8 version (4) | 12 payload length (4) | 16 sequence (8) | 24 payload, zeros
 *   500 CRC-32C of bytes 0 to 499 (4) | 504 end mark (8), a hash of the sequence
 * </pre>
 *
 * <p><b>Torn or corrupt.</b> A slot with a wrong checksum is either an unacknowledged write torn by a crash, or the
 * newest value, corrupted later. Falling back to the older value is correct in the first case, but in the second it
 * loses an acknowledged value, such as a Raft vote. The end mark distinguishes them: it is written last, so if it still
 * belongs to the slot's previous value, the write never finished. In every other case the file is rejected. Consecutive
 * end marks differ in about half their bits, so a bit flip cannot turn one into another. A slot with a valid checksum
 * is accepted regardless of its end mark, because its value is complete and keeping an unacknowledged vote is safe.
 */
final class SlotFile implements Closeable {
    static final int PAYLOAD_BYTES_MAX = 476;

    private static final int VERSION = 1;
    private static final int SLOT_BYTES = 512;
    private static final int SLOT_DISTANCE = 4096;
    private static final int FILE_BYTES = 2 * SLOT_DISTANCE;
    private static final int PAYLOAD_AT = 24;
    private static final int CRC_AT = 500;
    private static final int END_MARK_AT = 504;

    private final Path path;
    private final DiskFile file;
    private final long magic;
    private long sequence;
    private byte[] payload = new byte[0];

    private SlotFile(Path path, DiskFile file, long magic) {
        this.path = path;
        this.file = file;
        this.magic = magic;
    }

    /** Opens the file {@code name}, or creates it with the value {@code initial} if it does not exist. */
    static SlotFile open(Disk disk, Path directory, String name, long magic, byte[] initial) throws IOException {
        Path path = directory.resolve(name);
        if (!disk.exists(path)) {
            create(disk, path, magic, initial);
        }
        SlotFile slots = new SlotFile(path, disk.open(path), magic);
        try {
            slots.load();
            disk.syncDirectory(directory);
            return slots;
        } catch (IOException | RuntimeException e) {
            slots.file.close();
            throw e;
        }
    }

    /**
     * Creates the file with both slots filled, and only then gives it its name. A short file or a zeroed slot therefore
     * means corruption, never a crash.
     */
    private static void create(Disk disk, Path path, long magic, byte[] initial) throws IOException {
        Path temporary = path.resolveSibling(path.getFileName() + ".tmp");
        try (DiskFile file = disk.create(temporary)) {
            ByteBuffer content = ByteBuffer.allocate(FILE_BYTES);
            content.put(encode(magic, 2, initial));
            content.position(SLOT_DISTANCE);
            content.put(encode(magic, 1, initial));
            file.write(content.rewind(), 0);
            file.force();
        }
        disk.rename(temporary, path);
    }

    byte[] payload() {
        return payload.clone();
    }

    /** Durably replaces the value with one write. After an exception the file must not be used again. */
    void write(byte[] value) throws IOException {
        put(sequence + 1, value);
        sequence++;
        payload = value.clone();
    }

    private void put(long number, byte[] value) throws IOException {
        file.write(encode(magic, number, value), (number & 1) * SLOT_DISTANCE);
        file.force();
    }

    private void load() throws IOException {
        if (file.size() < FILE_BYTES) {
            throw new CorruptLogException(
                    path + " is truncated: it has " + file.size() + " of " + FILE_BYTES + " bytes");
        }
        ByteBuffer first = readSlot(0);
        ByteBuffer second = readSlot(1);
        long firstSequence = sequenceOf(first, 0);
        long secondSequence = sequenceOf(second, 1);
        if (firstSequence > 0 && secondSequence > 0) {
            if (Math.abs(firstSequence - secondSequence) != 1) {
                throw new CorruptLogException(
                        path + " is corrupt: its two slots (alternately written copies of its value) have the"
                                + " non-consecutive sequence numbers " + firstSequence
                                + " and " + secondSequence);
            }
            take(firstSequence > secondSequence ? first : second);
        } else if (firstSequence > 0) {
            takeBesideTorn(first, second);
        } else if (secondSequence > 0) {
            takeBesideTorn(second, first);
        } else {
            throw new CorruptLogException(path + " is corrupt: neither of its two slots (alternately written copies of"
                    + " its value) has a valid checksum");
        }
        // The slot may exist only in the page cache after a failed sync, so write it again before trusting it.
        put(sequence, payload);
    }

    private void takeBesideTorn(ByteBuffer valid, ByteBuffer other) throws IOException {
        take(valid);
        // If the valid slot has sequence 1, the other slot has held sequence 2 since the file was created, so it
        // cannot be torn.
        if (sequence == 1 || other.getLong(END_MARK_AT) != endMark(sequence - 1)) {
            throw new CorruptLogException(
                    path + " is corrupt: one of its two slots (alternately written copies of its value) was written"
                            + " completely but fails its checksum (the other has sequence number " + sequence + ")");
        }
    }

    private void take(ByteBuffer slot) {
        sequence = slot.getLong(16);
        payload = new byte[slot.getInt(12)];
        slot.get(PAYLOAD_AT, payload);
    }

    private ByteBuffer readSlot(int number) throws IOException {
        ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
        file.read(slot, (long) number * SLOT_DISTANCE);
        return slot.rewind();
    }

    /** Returns the sequence number of a slot, or 0 if the slot is invalid. */
    private long sequenceOf(ByteBuffer slot, int number) throws IOException {
        long found = slot.getLong(16);
        if (slot.getInt(CRC_AT) != crc(slot) || slot.getLong(0) != magic) {
            return 0;
        }
        if (slot.getInt(8) != VERSION) {
            throw new CorruptLogException(
                    path + " has format version " + slot.getInt(8) + "; this build reads " + VERSION);
        }
        int length = slot.getInt(12);
        if (found <= 0 || (found & 1) != number || length < 0 || length > PAYLOAD_BYTES_MAX) {
            throw new CorruptLogException(path + " is corrupt: slot " + number + " has an invalid sequence number ("
                    + found + ") or length (" + length + ")");
        }
        return found;
    }

    private static ByteBuffer encode(long magic, long sequence, byte[] value) {
        if (value.length > PAYLOAD_BYTES_MAX) {
            throw new IllegalArgumentException("a value of " + value.length + " bytes exceeds the slot's limit of "
                    + PAYLOAD_BYTES_MAX + " bytes");
        }
        ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
        slot.putLong(magic)
                .putInt(VERSION)
                .putInt(value.length)
                .putLong(sequence)
                .put(value);
        slot.putInt(CRC_AT, crc(slot));
        slot.putLong(END_MARK_AT, endMark(sequence));
        return slot.rewind();
    }

    private static int crc(ByteBuffer slot) {
        CRC32C crc = new CRC32C();
        crc.update(slot.slice(0, CRC_AT));
        return (int) crc.getValue();
    }

    /**
     * Returns the value written at the end of a slot to detect a torn write: the sequence number, hashed with
     * MurmurHash3's 64-bit finalizer.
     */
    private static long endMark(long sequence) {
        long mark = sequence;
        mark = (mark ^ (mark >>> 33)) * 0xff51afd7ed558ccdL;
        mark = (mark ^ (mark >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return mark ^ (mark >>> 33);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
