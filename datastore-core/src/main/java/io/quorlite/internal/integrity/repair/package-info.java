/**
 * Finds corrupt or diverged key-value data on a running member, and replaces it with the leader's snapshot. Start with
 * {@link io.quorlite.internal.integrity.repair.Integrity}.
 */
@NullMarked
package io.quorlite.internal.integrity.repair;

import org.jspecify.annotations.NullMarked;
