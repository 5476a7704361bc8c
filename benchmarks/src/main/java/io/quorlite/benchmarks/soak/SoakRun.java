package io.quorlite.benchmarks.soak;

import io.quorlite.benchmarks.report.BenchmarkEnvironment;
import io.quorlite.benchmarks.soak.cluster.Leak;
import io.quorlite.benchmarks.soak.cluster.Members;
import io.quorlite.benchmarks.soak.cluster.SoakNode;
import io.quorlite.benchmarks.soak.report.MinuteLine;
import io.quorlite.benchmarks.soak.report.SoakJson;
import io.quorlite.benchmarks.soak.samples.FullCollections;
import io.quorlite.benchmarks.soak.samples.Recording;
import io.quorlite.benchmarks.soak.samples.Sampler;
import io.quorlite.benchmarks.soak.traffic.AbortSignal;
import io.quorlite.benchmarks.soak.traffic.MemberClient;
import io.quorlite.benchmarks.soak.traffic.SoakTraffic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * One soak run: starts the nodes in an empty directory, drives the traffic and restarts, prints a status line each
 * minute, and returns the recording.
 */
final class SoakRun {
    private static final long LINE_SECONDS = 60;

    private final Path launcher;
    private final Path data;
    private final Path results;
    private final AbortSignal abortSignal;

    /**
     * Creates a run.
     *
     * @param results the directory to which the nodes' logs are copied
     */
    SoakRun(Path launcher, Path data, Path results, AbortSignal abortSignal) {
        this.launcher = launcher;
        this.data = data;
        this.results = results;
        this.abortSignal = abortSignal;
    }

    SoakJson.Run run(Schedule schedule, int perSecond, Leak leak, BenchmarkEnvironment environment)
            throws IOException, InterruptedException {
        try (Members members = new Members(launcher, data, leak, schedule.seconds())) {
            print("starting three nodes in " + members.folder());
            members.form();
            Queue<String> news = new ConcurrentLinkedQueue<>();
            List<MemberClient> clients = new ArrayList<>();
            for (SoakNode member : members.all()) {
                clients.add(
                        MemberClient.of(member, members.all().get(0).directory().resolve("pki")));
            }
            try (SoakTraffic traffic = new SoakTraffic(
                            clients, abortSignal, schedule.eventSeconds(), schedule.compactionSeconds());
                    Sampler sampler =
                            new Sampler(members, clients, abortSignal, System.nanoTime(), schedule.sampleSeconds());
                    FullCollections collections = new FullCollections(members.all(), schedule.compactionSeconds());
                    Operator operator = new Operator(members, sampler, abortSignal, news::add)) {
                operator.scheduleBackups(schedule.backupSeconds());
                traffic.start(perSecond);
                operator.begin(schedule.steps(Members.SIZE));
                watch(schedule.seconds(), traffic, sampler, news);
                operator.close(); // waits until all nodes are running again
                Recording recording = sampler.recording();
                int backups = abortSignal.isRaised() ? 0 : operator.verifyBackups();
                traffic.settle();
                return new SoakJson.Run(facts(environment, traffic, backups), recording);
            } finally {
                members.copyLogs(results);
            }
        }
    }

    private void watch(double seconds, SoakTraffic traffic, Sampler sampler, Queue<String> news)
            throws InterruptedException {
        long answered = 0;
        double from = sampler.seconds();
        boolean over = false;
        while (!over) {
            double wait = Math.min(LINE_SECONDS, seconds - sampler.seconds());
            over = abortSignal.await((long) (wait * 1e9)) || sampler.seconds() >= seconds;
            List<String> since = new ArrayList<>();
            for (String one = news.poll(); one != null; one = news.poll()) {
                since.add(one);
            }
            double now = sampler.seconds();
            double perSecond = (traffic.answered() - answered) / (now - from);
            print(MinuteLine.of(sampler.recording(), now, perSecond, since));
            answered = traffic.answered();
            from = now;
        }
    }

    private SoakJson.Facts facts(BenchmarkEnvironment environment, SoakTraffic traffic, int backups) {
        return new SoakJson.Facts(
                environment, traffic.answered(), traffic.refused(), traffic.changes(), backups, abortSignal.failure());
    }

    private static void print(String line) {
        System.out.println(line);
    }
}
