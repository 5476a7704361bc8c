package io.quorlite.internal.node;

import io.quorlite.datastore.internal.replication.DatabaseCopy;
import io.quorlite.internal.integrity.HashVerdict;
import io.quorlite.internal.integrity.repair.Integrity;
import io.quorlite.internal.kv.read.AppliedIndex;
import io.quorlite.internal.kv.state.PinnedSnapshot;
import io.quorlite.internal.kv.state.StoreSnapshots;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.file.CopiedDatabase;
import io.quorlite.internal.raft.snapshot.LiveSnapshot;
import io.quorlite.internal.raft.snapshot.LiveSnapshots;
import io.quorlite.internal.storage.bundle.CorruptBundleException;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.InsufficientSpaceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link StoreReplica} that sends and receives snapshots. Corruption in a snapshot that this member sends
 * means that its own database is corrupt, and starts a repair. Corruption in a received snapshot causes a plain
 * {@link IOException}, so that it is not mistaken for this member's. Thread-safe.
 */
final class ReplicaSnapshots implements LiveSnapshots {
    private final StoreState state;
    private final StoreSnapshots snapshots;
    private final AppliedIndex applied;
    private final Integrity integrity;
    private final DatabaseReplacement replacement;
    private final AtomicReference<StoreSnapshots.@Nullable Unpacked> verified = new AtomicReference<>();

    private interface Creation<T> {
        T create() throws IOException;
    }

    ReplicaSnapshots(
            StoreState state,
            StoreSnapshots snapshots,
            AppliedIndex applied,
            Integrity integrity,
            DatabaseReplacement replacement) {
        this.state = state;
        this.snapshots = snapshots;
        this.applied = applied;
        this.integrity = integrity;
        this.replacement = replacement;
    }

    /**
     * Writes a snapshot to {@code target} and verifies it. The verification also detects corruption in this member's
     * own database.
     */
    DatabaseCopy copyVerified(Path target) throws IOException {
        return copy(() -> {
            try {
                CopiedDatabase copy = snapshots.copyTo(target);
                state.inspector().verify(target);
                return copy;
            } catch (InsufficientSpaceException e) {
                state.checkIntegrity(); // otherwise a corrupt member with little space would send live snapshots
                // forever
                throw e;
            }
        });
    }

    @Override
    public DatabaseCopy copyUnverified(Path target) throws IOException {
        return copy(() -> snapshots.copyUnverified(target));
    }

    private DatabaseCopy copy(Creation<CopiedDatabase> creation) throws IOException {
        CopiedDatabase copy = create(creation);
        requireNoDivergence(); // check again: the snapshot may have taken minutes
        return new DatabaseCopy(copy.position().appliedIndex(), copy.position().appliedTerm(), copy.bytes());
    }

    @Override
    public @Nullable LiveSnapshot pin(Path scratch) throws IOException {
        return create(() -> Optional.ofNullable(snapshots.pin(scratch)))
                .map(Live::new)
                .orElse(null);
    }

    private <T> T create(Creation<T> creation) throws IOException {
        requireNoDivergence();
        try {
            return creation.create();
        } catch (CorruptDatabaseException e) {
            integrity.readFailed(e);
            throw e;
        }
    }

    private void requireNoDivergence() throws IOException {
        if (integrity.check().verdict() == HashVerdict.DIFFERENT) {
            throw new IOException(
                    "the members' data has diverged, and no snapshots are sent until that is resolved; see"
                            + " the CORRUPT alarm");
        }
    }

    /** Installs a received snapshot, and verifies it first unless {@link #verify} has done so. */
    void install(Path copy) throws IOException {
        StoreSnapshots.Unpacked earlier = verified.getAndSet(null);
        StoreSnapshots.Unpacked files = earlier != null ? earlier : unpack(copy);
        try {
            replacement.install(() -> files.install(applied.get()));
        } catch (CorruptDatabaseException e) {
            throw corrupt(e);
        } finally {
            files.discard();
        }
    }

    @Override
    public void verify(Path copy) throws IOException {
        discardVerified();
        verified.set(unpack(copy));
    }

    @Override
    public void discardVerified() throws IOException {
        StoreSnapshots.Unpacked files = verified.getAndSet(null);
        if (files != null) {
            files.discard();
        }
    }

    private StoreSnapshots.Unpacked unpack(Path copy) throws IOException {
        try {
            return snapshots.verify(copy);
        } catch (CorruptDatabaseException | CorruptBundleException e) {
            throw corrupt(e);
        }
    }

    private static IOException corrupt(Exception finding) {
        return new IOException("the snapshot that this member received is corrupt: " + finding.getMessage());
    }

    private final class Live implements LiveSnapshot {
        private final PinnedSnapshot pinned;

        Live(PinnedSnapshot pinned) {
            this.pinned = pinned;
        }

        @Override
        public void read(ByteBuffer target, long offset) throws IOException {
            pinned.read(target, offset);
            requireNoDivergence(); // checked here: the receiver cannot detect a diverged sender
        }

        @Override
        public long appliedIndex() {
            return pinned.appliedIndex();
        }

        @Override
        public long length() {
            return pinned.length();
        }

        @Override
        public double walShare() {
            return pinned.keys().walShare();
        }

        @Override
        public void close() throws IOException {
            pinned.close();
        }
    }
}
