package io.quorlite.faults.run;

import io.quorlite.faults.TaskGroup;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.checkers.revisions.RestoreChecker;
import io.quorlite.faults.checkers.suite.CheckerSuite;
import io.quorlite.faults.checkers.suite.Workload;
import io.quorlite.faults.checkers.workloads.Availability;
import io.quorlite.faults.client.Worker;
import io.quorlite.faults.cluster.FaultCluster;
import io.quorlite.faults.history.CallOutcome;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.HistoryRecorder;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.mutants.AgentJar;
import io.quorlite.faults.mutants.Mutant;
import io.quorlite.faults.nemesis.Capabilities.Need;
import io.quorlite.faults.nemesis.FaultKind;
import io.quorlite.faults.nemesis.Nemesis;
import io.quorlite.faults.report.RunFolder;
import io.quorlite.faults.workload.BankLoad;
import io.quorlite.faults.workload.Compactor;
import io.quorlite.faults.workload.Load;
import io.quorlite.faults.workload.Loads;
import io.quorlite.faults.workload.Watches;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One fault-injection run. It starts an empty cluster, applies load and faults, heals the faults, and waits for
 * recovery. It then reads and hashes every node, waits for the watches, and runs the checkers.
 */
public final class Run {
    private static final int WORKERS = 8;
    private static final int RATE_PER_SECOND = 150;
    private static final Duration CALL_LIMIT = Duration.ofMillis(2_000);
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration HEALTH_LIMIT = Duration.ofSeconds(60);
    private static final long SETTLE_SECONDS = 30;
    /**
     * The recovery timeout for a cluster with an injected bug (a mutant). It is short, because such a cluster often
     * never recovers, and the bug must be detected from the recorded history anyway.
     */
    private static final Duration MUTANT_HEALTH_LIMIT = Duration.ofSeconds(10);

    private static final long MUTANT_SETTLE_SECONDS = 5;
    /**
     * How long to wait for the nodes to become healthy before determining again which nodes must be running. A node
     * takes time to detect injected corruption and exit.
     */
    private static final Duration HEALTH_POLL_INTERVAL = Duration.ofSeconds(5);

    private static final long LEASE_BOUND_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long SEARCH_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
    private static final int CORRUPTION = 11;
    private static final int SHORT_SECONDS_MAX = 60;

    private final Cell cell;
    private final @Nullable Mutant mutant;
    private final Path folder;

    private final List<Verdict> ownVerdicts = new ArrayList<>();
    private final List<String> down = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private int faults;

    private Run(Cell cell, @Nullable Mutant mutant, Path folder) {
        this.cell = cell;
        this.mutant = mutant;
        this.folder = folder;
    }

    /**
     * Runs a workload with faults on a new cluster, and checks the history.
     *
     * @param cell the run's parameters, such as the workload and the faults
     * @param launcher the {@code node-agent} launcher
     * @param folder an empty folder for the run's output
     */
    public static Result of(Cell cell, Path launcher, Path folder) throws IOException, InterruptedException {
        return of(cell, null, launcher, folder);
    }

    /**
     * Runs a workload with faults on a new cluster, and checks the history.
     *
     * @param cell the run's parameters, such as the workload and the faults
     * @param mutant the bug to inject, or null to run unmodified nodes
     */
    static Result of(Cell cell, @Nullable Mutant mutant, Path launcher, Path folder)
            throws IOException, InterruptedException {
        Run run = new Run(cell, mutant, folder);
        FaultCluster.Plan plan = new FaultCluster.Plan(
                launcher,
                folder,
                cell.nodes(),
                options(cell),
                cell.needs(Need.DISKS),
                cell.needs(Need.CLOCKS),
                RATE_PER_SECOND,
                cell.changesMembers(),
                cell.arbiter(),
                run.javaOptions());
        RunFolder runFolder = RunFolder.create(folder);
        try (FaultCluster cluster = new FaultCluster(plan);
                HistoryRecorder history = HistoryRecorder.create(runFolder.history(), System::nanoTime)) {
            history.runStarted(cell.seed(), cell.workload().argument(), cell.nemesis(), cell.nodes());
            try {
                run.execute(cluster, history);
            } finally {
                run.workers.forEach(Worker::close);
            }
        }
        History history = runFolder.readHistory();
        Result result = run.check(history, runFolder);
        runFolder.write(history, result.verdicts());
        return result;
    }

    /**
     * Returns node options that make snapshots frequent and keep few Raft log entries after a compaction, so that a
     * lagging node needs a snapshot to catch up.
     */
    private static List<String> options(Cell cell) {
        Random random = new Random(cell.seed());
        return List.of(
                "--snapshot-entries", Integer.toString(50 + random.nextInt(150)),
                "--log-tail-entries", Integer.toString(10 + random.nextInt(90)),
                "--election-timeout", "500");
    }

    /**
     * Returns each node's JVM options, including those in the harness's environment. Short runs disable the C2
     * compiler, which would cost more CPU time than it saves.
     */
    private List<String> javaOptions() throws IOException {
        String compiler =
                cell.seconds() <= SHORT_SECONDS_MAX ? "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10" : "";
        String all = (compiler + " " + System.getenv().getOrDefault("NODE_AGENT_JAVA_OPTIONS", "")).strip();
        List<String> options = new ArrayList<>(Collections.nCopies(cell.nodes(), all));
        if (mutant != null) {
            Path jar = folder.resolve("mutant.jar");
            AgentJar.write(jar);
            String mutantOptions = (all + " " + AgentJar.option(jar, mutant)).strip();
            Collections.fill(options.subList(0, mutant.everywhere() ? cell.nodes() : 1), mutantOptions);
        }
        return options;
    }

    private void execute(FaultCluster cluster, HistoryRecorder history) throws IOException, InterruptedException {
        if (cell.workload() == Workload.HOSTILE) {
            everyNode().forEach(node -> cluster.node(node).setEnvironment("NODE_AGENT_HEAP", "64m"));
        }
        cluster.startAll();
        cluster.awaitHealth(everyNode(), START_LIMIT);
        if (cell.arbiter()) {
            new ArbiterCheck(cluster).awaitRole(START_LIMIT);
        }
        Load load = Loads.of(cell.workload(), cluster);
        Worker first = worker(cluster, history, 0);
        load.setUp(first);
        Watches watching =
                new Watches(cluster, history, random(1), ranges(), cell.workload() == Workload.WATCH ? 12 : 4);
        TaskGroup watchers = new TaskGroup();
        watchers.start("watches", 100, () -> watching.poll(true));
        LeaderLog leaders = new LeaderLog(cluster, history);
        watchers.start("leaders", 100, leaders::poll);
        try (NotifiedCaches caches =
                cell.workload() == Workload.SQL_BANK ? new NotifiedCaches(cluster, random(5)) : null) {
            applyLoadAndFaults(cluster, history, load, watching, caches);
            recover(cluster, history);
            if (caches != null) {
                ownVerdicts.add(
                        caches.verdict(healthy(cluster), mutant == null ? SETTLE_SECONDS : MUTANT_SETTLE_SECONDS));
            }
        }
        if (cell.arbiter()) {
            ownVerdicts.add(new ArbiterCheck(cluster).verdict(healthy(cluster), HEALTH_LIMIT));
        }
        load.settle(first, watching);
        watchers.stop();
        finish(cluster, history, load, watching);
        List<String> crashes = everyNode().stream()
                .flatMap(node -> cluster.node(node).crashes().stream())
                .toList();
        if (!crashes.isEmpty()) {
            ownVerdicts.add(Verdict.invalid("crashes", "no node's JVM may crash", crashes));
        }
    }

    /** Runs the clients and injects faults for the configured duration of the run. */
    private void applyLoadAndFaults(
            FaultCluster cluster, HistoryRecorder history, Load load, Watches watching, @Nullable NotifiedCaches caches)
            throws IOException, InterruptedException {
        history.phase("load");
        TaskGroup clients = new TaskGroup();
        for (int i = 0; i < WORKERS; i++) {
            Worker worker = worker(cluster, history, 10 + i);
            clients.start("worker-" + i, 0, () -> load.step(worker));
        }
        if (caches != null) {
            caches.startIn(clients);
        }
        Worker operator = worker(cluster, history, 4);
        clients.start("operator", 1_000, () -> load.operate(operator, watching));
        Compactor compacting = new Compactor(worker(cluster, history, 2));
        clients.start("compactor", 1_000, () -> compacting.stepAndProbe(watching));
        Availability availability = new Availability(cell.nodes(), System::nanoTime);
        new AvailabilityProbes(cluster, availability).startIn(clients);
        Nemesis nemesis = new Nemesis(cluster, history, availability, cell.faults(), cell.seed());
        nemesis.start();
        TimeUnit.SECONDS.sleep(cell.seconds());
        faults = nemesis.stop();
        ownVerdicts.addAll(availability.verdicts());
        history.phase("heal");
        clients.stop();
    }

    /**
     * Restarts stopped nodes and waits for the cluster to recover. Nodes that detected injected corruption may stay
     * down.
     */
    private void recover(FaultCluster cluster, HistoryRecorder history) throws IOException, InterruptedException {
        cluster.startAll();
        long deadline = System.nanoTime() + (mutant == null ? HEALTH_LIMIT : MUTANT_HEALTH_LIMIT).toNanos();
        AssertionError problem = unhealthy(cluster);
        while (problem != null && System.nanoTime() < deadline) {
            problem = unhealthy(cluster);
        }
        if (problem != null) {
            ownVerdicts.add(Verdict.invalid(
                    "recovery",
                    "the cluster must recover after the faults are healed",
                    List.of("the cluster did not recover: " + problem.getMessage())));
            ownVerdicts.addAll(exitedNodes(cluster));
        }
        history.phase(HistoryLine.Phase.FINAL_READS);
    }

    /**
     * Returns an INVALID verdict named {@code survival} if nodes exited after all faults were healed. This verdict is
     * separate from the recovery timeout, because an overloaded test machine can cause a timeout but not an exit.
     */
    private List<Verdict> exitedNodes(FaultCluster cluster) {
        List<String> ended = healthy(cluster).stream()
                .filter(node -> !cluster.node(node).isAlive())
                .map(node -> FaultCluster.name(node) + " exited with code "
                        + cluster.node(node).exitCode() + "; see its last log")
                .toList();
        return ended.isEmpty()
                ? List.of()
                : List.of(Verdict.invalid("survival", "no node may exit after the faults are healed", ended));
    }

    /** Waits a few seconds for the nodes to become healthy. Returns the problem, or null if they are healthy. */
    private @Nullable AssertionError unhealthy(FaultCluster cluster) throws InterruptedException {
        try {
            cluster.awaitHealth(healthy(cluster), HEALTH_POLL_INTERVAL);
            return null;
        } catch (AssertionError e) {
            return e;
        }
    }

    /** Returns the nodes that should be running, and records those that exited because of injected corruption. */
    private List<Integer> healthy(FaultCluster cluster) {
        boolean mayRefuse = cell.faults().stream().anyMatch(FaultKind::corruptsData);
        List<Integer> healthy = new ArrayList<>();
        for (int node : everyNode()) {
            boolean refused =
                    !cluster.node(node).isAlive() && cluster.node(node).exitCode() == CORRUPTION;
            if (!(refused && mayRefuse)) {
                healthy.add(node);
            } else if (!down.contains(FaultCluster.name(node))) {
                down.add(FaultCluster.name(node));
            }
        }
        return healthy;
    }

    private void finish(FaultCluster cluster, HistoryRecorder history, Load load, Watches watching)
            throws IOException, InterruptedException {
        List<Integer> nodes = healthy(cluster);
        Worker last = worker(cluster, history, 3);
        for (int node : nodes) {
            last.goTo(node);
            load.finalReads(last);
        }
        long settleSeconds = mutant == null ? SETTLE_SECONDS : MUTANT_SETTLE_SECONDS;
        ownVerdicts.addAll(FinalReads.take(last, nodes, watching, settleSeconds, history));
    }

    private Result check(History history, RunFolder runFolder) {
        CheckerSuite suite = CheckerSuite.of(
                cell.workload(),
                new CheckerSuite.Settings(
                        cell.nodes() - down.size(),
                        BankLoad.accounts(),
                        BankLoad.TOTAL,
                        LEASE_BOUND_NANOS,
                        SEARCH_NANOS_MAX));
        List<Pattern> expected = cell.faults().stream()
                .flatMap(fault -> fault.expectedInLogs().stream())
                .toList();
        List<Verdict> verdicts = new ArrayList<>(ownVerdicts);
        verdicts.addAll(suite.check(history, runFolder.logs(), expected));
        return new Result(
                cell,
                verdicts,
                count(history, CallOutcome.OK),
                count(history, CallOutcome.FAIL),
                count(history, CallOutcome.INFO),
                faults,
                down,
                folder);
    }

    /**
     * Counts the history's operations with this outcome. Only etcd calls count, except in SQL workloads, where SQL
     * transactions and reads count too.
     */
    private long count(History history, CallOutcome outcome) {
        return history.operations().stream()
                .filter(operation -> cell.workload().isSql() || operation.request() instanceof StoreRequest)
                .filter(operation -> operation.outcome() == outcome)
                .count();
    }

    private List<Integer> everyNode() {
        return IntStream.range(0, cell.nodes()).boxed().toList();
    }

    private Random random(int part) {
        return new Random(cell.seed() * 1_000 + part);
    }

    private Worker worker(FaultCluster cluster, HistoryRecorder history, int part) {
        Worker worker = new Worker(history, cluster, random(part), CALL_LIMIT);
        workers.add(worker);
        return worker;
    }

    private List<RecordedRange> ranges() {
        return switch (cell.workload()) {
            case REGISTER, MEMBERSHIP, HOSTILE ->
                List.of(RecordedRange.prefix("register/"), RecordedRange.prefix("register/1"));
            case RESTORE -> List.of(RecordedRange.ALL, RecordedRange.prefix(RestoreChecker.WRITTEN));
            case SET -> List.of(RecordedRange.prefix("set/"));
            case APPEND -> List.of(RecordedRange.prefix("list/"), RecordedRange.single("list/0-1"));
            case BANK -> List.of(RecordedRange.prefix("bank/"), RecordedRange.single("bank/account-1"));
            case KUBERNETES ->
                List.of(RecordedRange.prefix("/registry/pods/"), RecordedRange.prefix("/registry/pods/01"));
            case WATCH ->
                List.of(
                        RecordedRange.ALL,
                        RecordedRange.prefix("watched/"),
                        RecordedRange.prefix("watched/0"),
                        RecordedRange.single("watched/03"));
            case LEASE -> List.of(RecordedRange.prefix("leased/"));
            case LOCK -> List.of(RecordedRange.prefix("lock/"), RecordedRange.single("lock/1"));
            case SQL_APPEND, SQL_BANK, SQL_REGISTER -> List.of(RecordedRange.prefix("beside/"));
        };
    }
}
