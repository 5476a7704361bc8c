/** Benchmarks that compare Quorlite's replicated SQL databases with plain SQLite and dqlite in one run. */
@NullMarked
package io.quorlite.benchmarks.sql;

import org.jspecify.annotations.NullMarked;
