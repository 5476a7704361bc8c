package io.quorlite.faults.checkers.listappend;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The ordering constraints between transactions. Immutable after construction.
 *
 * <p>The first nodes are the transactions, by number. The other nodes are points in time. Each committed transaction
 * leads to the point of its completion, and each point leads to the next point and to the transactions that began
 * between the two. Real-time order therefore needs a linear, not quadratic, number of edges.
 */
final class DependencyGraph {
    /** The kind of dependency that orders an edge's source transaction before its target transaction. */
    enum Kind {
        /** Write-write: the target appended after the source. */
        WW,
        /** Write-read: the target read the source's append. */
        WR,
        /** Read-write: the source read a list before the target appended to it. */
        RW,
        /** Real time: the source completed before the target began. */
        TIME
    }

    /** A dependency that orders graph node {@code from} before node {@code to}. {@code why} explains it in reports. */
    record Edge(int from, int to, Kind kind, String why) {}

    private final List<List<Edge>> edges = new ArrayList<>();
    private final ListTxns txns;

    DependencyGraph(ListTxns txns, VersionOrders versions) {
        this.txns = txns;
        txns.all().forEach(txn -> edges.add(new ArrayList<>()));
        versions.orders().forEach(this::addWrites);
        versions.reads().forEach(read -> addRead(read, versions.orders().getOrDefault(read.key(), List.of())));
        addTime();
    }

    int size() {
        return edges.size();
    }

    List<Edge> from(int node) {
        return edges.get(node);
    }

    boolean isTxn(int node) {
        return node < txns.all().size();
    }

    /**
     * Adds write-write edges between the transactions that appended consecutive elements of a list, and from the writer
     * of the last element read to the writer of each acknowledged append that was never read.
     */
    private void addWrites(String key, List<Long> order) {
        for (int i = 1; i < order.size(); i++) {
            ListTxns.Txn writer = txns.writer(key, order.get(i - 1));
            ListTxns.Txn next = txns.writer(key, order.get(i));
            add(writer, next, Kind.WW, key + ": " + order.get(i - 1) + " was appended before " + order.get(i));
        }
        if (!order.isEmpty()) {
            long last = order.get(order.size() - 1);
            unread(key, order)
                    .forEach((element, writer) -> add(
                            txns.writer(key, last),
                            writer,
                            Kind.WW,
                            key + ": " + last + " was appended before " + element + ", which is not in " + order));
        }
    }

    private void addRead(VersionOrders.Read read, List<Long> order) {
        String key = read.key();
        int length = read.before().size();
        if (length > 0) {
            long last = read.before().get(length - 1);
            add(txns.writer(key, last), read.txn(), Kind.WR, key + ": " + last + " was read");
        }
        if (length < order.size()) {
            long next = order.get(length);
            add(
                    read.txn(),
                    txns.writer(key, next),
                    Kind.RW,
                    key + ": was read as " + read.before() + ", before " + next);
        } else {
            unread(key, order)
                    .forEach((element, writer) -> add(
                            read.txn(),
                            writer,
                            Kind.RW,
                            key + ": was read as " + read.before() + ", without " + element));
        }
    }

    /**
     * Returns the acknowledged appends to the list {@code key} that no read observed, as a map from element to
     * transaction. These appends must come after all elements of {@code order}, the longest value that was read.
     */
    private Map<Long, ListTxns.Txn> unread(String key, List<Long> order) {
        Set<Long> read = Set.copyOf(order);
        SortedMap<Long, ListTxns.Txn> unread =
                new TreeMap<>(txns.writers().getOrDefault(key, Collections.emptySortedMap()));
        unread.entrySet()
                .removeIf(entry ->
                        read.contains(entry.getKey()) || !entry.getValue().isOk());
        return unread;
    }

    private void add(ListTxns.@Nullable Txn from, ListTxns.@Nullable Txn to, Kind kind, String why) {
        if (from != null && to != null && from.number() != to.number()) {
            edges.get(from.number()).add(new Edge(from.number(), to.number(), kind, why));
        }
    }

    private void addTime() {
        record Moment(int line, boolean begin, int txn) {}
        List<Moment> moments = new ArrayList<>();
        for (ListTxns.Txn txn : txns.all()) {
            moments.add(new Moment(txn.operation().callIndex(), true, txn.number()));
            if (txn.isOk()) {
                moments.add(new Moment(txn.operation().returnIndex(), false, txn.number()));
            }
        }
        moments.sort(Comparator.comparingInt(Moment::line));
        int present = -1;
        for (Moment moment : moments) {
            if (moment.begin() && present >= 0) {
                link(present, moment.txn());
            } else if (!moment.begin()) {
                int next = edges.size();
                edges.add(new ArrayList<>());
                link(moment.txn(), next);
                if (present >= 0) {
                    link(present, next);
                }
                present = next;
            }
        }
    }

    private void link(int from, int to) {
        edges.get(from).add(new Edge(from, to, Kind.TIME, ""));
    }

    static Set<Kind> kinds(Kind first, Kind... rest) {
        return EnumSet.of(first, rest);
    }
}
