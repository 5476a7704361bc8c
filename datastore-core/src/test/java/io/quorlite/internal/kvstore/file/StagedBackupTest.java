package io.quorlite.internal.kvstore.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.RestoreStep;
import io.quorlite.internal.kvstore.SqliteStore;
import io.quorlite.internal.kvstore.table.HistoryHash;
import io.quorlite.internal.lease.Lease;
import io.quorlite.internal.lease.LeaseTable;
import io.quorlite.internal.statemachine.KvStateMachine;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.internal.statemachine.Staging;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests restoring a backup through the log, on members that reach the restore by log replay, by snapshot or after a
 * crash.
 */
class StagedBackupTest {
    private static final long ID = -5;
    private static final long REVISION = 2_000_000_000;

    @TempDir
    Path directory;

    private final List<Member> opened = new ArrayList<>();
    private byte[] backup;

    @BeforeEach
    void makeBackup() throws IOException {
        Member other = open("other");
        other.apply(new Command.LeaseGrant(7, 100));
        other.apply(put("of the backup", "1", 7));
        Path copy = directory.resolve("copy");
        other.store.copyTo(copy);
        Path file = directory.resolve("backup");
        StoreFile.toBackup(copy, file, Map.of("format", "any"), new TreeMap<>(), Throttle.none());
        backup = Files.readAllBytes(file);
    }

    @AfterEach
    void close() {
        opened.forEach(member -> member.store.close());
    }

    @Test
    void restoreGivesSameStateViaLogSnapshotAndCrashRecovery() throws IOException {
        Member first = open("first");
        first.apply(put("old", "1", 0));
        first.apply(new Command.SystemWrite(SystemTxn.put("kept", Bytes.utf8("1"))));
        first.apply(new RestoreStep.Begin(ID, backup.length));
        first.apply(piece(0, backup.length / 2));
        first.store.copyTo(directory.resolve("second"));
        Member second = open("second");
        for (Member member : List.of(first, second)) {
            member.apply(put("old", "2", 0));
            member.apply(piece(backup.length / 2, backup.length));
            assertThat(member.apply(load(hash(member), REVISION))).isEqualTo(new Outcome.Loading(REVISION));
        }
        first.store.copyTo(directory.resolve("third"));
        first.store.close();
        second.store.abandon(); // simulates a crash

        List<Object> states = new ArrayList<>();
        for (String name : List.of("first", "second", "third")) {
            Member member = open(name);
            member.apply(put("new", "1", 0));
            states.add(List.of(
                    member.store.position(),
                    member.store.hash(0),
                    member.records,
                    member.machine.leases().all()));
        }

        assertThat(states.get(0)).isEqualTo(states.get(1)).isEqualTo(states.get(2));
        Member restored = opened.get(opened.size() - 1);
        assertThat(restored.store.position().revision()).isEqualTo(REVISION + 1);
        assertThat(restored.store.position().compactRevision()).isEqualTo(REVISION);
        assertThat(restored.records).extracting(SystemRecord::name).containsExactly("kept");
        assertThat(restored.machine.leases().all()).containsExactly(new Lease(7, 100, 0));
        assertThat(restored.store.keySpace().latest(Bytes.utf8("old"))).isNull();
        assertThat(restored.store.keySpace().latest(Bytes.utf8("of the backup")))
                .isNotNull();
        assertThat(restored.machine.staging()).isNull();
    }

    @Test
    void markingBackupForLoadingRaisesSchemaVersion() throws IOException {
        Member member = open("member");
        member.apply(new RestoreStep.Begin(ID, backup.length));
        member.apply(piece(0, backup.length));
        member.store.copyTo(directory.resolve("before"));
        member.apply(load(hash(member), REVISION));
        member.store.copyTo(directory.resolve("after"));

        assertThat(StoreFile.schema(directory.resolve("before"))).isEqualTo(2);
        assertThat(StoreFile.schema(directory.resolve("after"))).isEqualTo(3);
    }

    @Test
    void completesRestoreInterruptedByCrash() throws IOException {
        Member member = open("member");
        member.apply(put("old", "1", 0));
        HistoryHash old = member.store.hash(0);
        member.apply(new RestoreStep.Begin(ID, backup.length));
        member.apply(piece(0, backup.length));
        member.apply(load(hash(member), REVISION));
        member.store.copyTo(directory.resolve("half made"));
        member.store.copyTo(directory.resolve("decided"));
        member.store.close();
        Member whole = open("member");
        whole.store.copyTo(directory.resolve("decided.install"));
        Files.write(directory.resolve("half made.loading"), Arrays.copyOf(backup, backup.length / 2));

        for (String name : List.of("half made", "decided")) {
            Path file = directory.resolve(name);
            Files.createLink(ReplacedDatabases.nameOf(file, REVISION), file);

            Member next = open(name);

            assertThat(next.store.hash(0)).as(name).isEqualTo(whole.store.hash(0));
            assertThat(next.store.position()).as(name).isEqualTo(whole.store.position());
            List<Path> former = ReplacedDatabases.of(file);
            assertThat(former).hasSize(1);
            assertThat(StoreFile.hash(former.get(0), Throttle.none())).as(name).isEqualTo(old);
        }
    }

    @Test
    void loadRejectsFileThatLacksItsNewestChanges() throws IOException {
        Member member = open("member");
        member.apply(new RestoreStep.Begin(ID, backup.length));
        member.apply(piece(0, backup.length));
        member.store.persist(); // checkpoints everything so far into the file
        member.apply(load(hash(member), REVISION));
        Staging staging = Objects.requireNonNull(member.machine.staging());
        Path file = Files.copy(directory.resolve("member"), directory.resolve("behind"));
        byte[] before = Files.readAllBytes(file);

        assertThatThrownBy(() -> StagedBackup.load(file, staging))
                .hasMessageContaining("lacks the latest transactions");

        assertThat(file).hasBinaryContent(before);
        assertThat(ReplacedDatabases.of(file)).isEmpty();
    }

    @Test
    void replacedDatabaseKeepsItsHashAndConvertsToBackup() throws IOException {
        Member member = open("member");
        for (String value : List.of("1", "2", "3")) {
            member.apply(put("a", value, 0));
            member.apply(put("gone", value, 0));
        }
        member.apply(new Command.Write(Txn.of(new Op.DeleteRange(KeyRange.single(Bytes.utf8("gone")), false))));
        member.apply(new Command.Compact(5)); // the superseded rows are not swept
        HistoryHash hash = member.store.hash(0);
        member.apply(new RestoreStep.Begin(ID, backup.length));
        member.apply(piece(0, backup.length));
        member.apply(load(hash(member), REVISION));
        member.store.close();
        Path file = directory.resolve("member");
        open("member");

        List<Path> former = ReplacedDatabases.of(file);
        assertThat(former).hasSize(1);
        assertThat(ReplacedDatabases.revisionAfter(former.get(0))).isEqualTo(REVISION);
        assertThat(StoreFile.hash(former.get(0), Throttle.none())).isEqualTo(hash);
        assertThat(StoreFile.keys(former.get(0))).isEqualTo(1);
        Path made = directory.resolve("made");
        StoreFile.toBackup(former.get(0), made, Map.of("format", "any"), new TreeMap<>(), Throttle.none());
        assertThat(StoreFile.schema(made)).isEqualTo(2);
        assertThat(StoreFile.verify(made, Throttle.none()).position().revision())
                .isEqualTo(hash.revision());
    }

    @Test
    void invalidRestoreStepsChangeNothing() throws IOException {
        Member member = open("member");
        member.apply(new RestoreStep.Begin(ID, backup.length));
        member.apply(piece(0, 10));
        long before = member.machine.stateHash();

        for (RestoreStep step : List.of(
                new RestoreStep.Begin(ID, backup.length), // a retry after a lost response
                piece(0, 10),
                piece(11, 20),
                new RestoreStep.Chunk(ID, 10, Bytes.EMPTY),
                new RestoreStep.Chunk(ID, 10, Bytes.wrap(new byte[backup.length])),
                new RestoreStep.Chunk(ID + 1, 10, Bytes.utf8("x")),
                new RestoreStep.Drop(ID + 1),
                load(hash(member), REVISION))) {
            assertThat(member.apply(step)).as("%s", step).isEqualTo(new Outcome.Staged(false));
            assertThat(member.machine.stateHash()).isEqualTo(before);
        }
        member.apply(piece(10, backup.length));
        assertThat(member.apply(load(hash(member) + 1, REVISION))).isEqualTo(new Outcome.Staged(false));
        assertThat(member.apply(load(hash(member), 100)))
                .as("revisions would come again")
                .isEqualTo(new Outcome.Staged(false));

        assertThat(member.apply(new RestoreStep.Drop(ID))).isEqualTo(new Outcome.Staged(true));
        assertThat(member.machine.staging()).isNull();
        assertThat(member.apply(load(hash(member), REVISION))).isEqualTo(new Outcome.Staged(false));
    }

    private RestoreStep piece(int from, int to) {
        return new RestoreStep.Chunk(ID, from, Bytes.wrap(Arrays.copyOfRange(backup, from, to)));
    }

    private static RestoreStep load(long hash, long revision) {
        return new RestoreStep.Load(ID, hash, revision);
    }

    private static long hash(Member member) {
        Staging staging = member.machine.staging();
        return staging == null ? 0 : staging.hash();
    }

    private static Command put(String key, String value, long lease) {
        return new Command.Write(Txn.of(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value), lease)));
    }

    private Member open(String name) throws IOException {
        Member member = new Member(SqliteStore.open(directory.resolve(name), 1, e -> {}));
        opened.removeIf(other -> other.name.equals(name));
        member.name = name;
        opened.add(member);
        return member;
    }

    /** A store with its state machine. Each command is applied as its own batch. */
    private static final class Member {
        final SqliteStore store;
        final KvStateMachine machine;
        final List<SystemRecord> records;
        String name = "";

        Member(SqliteStore store) {
            this.store = store;
            LeaseTable leases = new LeaseTable();
            store.restoreLeases(leases::grant, (key, lease) -> leases.attach(lease, key));
            records = store.takeRecords();
            machine = KvStateMachine.over(
                    store.keySpace(),
                    store,
                    store,
                    store,
                    leases,
                    SystemTable.of(records),
                    store.position().stateHash());
        }

        Outcome apply(Command command) {
            store.begin();
            Outcome outcome = machine.apply(command, 1);
            store.commit(store.position().appliedIndex() + 1, 1, machine.stateHash());
            store.save(); // so that copies and simulated crashes include it
            return outcome;
        }
    }
}
