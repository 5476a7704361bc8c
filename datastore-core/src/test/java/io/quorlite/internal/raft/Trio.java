package io.quorlite.internal.raft;

import io.quorlite.internal.raft.log.Disk;
import io.quorlite.internal.raft.state.RaftConfig;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A cluster of members 1, 2 and 3 in one process, each with its own loopback port and directory. */
public final class Trio implements AutoCloseable {
    private final Path directory;
    private final UnaryOperator<RaftConfig.Builder> settings;
    private final List<Member> members = new ArrayList<>();
    private final Map<Integer, PeerAddress> listenAddresses = new HashMap<>();
    private final RaftReplication[] rafts = new RaftReplication[5];
    private final FileReplica[] replicas = new FileReplica[5];

    Trio(Path directory, UnaryOperator<RaftConfig.Builder> settings) throws IOException {
        this.directory = directory;
        this.settings = settings;
        for (int id = 1; id <= 3; id++) {
            members.add(newMember(id));
        }
    }

    public static Member newMember(int id) throws IOException {
        return new Member(id, "n" + id, new PeerAddress("127.0.0.1", FreePorts.drawOne()), false);
    }

    /**
     * Starts all members and waits for a leader. On failure, stops them all so that they do not disturb later tests.
     */
    Trio startAll() throws IOException {
        boolean started = false;
        try {
            for (int id = 1; id <= 3; id++) {
                start(id);
            }
            leader();
            started = true;
            return this;
        } finally {
            if (!started) {
                close();
            }
        }
    }

    void start(int id) throws IOException {
        start(members.get(id - 1), members);
    }

    void start(Member self, List<Member> initial) throws IOException {
        start(self, initial, Disk.local());
    }

    /** @param disk stores the member's log and vote */
    void start(Member self, List<Member> initial, Disk disk) throws IOException {
        start(
                self,
                initial,
                new RaftEnvironment(disk, RaftEnvironment.REAL.transports(), RaftEnvironment.REAL.timers()));
    }

    /** Makes a member listen on {@code address} from its next start, for example behind a proxy. */
    void listenOn(int id, PeerAddress address) {
        listenAddresses.put(id, address);
    }

    void start(Member self, List<Member> initial, RaftEnvironment ports) throws IOException {
        int id = (int) self.id();
        RaftConfig.Builder builder = RaftConfig.builder(directory.resolve("raft" + id), 77, self)
                .initialMembers(initial)
                .listen(listenAddresses.getOrDefault(id, self.peerAddress()))
                .electionTimeout(Duration.ofMillis(600))
                .logSegmentBytes(1 << 20);
        replicas[id] = new FileReplica(directory.resolve("db" + id).resolve("entries"));
        rafts[id] = new RaftReplication(settings.apply(builder).build(), ports);
        rafts[id].start(replicas[id]);
    }

    /** Stops a member and closes its replica. */
    void stop(int id) throws IOException {
        rafts[id].close();
        replicas[id].close();
    }

    /** Deletes all files of a stopped member. */
    void wipe(int id) throws IOException {
        FileTrees.delete(directory.resolve("raft" + id));
        FileTrees.delete(directory.resolve("db" + id));
    }

    /** Proposes {@code text} on a member until that member has applied it. Retries add a suffix to the text. */
    void write(int id, String text) {
        AtomicInteger attempts = new AtomicInteger();
        Polling.await(
                "a write on member " + id,
                () -> replicas[id]
                        .propose(rafts[id], text + "'".repeat(attempts.getAndIncrement() % 50))
                        .orTimeout(2, TimeUnit.SECONDS)
                        .handle((index, failure) -> failure == null)
                        .join());
    }

    /** Permanently closes a member's connections in both directions. The member keeps running until it is stopped. */
    void cutOff(int id) {
        Objects.requireNonNull(rafts[id].transport()).close();
    }

    List<Member> members() {
        return members;
    }

    RaftReplication raft(int id) {
        return rafts[id];
    }

    FileReplica replica(int id) {
        return replicas[id];
    }

    /** Waits until the given members (by default all three) agree on a leader, and returns its ID. */
    int leader(int... running) {
        int[] ids = running.length == 0 ? new int[] {1, 2, 3} : running;
        Polling.await("a leader all know", () -> agreedLeader(ids) != null);
        Integer leader = agreedLeader(ids);
        return leader == null ? leader(running) : leader;
    }

    private @Nullable Integer agreedLeader(int[] ids) {
        for (int id : ids) {
            if (rafts[id].status().isLeader() && allFollow(ids, id)) {
                return id;
            }
        }
        return null;
    }

    private boolean allFollow(int[] ids, int leader) {
        for (int id : ids) {
            if (rafts[id].status().leaderId() != leader) {
                return false;
            }
        }
        return true;
    }

    int follower() {
        return leader() % 3 + 1;
    }

    @Override
    public void close() throws IOException {
        for (int id = 1; id < rafts.length; id++) {
            if (rafts[id] != null) {
                rafts[id].close();
            }
        }
        for (int id = 1; id < rafts.length; id++) {
            if (replicas[id] != null) {
                replicas[id].close();
            }
        }
    }
}
