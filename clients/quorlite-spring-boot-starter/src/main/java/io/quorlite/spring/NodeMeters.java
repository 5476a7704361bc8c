package io.quorlite.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.quorlite.datastore.internal.DatastoreCounts;
import io.quorlite.datastore.internal.MemberStore;
import java.util.function.Supplier;

/** The metrics that an application alerts on. The node's own metrics port has all others. */
record NodeMeters(MemberStore store) implements MeterBinder {
    @Override
    public void bindTo(MeterRegistry registry) {
        DatastoreCounts counts = store.counts();
        gauge(
                registry,
                "has.leader",
                "Whether this node knows a leader",
                () -> store.recentReplication().leaderId() == 0 ? 0 : 1);
        gauge(
                registry,
                "is.leader",
                "Whether this node is the leader",
                () -> store.recentReplication().isLeader() ? 1 : 0);
        gauge(
                registry,
                "voters",
                "Voters in the cluster",
                () -> store.members().stream()
                        .filter(member -> !member.learner())
                        .count());
        gauge(registry, "alarms", "Active alarms", () -> store.status().alarms().size());
        gauge(registry, "keys", "Live keys", counts::keys);
        gauge(registry, "proposals.pending", "Writes through this node that are in flight", counts::proposalsPending);
        gauge(registry, "sql.files.bytes", "Size of all SQL databases", store.databases()::fileBytes);
        gauge(
                registry,
                "disk.free.bytes",
                "Free space on the data directory's disk",
                () -> store.disk().freeBytes());
        FunctionCounter.builder("quorlite.leader.changes", store, each -> counts.leaderChanges())
                .description("Leader changes that this node has seen")
                .register(registry);
        FunctionCounter.builder("quorlite.proposals.failed", store, each -> counts.proposalsFailed())
                .description("Writes through this node that found no leader or timed out")
                .register(registry);
    }

    private static void gauge(MeterRegistry registry, String name, String description, Supplier<Number> value) {
        Gauge.builder("quorlite." + name, value).description(description).register(registry);
    }
}
