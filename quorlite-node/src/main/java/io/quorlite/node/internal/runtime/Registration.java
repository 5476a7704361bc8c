package io.quorlite.node.internal.runtime;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.internal.support.Loggers;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.cluster.join.AttributeRecords;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Publishes this node's admin API address, version, failure domain and arbiter role in the cluster metadata, retrying
 * on a background thread until that succeeds. Thread-safe.
 */
final class Registration implements AutoCloseable {
    private static final Logger LOG = Loggers.getLogger(Registration.class);
    private static final long PAUSE_MILLIS = 200;
    private static final long CALL_SECONDS = 5;

    private final MemberStore store;
    private final @Nullable NodeRecord nodeRecord;

    // One queued task is enough, because a task reads the newest configuration. The thread exits when it is idle.
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            DaemonThreads.named("registration"),
            new ThreadPoolExecutor.DiscardPolicy());
    private volatile Configuration configuration;

    /**
     * Starts publishing.
     *
     * @param nodeRecord null for a node without an admin port
     */
    Registration(MemberStore store, @Nullable NodeRecord nodeRecord, Configuration configuration) {
        this.store = store;
        this.nodeRecord = nodeRecord;
        this.configuration = configuration;
        thread.execute(this::run);
    }

    /** Publishes the node's changed settings. */
    void settings(Configuration changed) {
        configuration = changed;
        thread.execute(this::run);
    }

    private void run() {
        try {
            while (!tryRegister()) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Tries once to publish the {@link NodeRecord} and the settings. Returns false if the attempt should be retried.
     */
    private boolean tryRegister() throws InterruptedException {
        SystemRecords records = store.system();
        long id = store.recentReplication().memberId();
        boolean member = store.members().stream().anyMatch(one -> one.id() == id);
        if (!member) {
            return store.terminated().isDone(); // retry later: a node must not publish its record before it is a member
        }
        try {
            records.sync().get(CALL_SECONDS, TimeUnit.SECONDS);
            if (nodeRecord != null && !committed(records, NodeRecord.recordName(id), nodeRecord.encode())) {
                return false;
            }
            Configuration current = configuration;
            String domain = current.text(SettingKey.FAILURE_DOMAIN);
            if (!domain.isEmpty()) {
                new AttributeRecords(records).change(id, known -> known.in(domain));
            }
            publishRole(id, current.isArbiter());
            return true;
        } catch (ExecutionException | TimeoutException | AgentException e) {
            LOG.debug("cannot record this node's admin address, version and settings in the cluster yet; retrying", e);
            return store.terminated().isDone();
        }
    }

    private void publishRole(long id, boolean arbiter)
            throws ExecutionException, TimeoutException, InterruptedException {
        if (arbiter != store.membership().arbiters().contains(id)) {
            store.membership().setArbiter(id, arbiter).get(CALL_SECONDS, TimeUnit.SECONDS);
            LOG.info(arbiter ? "this node is now an arbiter" : "this node is no longer an arbiter");
        }
    }

    /**
     * Sets the system record {@code name} to {@code value}, unless it already has that value. Returns false if a
     * concurrent write conflicted.
     */
    private static boolean committed(SystemRecords records, String name, Bytes value)
            throws ExecutionException, TimeoutException, InterruptedException {
        Optional<SystemRecord> known = records.get(name);
        if (known.isPresent() && known.get().value().equals(value)) {
            return true;
        }
        SystemTxn.Condition asKnown =
                new SystemTxn.Condition(name, known.map(SystemRecord::version).orElse(0L));
        SystemTxn txn = new SystemTxn(List.of(asKnown), List.of(new SystemTxn.Change(name, value)));
        return records.commit(txn).get(CALL_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
