/**
 * SQLite files for state machines whose durability comes from a log: connections, checkpoints, and creating and
 * installing consistent copies. The package defines no tables; each user supplies its own
 * {@link io.quorlite.internal.storage.sqlite.Tables}. Start with
 * {@link io.quorlite.internal.storage.sqlite.SqliteDatabase}. {@code DESIGN.md} in this directory explains the design.
 */
@NullMarked
package io.quorlite.internal.storage.sqlite;

import org.jspecify.annotations.NullMarked;
