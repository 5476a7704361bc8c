package io.quorlite.benchmarks.failover;

import io.quorlite.benchmarks.load.LeaderFinder;
import io.quorlite.benchmarks.servers.ServerGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/**
 * Measures what the clients of two followers see when their leader goes away. The rounds alternate between Quorlite and
 * etcd. After each round, the former leader is restarted.
 */
final class LeaderLoss {
    private static final int WRITES = 200;
    private static final long WAIT_SECONDS = 60;

    private enum Event {
        STOPS,
        IS_KILLED,
        FALLS_SILENT
    }

    private record Round(
            long pauseMillis, long controlMillis, long slowestPutMillis, long failedPuts, long failedInserts) {}

    private record Series(Event event, ServerGroup group, List<Round> rounds) {
        long[] sorted(ToLongFunction<Round> value) {
            return rounds.stream().mapToLong(value).sorted().toArray();
        }

        String row() {
            long[] pauses = sorted(Round::pauseMillis);
            int last = rounds.size() - 1;
            return String.format(
                    Locale.ROOT,
                    "| %s | %s | %d (%d to %d) | %d | %d | %d | %s |",
                    label(event),
                    label(group.kind()),
                    pauses[rounds.size() / 2],
                    pauses[0],
                    pauses[last],
                    sorted(Round::controlMillis)[rounds.size() / 2],
                    sorted(Round::slowestPutMillis)[last],
                    rounds.stream().mapToLong(Round::failedPuts).sum(),
                    hasSql(group)
                            ? rounds.stream().mapToLong(Round::failedInserts).sum()
                            : "-");
        }
    }

    private final List<ServerGroup> groups;
    private final int rounds;

    LeaderLoss(List<ServerGroup> groups, int rounds) {
        this.groups = groups;
        this.rounds = rounds;
    }

    void run() throws Exception {
        List<Series> all = new ArrayList<>();
        for (Event event : Event.values()) {
            groups.forEach(group -> all.add(new Series(event, group, new ArrayList<>())));
        }
        try {
            for (ServerGroup group : groups) {
                group.start();
            }
            for (int i = 0; i < rounds; i++) {
                for (Series series : all) {
                    series.rounds().add(measure(series.group(), series.event()));
                }
            }
        } finally {
            groups.forEach(ServerGroup::close);
        }
        System.out.println(
                "| The leader | System | Pause, ms: median (range) | Pause before, ms | Slowest put, ms | Failed puts | Failed inserts |");
        System.out.println("| --- | --- | ---: | ---: | ---: | ---: | ---: |");
        all.forEach(series -> System.out.println(series.row()));
    }

    private static Round measure(ServerGroup group, Event event) throws Exception {
        try (LeaderFinder leadership = new LeaderFinder(group.clientPorts())) {
            int leader = leadership.await(WAIT_SECONDS);
            Round round = observe(group, event, leader);
            group.kill(leader);
            group.restart(leader);
            leadership.await(WAIT_SECONDS);
            return round;
        }
    }

    private static Round observe(ServerGroup group, Event event, int leader) throws Exception {
        List<Integer> followers = new ArrayList<>(group.clientPorts());
        followers.remove(leader);
        try (SteadyPuts steady = new SteadyPuts(followers);
                FollowerClients puts = new FollowerClients();
                FollowerClients inserts = new FollowerClients()) {
            for (int port : followers) {
                puts.startPuts(port);
                if (hasSql(group)) {
                    inserts.startInserts(port);
                }
            }
            steady.awaitMore(2 * WRITES, WAIT_SECONDS); // warms up the restarted member
            steady.takeLongestPauseMillis();
            steady.awaitMore(WRITES, WAIT_SECONDS);
            long controlMillis = steady.takeLongestPauseMillis();
            puts.takeSlowestMillis();
            switch (event) {
                case STOPS -> group.stop(leader);
                case IS_KILLED -> group.kill(leader);
                case FALLS_SILENT -> group.suspend(leader);
            }
            steady.awaitMore(WRITES, WAIT_SECONDS);
            long pauseMillis = steady.takeLongestPauseMillis();
            long failedPuts = puts.finish();
            return new Round(pauseMillis, controlMillis, puts.takeSlowestMillis(), failedPuts, inserts.finish());
        }
    }

    private static boolean hasSql(ServerGroup group) {
        return group.kind() == ServerGroup.Kind.QUORLITE;
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
