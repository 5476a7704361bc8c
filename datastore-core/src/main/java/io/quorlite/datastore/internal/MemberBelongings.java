package io.quorlite.datastore.internal;

import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Set;

/**
 * A cleanup task that runs after members are removed. It deals with their entries in the cluster metadata, such as
 * their certificates. Implementations must be thread-safe and must not block.
 */
@FunctionalInterface
public interface MemberBelongings {
    /**
     * Returns the changes to the cluster metadata that are still needed to clean up after the given removed members.
     * The list has the most urgent change first, and changes no metadata record twice. This method is called repeatedly
     * until it returns an empty list.
     */
    List<SystemTxn.Change> leftOf(Set<Long> formerMembers);
}
