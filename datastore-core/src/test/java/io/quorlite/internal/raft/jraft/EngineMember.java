package io.quorlite.internal.raft.jraft;

import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.internal.raft.transport.PeerTransportConfig;
import io.quorlite.internal.raft.transport.TransportCluster;
import io.quorlite.replication.PeerAddress;
import io.quorlite.sofajraft.Iterator;
import io.quorlite.sofajraft.JRaftServiceFactory;
import io.quorlite.sofajraft.Node;
import io.quorlite.sofajraft.RaftGroupService;
import io.quorlite.sofajraft.ReplicatorGroup;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.closure.ReadIndexClosure;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.core.Replicator;
import io.quorlite.sofajraft.core.StateMachineAdapter;
import io.quorlite.sofajraft.entity.LeaderChangeContext;
import io.quorlite.sofajraft.entity.Task;
import io.quorlite.sofajraft.entity.codec.LogEntryCodecFactory;
import io.quorlite.sofajraft.entity.codec.v2.LogEntryV2CodecFactory;
import io.quorlite.sofajraft.option.NodeOptions;
import io.quorlite.sofajraft.option.RaftOptions;
import io.quorlite.sofajraft.option.ReadOnlyOption;
import io.quorlite.sofajraft.storage.LogStorage;
import io.quorlite.sofajraft.storage.RaftMetaStorage;
import io.quorlite.sofajraft.storage.SnapshotStorage;
import io.quorlite.sofajraft.util.timer.Timer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A real SOFAJRaft member whose in-memory stores survive restarts. Its state machine is the list of applied numbers.
 */
final class EngineMember implements AutoCloseable {
    final long id;
    private final AddressBook book;
    private final List<Long> members;
    /** The election timeout for the next start. A leader sends ten heartbeats in that time. */
    int electionTimeoutMillis;
    /** The group ID in SOFAJRaft's process-wide registry. */
    String group = "group";

    UnaryOperator<Timer> timers = UnaryOperator.identity();
    /** The thread that handled the last response from another member. */
    volatile @Nullable Thread answeredOn;

    /** The number of AppendEntries responses that this member has handled, including those to heartbeats. */
    final AtomicInteger responses = new AtomicInteger();

    /** The member's notifier. The state machine does not call it. */
    final CommitNotifier notifier;

    private volatile @Nullable ReplicatorGroup replicators;

    final SlowDisk disk = new SlowDisk();
    private final MemoryLogStorage log = new MemoryLogStorage(disk);
    private final MemoryVoteStorage votes = new MemoryVoteStorage(disk);
    private final ElectionBackoff patience = new ElectionBackoff(() -> true);
    private volatile Numbers numbers = new Numbers(patience);
    private @Nullable PeerTransport transport;
    private @Nullable RaftGroupService service;

    EngineMember(long id, AddressBook book, List<Long> members, int electionTimeoutMillis) {
        this.electionTimeoutMillis = electionTimeoutMillis;
        this.id = id;
        this.notifier = new CommitNotifier(id);
        this.book = book;
        this.members = members;
    }

    private static final class Numbers extends StateMachineAdapter {
        final List<Integer> applied = new ArrayList<>();
        volatile int count;
        private final ElectionBackoff patience;

        Numbers(ElectionBackoff patience) {
            this.patience = patience;
        }

        @Override
        public void onLeaderStart(long term) {
            patience.leader(true);
        }

        @Override
        public void onLeaderStop(Status status) {
            patience.leader(false);
        }

        @Override
        public void onStartFollowing(LeaderChangeContext context) {
            patience.leader(true);
        }

        @Override
        public void onStopFollowing(LeaderChangeContext context) {
            patience.leader(false);
        }

        @Override
        public void onApply(Iterator entries) {
            for (; entries.hasNext(); entries.next()) {
                applied.add(entries.getData().getInt(entries.getData().position()));
                count = applied.size();
                if (entries.done() != null) {
                    entries.done().run(Status.OK());
                }
            }
        }
    }

    private final class Stores implements JRaftServiceFactory {
        @Override
        public LogStorage createLogStorage(String uri, RaftOptions options) {
            return log;
        }

        @Override
        public SnapshotStorage createSnapshotStorage(NodeOptions options) {
            throw new UnsupportedOperationException("no snapshots here");
        }

        @Override
        public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
            return votes;
        }

        @Override
        public LogEntryCodecFactory createLogEntryCodecFactory() {
            return LogEntryV2CodecFactory.getInstance();
        }
    }

    void start() throws IOException {
        numbers = new Numbers(patience);
        PeerTransport started = new PeerTransport(
                PeerTransportConfig.of(TransportCluster.CLUSTER, id, new PeerAddress("127.0.0.1", 0)), book);
        transport = started;
        NettyRpcServer server = new NettyRpcServer(started, 2);
        started.start();
        book.put(id, started.boundAddress());
        started.keepConnected(members);
        QuorliteNodeOptions options = new QuorliteNodeOptions(started, patience, new Answers());
        Configuration group = new Configuration();
        members.forEach(member -> group.addPeer(PeerIds.of(member)));
        options.setInitialConf(group);
        options.setServiceFactory(new Stores());
        options.setFsm(numbers);
        options.setLogUri("memory");
        options.setRaftMetaUri("memory");
        options.setElectionTimeoutMs(electionTimeoutMillis);
        options.setRpcConnectTimeoutMs(250);
        options.setRpcProcessorThreadPoolSize(3);
        options.setTimerPoolSize(1);
        RaftOptions raft = new RaftOptions();
        raft.setDisruptorBufferSize(1024);
        raft.setMaxElectionDelayMs(electionTimeoutMillis);
        raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
        options.setRaftOptions(raft);
        RaftGroupService running = new RaftGroupService(this.group, PeerIds.of(id), options, server);
        service = running;
        ScheduledRaftTimerFactory.startWithBackoff(patience, timers, () -> running.start() != null);
    }

    Node node() {
        if (service == null) {
            throw new IllegalStateException(MemberIds.text(id) + " is not started");
        }
        return service.getRaftNode();
    }

    boolean isRunning() {
        return service != null;
    }

    PeerTransport transport() {
        if (transport == null) {
            throw new IllegalStateException(MemberIds.text(id) + " is not started");
        }
        return transport;
    }

    /** Proposes a number, and completes with the proposal's status. */
    CompletableFuture<Status> propose(int number) {
        CompletableFuture<Status> outcome = new CompletableFuture<>();
        ByteBuffer data = ByteBuffer.allocate(4).putInt(0, number);
        node().apply(new Task(data, outcome::complete));
        return outcome;
    }

    CompletableFuture<Long> readIndex() {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        node().readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                if (status.isOk()) {
                    answer.complete(index);
                } else {
                    answer.completeExceptionally(new IOException(status.toString()));
                }
            }
        });
        return answer;
    }

    int appliedCount() {
        return numbers.count;
    }

    /** Returns the applied numbers. Call only while no entries are being applied. */
    List<Integer> applied() {
        return numbers.applied;
    }

    void stop() throws InterruptedException {
        RaftGroupService running = service;
        if (running != null) {
            service = null;
            Node node = running.getRaftNode();
            running.shutdown();
            node.join();
        }
        if (transport != null) {
            transport.close();
        }
    }

    @Override
    public void close() {
        try {
            stop();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the first index that the member has not acknowledged to this leader, or -1 without a replicator. */
    long nextIndexOf(long memberId) {
        return Replicator.getNextIndexUnsafe(Objects.requireNonNull(replicators).getReplicator(PeerIds.of(memberId)));
    }

    private final class Answers implements ReplicationListener {
        @Override
        public void replicators(ReplicatorGroup created) {
            replicators = created;
            notifier.replicators(created);
        }

        @Override
        public void answered(long memberId) {
            answeredOn = Thread.currentThread();
            notifier.answered(memberId);
            responses.incrementAndGet();
        }
    }
}
