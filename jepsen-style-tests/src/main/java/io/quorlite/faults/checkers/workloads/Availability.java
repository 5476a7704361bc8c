package io.quorlite.faults.checkers.workloads;

import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a healthy, connected quorum serves writes, and that {@code status} agrees with the writes. Unlike the
 * other checkers it observes a run as it happens, because the history does not say which nodes a fault spares.
 *
 * <p>A node is <em>sound</em> if no active fault impairs it, and it has served a write since the last fault that did.
 * While the sound nodes are a quorum, each of them is <em>due</em>. Every start or end of a fault may cause an
 * election, so it restarts the time limits. Thread-safe.
 */
public final class Availability {
    /** The longest time for which a due node may serve no write, or may be reported as unhealthy. */
    public static final Duration LIMIT = Duration.ofSeconds(10);

    /** How long after its last write {@code status} may call a node healthy. A node reports a stall after 5 s. */
    private static final Duration STALE_STATUS = Duration.ofSeconds(8);

    /** How long a node that {@code status} calls healthy may take to serve its next write. */
    private static final Duration PROMISED_WRITE = Duration.ofSeconds(3);

    /** A statement of {@code status} that the nodes in {@code healthy} serve writes, and whether it says "HA yes". */
    private record Claim(int source, Set<Integer> healthy, boolean ha, long nanos) {}

    private final int nodes;
    private final LongSupplier clock;
    private final long startNanos;
    private final Map<String, List<Integer>> faults = new TreeMap<>();
    private final Set<Integer> unsound = new HashSet<>();
    private final List<NavigableSet<Long>> writes = new ArrayList<>();
    private final List<Claim> claims = new ArrayList<>();

    /** The times at which the harness began (true) or finished (false) injecting or healing a fault. */
    private final NavigableMap<Long, Boolean> acting = new TreeMap<>(Map.of(0L, false));

    private final Findings pauses = new Findings("availability");
    private final Findings statuses = new Findings("status");
    private final Set<Integer> catchingUp = new HashSet<>();
    private long catchUpNanos;
    private boolean injecting;
    private long changeNanos;
    private long longestNanos;
    private long agreedNanos; // when status last called all nodes healthy, or had a reason not to

    public Availability(int nodes, LongSupplier clock) {
        this.nodes = nodes;
        this.clock = clock;
        this.startNanos = clock.getAsLong();
        for (int node = 0; node < nodes; node++) {
            writes.add(new TreeSet<>(Set.of(0L)));
        }
    }

    private long now() {
        return clock.getAsLong() - startNanos;
    }

    /** Suspends the time limits until {@link #impairs} is called, because a fault's targets are not known yet. */
    public synchronized void changing() {
        changed();
        injecting = true;
        acting.put(now(), true);
        catchingUp.clear();
    }

    /** Records that {@code fault} now impairs these nodes, or all nodes for null. */
    public synchronized void impairs(String fault, @Nullable List<Integer> impaired) {
        changed();
        injecting = false;
        acting.put(now(), false);
        List<Integer> hit = impaired == null ? IntStream.range(0, nodes).boxed().toList() : impaired;
        faults.put(fault, hit);
        unsound.addAll(hit);
    }

    /**
     * Requires the nodes that the latest fault impairs to serve a write within {@code limit}. Has no effect if the
     * limit is null, or if another fault is active or begins.
     */
    public synchronized void expectCatchUp(@Nullable Duration limit) {
        if (limit != null && faults.size() == 1) {
            faults.values().forEach(catchingUp::addAll);
            catchUpNanos = now() + limit.toNanos();
        }
    }

    /** Records that a fault is being healed until {@link #healed} is called. Healing may restart nodes. */
    public synchronized void healing() {
        acting.put(now(), true);
    }

    public synchronized void healed(String fault) {
        changed();
        acting.put(now(), false);
        if (!catchingUp.isEmpty() && now() > catchUpNanos) {
            pauses.add(at(now()) + names(catchingUp) + " had still not caught up; active faults: " + faults.keySet());
        }
        catchingUp.clear();
        faults.remove(fault);
    }

    /** Records that a node has acknowledged a write that was sent {@code age} ago. */
    public synchronized void served(int node, Duration age) {
        endPause(node);
        writes.get(node).add(now());
        catchingUp.remove(node);
        if (now() - age.toNanos() >= changeNanos
                && unsound.contains(node)
                && faults.values().stream().noneMatch(hit -> hit.contains(node))) {
            changed();
            unsound.remove(node);
        }
    }

    /** Records a response of {@code status} on the node {@code source}. */
    public synchronized void reported(int source, Set<Integer> healthy, boolean ha) {
        claims.add(new Claim(source, Set.copyOf(healthy), ha, now()));
        if (healthy.size() == nodes || injecting || !faults.isEmpty() || !unsound.isEmpty()) {
            agreedNanos = now();
        } else if (now() - Math.max(agreedNanos, changeNanos) > LIMIT.toNanos()) {
            statuses.add(at(now()) + "without any fault, status has called only " + names(healthy) + " healthy for "
                    + LIMIT.toSeconds() + " s");
            agreedNanos = now();
        }
    }

    /**
     * Returns whether every due or catching-up node has served a write since the last change, or has exceeded its
     * limit.
     */
    public synchronized boolean isDecided() {
        if (!catchingUp.isEmpty() && now() <= catchUpNanos) {
            return false;
        }
        return now() - changeNanos > LIMIT.toNanos()
                || IntStream.range(0, nodes)
                        .noneMatch(node -> isDue(node) && writes.get(node).last() <= changeNanos);
    }

    private boolean isDue(int node) {
        return !injecting && !unsound.contains(node) && nodes - unsound.size() > nodes / 2;
    }

    private void changed() {
        IntStream.range(0, nodes).forEach(this::endPause);
        changeNanos = now();
    }

    private void endPause(int node) {
        long since = Math.max(writes.get(node).last(), changeNanos);
        long nanos = isDue(node) ? now() - since : 0;
        longestNanos = Math.max(longestNanos, nanos);
        if (nanos > LIMIT.toNanos()) {
            pauses.add(at(since) + names(Set.of(node)) + " was part of a healthy quorum, but served no write for "
                    + seconds(nanos) + "; active faults: " + faults.keySet());
        }
    }

    /** Returns the verdicts {@code availability} and {@code status}. Call it once, when the writes end. */
    public synchronized List<Verdict> verdicts() {
        changed();
        for (Claim claim : claims) {
            if (claim.nanos() + PROMISED_WRITE.toNanos() <= changeNanos && !isDisturbed(claim)) {
                check(claim);
            }
        }
        return List.of(
                pauses.verdict("the longest pause of a healthy quorum's member was " + seconds(longestNanos)),
                statuses.verdict(claims.size() + " responses"));
    }

    /**
     * Returns whether the harness may have stopped a node before that node could serve the write that the claim
     * promises.
     */
    private boolean isDisturbed(Claim claim) {
        return acting.subMap(acting.floorKey(claim.nanos()), claim.nanos() + PROMISED_WRITE.toNanos())
                .containsValue(true);
    }

    private void check(Claim claim) {
        Set<Integer> serving = IntStream.range(0, nodes)
                .filter(node -> writes.get(node).floor(claim.nanos() + PROMISED_WRITE.toNanos())
                        >= claim.nanos() - STALE_STATUS.toNanos())
                .boxed()
                .collect(Collectors.toSet());
        String said = at(claim.nanos()) + "only " + names(serving) + " served writes, but status on "
                + names(Set.of(claim.source())) + " said ";
        if (!serving.containsAll(claim.healthy())) {
            statuses.add(said + "healthy of " + names(claim.healthy()));
        } else if (claim.ha() && serving.size() <= nodes / 2 + 1) {
            statuses.add(said + "HA yes");
        }
    }

    private static String names(Set<Integer> some) {
        return some.stream().sorted().map(node -> "n" + (node + 1)).toList().toString();
    }

    private static String at(long nanos) {
        return "at " + seconds(nanos) + " of load, ";
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
