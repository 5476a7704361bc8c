package io.quorlite.testkit;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The simulated network between the members. Across a partition, connections stay open and data is held back, as with
 * an unplugged cable. A killed member's connections are closed. Thread-safe.
 */
final class Network implements Closeable {
    private record Pair(int one, int other) {
        static Pair of(int one, int other) {
            return new Pair(Math.min(one, other), Math.max(one, other));
        }
    }

    private final List<PeerProxy> proxies = new ArrayList<>();
    private final Map<Long, Integer> numbers = new HashMap<>(); // member numbers by member id
    private final Set<Pair> cut = new HashSet<>();
    private final Set<Integer> dead = new HashSet<>();

    /**
     * Starts a proxy for each member.
     *
     * @param size the number of members, which are numbered from 1
     */
    Network(int size) throws IOException {
        for (int number = 1; number <= size; number++) {
            proxies.add(new PeerProxy(this, number));
        }
    }

    /** Returns a member's peer port, which stays the same across restarts. */
    int port(int number) {
        return proxy(number).port();
    }

    private PeerProxy proxy(int number) {
        return proxies.get(number - 1);
    }

    /** Records that a member has started and listens on {@code listenPort}. */
    void joined(int number, long id, int listenPort) {
        synchronized (this) {
            numbers.put(id, number);
            dead.remove(number);
        }
        proxy(number).setTargetPort(listenPort);
    }

    /** Disconnects a member that has stopped, or that is about to be killed and must not notify its peers. */
    void died(int number) {
        synchronized (this) {
            dead.add(number);
            notifyAll();
        }
        proxy(number).setTargetPort(0);
        proxies.forEach(PeerProxy::dropDead);
    }

    synchronized void cut(int one, int other) {
        cut.add(Pair.of(one, other));
    }

    synchronized void heal() {
        cut.clear();
        notifyAll();
    }

    synchronized boolean isCut(int one, int other) {
        return cut.contains(Pair.of(one, other));
    }

    /**
     * Returns whether either end of a connection has stopped.
     *
     * @param id the Raft member id of the connecting member
     * @param number the target member's number in the test cluster, counting from 1
     */
    synchronized boolean isEitherStopped(long id, int number) {
        return dead.contains(number) || dead.contains(numbers.get(id));
    }

    /**
     * Blocks until no partition separates the two ends of a connection, or either has stopped.
     *
     * @param id the Raft member id of the connecting member
     * @param number the target member's number in the test cluster, counting from 1
     */
    synchronized void awaitReachable(long id, int number) throws InterruptedException {
        while (!isEitherStopped(id, number) && isCut(numbers.getOrDefault(id, number), number)) {
            wait();
        }
    }

    @Override
    public void close() throws IOException {
        heal(); // releases blocked proxy threads
        for (PeerProxy proxy : proxies) {
            proxy.close();
        }
    }
}
