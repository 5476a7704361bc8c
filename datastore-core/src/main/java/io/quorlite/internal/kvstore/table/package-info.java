/**
 * The SQLite tables of the key-value store (history, leases, system records and the applied position), with the
 * checksums of their rows.
 */
@NullMarked
package io.quorlite.internal.kvstore.table;

import org.jspecify.annotations.NullMarked;
