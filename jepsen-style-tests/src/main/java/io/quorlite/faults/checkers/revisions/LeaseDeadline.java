package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The latest time by which a lease must expire, allowing for the run's faults and elections. Immutable. */
final class LeaseDeadline {
    /**
     * The assumed length of the period without a leader that precedes each new leader in the history. If the old leader
     * was killed before this period, the period starts at the kill instead.
     */
    private static final long LEADERLESS_NANOS_MAX = 10_000_000_000L;

    /**
     * An interval during which the store may restart the TTL of an unexpired lease: a fault, an election or a renewal.
     * The restart happens no later than {@code toNanos}.
     */
    private record Extension(long fromNanos, long toNanos) {}

    private final List<Extension> disturbances = new ArrayList<>();
    private final long boundNanos;

    LeaseDeadline(History history, long boundNanos) {
        this.boundNanos = boundNanos;
        SortedMap<String, Long> active = new TreeMap<>();
        String leader = "";
        // When the leader was killed. No lease expires from then until the next election, even if the nodes restart
        // earlier.
        long killedNanos = Long.MAX_VALUE;
        for (HistoryLine line : history.lines()) {
            if (line instanceof HistoryLine.Leader elected) {
                disturbances.add(
                        new Extension(Math.min(killedNanos, line.nanos() - LEADERLESS_NANOS_MAX), line.nanos()));
                leader = elected.node();
                killedNanos = Long.MAX_VALUE;
            } else if (line instanceof HistoryLine.Fault fault) {
                if (fault.active() && isKilled(fault, leader)) {
                    killedNanos = Math.min(killedNanos, fault.nanos());
                }
                String which = fault.name() + " " + fault.target();
                if (fault.active()) {
                    active.putIfAbsent(which, fault.nanos());
                } else {
                    Long from = active.remove(which);
                    disturbances.add(new Extension(from == null ? 0 : from, fault.nanos()));
                }
            }
        }
        active.values().forEach(from -> disturbances.add(new Extension(from, Long.MAX_VALUE)));
    }

    private static boolean isKilled(HistoryLine.Fault fault, String node) {
        return (fault.name().startsWith("kill-") || fault.name().startsWith("power-"))
                && List.of(fault.target().split(",", -1)).contains(node);
    }

    /**
     * Returns the time by which the lease and its keys must be gone, or {@code Long.MAX_VALUE} if there is no such
     * bound.
     */
    long dueNanos(LeaseHistory lease) {
        List<Extension> extensions = new ArrayList<>(disturbances);
        for (Operation renewal : lease.renewals()) {
            extensions.add(new Extension(renewal.callNanos(), renewal.returnNanos()));
        }
        extensions.sort(Comparator.comparingLong(Extension::fromNanos));
        long due = lease.renewals().isEmpty() ? 0 : lease.renewals().get(0).callNanos();
        for (Extension extension : extensions) {
            if (extension.fromNanos() <= due) {
                due = Math.max(due, plus(extension.toNanos(), lease.ttlNanos() + boundNanos));
            }
        }
        return due;
    }

    private static long plus(long nanos, long more) {
        return nanos > Long.MAX_VALUE - more ? Long.MAX_VALUE : nanos + more;
    }
}
