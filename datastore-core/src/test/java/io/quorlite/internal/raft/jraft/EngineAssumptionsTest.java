package io.quorlite.internal.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.quorlite.datastore.internal.replication.ReplicationException;
import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.core.NodeImpl;
import io.quorlite.sofajraft.entity.Task;
import io.quorlite.sofajraft.error.RaftError;
import io.quorlite.sofajraft.option.NodeOptions;
import io.quorlite.sofajraft.option.RaftOptions;
import io.quorlite.sofajraft.option.RpcOptions;
import io.quorlite.sofajraft.util.ThreadPoolsFactory;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * One test for each undocumented SOFAJRaft behaviour that we rely on. A test that fails after an upgrade points to the
 * code to review. {@code LateReadersTest} covers the assumption that the log manager reads the log in {@code getEntry}
 * and {@code getTerm}. {@code CommitNotifierTest} covers the assumption of {@link OneWayHeartbeat}.
 */
@Timeout(180)
@RealTime
@SafetyVerdict
@JdkSensitive
class EngineAssumptionsTest {
    /** An election timeout in milliseconds that is long enough to keep the leader on a busy machine. */
    private static final int LONG_ELECTION_MILLIS = 2_000;

    private static final int SHORT_ELECTION_MILLIS = 400;

    @BeforeAll
    static void quietEngine() {
        ((Logger) LoggerFactory.getLogger("io.quorlite.sofajraft")).setLevel(Level.ERROR);
        ((Logger) LoggerFactory.getLogger("io.grpc.netty")).setLevel(Level.INFO);
    }

    private static EngineGroup three(int electionTimeoutMillis) {
        return new EngineGroup(electionTimeoutMillis, 0x11L, 0x22L, 0x33L);
    }

    private static Status ended(CompletableFuture<Status> proposal) throws Exception {
        return proposal.get(60, TimeUnit.SECONDS);
    }

    private static Kind refusal(Status status) {
        ReplicationException refusal = ProposalRejection.of(status);
        if (refusal == null) {
            throw new AssertionError("not known as a refusal: " + status);
        }
        return refusal.kind();
    }

    /** {@link ReplicatorWakeUps} relies on this behaviour. */
    @Test
    @Full
    void replicatorWakeUpTasksHaveLogManagerClassName() throws Exception {
        RecordingPool pool = new RecordingPool();
        ThreadPoolsFactory.registerThreadPool("recorded", pool);
        try (EngineGroup group = three(LONG_ELECTION_MILLIS)) {
            group.members.forEach(member -> member.group = "recorded");
            group.start();
            EngineMember leader = group.leader();

            // A busy replicator needs no wake-up, so keep proposing until an entry finds one waiting.
            Polling.await("a task " + ReplicatorWakeUps.OF_LOG_MANAGER + "…, of " + pool.tasks, () -> {
                leader.propose(1).join();
                return pool.tasks.stream().anyMatch(task -> task.startsWith(ReplicatorWakeUps.OF_LOG_MANAGER));
            });
        }
    }

    private static final class RecordingPool extends ThreadPoolExecutor {
        final Set<String> tasks = ConcurrentHashMap.newKeySet();

        RecordingPool() {
            super(2, 2, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
            allowCoreThreadTimeOut(true);
        }

        @Override
        public Future<?> submit(Runnable task) {
            tasks.add(task.getClass().getName());
            return super.submit(task);
        }
    }

    /** {@link ProposalRejection} relies on the status texts that this test and the next ones check. */
    @Test
    @Full
    void recognizesFollowerRejectionByMessage() throws Exception {
        try (EngineGroup group = three(LONG_ELECTION_MILLIS).start()) {
            assertThat(refusal(ended(group.follower().propose(1)))).isEqualTo(Kind.NOT_LEADER);
        }
    }

    @Test
    void recognizesWrongTermRejectionByMessage() throws Exception {
        try (EngineGroup group = new EngineGroup(SHORT_ELECTION_MILLIS, 0x11L).start()) {
            CompletableFuture<Status> outcome = new CompletableFuture<>();

            group.leader().node().apply(new Task(ByteBuffer.allocate(4), outcome::complete, 1_000_000));

            assertThat(refusal(ended(outcome))).isEqualTo(Kind.NOT_LEADER);
        }
    }

    @Test
    @Full
    void recognizesRejectionDuringLeadershipTransferByMessage() throws Exception {
        try (EngineGroup group = three(LONG_ELECTION_MILLIS).start()) {
            EngineMember leader = group.leader();
            EngineMember silent = group.follower();
            assertThat(ended(leader.propose(1)).isOk()).isTrue();
            silent.stop();

            Status refused = Status.OK();
            while (refused.isOk()) { // a transfer to an unreachable member is aborted after an election timeout
                leader.node().transferLeadershipTo(PeerIds.of(silent.id));
                refused = ended(leader.propose(2));
            }

            assertThat(refused.getRaftError()).isEqualTo(RaftError.EBUSY);
            assertThat(refusal(refused)).isEqualTo(Kind.NOT_LEADER);
        }
    }

    @Test
    @Full
    void possiblyAppendedProposalIsNotClassifiedAsRejected() throws Exception {
        try (EngineGroup group = three(SHORT_ELECTION_MILLIS).start()) {
            EngineMember leader = group.leader();
            for (EngineMember member : group.members) {
                if (member != leader) {
                    member.stop();
                }
            }

            Status lost = ended(leader.propose(1)); // completes when the leader steps down

            assertThat(lost.isOk()).isFalse();
            assertThat(ProposalRejection.of(lost)).isNull();
        }
    }

    /** {@link EngineNode#propose} relies on this behaviour. */
    @Test
    void stoppingOrStoppedNodeRejectsProposal() throws Exception {
        try (EngineGroup group = new EngineGroup(SHORT_ELECTION_MILLIS, 0x11L).start()) {
            Node node = group.leader().node();
            node.shutdown();
            assertThat(refusal(ended(proposeLate(node)))).isEqualTo(Kind.STOPPED);

            node.join();
            assertThat(refusal(ended(proposeLate(node)))).isEqualTo(Kind.STOPPED);
        }
    }

    private static CompletableFuture<Status> proposeLate(Node node) {
        CompletableFuture<Status> outcome = new CompletableFuture<>();
        EngineNode.propose(node, new Task(ByteBuffer.allocate(4), outcome::complete));
        return outcome;
    }

    @Test
    void closuresRunInProposalOrder() throws Exception {
        try (EngineGroup group = new EngineGroup(SHORT_ELECTION_MILLIS, 0x11L).start()) {
            EngineMember leader = group.leader();
            List<Integer> ended = new CopyOnWriteArrayList<>();
            for (int i = 0; i < 200; i++) {
                int number = i;
                var unused = leader.propose(number).thenAccept(status -> ended.add(number));
            }

            Polling.await("all have ended", () -> ended.size() >= 200);

            assertThat(ended).isEqualTo(IntStream.range(0, 200).boxed().toList());
        }
    }

    /** If this test fails, the workaround in {@link EngineNode#endEndlessLease} is no longer needed. */
    @Test
    void soleVoterSetsLeaderTimestampToMaxValue() throws Exception {
        try (EngineGroup group = new EngineGroup(SHORT_ELECTION_MILLIS, 0x11L).start()) {
            NodeImpl node = (NodeImpl) group.leader().node();

            Polling.await(
                    "its lease is endless", () -> new EngineInternals(node).leaderContactMillis() == Long.MAX_VALUE);
        }
    }

    /** {@link ScheduledRaftTimerFactory#startWithBackoff} relies on this behaviour. */
    @Test
    void createsElectionTimersOnThreadThatStartsNode() throws Exception {
        AtomicInteger timers = new AtomicInteger();
        try (EngineGroup group = new EngineGroup(SHORT_ELECTION_MILLIS, 0x11L)) {
            group.members.get(0).timers = timer -> {
                timers.incrementAndGet();
                return timer;
            };

            group.start();

            assertThat(timers.get())
                    .as("for elections, votes, and a leader that hears nobody")
                    .isEqualTo(3);
        }
    }

    /** {@link ResponseExecutor} relies on being the only thread that handles responses. */
    @Test
    @Full
    void handlesResponsesOnConfiguredExecutor() throws Exception {
        try (EngineGroup group = three(LONG_ELECTION_MILLIS).start()) {
            EngineMember leader = group.leader();

            Polling.await("another member has answered", () -> leader.answeredOn != null);

            assertThat(leader.transport().eventLoop().inEventLoop(leader.answeredOn))
                    .isTrue();
        }
    }

    /** A changed or new default may have to be overridden in {@code EngineOptions}. */
    @Test
    void optionDefaultsAreUnchanged() throws Exception {
        List<String> defaults = new ArrayList<>();
        defaults.addAll(values(RaftOptions.class, new RaftOptions()));
        defaults.addAll(values(RpcOptions.class, new NodeOptions()));
        defaults.addAll(values(NodeOptions.class, new NodeOptions()));

        assertThat(String.join("\n", defaults) + "\n").isEqualTo("""
                applyBatch 32
                disruptorBufferSize 16384
                disruptorPublishEventWaitTimeoutSecs 10
                electionHeartbeatFactor 10
                enableLogEntryChecksum false
                fileCheckHole false
                maxAppendBufferSize 262144
                maxBodySize 524288
                maxByteCountPerRpc 131072
                maxElectionDelayMs 1000
                maxEntriesSize 1024
                maxLogsInMemoryBytes -1
                maxReadIndexLag -1
                maxReplicatorInflightMsgs 256
                openStatistics true
                readOnlyOptions ReadOnlySafe
                replicatorPipeline true
                startupOldStorage false
                stepDownWhenVoteTimedout true
                sync true
                syncMeta false
                enableBoltReconnect true
                enableRpcChecksum false
                rpcConnectTimeoutMs 1000
                rpcDefaultTimeout 5000
                rpcInstallSnapshotTimeout 300000
                rpcProcessorThreadPoolSize 80
                applyTaskMode NonBlocking
                catchupMargin 1000
                cliRpcThreadPoolSize 2
                decayPriorityGap 10
                disableCli false
                electionPriority -1
                electionTimeoutMs 1000
                enableMetrics false
                filterBeforeCopyRemote false
                leaderLeaseTimeRatio 90
                raftRpcThreadPoolSize 12
                sharedElectionTimer false
                sharedSnapshotTimer false
                sharedStepDownTimer false
                sharedTimerPool false
                sharedVoteTimer false
                snapshotIntervalSecs 3600
                snapshotLogIndexMargin 0
                timerPoolSize 6
                """);
    }

    private static List<String> values(Class<?> type, Object options) throws IllegalAccessException {
        List<String> values = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            boolean plain = field.getType().isPrimitive() || field.getType().isEnum();
            if (plain && !Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                values.add(field.getName() + " " + field.get(options));
            }
        }
        return values.stream().sorted().toList();
    }
}
