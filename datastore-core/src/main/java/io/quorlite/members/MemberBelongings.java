package io.quorlite.members;

import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Set;

/**
 * A cleanup of per-member system records, such as certificates, after members are removed. Implementations must be
 * thread-safe and must not block.
 */
@FunctionalInterface
public interface MemberBelongings {
    /**
     * Returns the changes to the cluster metadata that are still needed to clean up after the given removed members: at
     * most one per system record, most urgent first. Called repeatedly until it returns an empty list.
     */
    List<SystemTxn.Change> leftOf(Set<Long> formerMembers);
}
