/**
 * Conversions between SQLite values and Java values, which need no SQLite library.
 * {@link io.quorlite.jdbc.internal.value.JavaTypes} is the table of the supported types.
 */
@NullMarked
package io.quorlite.jdbc.internal.value;

import org.jspecify.annotations.NullMarked;
