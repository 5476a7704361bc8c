package io.quorlite.faults.checkers.workloads;

import io.quorlite.faults.checkers.Checker;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.WorkloadRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A check of what SQL clients saw of the orders: generated keys, constraint errors, and rows, also in transactions that
 * rolled back. Each order has one insert, and is never deleted. Therefore:
 *
 * <ul>
 *   <li>A client finds an order only after its insert has begun, and only if that insert did not fail.
 *   <li>After one client has found an order, no later confirmed read misses it. An acknowledged insert counts as
 *       finding the order.
 *   <li>All clients see the same key for an order, including the client that received it as a generated key.
 * </ul>
 */
public final class OrdersChecker implements Checker {
    /** An operation that found an order, with the key if the client received it. */
    private record Sighting(Operation operation, @Nullable Long key) {}

    /** The operations that concern one order. */
    private static final class Order {
        @Nullable Operation insert;

        final List<Sighting> sightings = new ArrayList<>();
        final List<Operation> misses = new ArrayList<>();
    }

    @Override
    public String name() {
        return "orders";
    }

    @Override
    public Verdict check(History history) {
        Map<String, Order> orders = new TreeMap<>();
        List<Operation> fullReads = new ArrayList<>();
        int probes = 0;
        int lastSighting = -1;
        for (Operation operation : history.operations()) {
            if (operation.request() instanceof WorkloadRequest.OrderInsert insert) {
                Order order = orders.computeIfAbsent(insert.name(), name -> new Order());
                order.insert = operation;
                add(order, operation);
            } else if (operation.request() instanceof WorkloadRequest.OrderProbe probe) {
                add(orders.computeIfAbsent(probe.name(), name -> new Order()), operation);
                probes += operation.isOk() ? 1 : 0;
            } else if (operation.response() instanceof Response.Orders all) {
                fullReads.add(operation);
                all.keys().keySet().forEach(name -> orders.computeIfAbsent(name, unknown -> new Order()));
            }
            if (operation.response() instanceof Response.OrderFound) {
                lastSighting = Math.max(lastSighting, operation.returnIndex());
            }
        }
        Findings findings = new Findings(name());
        orders.forEach((name, order) -> {
            for (Operation read : fullReads) {
                Long key = ((Response.Orders) read.answer()).keys().get(name);
                if (key == null) {
                    order.misses.add(read);
                } else {
                    order.sightings.add(new Sighting(read, key));
                }
            }
            check(name, order, findings);
        });
        if (probes == 0) {
            findings.undecided("no probe for an order succeeded");
        }
        if (fullReads.stream().mapToInt(Operation::callIndex).max().orElse(-1) <= lastSighting) {
            findings.undecided("no read of all orders succeeded after the last order was found");
        }
        return findings.verdict(orders.size() + " orders, " + probes + " probes");
    }

    private static void add(Order order, Operation operation) {
        if (operation.response() instanceof Response.OrderFound found) {
            order.sightings.add(new Sighting(operation, found.key()));
        } else if (operation.response() instanceof Response.OrderMissing) {
            order.misses.add(operation);
        }
    }

    private static void check(String name, Order order, Findings findings) {
        if (order.sightings.isEmpty()) {
            return;
        }
        order.sightings.sort(Comparator.comparingInt(each -> each.operation().returnIndex()));
        Operation first = order.sightings.get(0).operation();
        Operation insert = order.insert;
        if (insert == null || insert.callIndex() > first.returnIndex()) {
            findings.add("order " + name + " was found before any insert began: " + describe(first));
        } else if (insert.isFail()) {
            findings.add("order " + name + " was found although its insert failed: " + describe(first) + "; " + insert);
        } else {
            order.misses.stream()
                    .filter(miss -> miss.callIndex() > first.returnIndex())
                    .findFirst()
                    .ifPresent(miss -> findings.add(
                            explainMiss(name, order, miss) + ": " + describe(first) + "; then " + describe(miss)));
        }
        List<Sighting> withKeys =
                order.sightings.stream().filter(each -> each.key() != null).toList();
        for (Sighting each : withKeys) {
            Sighting earliest = withKeys.get(0);
            if (!Objects.equals(each.key(), earliest.key())) {
                findings.add("order " + name + " had the key " + earliest.key() + " and then the key " + each.key()
                        + ": " + describe(earliest.operation()) + "; " + describe(each.operation()));
                break;
            }
        }
    }

    private static String explainMiss(String name, Order order, Operation miss) {
        if (order.sightings.stream().anyMatch(each -> each.operation().returnIndex() > miss.callIndex())) {
            return "a stale read missed order " + name;
        }
        return order.insert != null && order.insert.isOk()
                ? "the acknowledged order " + name + " was lost"
                : "a client found order " + name + ", which was never committed";
    }

    /** Describes an operation. Leaves out the response of a read of all orders, which is long. */
    private static String describe(Operation operation) {
        return operation.response() instanceof Response.Orders
                ? "the read of all orders at " + operation.node() + " line " + (operation.callIndex() + 1)
                : operation.toString();
    }
}
