/**
 * Manages cluster membership at run time: assigning roles, and adding and removing members. Also manages the alarms,
 * full-disk flags and versions that members share through system records (replicated cluster metadata).
 * {@link io.quorlite.internal.membership.roles} plans role changes; the leader executes them with the classes in this
 * package.
 */
@NullMarked
package io.quorlite.internal.membership;

import org.jspecify.annotations.NullMarked;
