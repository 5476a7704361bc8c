package io.quorlite.faults.client;

import io.grpc.StatusRuntimeException;
import io.quorlite.faults.history.CallOutcome;
import io.quorlite.faults.history.Failure;
import io.quorlite.faults.history.HistoryRecorder;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.WorkloadRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client with at most one call in flight. It records each call's invocation and completion in the history,
 * under a logical process number as in Jepsen. After an unknown outcome it continues under a new process number, on a
 * random node. Not thread-safe.
 */
public final class Worker implements AutoCloseable {
    private static final int BACKOFF_MILLIS_MAX = 200;
    private static final int SET_UP_RETRIES = 50;

    private final HistoryRecorder history;
    private final Cluster cluster;
    private final Random random;
    private final Duration deadline;
    private int node;
    private int process;
    private int workloadProcess = -1;
    private final SqlClient sql = new SqlClient(this, "faults");
    private final SqlClient orders = new SqlClient(this, "orders");
    private final List<Worker> companions = new ArrayList<>();

    /** The clients of a cluster's nodes, by node index. */
    public interface Cluster {
        int size();

        NodeClient client(int node);

        /** Blocks until the rate limit that all workers share allows another call. */
        void awaitPermit() throws InterruptedException;
    }

    /** The outcome of a call, with its response or its failure. */
    public record Result(
            CallOutcome outcome,
            @Nullable Response response,
            @Nullable Failure failure) {
        public boolean isOk() {
            return outcome == CallOutcome.OK;
        }

        public boolean isInfo() {
            return outcome == CallOutcome.INFO;
        }

        /** Returns the response. The call must have succeeded. */
        public Response answer() {
            if (response == null) {
                throw new IllegalStateException("the call has no response: " + this);
            }
            return response;
        }

        public Response.RangeResult range() {
            return (Response.RangeResult) answer();
        }

        public Response.TxnResult txn() {
            return (Response.TxnResult) answer();
        }
    }

    public Worker(HistoryRecorder history, Cluster cluster, Random random, Duration deadline) {
        this.history = history;
        this.cluster = cluster;
        this.random = random;
        this.deadline = deadline;
        this.node = random.nextInt(cluster.size());
        this.process = history.newProcess();
    }

    public Random random() {
        return random;
    }

    public String nodeName() {
        return cluster.client(node).node();
    }

    /** Returns the index of the node that receives the next call. */
    public int node() {
        return node;
    }

    /** Sends subsequent calls to {@code node}, until a call fails. */
    public void goTo(int node) {
        this.node = node;
    }

    /** Sends this worker's subsequent calls to the node with the next index, wrapping around. */
    public void goToNext() {
        node = (node + 1) % cluster.size();
    }

    /** Returns this worker's SQL client. */
    public SqlClient sql() {
        return sql;
    }

    /** Returns this worker's client of a second SQL database, which has its own write lock and commit groups. */
    public SqlClient orders() {
        return orders;
    }

    /** Returns a second worker, always the same one, for a call that must overlap one of this worker's. */
    public Worker companion() {
        return companions.isEmpty() ? newCompanion() : companions.get(0);
    }

    /** Creates another worker, which is closed with this worker. */
    public Worker newCompanion() {
        Worker created = new Worker(history, cluster, new Random(random.nextLong()), deadline);
        companions.add(created);
        return created;
    }

    /** Returns the number of nodes. */
    public int nodes() {
        return cluster.size();
    }

    String databaseUrl(String database) {
        return cluster.client(node).databaseUrl(database);
    }

    /** Switches to a random node and backs off briefly, because calls to a stopped node fail immediately. */
    void switchNode() throws InterruptedException {
        node = random.nextInt(cluster.size());
        TimeUnit.MILLISECONDS.sleep(random.nextInt(BACKOFF_MILLIS_MAX));
    }

    /**
     * Waits for the rate limit that all workers share, sends {@code request} to the current node, and records the call
     * in the history.
     */
    public Result call(StoreRequest request) throws InterruptedException {
        cluster.awaitPermit();
        Result result = callNow(request, deadline);
        if (result.failure() != null && result.failure().kind() == Failure.Kind.REFUSED) {
            TimeUnit.MILLISECONDS.sleep(
                    random.nextInt(BACKOFF_MILLIS_MAX)); // back off: calls to a stopped node fail immediately
        }
        return result;
    }

    /** Retries an idempotent call until it succeeds. For setting up a run, while the cluster is healthy. */
    public Response callUntilOk(StoreRequest request) throws InterruptedException {
        Result result = call(request);
        for (int i = 0; i < SET_UP_RETRIES && !result.isOk(); i++) {
            result = call(request);
        }
        return result.answer();
    }

    /**
     * Sends {@code request} to the current node without waiting for the rate limit, and records the call in the
     * history.
     */
    public Result callNow(StoreRequest request, Duration limit) {
        NodeClient client = cluster.client(node);
        history.invoked(process, client.node(), request);
        try {
            Response response = client.call(request, limit);
            history.ok(process, response);
            return new Result(CallOutcome.OK, response, null);
        } catch (StatusRuntimeException e) {
            return recordError(ErrorOutcome.of(request, e));
        }
    }

    /**
     * Records the start of a workload operation, such as a bank transfer. The etcd calls that it consists of are
     * recorded separately.
     */
    public void begin(WorkloadRequest request) {
        if (workloadProcess < 0) {
            workloadProcess = history.newProcess();
        }
        history.invoked(workloadProcess, nodeName(), request);
    }

    /**
     * Waits for the rate limit, then records the start of a workload operation that makes no etcd calls, such as an SQL
     * transaction.
     */
    void beginRateLimited(WorkloadRequest request) throws InterruptedException {
        cluster.awaitPermit();
        begin(request);
    }

    /** Records that the workload operation started with {@link #begin} succeeded. */
    public void succeed(Response response) {
        history.ok(workloadProcess, response);
    }

    /** Records that the workload operation started with {@link #begin} failed and had no effect. */
    public void fail(String why) {
        history.failed(workloadProcess, new Failure(Failure.Kind.REFUSED, why));
    }

    /** Records that the outcome of the workload operation started with {@link #begin} is unknown. */
    public void markUnknown(String why) {
        history.unknown(workloadProcess, new Failure(Failure.Kind.NO_ANSWER, why));
        workloadProcess = -1;
    }

    /**
     * Ends the current workload operation with the outcome of {@code call}, an unsuccessful etcd call: failed or
     * unknown.
     */
    public void completeFrom(Result call) {
        String why = call.failure() == null ? "" : call.failure().message();
        if (call.isInfo()) {
            markUnknown(why);
        } else {
            fail(why);
        }
    }

    @Override
    public void close() {
        sql.close();
        orders.close();
        companions.forEach(Worker::close);
    }

    private Result recordError(ErrorOutcome error) {
        boolean unknown = error.outcome() == CallOutcome.INFO;
        if (unknown) {
            history.unknown(process, error.failure());
            process = history.newProcess();
        } else {
            history.failed(process, error.failure());
        }
        if (unknown
                || error.failure().kind() == Failure.Kind.NO_ANSWER
                || error.failure().kind() == Failure.Kind.REFUSED) {
            node = random.nextInt(cluster.size());
        }
        return new Result(error.outcome(), null, error.failure());
    }
}
