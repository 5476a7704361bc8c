package io.quorlite.datastore;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Directories.copy;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that replacing a member's database with an older copy loses no acknowledged write. */
class KeptDatabaseTest {
    /**
     * The minimum number of entries between snapshot records. A due record is noticed a second after the previous one.
     */
    private static final int RECORD_EVERY = 100; // startup and shutdown write a few entries too

    @TempDir
    Path temp;

    private Path kept;
    private DatastoreConfig config;

    @BeforeEach
    void write() throws Exception {
        kept = Files.createDirectory(temp.resolve("kept"));
        config = DatastoreConfig.builder(temp.resolve("n1"))
                .snapshotEntries(RECORD_EVERY)
                .logTailEntries(RECORD_EVERY)
                .build();
        open(0, 120);
        try (StoppedDirectory stopped = StoppedDirectory.open(config.directory())) {
            stopped.saveRollbackCopy(kept);
        }
    }

    /** Opens the store, writes keys, and saves a snapshot record if one is due. Returns the history hash. */
    private HashResult open(int from, int to) throws Exception {
        try (MemberStore store = MemberStore.open(config)) {
            for (int key = from; key < to; key++) {
                put(store, "key-" + key, "value");
            }
            get(store.checkLinearizable()); // waits until the log is applied
            get(store.compactLog());
            return get(store.hash(0));
        }
    }

    private boolean putBack() throws Exception {
        try (StoppedDirectory stopped = StoppedDirectory.open(config.directory())) {
            return stopped.restoreRollbackCopy(kept);
        }
    }

    @Test
    void logReplayCompletesOlderCopyAcrossNextSnapshotRecord() throws Exception {
        HashResult last = open(120, 230);
        assertThat(putBack()).isTrue();
        assertThat(putBack()).as("again, as after an interruption").isTrue();

        assertThat(open(0, 0)).isEqualTo(last);
        try (MemberStore store = MemberStore.open(config)) {
            assertThat(get(store.range(Op.Range.of(KeyRange.prefix(Bytes.utf8("key-"))), ReadLevel.LINEARIZABLE))
                            .count())
                    .isEqualTo(230);
        }
    }

    @Test
    void refusesPutBackIfDatabaseIsAheadOfLog() throws Exception {
        Path raft = config.directory().resolve("raft");
        Path before = temp.resolve("before");
        copy(raft, before);
        open(30, 35);
        Files.move(raft, temp.resolve("after"));
        Files.move(before, raft);

        assertThat(putBack()).isFalse();
    }

    /** A killed node's database can lack up to 30 seconds of writes. */
    @Test
    void countsEntriesThatExistOnlyInLog() throws Exception {
        assertThat(onlyInLog()).isZero();
        open(120, 130);
        assertThat(onlyInLog()).isZero();

        Files.copy(
                kept.resolve("quorlite.db"),
                config.directory().resolve("db/quorlite.db"),
                StandardCopyOption.REPLACE_EXISTING);

        assertThat(onlyInLog()).isBetween(10L, 20L); // includes some system entries
    }

    private long onlyInLog() throws Exception {
        try (StoppedDirectory stopped = StoppedDirectory.open(config.directory())) {
            return stopped.unappliedEntries();
        }
    }

    @Test
    void refusesPutBackIfLogIsCompactedBeyondCopy() throws Exception {
        open(120, 240);
        HashResult last = open(240, 360);

        assertThat(putBack()).isFalse();

        assertThat(open(0, 0)).isEqualTo(last);
    }
}
