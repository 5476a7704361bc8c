package io.quorlite.testkit;

import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.replication.PeerAddress;
import io.quorlite.replication.ReplicationStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real members in this JVM, each with its own data directory, Raft log and TCP connections. Closing the
 * cluster stops the members and deletes their directories. Thread-safe.
 *
 * <p>Methods that wait time out after one minute, with an {@link IllegalStateException} that lists each member's
 * status.
 */
public class TestCluster implements AutoCloseable {
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_MILLIS = 10;
    private static final int SIZE_MAX = 9;

    /**
     * The election timeout of test members. Production hosts, which are further apart and busier, may need a longer
     * one.
     */
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

    private record Parts(Path directory, Network network, List<TestMember> members) {}

    private final int size;
    private final UnaryOperator<DatastoreConfig.Builder> settings;
    private volatile @Nullable Parts parts;

    TestCluster(int size, UnaryOperator<DatastoreConfig.Builder> settings) {
        if (size < 1 || size > SIZE_MAX) {
            throw new IllegalArgumentException("the cluster size must be between 1 and " + SIZE_MAX + ", not " + size);
        }
        this.size = size;
        this.settings = settings;
    }

    /** Starts a cluster of three members, and waits until it has a leader and serves reads. */
    public static TestCluster startThree() {
        return start(3, settings -> settings);
    }

    /**
     * Starts a cluster, and waits until it has a leader and serves reads.
     *
     * @param size the number of members, from 1 to 9
     * @param settings customizes each member's configuration, for example its timeouts; it must not enable peer TLS
     * @throws IllegalArgumentException if the size is out of range or peer TLS is enabled
     */
    public static TestCluster start(int size, UnaryOperator<DatastoreConfig.Builder> settings) {
        TestCluster cluster = new TestCluster(size, settings);
        cluster.start();
        return cluster;
    }

    final void start() {
        boolean started = false;
        try {
            Path directory = Files.createTempDirectory("quorlite-test-");
            Network network = new Network(size);
            parts = new Parts(
                    directory,
                    network,
                    IntStream.rangeClosed(1, size)
                            .mapToObj(
                                    number -> new TestMember(network, number, () -> config(directory, network, number)))
                            .toList());
            restore();
            started = true;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start the test cluster", e);
        } finally {
            if (!started) {
                close();
            }
        }
    }

    private DatastoreConfig.Builder config(Path directory, Network network, int number) {
        DatastoreConfig.Builder config = DatastoreConfig.builder(directory.resolve(TestMember.name(number)))
                .name(TestMember.name(number))
                .electionTimeout(ELECTION_TIMEOUT);
        for (int peer = 1; peer <= size; peer++) {
            config.peer(TestMember.name(peer), new PeerAddress("127.0.0.1", network.port(peer)));
        }
        DatastoreConfig.Builder adapted = settings.apply(config);
        if (adapted.build().peerSecurity() != null) {
            throw new IllegalArgumentException(
                    "a test cluster does not support peer TLS, because simulating partitions needs plaintext"
                            + " connections; do not set peerSecurity");
        }
        return adapted;
    }

    private Parts parts() {
        Parts running = parts;
        if (running == null) {
            throw new IllegalStateException("the test cluster is not running");
        }
        return running;
    }

    /** Returns all members, including stopped ones. */
    public final List<TestMember> members() {
        return parts().members();
    }

    /** Returns the member with this number, counting from 1. */
    public final TestMember member(int number) {
        return members().get(number - 1);
    }

    /** Waits for a leader that a reachable majority follows, and returns it. */
    public final TestMember leader() {
        await("a leader", () -> findLeader().isPresent());
        return findLeader().orElseGet(this::leader); // retry if the leader has lost leadership since the wait
    }

    /** A member that was running when it was listed. Another thread may have stopped it since. */
    private record Running(TestMember member, Datastore store) {
        ReplicationStatus status() {
            return store.status().replication();
        }
    }

    private List<Running> running() {
        return members().stream()
                .flatMap(member -> member.running().map(store -> new Running(member, store)).stream())
                .toList();
    }

    /**
     * Returns a leader that a reachable majority follows. A partitioned member may still believe that it is the leader.
     */
    private Optional<TestMember> findLeader() {
        List<Running> running = running();
        return running.stream()
                .filter(one -> one.status().isLeader() && 2 * followers(running, one) > size)
                .map(Running::member)
                .findFirst();
    }

    private long followers(List<Running> running, Running leader) {
        long id = leader.status().memberId();
        return running.stream()
                .filter(one -> !parts().network()
                        .isCut(one.member().number(), leader.member().number()))
                .filter(one -> one.status().leaderId() == id)
                .count();
    }

    /**
     * Waits for a leader, and returns another running member.
     *
     * @throws IllegalStateException if only the leader is running
     */
    public final TestMember follower() {
        TestMember leader = leader();
        return members().stream()
                .filter(member -> member != leader && member.isRunning())
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("there is no follower: only the leader is running: " + leader));
    }

    /**
     * Partitions these members from all others until {@link #heal}. Connections stay open, and data sent across the
     * partition is held back. To its peers, a single partitioned member looks like a hung host.
     */
    public final void cutOff(TestMember... side) {
        Set<TestMember> inside = Set.of(side);
        for (TestMember one : inside) {
            for (TestMember other : members()) {
                if (!inside.contains(other)) {
                    parts().network().cut(one.number(), other.number());
                }
            }
        }
    }

    /** Heals all partitions, and delivers the data that was held back. */
    public final void heal() {
        parts().network().heal();
    }

    /** Heals all partitions, restarts stopped members, and waits until all members serve reads. The data is kept. */
    public final void restore() {
        heal();
        members().forEach(TestMember::start);
        awaitServing();
    }

    /** Waits until every running member serves a linearizable read. */
    public final void awaitServing() {
        await("all running members to serve reads", () -> running().stream().allMatch(one -> serves(one.store())));
    }

    private static boolean serves(Datastore store) {
        return store.checkLinearizable()
                .handle((revision, failure) -> failure == null)
                .join();
    }

    /** Waits until all running members report the same hash of their key-value data. */
    public final void awaitEqual() {
        await("all running members to report the same hash", () -> {
            List<Optional<HashResult>> hashes = running().stream()
                    .map(one ->
                            MemberStore.of(one.store()).hash(0).handle((hash, failure) -> Optional.ofNullable(hash)))
                    .map(CompletableFuture::join)
                    .distinct()
                    .toList();
            return hashes.size() == 1 && hashes.get(0).isPresent();
        });
    }

    private void await(String what, BooleanSupplier reached) {
        long end = System.nanoTime() + WAIT_NANOS_MAX;
        while (!reached.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new IllegalStateException("timed out after " + TimeUnit.NANOSECONDS.toSeconds(WAIT_NANOS_MAX)
                        + " s waiting for " + what + ": "
                        + members().stream().map(TestMember::toString).collect(Collectors.joining("; ")));
            }
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for " + what, e);
            }
        }
    }

    /** Stops all members and deletes their directories. Idempotent. */
    @Override
    public final void close() {
        Parts ending = parts;
        parts = null;
        if (ending == null) {
            return;
        }
        ending.members().forEach(TestMember::kill); // a graceful stop would waste time transferring leadership
        try {
            ending.network().close();
            FileTrees.delete(ending.directory());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
