package io.quorlite.internal.etcdformat;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.etcdformat.EtcdLog.Run;
import io.quorlite.internal.etcdformat.EtcdWalFile.WalRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the WAL directory of a stopped etcd 3.5 to 3.7. Keeps no entries in memory.
 *
 * <pre>
 * file name   SEQUENCE-FIRSTINDEX.wal, both as 16 hexadecimal digits
 * metadata    1 member ID, 2 cluster ID
 * entry       1 type, 2 term, 3 index, 4 data; replaces all entries from its index on
 * hard state  1 term, 2 vote, 3 commit index
 * snapshot    1 index, 2 term; valid once the commit index has reached it
 * </pre>
 */
public final class EtcdWal {
    private static final Pattern FILE = Pattern.compile("[0-7][0-9a-f]{15}-[0-7][0-9a-f]{15}\\.wal");

    /**
     * The number of separate ranges of state-changing entries at which merging starts: any further range is merged into
     * the previous range of the same term. The harmless entries between merged ranges then count as changes too.
     */
    private static final int RUNS_MAX = 1_000;

    /**
     * The highest plausible Raft term. A higher value in a record's term field is really a member ID, which shows that
     * the record's type is corrupt.
     */
    private static final long TERM_MAX = 1L << 40;

    private final long consistentIndex;
    private final List<Run> changes = new ArrayList<>();
    private final TreeSet<Long> uncommittedSnapshots = new TreeSet<>();
    private long clusterId;
    private long memberId;
    private long term;
    private long commitIndex;
    private long baseIndex;
    private long lastIndex;

    private EtcdWal(long consistentIndex, long baseIndex) {
        this.consistentIndex = consistentIndex;
        this.baseIndex = baseIndex;
        this.lastIndex = baseIndex;
    }

    /** Returns the WAL files in order. The result is empty if the directory does not exist. */
    public static List<Path> files(Path directory) throws IOException {
        return list(directory).stream()
                .filter(file -> FILE.matcher(name(file)).matches())
                .toList();
    }

    /**
     * Reads the WAL from the file that contains {@code consistentIndex}, the last entry that etcd's database includes.
     *
     * @throws DamagedBackupException if a file is missing or corrupt
     */
    public static EtcdLog read(Path directory, long consistentIndex) throws IOException {
        List<Path> files = files(directory);
        if (files.isEmpty()) {
            throw new DamagedBackupException("the directory " + directory + " contains no WAL file");
        }
        // A running etcd keeps the next WAL file ready as 0.tmp or 1.tmp, and deletes it when it closes the WAL.
        boolean closed = list(directory).stream().noneMatch(file -> name(file).endsWith(".tmp"));
        int first = files.size() - 1;
        while (first > 0 && firstIndex(files.get(first)) > consistentIndex) {
            first--;
        }
        EtcdWal wal = new EtcdWal(consistentIndex, Math.max(0, firstIndex(files.get(first)) - 1));
        int crc = 0;
        for (int i = first; i < files.size(); i++) {
            Path path = files.get(i);
            if (i > first && sequence(path) != sequence(files.get(i - 1)) + 1) {
                throw new DamagedBackupException("the WAL file before " + path + " is missing");
            }
            try (EtcdWalFile file = new EtcdWalFile(path, crc, !closed && i == files.size() - 1)) {
                for (WalRecord record = file.next(); record != null; record = file.next()) {
                    wal.add(record);
                }
                crc = file.crc();
            }
        }
        if (wal.memberId == 0 || wal.clusterId == 0) {
            throw new DamagedBackupException("the WAL in " + directory + " does not name its member and cluster");
        }
        return new EtcdLog(
                wal.clusterId,
                wal.memberId,
                wal.term,
                wal.commitIndex,
                wal.baseIndex,
                wal.lastIndex,
                closed,
                wal.changes);
    }

    private void add(WalRecord record) throws DamagedBackupException {
        byte[] data = record.data();
        switch ((int) record.type()) {
            case EtcdWalFile.METADATA -> metadata(ProtoReader.numberIn(data, 1), ProtoReader.numberIn(data, 2));
            case EtcdWalFile.ENTRY -> entry(data);
            case EtcdWalFile.HARD_STATE -> hardState(data);
            case EtcdWalFile.SNAPSHOT -> uncommittedSnapshots.add(ProtoReader.numberIn(data, 1));
            case EtcdWalFile.CHECKSUM -> requireType(data.length == 0);
            default -> throw new DamagedBackupException("the WAL has a record of the unknown type " + record.type());
        }
        while (!uncommittedSnapshots.isEmpty() && uncommittedSnapshots.first() <= commitIndex) {
            startAfter(uncommittedSnapshots.first());
        }
    }

    /** The checksum does not cover a record's type, so the content must fit the type. */
    private static void requireType(boolean fits) throws DamagedBackupException {
        if (!fits) {
            throw new DamagedBackupException("the WAL has a record whose content does not match its type");
        }
    }

    private void hardState(byte[] state) throws DamagedBackupException {
        term = ProtoReader.numberIn(state, 1);
        commitIndex = ProtoReader.numberIn(state, 3);
        requireType(term > 0 && term <= TERM_MAX && ProtoReader.bytesIn(state, 4).length == 0);
    }

    private void metadata(long member, long cluster) throws DamagedBackupException {
        if (memberId != 0 && (memberId != member || clusterId != cluster)) {
            throw new DamagedBackupException("the WAL files belong to different members");
        }
        memberId = member;
        clusterId = cluster;
    }

    private void startAfter(long snapshotIndex) {
        uncommittedSnapshots.remove(snapshotIndex);
        baseIndex = Math.max(baseIndex, snapshotIndex);
        lastIndex = Math.max(lastIndex, snapshotIndex);
    }

    private void entry(byte[] entry) throws DamagedBackupException {
        long entryTerm = ProtoReader.numberIn(entry, 2);
        long index = ProtoReader.numberIn(entry, 3);
        requireType(entryTerm > 0 && entryTerm <= TERM_MAX && index > 0);
        if (index > lastIndex + 1) {
            if (!uncommittedSnapshots.contains(index - 1)) {
                throw new DamagedBackupException("the WAL has no entries between " + lastIndex + " and " + index);
            }
            startAfter(index - 1);
        }
        truncateFrom(index);
        lastIndex = index;
        if (index > consistentIndex
                && EtcdRequests.mayChangeState(ProtoReader.numberIn(entry, 1), ProtoReader.bytesIn(entry, 4))) {
            change(entryTerm, index);
        }
    }

    private void truncateFrom(long index) {
        baseIndex = Math.min(baseIndex, index - 1);
        while (!changes.isEmpty() && changes.get(changes.size() - 1).last() >= index) {
            Run cut = changes.remove(changes.size() - 1);
            if (cut.first() < index) {
                changes.add(new Run(cut.term(), cut.first(), index - 1));
            }
        }
    }

    private void change(long entryTerm, long index) {
        int end = changes.size() - 1;
        if (end >= 0
                && changes.get(end).term() == entryTerm
                && (changes.get(end).last() == index - 1 || changes.size() >= RUNS_MAX)) {
            changes.set(end, new Run(entryTerm, changes.get(end).first(), index));
        } else {
            changes.add(new Run(entryTerm, index, index));
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    private static long sequence(Path file) {
        return Long.parseLong(name(file), 0, 16, 16);
    }

    private static long firstIndex(Path file) {
        return Long.parseLong(name(file), 17, 33, 16);
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
