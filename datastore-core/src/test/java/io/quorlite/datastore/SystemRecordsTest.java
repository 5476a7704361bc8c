package io.quorlite.datastore;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RealTime
@SafetyVerdict
class SystemRecordsTest {
    private static final Bytes ONE = Bytes.utf8("1");
    private static final Bytes TWO = Bytes.utf8("2");

    @TempDir
    Path temp;

    private final MemoryGroup group = new MemoryGroup(List.of(
            new Member(1, "n1", new PeerAddress("127.0.0.1", 1), false),
            new Member(2, "n2", new PeerAddress("127.0.0.1", 2), true)));

    private MemberStore open(long member) throws Exception {
        return open(member, group);
    }

    private MemberStore open(long member, MemoryGroup group) throws Exception {
        return DatastoreAccess.open(
                DatastoreConfig.builder(temp.resolve("n" + member))
                        .name("n" + member)
                        .build(),
                (config, identity, directory) -> group.member(member));
    }

    @Test
    void changeIsVisibleLocallyWhenCommitCompletes() throws Exception {
        try (MemberStore store = open(1)) {
            SystemRecords records = store.system();
            long revision = store.revision();

            assertThat(get(records.commit(SystemTxn.put("token/a", ONE)))).isTrue();

            assertThat(records.get("token/a")).contains(new SystemRecord("token/a", ONE, 1));
            assertThat(get(records.commit(SystemTxn.put("node/1", TWO)))).isTrue();
            assertThat(records.list("")).extracting(SystemRecord::name).containsSubsequence("node/1", "token/a");
            assertThat(records.list("token/")).hasSize(1);
            assertThat(records.get("token/b")).isEmpty();
            assertThat(store.revision()).isEqualTo(revision);
        }
    }

    @Test
    void onlyOneOfConcurrentConditionalDeletesSucceeds() throws Exception {
        try (MemberStore store = open(1)) {
            get(store.system().commit(SystemTxn.put("token/a", ONE)));
            SystemTxn consume = new SystemTxn(
                    List.of(new SystemTxn.Condition("token/a", 1)), List.of(new SystemTxn.Change("token/a", null)));

            List<CompletableFuture<Boolean>> tries = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                tries.add(store.system().commit(consume));
            }
            int consumed = 0;
            for (CompletableFuture<Boolean> one : tries) {
                consumed += get(one) ? 1 : 0;
            }

            assertThat(consumed).isEqualTo(1);
            assertThat(store.system().get("token/a")).isEmpty();
        }
    }

    @Test
    void learnerWritesRecordsAndSeesOthersChanges() throws Exception {
        try (MemberStore leader = open(1);
                MemberStore learner = open(2)) {
            get(learner.system().commit(SystemTxn.put("a", ONE)));
            get(leader.system().sync());
            assertThat(leader.system().get("a")).isPresent();

            get(leader.system().commit(SystemTxn.put("a", TWO)));
            get(learner.system().sync());
            assertThat(learner.system().get("a")).contains(new SystemRecord("a", TWO, 2));
        }
    }

    @Test
    void notifiesListenersOnlyOfAppliedChanges() throws Exception {
        Member alone = new Member(1, "n1", new PeerAddress("127.0.0.1", 1), false);
        try (MemberStore store = open(1, new MemoryGroup(List.of(alone)))) {
            await(
                    "what it says by itself",
                    () -> store.system().list("version/").size() == 2);
            get(store.system().commit(SystemTxn.put("b", ONE))); // all earlier notifications are done by now
            List<Optional<SystemRecord>> heard = Collections.synchronizedList(new ArrayList<>());
            store.system().listen(() -> {
                throw new IllegalStateException("a listener's own");
            });
            store.system().listen(() -> heard.add(store.system().get("a")));

            put(store, "key", "value");
            get(store.system().commit(SystemTxn.put("a", ONE)));
            SystemTxn refused =
                    new SystemTxn(List.of(new SystemTxn.Condition("a", 9)), List.of(new SystemTxn.Change("a", TWO)));
            assertThat(get(store.system().commit(refused))).isFalse();
            put(store, "key", "value");

            assertThat(heard).containsExactly(Optional.of(new SystemRecord("a", ONE, 1)));
        }
    }

    @Test
    void recordsSurviveRestart() throws Exception {
        try (MemberStore store = open(1)) {
            get(store.system().commit(SystemTxn.put("a", ONE)));
        }
        try (MemberStore store = open(1)) {
            assertThat(store.system().get("a")).contains(new SystemRecord("a", ONE, 1));
        }
    }

    @Test
    void rejectsTransactionLargerThanEntryLimit() throws Exception {
        try (MemberStore store = open(1)) {
            List<SystemTxn.Change> large = new ArrayList<>();
            for (int i = 0; i < SystemTxn.CHANGES_MAX; i++) {
                large.add(new SystemTxn.Change("a" + i, Bytes.wrap(new byte[SystemTxn.VALUE_BYTES_MAX])));
            }

            assertThat(FailureKinds.kindOf(store.system().commit(new SystemTxn(List.of(), large))))
                    .isEqualTo(DatastoreException.Kind.REQUEST_TOO_LARGE);
        }
    }

    @Test
    @Full
    void snapshotInstallUpdatesRecordsAndNotifiesListeners() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(
                        temp, settings -> settings.snapshotEntries(50).logTailEntries(10))
                .startAll()) {
            int lagging = cluster.follower();
            get(cluster.member(lagging).system().commit(SystemTxn.put("before", ONE)));
            cluster.stop(lagging);
            MemberStore leader = cluster.member(cluster.leader());
            get(leader.system().commit(SystemTxn.put("before", TWO)));
            for (int i = 0; i < 200; i++) {
                put(leader, "key", "value-" + i);
            }
            for (MemberStore store : cluster.members()) {
                get(store.compactLog());
            }

            MemberStore back = cluster.start(lagging);
            AtomicInteger heard = new AtomicInteger();
            back.system().listen(heard::incrementAndGet);

            get(back.system().sync());
            assertThat(back.system().get("before")).contains(new SystemRecord("before", TWO, 2));
            await("news of the copy", () -> heard.get() > 0);
            get(back.system().commit(SystemTxn.put("after", ONE)));
            cluster.awaitEqual();
        }
    }
}
