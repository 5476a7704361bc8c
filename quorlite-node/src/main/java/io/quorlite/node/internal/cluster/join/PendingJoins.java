package io.quorlite.node.internal.cluster.join;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Optional;

/**
 * Lists and cancels the joins in progress. A join is in progress from when the node's join request is accepted until
 * the node is assigned its role as a voter or a permanent learner. Thread-safe.
 */
public final class PendingJoins {
    private final SystemRecords records;

    public PendingJoins(SystemRecords records) {
        this.records = records;
    }

    List<PendingJoin> all() {
        return records.list(PendingJoin.RECORDS).stream()
                .map(found -> RecordJson.read(found, PendingJoin.class))
                .toList();
    }

    /** Returns the names of the joining nodes. */
    public List<String> names() {
        return all().stream().map(PendingJoin::name).toList();
    }

    /** Finds a pending join by node name or hexadecimal member ID. */
    public Optional<PendingJoin> find(String text) {
        return all().stream()
                .filter(each -> each.name().equals(text) || each.memberId().equals(text))
                .findFirst();
    }

    public boolean isJoining(long memberId) {
        return records.get(PendingJoin.recordName(memberId)).isPresent();
    }

    /**
     * Cancels a join in progress by setting its deadline to the past. {@link JoinReconciler} then rolls the join back,
     * so that it no longer counts against the token's number of uses. Blocks until the new deadline is committed.
     */
    public void cancel(long memberId) {
        String name = PendingJoin.recordName(memberId);
        Optional<SystemRecord> found = records.get(name);
        while (found.isPresent()) {
            SystemTxn txn = new SystemTxn(
                    List.of(new SystemTxn.Condition(name, found.get().version())),
                    List.of(new SystemTxn.Change(
                            name,
                            RecordJson.write(RecordJson.read(found.get(), PendingJoin.class)
                                    .expired()))));
            if (DatastoreWaits.awaitRepeatable(records.commit(txn))) {
                return;
            }
            found = records.get(name);
        }
    }
}
