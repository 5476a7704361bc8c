/**
 * The key-value store on SQLite: the history table, the in-heap key index over it, leases and system records. Start
 * with {@link io.quorlite.history.SqliteStore}; {@code DESIGN.md} in this directory explains the design.
 *
 * <pre>
 *   apply thread                      any thread
 *   ------------                      ----------
 *   SqliteKeySpace  SqliteLeases      ReadView   HistoryReader   HistoryHasher
 *   Compaction          |                  \         |            /
 *        \______________|                   \________|___________/
 *              Writer        KeyIndex       UnsavedRows, RowReader
 *                 \_____________|___________________|
 *                     io.quorlite.sqlite: SqliteDatabase, ReadPool, Checkpointer
 * </pre>
 */
@NullMarked
package io.quorlite.history;

import org.jspecify.annotations.NullMarked;
