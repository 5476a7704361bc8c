package io.quorlite.internal.integrity.repair;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.LoopbackCluster.put;
import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.Disks;
import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.TestSqlClient;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.Store;
import io.quorlite.internal.kvstore.file.FileFault;
import io.quorlite.internal.node.MemberEnvironment;
import io.quorlite.internal.node.MemberNode;
import io.quorlite.internal.node.RaftLog;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.InsufficientSpaceException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.members.Release;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a join through a leader whose database is corrupt, although no read has noticed that. */
@Full
@RealTime
@SafetyVerdict
@Timeout(180)
class CorruptSenderTest {
    @TempDir
    Path temp;

    private GrowingCluster cluster;
    private MemberStore sender;

    @BeforeEach
    void startLeader() throws Exception {
        cluster = new GrowingCluster(temp, settings -> settings.logTailEntries(0));
        sender = cluster.start("n1");
        await("the cluster's version", () -> sender.version().isAtLeast(0, Release.THIS.minor()));
        get(sender.databases().create("app"));
        TestSqlClient.repeat(cluster::leader, "app", "CREATE TABLE notes AS SELECT hex(zeroblob(50000)) AS note");
        for (int i = 0; i < 60; i++) {
            put(sender, "k" + i, FileFault.VALUE);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"VALUE_BIT", "INTERIOR_KEY"})
    void joiningMemberGetsIntactDataAndSenderIsRepaired(FileFault fault) throws Exception {
        addVotersAndCompactLogs();
        MemberNode node = DatastoreAccess.node(sender);
        fault.injectInto(cluster.directory("n1").resolve("db/quorlite.db"));

        MemberStore joined = cluster.addLearner("n4", 4);

        await("the sender's repair", () -> node.integrity().rebuilds() == 1);
        requireIntact(joined);
        requireIntact(sender);
    }

    @Test
    void corruptSqlDatabaseIsNotSpreadAndIsRepaired() throws Exception {
        cluster.stop("n1"); // moves the note from the WAL to the file
        sender = cluster.start("n1");
        addVotersAndCompactLogs();
        try (RandomAccessFile file = new RandomAccessFile(
                cluster.directory("n1").resolve("db/sql/1.db").toFile(), "rw")) {
            file.seek(file.length() - 10_000); // in an overflow page of the note
            file.write('1');
        }

        MemberStore joined = cluster.addLearner("n4", 4);

        await(
                "the sender's repair",
                () -> DatastoreAccess.node(sender).sql().rebuild().done() == 1);
        requireIntact(joined);
        requireIntact(sender);
    }

    @Test
    void onlyVoterReportsItsCorruptionAndJoiningMemberInstallsNothing() throws Exception {
        get(sender.compactLog());
        FileFault.VALUE_BIT.injectInto(cluster.directory("n1").resolve("db/quorlite.db"));

        MemberStore joining = cluster.addLearner("n2", 2);

        await(
                "the sender's finding",
                () -> DatastoreAccess.node(sender).integrity().isCorrupt());
        assertThat(joining.status().appliedIndex()).isZero();
        assertThat(joining.terminated()).isNotDone();
        put(sender, "still", "served");
    }

    @Test
    void senderWithoutSpaceForCopyVerifiesInPlace() throws Exception {
        cluster.stop("n1");
        FileFault.FREE_BYTES_OF_LEAF.injectInto(cluster.directory("n1").resolve("db/quorlite.db"));
        DatastoreConfig config =
                cluster.config("n1").peerAdvertise(cluster.address("n1")).build();
        MemberEnvironment real = MemberEnvironment.REAL;
        MemberEnvironment full = Disks.unlimited(real.nanoClock(), real.random(), real.threads(), new NoCopies());

        try (MemberStore store = DatastoreAccess.open(config, RaftLog::create, full)) {
            assertThatThrownBy(() -> DatastoreAccess.node(store).replica().copyTo(temp.resolve("copy")))
                    .isInstanceOf(CorruptDatabaseException.class);
        }
    }

    /** A factory of stores that have no disk space for a copy. */
    private static final class NoCopies implements Store.Factory {
        @Override
        public Store open(Path file, int readConnections, Consumer<Throwable> fatal) throws IOException {
            Store real = SqliteStores.FACTORY.open(file, readConnections, fatal);
            return (Store) Proxy.newProxyInstance(
                    Store.class.getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("copyTo")) {
                            throw new InsufficientSpaceException("no space");
                        }
                        try {
                            return method.invoke(real, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }

        @Override
        public void install(Path copy, Path file, Throttle throttle) {
            throw new UnsupportedOperationException();
        }
    }

    private void addVotersAndCompactLogs() throws Exception {
        cluster.addVoter("n2", 2);
        cluster.addVoter("n3", 3);
        // A database never sees configuration entries, so the log can be compacted only after a later write.
        put(cluster.leader(), "after", "the promotions");
        cluster.awaitEqual();
        for (String name : new String[] {"n1", "n2", "n3"}) {
            get(cluster.member(name).compactLog()); // also checkpoints the databases
        }
        await("the sender's leadership", () -> {
            DatastoreAccess.node(cluster.leader())
                    .replication()
                    .transferLeadership(GrowingCluster.id(sender))
                    .handle((done, failure) -> true)
                    .get();
            return sender.status().replication().isLeader();
        });
    }

    private void requireIntact(MemberStore member) throws Exception {
        cluster.awaitCaughtUp(4);
        assertThat(member.terminated()).isNotDone();
        DatastoreAccess.node(member).state().checkIntegrity();
        assertThat(TestSqlClient.awaitValues(member, "app", "SELECT instr(note, '1') FROM notes"))
                .containsExactly(0L);
        cluster.awaitEqual();
    }
}
