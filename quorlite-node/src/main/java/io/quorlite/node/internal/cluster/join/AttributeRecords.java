package io.quorlite.node.internal.cluster.join;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Reads and updates the replicated attributes of members, such as failure domain, weight and role. Thread-safe. */
public final class AttributeRecords {
    private static final int ATTEMPTS = 10;

    private final SystemRecords records;

    public AttributeRecords(SystemRecords records) {
        this.records = records;
    }

    /** Returns a member's attributes, or {@link MemberAttributes#NONE} if none are recorded. */
    public MemberAttributes of(long memberId) {
        return find(memberId).orElse(MemberAttributes.NONE);
    }

    Optional<MemberAttributes> find(long memberId) {
        return records.get(MemberAttributes.recordName(memberId))
                .map(SystemRecord::value)
                .map(MemberAttributes::decode);
    }

    /**
     * Updates a member's attributes with compare-and-set, retrying on concurrent changes. Blocks.
     *
     * @throws AgentException if the update failed or its outcome is unknown
     */
    public void change(long memberId, UnaryOperator<MemberAttributes> change) {
        String name = MemberAttributes.recordName(memberId);
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Optional<SystemRecord> read = records.get(name);
            MemberAttributes known =
                    read.map(SystemRecord::value).map(MemberAttributes::decode).orElse(MemberAttributes.NONE);
            MemberAttributes changed = change.apply(known);
            if (changed.equals(known)) {
                return;
            }
            SystemTxn txn = new SystemTxn(
                    List.of(new SystemTxn.Condition(
                            name, read.map(SystemRecord::version).orElse(0L))),
                    List.of(new SystemTxn.Change(name, changed.encode())));
            if (DatastoreWaits.awaitRepeatable(records.commit(txn))) {
                return;
            }
        }
        throw new AgentException(
                ErrorKind.CONFLICT,
                "BUSY",
                "Cannot update the node's attributes because of repeated concurrent changes; try again.",
                "");
    }
}
