/**
 * Replicated SQL databases. Statements are made deterministic and go through the Raft log in commit groups. A
 * <em>commit group</em> is a batch of transactions that share one log entry.
 *
 * <p>Start with {@link io.quorlite.internal.sql.storage.SqlDatabases}. {@code DESIGN.md} in this directory explains how
 * the subpackages work together, and {@code docs/adr/0011-replicated-sql.md} gives the reasons.
 */
@NullMarked
package io.quorlite.internal.sql;

import org.jspecify.annotations.NullMarked;
