/**
 * Manages cluster membership at run time: assigning roles, adding and removing members, and the state that members
 * share through system records (alarms, full disks, versions). {@link io.quorlite.roles} plans role changes; the leader
 * executes them here.
 */
@NullMarked
package io.quorlite.members;

import org.jspecify.annotations.NullMarked;
