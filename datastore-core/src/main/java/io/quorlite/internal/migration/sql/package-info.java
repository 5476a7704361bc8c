/**
 * The SQL databases of release 0.2, which replicated statements instead of pages. This package applies the statements
 * that remain in a Raft log or a continuous backup, and prepares a database's first group of pages.
 */
@NullMarked
package io.quorlite.internal.migration.sql;

import org.jspecify.annotations.NullMarked;
