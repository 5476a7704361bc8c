/**
 * The key-value store on SQLite: the history table, the in-heap key index over it, leases and system records. Start
 * with {@link io.quorlite.internal.kvstore.SqliteStore}; {@code DESIGN.md} in this directory explains the design.
 *
 * <pre>
 *   apply thread                      any thread
 *   ------------                      ----------
 *   SqliteKeySpace  SqliteLeases      ReadView   HistoryReader   HistoryHasher
 *   Compaction          |                  \         |            /
 *        \______________|                   \________|___________/
 *              Writer        KeyIndex       UnsavedRows, RowReader
 *                 \_____________|___________________|
 *                     storage.sqlite: SqliteDatabase, ReadPool, Checkpointer
 * </pre>
 */
@NullMarked
package io.quorlite.internal.kvstore;

import org.jspecify.annotations.NullMarked;
