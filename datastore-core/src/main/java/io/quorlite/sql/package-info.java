/**
 * Replicated SQL databases. Statements are made deterministic and go through the Raft log in commit groups. A
 * <em>commit group</em> ({@code CommitGroup}) is a batch of transactions that share one log entry. Code that enables this
 * package must check {@code members.ClusterVersion} first, because older versions cannot decode a commit group.
 *
 * <p>Start with {@link io.quorlite.sql.SqlDatabases} and {@link io.quorlite.sql.SqlDatabase}. {@code DESIGN.md} in this
 * directory explains how the parts work together, and {@code docs/adr/0011-replicated-sql.md} gives the reasons.
 */
@NullMarked
package io.quorlite.sql;

import org.jspecify.annotations.NullMarked;
