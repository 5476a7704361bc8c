package io.quorlite.agent.etcd.takeover;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.etcdformat.EtcdContents;
import io.quorlite.internal.etcdformat.EtcdWal;
import io.quorlite.internal.etcdformat.bolt.BoltFile;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Read-only access to etcd's files.
 *
 * @param root the data directory, which contains {@code member}
 * @param wal the WAL directory
 */
record EtcdDirectory(Path root, Path wal) {
    /** The size of the smallest bbolt file: four pages of 512 bytes. */
    private static final long DATABASE_BYTES_MIN = 2048;

    Path database() {
        return root.resolve("member/snap/db");
    }

    /**
     * Returns whether etcd's database exists, intact or not. The {@code Placeholder} text file, which replaces the
     * database and which k0s looks for, does not count.
     */
    boolean hasDatabase() throws IOException {
        if (!Files.isRegularFile(database())) {
            return false;
        }
        try (InputStream in = Files.newInputStream(database())) {
            return Files.size(database()) >= DATABASE_BYTES_MIN
                    || BoltFile.isBoltFile(in.readNBytes(BoltFile.HEAD_LENGTH));
        }
    }

    /** Returns whether etcd has run here, even if some of its files are missing. */
    boolean exists() throws IOException {
        return hasDatabase() || hasWal();
    }

    boolean hasWal() throws IOException {
        return !EtcdWal.files(wal).isEmpty();
    }

    /**
     * Checks that no etcd uses the files. On Linux, etcd holds an open file description lock on its newest WAL file,
     * which conflicts with Java's {@code fcntl} locks. The {@code flock} on the database does not.
     */
    void requireStopped() throws IOException {
        List<Path> files = EtcdWal.files(wal);
        if (files.isEmpty()) {
            return;
        }
        try (FileChannel channel = FileChannel.open(files.get(files.size() - 1), StandardOpenOption.READ)) {
            if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
                throw inUse("a running etcd has locked its WAL");
            }
        }
    }

    /** Checks that etcd has not run since {@link #stamp} returned {@code stamp}. */
    void requireUnchanged(String stamp) throws IOException {
        requireStopped();
        if (!stamp().equals(stamp)) {
            throw inUse("etcd's files changed during the takeover");
        }
    }

    private AgentException inUse(String reason) {
        return refusal(
                ErrorKind.CONFLICT, reason, "Stop etcd with SIGTERM, wait until it has exited, and start again.");
    }

    /** Returns the names, sizes and modification times of the files. If the stamp is unchanged, so is the data. */
    String stamp() throws IOException {
        List<Path> files = new ArrayList<>(EtcdWal.files(wal));
        if (Files.exists(database())) {
            files.add(database());
        }
        List<String> stamps = new ArrayList<>();
        for (Path file : files) {
            stamps.add(file.getFileName() + " " + Files.size(file) + " " + Files.getLastModifiedTime(file));
        }
        return String.join(", ", stamps);
    }

    /**
     * Reads the whole database and the end of the WAL.
     *
     * @throws DamagedBackupException if a file is missing or corrupt
     */
    MemberSummary summary() throws IOException {
        if (!hasDatabase()) {
            throw new DamagedBackupException("there is a WAL in " + wal + ", but " + database() + " is no database");
        }
        EtcdContents data;
        List<EtcdMember> members;
        try {
            data = EtcdContents.of(database());
            members = EtcdMember.parse(data.members(), data.confState());
        } catch (DamagedBackupException e) {
            throw new DamagedBackupException(database() + ": " + e.getMessage());
        }
        return new MemberSummary(EtcdWal.read(wal, data.consistentIndex()), data, members);
    }

    /** Returns the error for a takeover of this directory that cannot continue. */
    AgentException refusal(ErrorKind exitCode, String reason, String remedy) {
        return new AgentException(
                exitCode, "ETCD_TAKEOVER", "Cannot take over etcd's data in " + root + ": " + reason + ".", remedy);
    }
}
