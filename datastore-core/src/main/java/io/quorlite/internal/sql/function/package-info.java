/**
 * Replacements for the SQLite functions that depend on the clock, on randomness or on the platform, so that a replayed
 * statement gives the same result, and the functions that Quorlite adds to SQLite.
 */
@NullMarked
package io.quorlite.internal.sql.function;

import org.jspecify.annotations.NullMarked;
