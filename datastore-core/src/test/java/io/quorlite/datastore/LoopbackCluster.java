package io.quorlite.datastore;

import static io.quorlite.testing.Polling.await;

import io.quorlite.datastore.internal.HashResult;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Op;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A three-member cluster in this process, on free loopback ports. */
public final class LoopbackCluster implements AutoCloseable {
    public static final int SIZE = 3;
    private static final long DEADLINE_SECONDS = 60;

    private final Path directory;
    private final Consumer<DatastoreConfig.Builder> settings;
    private final List<PeerAddress> addresses;
    private final ConcurrentSkipListMap<Integer, MemberStore> running = new ConcurrentSkipListMap<>();

    public LoopbackCluster(Path directory, Consumer<DatastoreConfig.Builder> settings) throws IOException {
        this.directory = directory;
        this.settings = settings;
        this.addresses = freeAddresses();
    }

    /** Starts all members, which a new cluster requires, and waits until each serves linearizable reads. */
    public LoopbackCluster startAll() throws Exception {
        for (int i = 0; i < SIZE; i++) {
            start(i);
        }
        for (MemberStore store : running.values()) {
            await(
                    "a first leader",
                    () -> store.checkLinearizable()
                            .handle((revision, failure) -> failure == null)
                            .get());
        }
        return this;
    }

    public DatastoreConfig.Builder config(int member) {
        DatastoreConfig.Builder config =
                DatastoreConfig.builder(directory.resolve("n" + member)).name("n" + member);
        for (int i = 0; i < SIZE; i++) {
            config.peer("n" + i, addresses.get(i));
        }
        settings.accept(config);
        return config;
    }

    public MemberStore start(int member) throws IOException {
        MemberStore store = MemberStore.open(config(member).build());
        running.put(member, store);
        return store;
    }

    public void stop(int member) {
        MemberStore store = running.remove(member);
        if (store != null) {
            store.close();
        }
    }

    public MemberStore member(int member) {
        MemberStore store = running.get(member);
        if (store == null) {
            throw new IllegalStateException("n" + member + " is not running");
        }
        return store;
    }

    public List<MemberStore> members() {
        return List.copyOf(running.values());
    }

    /** Waits for a leader and returns its number. */
    public int leader() throws Exception {
        int[] leader = {-1};
        await("a leader", () -> {
            running.forEach((number, store) -> {
                if (store.status().replication().isLeader()) {
                    leader[0] = number;
                }
            });
            return leader[0] >= 0;
        });
        return leader[0];
    }

    public int follower() throws Exception {
        int leader = leader();
        return running.keySet().stream()
                .filter(number -> number != leader)
                .findFirst()
                .orElseThrow();
    }

    /** Waits until all running members have the same history hash. */
    @SafetyVerdict
    public void awaitEqual() throws Exception {
        await("equal members", () -> {
            List<HashResult> hashes = new ArrayList<>();
            for (MemberStore store : running.values()) {
                hashes.add(get(store.hash(0)));
            }
            return hashes.stream().distinct().count() == 1;
        });
    }

    /**
     * Waits until the hash check has confirmed on every member that all data is identical. That needs an entry that all
     * members applied with no compaction in progress, so this method keeps writing.
     */
    @SafetyVerdict
    public void awaitCompared() throws Exception {
        await("members that were compared", () -> {
            put(member(leader()), "compared", "");
            running.values()
                    .forEach(store ->
                            DatastoreAccess.node(store).integrity().check().tick());
            return running.values().stream()
                    .map(store -> DatastoreAccess.node(store)
                            .integrity()
                            .trail()
                            .hashes()
                            .comparedWith())
                    .allMatch(members -> members.size() == SIZE);
        });
    }

    public static long put(MemberStore store, String key, String value) throws Exception {
        return get(store.put(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value)))).revision();
    }

    public static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        List<Integer> numbers = List.copyOf(running.keySet());
        numbers.forEach(this::stop);
    }

    private static List<PeerAddress> freeAddresses() throws IOException {
        return FreePorts.draw(SIZE).stream()
                .map(port -> new PeerAddress("127.0.0.1", port))
                .toList();
    }
}
