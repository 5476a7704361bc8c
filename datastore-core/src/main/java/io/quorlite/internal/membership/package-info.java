/**
 * Manages cluster membership at run time: assigning roles, adding and removing members, and the state that members
 * share through system records (alarms, full disks, versions). {@link io.quorlite.internal.membership.roles} plans role changes; the leader
 * executes them here.
 */
@NullMarked
package io.quorlite.internal.membership;

import org.jspecify.annotations.NullMarked;
