package io.quorlite.agent.data.migration;

import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.agent.data.keys.SortedKeys;
import io.quorlite.backup.DamagedBackupException;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.etcdformat.EtcdReader;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;

/** An import source that reads an etcd snapshot file. */
final class EtcdSnapshotSource implements CopySource {
    private final Path file;
    private final Bytes prefix;
    private final SortedKeys sorted;
    /** The snapshot's revision; 0 until the file has been read. */
    private long revision;

    EtcdSnapshotSource(Path file, Bytes prefix) {
        this.file = file;
        this.prefix = prefix;
        this.sorted = SortedKeys.open(this::sortFailure);
    }

    private long sort() {
        try (EtcdReader snapshot = EtcdReader.open(file)) {
            snapshot.leases(lease -> sorted.addLease(lease.id(), lease.ttlSeconds()));
            return snapshot.history((revision, kv) -> {
                if (kv.key().startsWith(prefix)) {
                    sorted.add(withoutMissingLease(kv));
                }
            });
        } catch (DamagedBackupException e) {
            throw new AgentException(
                    ErrorKind.CORRUPTION, "DAMAGED_SNAPSHOT", file + " cannot be used: " + e.getMessage() + ".", "");
        } catch (IOException e) {
            throw new AgentException(ErrorKind.INTERNAL_ERROR, file + " cannot be read: " + e.getMessage());
        }
    }

    /** Detaches a key from a lease that is missing from the snapshot, because etcd would keep such a key. */
    private KeyValue withoutMissingLease(KeyValue kv) {
        return kv.lease() == 0 || sorted.leaseTtl(kv.lease()).isPresent()
                ? kv
                : new KeyValue(kv.key(), kv.value(), kv.createRevision(), kv.modRevision(), kv.version(), 0);
    }

    private AgentException sortFailure(SQLException e) {
        return new AgentException(
                ErrorKind.NO_SPACE,
                "NO_ROOM",
                "Cannot sort the keys of " + file + ": " + e.getMessage() + ". Nothing was copied.",
                Advice.of(
                        "Sorting needs free disk space in /var/tmp equal to the file's size. To use another"
                                + " directory: SQLITE_TMPDIR=/path ",
                        Step.of("import", "…")));
    }

    @Override
    public String name() {
        return "etcd snapshot " + file;
    }

    /**
     * Returns the keys in order. The first call reads and sorts the file.
     *
     * @throws AgentException if the file is corrupt, or there is not enough disk space to sort it
     */
    @Override
    public KeyReader entries() {
        if (revision == 0) {
            revision = sort();
        }
        return sorted.read(prefix, revision);
    }

    @Override
    public long ttlSeconds(long lease) {
        return sorted.leaseTtl(lease).orElse(0);
    }

    /** Returns false: leases in a snapshot file never expire. */
    @Override
    public boolean mayHaveExpired(long lease) {
        return false;
    }

    @Override
    public void close() {
        sorted.close();
    }
}
