package io.quorlite.members;

import io.quorlite.members.Alarm.Type;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster's alarms, stored in the system records. There are two kinds. A <em>detected</em> alarm, such as a full
 * disk, is published by a member about itself for as long as the condition lasts, and affects only that member. A
 * <em>raised</em> alarm, set by an operator or by the check for diverged members, affects all members until it is
 * cleared. Thread-safe; no method blocks.
 */
public interface Alarms {
    /**
     * Returns all alarms known to this member, both those that members detected about themselves and those raised
     * explicitly, sorted by type and member id.
     */
    List<Alarm> all();

    /**
     * Returns whether an operator or the divergence check has raised an alarm of this type for any member. Alarms that
     * members detect about themselves, such as a full disk, do not count.
     */
    boolean isRaised(Type type);

    /** Raises an alarm. Completes with false, and does nothing, if 100 other alarms are already raised. */
    CompletableFuture<Boolean> raise(Alarm alarm);

    /**
     * Clears (disarms) an explicitly raised alarm, and completes with whether the alarm existed. An alarm that a member
     * detects about itself, such as a full disk, stays until its cause is gone. The exception is this member's quota
     * alarm, which is cleared but returns with the next rejected write.
     */
    CompletableFuture<Boolean> clear(Alarm alarm);
}
