package io.quorlite.internal.raft.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.testing.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * One run with a single fault or planned action, under the default timeouts. Unlike a {@link Swarm}, it can demand that
 * the clients of the other members notice nothing. Its verdicts need a host that does not pause a member for seconds.
 */
final class SingleEvent {
    enum Event {
        TRANSFER,
        STOP,
        POWER_LOSS,
        ISOLATION,
        HUNG_LOG,
        FROZEN_FILE_SYSTEM,
        PAUSED_APPLY,
        OVERLOAD_OF_ALL;

        /** Returns whether a client of an unaffected member may receive an error. */
        boolean mayFail(Counter.Kind client) {
            return switch (this) {
                case TRANSFER, STOP -> false;
                case POWER_LOSS, ISOLATION, HUNG_LOG, FROZEN_FILE_SYSTEM, PAUSED_APPLY -> client != Counter.Kind.PUT;
                case OVERLOAD_OF_ALL -> true;
            };
        }
    }

    private static final Duration TTL = Duration.ofSeconds(10);

    /** One election, and up to two split votes. */
    private static final int TERMS_MAX = 3;

    final FaultyCluster cluster;

    private final Event event;
    private final SplittableRandom random;
    private final List<Counter> counters = new ArrayList<>();
    private final Queue<String> lostLeases = new ConcurrentLinkedQueue<>();

    /** Prepares a run. Consecutive seeds take the events in turn. */
    SingleEvent(long seed, Path directory) throws IOException {
        this.event = Event.values()[Math.floorMod(seed, Event.values().length)];
        this.random = new SplittableRandom(seed);
        this.cluster = new FaultyCluster(directory, seed, 3, 1_024, config -> {});
        cluster.members.forEach(each -> each.revertsDatabase = event == Event.POWER_LOSS);
    }

    /** Returns a description of the run, or throws if a verdict fails. */
    String run() throws Exception {
        try (cluster) {
            cluster.start();
            cluster.awaitVersion();
            try (Connection connection = cluster.members.get(0).connect();
                    Statement statement = connection.createStatement()) {
                statement.execute(Counter.SCHEMA);
            }
            FaultyMember leader = cluster.awaitLeader(any -> true);
            FaultyMember victim = random.nextInt(6) > 0 || event == Event.TRANSFER
                    ? leader
                    : cluster.others(leader).get(0);
            String story = event + (victim == leader ? " on the leader" : " on a follower");
            long firstTerm = cluster.term();
            long terms;
            boolean expired;
            try (ClientThreads threads = new ClientThreads()) {
                try {
                    expired = disturb(threads, victim);
                    terms = cluster.term() - firstTerm;
                } finally {
                    cluster.heal();
                }
            }
            if (event == Event.STOP || event == Event.POWER_LOSS) {
                story += ", " + victim.restart() + " log writes lost";
            }
            victim.awaitWrite();
            assertAll(
                    story,
                    () -> counters.forEach(counter -> Polling.await("the counter " + counter, counter::verify)),
                    () -> assertThat(lostLeases).as("the lost leases").isEmpty(),
                    () -> assertThat(expired)
                            .as("the end of the abandoned lease")
                            .isTrue(),
                    () -> assertThat(terms)
                            .as("the new terms")
                            .isLessThanOrEqualTo(event == Event.OVERLOAD_OF_ALL ? 1 : TERMS_MAX),
                    () -> assertThat(counters.stream()
                                    .filter(each -> (each.member != victim || event == Event.TRANSFER)
                                            && !event.mayFail(each.kind))
                                    .flatMap(each -> each.failures.stream()))
                            .as("the failed requests")
                            .isEmpty());
            return story + ", " + terms + " new terms";
        }
    }

    /** Runs the clients through the event, and returns whether a lease without renewals has ended meanwhile. */
    private boolean disturb(ClientThreads threads, FaultyMember victim) throws Exception {
        long leaseId = 1;
        for (FaultyMember member : cluster.members) {
            member.disk.delaySyncs(random.nextInt(20, 60)); // so that the event meets writes in flight
            for (Counter.Kind kind : Counter.Kind.values()) {
                Counter counter = new Counter(member, kind);
                counters.add(counter);
                threads.repeat(random.split(), kind == Counter.Kind.PUT ? 20 : 200, own -> counter.increment());
            }
            // A renewal waits for the leader's apply thread, so no lease is safe from an overload of all members.
            for (int i = 0; i < 3 && member != victim && event != Event.OVERLOAD_OF_ALL; i++) {
                long id = ++leaseId;
                member.store().grantLease(id, TTL.toSeconds()).get();
                threads.repeat(random.split(), 1, own -> holdLease(threads, member, id, own));
            }
        }
        TimeUnit.MILLISECONDS.sleep(random.nextInt(1_000, 2_000));
        MemberStore witness = cluster.others(victim).get(0).store();
        witness.grantLease(1, TTL.toSeconds()).get();
        inject(threads, victim);
        for (int seconds = 0; seconds < 45; seconds++) {
            TimeUnit.SECONDS.sleep(1);
            if (seconds >= (event == Event.OVERLOAD_OF_ALL ? 30 : 12)
                    && !DatastoreAccess.node(witness).state().leases().exists(1)) {
                return true;
            }
        }
        return false;
    }

    private void inject(ClientThreads threads, FaultyMember victim) throws Exception {
        switch (event) {
            case TRANSFER -> victim.store().transferLeadership(0).get();
            case STOP -> victim.store().close();
            case POWER_LOSS -> victim.losePower();
            case ISOLATION -> cluster.isolate(victim);
            case HUNG_LOG -> victim.disk.shut();
            case FROZEN_FILE_SYSTEM -> {
                victim.disk.shutWithVotes();
                victim.pauseApply();
            }
            case PAUSED_APPLY -> victim.pauseApply();
            case OVERLOAD_OF_ALL -> {
                for (FaultyMember member : cluster.members) {
                    member.entryMillis = 150;
                    for (int i = 0; i < 14; i++) {
                        threads.repeat(random.split(), 500, own -> FaultyMember.succeeds(member.put("load")));
                    }
                }
            }
        }
    }

    /**
     * Renews a lease as etcd's client does: after a third of its TTL, and only until a whole TTL passes without a
     * response.
     */
    private void holdLease(ClientThreads threads, FaultyMember member, long id, SplittableRandom own)
            throws InterruptedException {
        long renewedNanos = System.nanoTime();
        long pauseMillis = own.nextLong(TTL.toMillis() / 3);
        while (threads.pause(pauseMillis)) {
            var renewal = member.store().keepLeaseAlive(id);
            boolean renewed = FaultyMember.succeeds(renewal);
            Duration gap = Duration.ofNanos(System.nanoTime() - renewedNanos);
            if (gap.compareTo(TTL) > 0 || (renewed && renewal.join() <= 0)) {
                lostLeases.add(id + " after " + gap);
                return;
            }
            renewedNanos = renewed ? System.nanoTime() : renewedNanos;
            pauseMillis = renewed ? TTL.toMillis() / 3 : 500;
        }
    }
}
