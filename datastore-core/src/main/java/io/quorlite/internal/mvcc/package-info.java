/**
 * Evaluates etcd's operations and transactions against a {@link io.quorlite.internal.mvcc.KeySpace}. The code is
 * deterministic: it uses no I/O, clock, randomness or hash-ordered collections.
 */
@NullMarked
package io.quorlite.internal.mvcc;

import org.jspecify.annotations.NullMarked;
