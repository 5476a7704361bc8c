/**
 * Connects watches to a member's key history, to the caller's permissions, and to the timer for progress notifications.
 */
@NullMarked
package io.quorlite.internal.kv.watch;

import org.jspecify.annotations.NullMarked;
