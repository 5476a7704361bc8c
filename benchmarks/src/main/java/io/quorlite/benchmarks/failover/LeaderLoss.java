package io.quorlite.benchmarks.failover;

import io.quorlite.benchmarks.load.LeaderFinder;
import io.quorlite.benchmarks.servers.ServerGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures the gap in acknowledged writes after {@code kill -9} of the leader of three members. The same client runs
 * against Quorlite and etcd alternately. After each kill the member is restarted and given time to catch up.
 */
final class LeaderLoss {
    private static final int WRITES = 200;
    private static final long WAIT_SECONDS = 60;

    private final List<ServerGroup> groups;
    private final int kills;

    LeaderLoss(List<ServerGroup> groups, int kills) {
        this.groups = groups;
        this.kills = kills;
    }

    void run() throws Exception {
        List<Run> runs = new ArrayList<>();
        try {
            for (ServerGroup group : groups) {
                runs.add(new Run(group));
            }
            for (int i = 0; i < kills; i++) {
                for (Run run : runs) {
                    run.killLeader();
                }
            }
        } finally {
            runs.forEach(Run::close);
            groups.forEach(ServerGroup::close);
        }
        System.out.println(
                "| leader kill -9 to next write | median ms | all ms, sorted | without a kill: median of longest pauses |\n"
                        + "| --- | ---: | --- | ---: |");
        runs.forEach(System.out::println);
    }

    /**
     * One cluster (Quorlite or etcd) under a steady write load, with the write pauses measured at each kill of its
     * leader.
     */
    private final class Run implements AutoCloseable {
        private final ServerGroup group;
        private final LeaderFinder leadership;
        private final SteadyPuts puts;
        private final List<Long> pauses = new ArrayList<>();
        private final List<Long> controls = new ArrayList<>();

        Run(ServerGroup group) throws Exception {
            this.group = group;
            group.start();
            this.leadership = new LeaderFinder(group.clientPorts());
            this.puts = new SteadyPuts(group.clientPorts());
            leadership.await(WAIT_SECONDS);
            puts.awaitMore(5 * WRITES, WAIT_SECONDS);
        }

        void killLeader() throws Exception {
            int leader = leadership.await(WAIT_SECONDS);
            puts.takeLongestPauseMillis();
            puts.awaitMore(WRITES, WAIT_SECONDS);
            controls.add(puts.takeLongestPauseMillis());
            group.kill(leader);
            puts.awaitMore(WRITES, WAIT_SECONDS);
            pauses.add(puts.takeLongestPauseMillis());
            group.restart(leader);
            leadership.await(WAIT_SECONDS);
        }

        @Override
        public void close() {
            puts.close();
            leadership.close();
        }

        @Override
        public String toString() {
            pauses.sort(null);
            controls.sort(null);
            return String.format(
                    Locale.ROOT,
                    "| %s | %d | %s | %d |",
                    group.kind().name().toLowerCase(Locale.ROOT),
                    pauses.get(pauses.size() / 2),
                    pauses,
                    controls.get(controls.size() / 2));
        }
    }
}
