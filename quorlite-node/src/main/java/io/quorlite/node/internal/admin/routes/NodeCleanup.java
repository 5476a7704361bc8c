package io.quorlite.node.internal.admin.routes;

import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.MemberBelongings;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.cluster.pki.Revocations;
import io.quorlite.system.SystemTxn.Change;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Cleans up the system records of a removed node. Revokes its node certificates and the client and admin certificates
 * stored in its data directory, and deletes its {@link NodeRecord}. Join tokens that the node issued become invalid
 * too, because a token is valid only while its issuer is trusted. Thread-safe.
 */
public final class NodeCleanup implements MemberBelongings {
    private static final String REASON = "it was removed";

    private final SystemRecords records;
    private final Revocations revocations;

    public NodeCleanup(SystemRecords records, InstantSource clock) {
        this.records = records;
        this.revocations = new Revocations(records, clock);
    }

    @Override
    public List<Change> leftOf(Set<Long> formerMembers) {
        List<Change> left = new ArrayList<>(revocations.pendingRevocations(formerMembers, REASON));
        for (long id : formerMembers) {
            String name = NodeRecord.recordName(id);
            if (records.get(name).isPresent()) {
                left.add(new Change(name, null));
            }
        }
        return left;
    }
}
