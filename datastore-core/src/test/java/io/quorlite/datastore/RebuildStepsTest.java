package io.quorlite.datastore;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.integrity.HashTrail;
import io.quorlite.internal.integrity.repair.Integrity;
import io.quorlite.internal.integrity.repair.ScriptedFollower;
import io.quorlite.internal.kv.proposal.Proposer;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.RemovedFromClusterException;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests events that coincide with a member's rebuild, step by step. {@code RebuildTest} tests whole clusters. */
@RealTime
@SafetyVerdict
class RebuildStepsTest {
    private static final CorruptDatabaseException DAMAGE = new CorruptDatabaseException("injected");

    @TempDir
    Path temp;

    /** Reporting the write as failed would make the client retry it, and possibly apply it twice. */
    @Test
    void writeSentDuringRebuildHasUnknownOutcome() throws Exception {
        ScriptedFollower log = new ScriptedFollower(true);
        Path copy = temp.resolve("copy.db");
        try (MemberStore store = open("d", log)) {
            DatastoreAccess.node(store).replica().copyTo(copy);
            for (int i = 0; i < Proposer.IN_FLIGHT_MAX; i++) {
                store.put(put("sent"));
            }
            CompletableFuture<OpResult.Put> waiting = store.put(put("waiting"));

            DatastoreAccess.node(store).integrity().readFailed(DAMAGE);
            await("what waited, in the log", () -> log.sent.size() > Proposer.IN_FLIGHT_MAX);
            log.sent.forEach(sent -> sent.listener().sent(1));
            log.asked.get(30, TimeUnit.SECONDS).install(copy);
            log.installed.complete(null);
            await("the log, begun anew", () -> log.restarts.get() == 1);
            replica(log).apply(List.of(new CommittedEntry(1, 2, new byte[0])));

            assertThat(FailureKinds.kindOf(waiting)).isEqualTo(Kind.OUTCOME_UNKNOWN);
        }
    }

    /** The Raft library has stopped by then, so a member that kept running would never respond again. */
    @Test
    void memberStopsAfterReceivingCorruptSnapshot() throws Exception {
        ScriptedFollower log = new ScriptedFollower(true);
        Path copy = Files.write(temp.resolve("copy.db"), new byte[8192]);
        try (MemberStore store = open("d", log)) {
            assertThatThrownBy(() -> replica(log).install(copy))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("received is corrupt");

            replica(log).fatal(DAMAGE);

            assertThat(store.terminated()).isCompletedExceptionally();
        }
    }

    @Test
    void divergedMemberRefusesToSendSnapshot() throws Exception {
        try (MemberStore store = open("d", new ScriptedFollower(true))) {
            HashTrail trail = DatastoreAccess.node(store).integrity().trail();
            assertThat(trail.markDiverged(trail.generation())).isTrue();

            assertThatThrownBy(() -> DatastoreAccess.node(store).replica().copyTo(temp.resolve("copy.db")))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("the members' data has diverged");
        }
    }

    @Test
    void verdictOnReplacedDatabaseDoesNotAffectNewOne() throws Exception {
        try (MemberStore store = open("d", new ScriptedFollower(true))) {
            Integrity integrity = DatastoreAccess.node(store).integrity();
            assertThat(integrity.trail().markDiverged(integrity.trail().generation()))
                    .isTrue();
            integrity.replaced();

            integrity.replaceDiverged();

            assertThat(DatastoreAccess.node(store).state().outOfService()).isNull();
            assertThat(DatastoreAccess.node(store).state().divergedMarker().isSet())
                    .isFalse();
        }
    }

    @Test
    void onlyVoterWithLearnerKeepsServingAfterCorruptRead() throws Exception {
        try (MemberStore store = open("d", new ScriptedFollower(false))) {
            DatastoreAccess.node(store).integrity().readFailed(DAMAGE);

            assertThat(DatastoreAccess.node(store).state().outOfService()).isNull();
            assertThat(store.terminated()).isNotDone();
        }
    }

    /** Until replication restarts, the log continues from the old applied index and compares its term. */
    @Test
    void appliedTermMatchesAppliedIndexUntilRebuildFinishes() throws Exception {
        Path copy = temp.resolve("copy.db");
        ScriptedReplication further = new ScriptedReplication();
        try (MemberStore store = open("further", further)) {
            replica(further).apply(List.of(entry(1, 1), entry(2, 5)));
            DatastoreAccess.node(store).replica().copyTo(copy);
        }
        ScriptedReplication log = new ScriptedReplication();
        try (MemberStore store = open("d", log)) {
            replica(log).apply(List.of(entry(1, 1)));
            StoreState state = DatastoreAccess.node(store).state();
            state.takeOutOfService(ExceptionMapper.outOfService());

            state.replaceCorrupt(copy, 1);

            assertThat(state.position().appliedTerm()).isEqualTo(5);
            assertThat(replica(log).appliedIndex()).isEqualTo(1);
            assertThat(replica(log).appliedTerm()).isEqualTo(1);
        }
    }

    @Test
    void openWaitingForSnapshotFailsIfMemberStops() throws Exception {
        String key = "a-key-that-rots";
        ScriptedReplication before = new ScriptedReplication();
        try (MemberStore store = open("d", before)) {
            var unused = store.put(put(key));
            replica(before).apply(List.of(new CommittedEntry(1, 1, before.take().entry())));
        }
        Files.writeString(temp.resolve("d/VERSION"), "quorlite 2\n"); // format 2 means that peers can send a snapshot
        flip(temp.resolve("d/db/quorlite.db"), key);
        ScriptedFollower log = new ScriptedFollower(true);
        CompletableFuture<MemberStore> opening = CompletableFuture.supplyAsync(() -> {
            try {
                return open("d", log);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        await("the question for other data", () -> log.asked.isDone() || opening.isDone());

        replica(log).fatal(new RemovedFromClusterException("removed"));

        assertThat(opening)
                .failsWithin(30, TimeUnit.SECONDS)
                .withThrowableThat()
                .withRootCauseInstanceOf(RemovedFromClusterException.class);
    }

    private static void flip(Path file, String inside) throws IOException {
        byte[] content = Files.readAllBytes(file);
        int at = new String(content, StandardCharsets.ISO_8859_1).indexOf(inside);
        assertThat(at).as("the key in the file").isPositive();
        content[at] ^= 4;
        Files.write(file, content);
    }

    private MemberStore open(String name, Replication log) throws IOException {
        Member self = new Member(0, "default", new PeerAddress("127.0.0.1", 2380), false);
        return DatastoreAccess.open(
                DatastoreConfig.builder(temp.resolve(name))
                        .peers(List.of(self))
                        .peerAdvertise(self.peerAddress())
                        .build(),
                (config, identity, directory) -> log);
    }

    private static Replica replica(ScriptedReplication log) {
        return Objects.requireNonNull(log.replica);
    }

    private static CommittedEntry entry(long index, long term) {
        return new CommittedEntry(index, term, new byte[0]);
    }

    private static Op.Put put(String key) {
        return Op.Put.of(Bytes.utf8(key), Bytes.utf8("value"));
    }
}
