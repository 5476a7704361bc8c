/**
 * Connects the SQL databases to a member's Raft log: proposes and dispatches their log entries, and replaces a corrupt
 * or diverged database with a snapshot.
 */
@NullMarked
package io.quorlite.internal.sql.replication;

import org.jspecify.annotations.NullMarked;
