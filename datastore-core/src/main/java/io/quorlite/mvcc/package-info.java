/**
 * etcd's multi-version key-value semantics: values, revisions, operations, and the evaluator that runs a transaction
 * against the {@link io.quorlite.mvcc.KeySpace} interface. The code is deterministic: it uses no I/O, clock, randomness
 * or hash-ordered collections.
 */
@NullMarked
package io.quorlite.mvcc;

import org.jspecify.annotations.NullMarked;
