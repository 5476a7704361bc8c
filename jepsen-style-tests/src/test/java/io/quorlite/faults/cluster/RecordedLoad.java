package io.quorlite.faults.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.checkers.suite.CheckerSuite;
import io.quorlite.faults.checkers.suite.Workload;
import io.quorlite.faults.client.ClientKeys;
import io.quorlite.faults.client.NodeClient;
import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.Failure;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryRecorder;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.report.RunFolder;
import io.quorlite.faults.run.FinalReads;
import io.quorlite.faults.run.LeaderLog;
import io.quorlite.faults.run.TaskGroup;
import io.quorlite.faults.workload.BankLoad;
import io.quorlite.faults.workload.Compactor;
import io.quorlite.faults.workload.Load;
import io.quorlite.faults.workload.Loads;
import io.quorlite.faults.workload.Watches;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A light fault-injection workload on an initially empty {@link AgentCluster}: puts, transactions, leases, compactions
 * and watches. Its history is recorded, and checked at the end.
 */
@SafetyVerdict
final class RecordedLoad implements Worker.Cluster, AutoCloseable {
    private static final int RATE_PER_SECOND = 20;
    private static final int WATCHES = 2;
    private static final Duration CALL_LIMIT = Duration.ofSeconds(2);
    private static final long SETTLE_SECONDS = 30;
    private static final long LEASE_BOUND_NANOS = TimeUnit.SECONDS.toNanos(10); // generous: other tests share the CPU
    private static final long SEARCH_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final RunFolder left;
    private final HistoryRecorder history;
    private final List<NodeClient> clients = new ArrayList<>();
    private final RateLimiter turns = new RateLimiter(RATE_PER_SECOND);
    private final TaskGroup crew = new TaskGroup();
    private final Watches watching;
    private final long seed = Seeds.first();
    private int workers;

    /** Starts the load. Use at most one per cluster. */
    RecordedLoad(AgentCluster cluster, List<AgentNode> nodes) throws IOException, InterruptedException {
        left = RunFolder.create(folder(cluster));
        history = HistoryRecorder.create(left.history(), System::nanoTime);
        for (AgentNode node : nodes) {
            ClientKeys keys = new ClientKeys(node.directory().resolve("pki"));
            clients.add(new NodeClient(node.name(), node.address(), 2379, keys));
        }
        history.runStarted(seed, Workload.BANK.argument(), "commands", nodes.size());
        watching = new Watches(
                this,
                history,
                new Random(seed),
                List.of(RecordedRange.ALL, RecordedRange.prefix("watched/"), RecordedRange.prefix("leased/")),
                WATCHES);
        crew.start("watches", 100, () -> watching.poll(true));
        crew.start("leaders", 500, new LeaderLog(this, history)::poll);
        for (Workload workload : List.of(Workload.BANK, Workload.WATCH, Workload.LEASE)) {
            Load load = Loads.of(workload);
            Worker worker = worker();
            load.setUp(worker);
            crew.start(workload.argument(), 0, () -> load.step(worker));
        }
        crew.start("compactor", 1_000, new Compactor(worker())::step);
    }

    /** Returns the folder of the recorded history. */
    static Path folder(AgentCluster cluster) {
        return cluster.folder().resolve("load");
    }

    private Worker worker() {
        return new Worker(history, this, new Random(seed + ++workers), CALL_LIMIT);
    }

    /** Stops the load and asserts that all checkers pass. All nodes must be running. */
    void judge() throws IOException, InterruptedException {
        crew.stop();
        List<Integer> nodes = IntStream.range(0, size()).boxed().toList();
        List<Verdict> verdicts = new ArrayList<>(FinalReads.take(worker(), nodes, watching, SETTLE_SECONDS, history));
        history.close();
        History seen = left.readHistory();
        assertThat(seen.storeOperations().filter(RecordedLoad::failedPermanently))
                .as("calls that no ordinary client's retry mends")
                .isEmpty();
        verdicts.addAll(CheckerSuite.of(
                        Workload.BANK,
                        new CheckerSuite.Settings(
                                size(), BankLoad.accounts(), BankLoad.TOTAL, LEASE_BOUND_NANOS, SEARCH_NANOS_MAX))
                .check(seen));
        assertThat(verdicts).as("what was seen with seed " + seed).allMatch(Verdict::isValid);
    }

    /**
     * Returns whether a call failed with an error that is neither retriable nor an expected lease or revision error.
     */
    private static boolean failedPermanently(Operation call) {
        Failure failure = call.failure();
        return failure != null
                && (failure.kind() == Failure.Kind.REFUSED || failure.kind() == Failure.Kind.NO_ANSWER)
                && !failure.message().contains("UNAVAILABLE")
                && !failure.message().contains("DEADLINE_EXCEEDED");
    }

    @Override
    public int size() {
        return clients.size();
    }

    @Override
    public NodeClient client(int node) {
        return clients.get(node);
    }

    @Override
    public void awaitPermit() throws InterruptedException {
        turns.await();
    }

    @Override
    public void close() throws InterruptedException {
        crew.stop();
        clients.forEach(NodeClient::close);
    }
}
