package io.quorlite.agent.node;

import io.quorlite.agent.admin.api.NodeRecord;
import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.join.AttributeRecords;
import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes this node's admin API address, version and failure domain in the replicated cluster metadata, retrying on a
 * background thread until that succeeds.
 */
final class Registration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);
    private static final long PAUSE_MILLIS = 200;
    private static final long CALL_SECONDS = 5;

    private final Datastore store;
    private final NodeRecord nodeRecord;
    private final @Nullable String failureDomain;
    private final Thread thread = DaemonThreads.create("registration", this::run);

    private Registration(Datastore store, NodeRecord nodeRecord, @Nullable String failureDomain) {
        this.store = store;
        this.nodeRecord = nodeRecord;
        this.failureDomain = failureDomain;
    }

    /**
     * Starts the registration thread.
     *
     * @param failureDomain null to leave the recorded failure domain unchanged
     */
    static Registration start(Datastore store, NodeRecord nodeRecord, @Nullable String failureDomain) {
        Registration registration = new Registration(store, nodeRecord, failureDomain);
        registration.thread.start();
        return registration;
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
     * Tries once to publish this node's {@link NodeRecord} and failure domain in the cluster metadata. Returns false if
     * the attempt should be retried.
     */
    private boolean tryRegister() throws InterruptedException {
        SystemRecords records = store.system();
        long id = store.status().replication().memberId();
        boolean member = store.members().stream().anyMatch(one -> one.id() == id);
        if (!member) {
            return store.terminated().isDone(); // retry later: a node must not publish its record before it is a member
        }
        try {
            records.sync().get(CALL_SECONDS, TimeUnit.SECONDS);
            if (!committed(records, NodeRecord.recordName(id), nodeRecord.encode())) {
                return false;
            }
            if (failureDomain != null) {
                new AttributeRecords(records).change(id, known -> known.in(failureDomain));
            }
            return true;
        } catch (ExecutionException | TimeoutException | AgentException e) {
            LOG.debug("cannot record this node's admin address and version in the cluster yet; retrying", e);
            return store.terminated().isDone();
        }
    }

    /**
     * Sets the system record (an entry of the replicated cluster metadata) {@code name} to {@code value}, unless it
     * already has that value. Returns false if a concurrent write conflicted.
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
        thread.interrupt();
    }
}
