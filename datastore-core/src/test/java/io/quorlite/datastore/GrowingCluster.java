package io.quorlite.datastore;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.testing.Polling.await;

import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/** An in-process cluster that starts with one member, to which others are added by invitation. */
public final class GrowingCluster implements AutoCloseable {
    private final Path directory;
    private final Consumer<DatastoreConfig.Builder> settings;
    private final ConcurrentSkipListMap<String, MemberStore> running = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<String, PeerAddress> addresses = new ConcurrentSkipListMap<>();

    public GrowingCluster(Path directory, Consumer<DatastoreConfig.Builder> settings) {
        this.directory = directory;
        this.settings = settings;
    }

    public Path directory(String name) {
        return directory.resolve(name);
    }

    /** Returns a member's base configuration, without its peer address or invitation. */
    public DatastoreConfig.Builder config(String name) {
        DatastoreConfig.Builder config =
                DatastoreConfig.builder(directory(name)).name(name);
        settings.accept(config);
        return config;
    }

    public PeerAddress address(String name) {
        return addresses.computeIfAbsent(name, any -> free());
    }

    private static PeerAddress free() {
        try {
            return new PeerAddress("127.0.0.1", FreePorts.drawOne());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Starts a member with a peer port. The first start creates a single-node cluster; later ones use the stored
     * membership.
     */
    public MemberStore start(String name) throws IOException {
        return open(name, config(name).peerAdvertise(address(name)).build());
    }

    public MemberStore open(String name, DatastoreConfig config) throws IOException {
        MemberStore store = MemberStore.open(config);
        running.put(name, store);
        return store;
    }

    /** Starts a joining member without adding it to the cluster. */
    public MemberStore invite(String name, long memberId) throws IOException {
        long clusterId = member(running.firstKey()).status().clusterId();
        return open(
                name,
                config(name)
                        .peerAdvertise(address(name))
                        .invitation(new DatastoreConfig.Invitation(clusterId, memberId))
                        .build());
    }

    /** Starts a new member and adds it as a learner. */
    public MemberStore addLearner(String name, long memberId) throws Exception {
        MemberStore newcomer = invite(name, memberId);
        Member member = new Member(memberId, name, address(name), true);
        await("a leader that adds " + name, () -> {
            try {
                change(members -> members.addLearner(member));
                return true;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof DatastoreException failure
                        && (failure.kind() == Kind.LEADER_CHANGED || failure.kind() == Kind.NO_LEADER)) {
                    return false;
                }
                throw e;
            }
        });
        return newcomer;
    }

    /** Starts a new member, adds it, and promotes it once it has caught up. */
    public MemberStore addVoter(String name, long memberId) throws Exception {
        MemberStore newcomer = addLearner(name, memberId);
        awaitCaughtUp(memberId);
        change(members -> members.promote(memberId));
        return newcomer;
    }

    public void awaitCaughtUp(long memberId) throws Exception {
        await("progress of member " + memberId, () -> {
            MemberStore leader = leader();
            long last = leader.status().replication().commitIndex();
            return leader.membership().progress().stream()
                    .filter(each -> each.memberId() == memberId)
                    .mapToLong(MemberProgress::matchIndex)
                    .anyMatch(match -> match >= last);
        });
    }

    /** A membership change. */
    public interface Change {
        CompletableFuture<Void> on(MembershipControl members);
    }

    public void change(Change change) throws Exception {
        get(change.on(leader().membership()));
    }

    public MemberStore leader() throws Exception {
        MemberStore[] leader = new MemberStore[1];
        await("a leader", () -> {
            for (MemberStore store : running.values()) {
                if (store.status().replication().isLeader()) {
                    leader[0] = store;
                }
            }
            return leader[0] != null;
        });
        return leader[0];
    }

    public MemberStore member(String name) {
        MemberStore store = running.get(name);
        if (store == null) {
            throw new IllegalStateException(name + " is not running");
        }
        return store;
    }

    public static long id(MemberStore store) {
        return store.status().replication().memberId();
    }

    public void stop(String name) {
        MemberStore store = running.remove(name);
        if (store != null) {
            store.close();
        }
    }

    /** Waits until all running members have the same history hash. */
    @SafetyVerdict
    public void awaitEqual() throws Exception {
        await("equal members", () -> {
            HashResult first = null;
            for (MemberStore store : running.values()) {
                HashResult hash = get(store.hash(0));
                if (first != null && !first.equals(hash)) {
                    return false;
                }
                first = hash;
            }
            return true;
        });
    }

    public static List<String> voters(MemberStore store) {
        return store.members().stream()
                .filter(member -> !member.learner())
                .map(Member::name)
                .sorted()
                .toList();
    }

    /** Retries a call that may fail until the cluster has stabilized. */
    public static <T> T retried(Callable<T> call) throws Exception {
        Object[] result = new Object[1];
        await("success", () -> {
            try {
                result[0] = call.call();
                return true;
            } catch (java.util.concurrent.ExecutionException e) {
                return false;
            }
        });
        @SuppressWarnings("unchecked") // the element is the call's result, a T
        T value = (T) result[0];
        return value;
    }

    @Override
    public void close() {
        List.copyOf(running.descendingKeySet()).forEach(this::stop);
    }
}
