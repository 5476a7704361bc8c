/**
 * Conversions between SQLite values and Java values. SQLite stores nulls, integers, reals, text and blobs, and converts
 * each to the requested type. {@link io.quorlite.jdbc.internal.value.Storage} reproduces these conversions, so that a
 * client needs no SQLite library to read results.
 */
@NullMarked
package io.quorlite.jdbc.internal.value;

import org.jspecify.annotations.NullMarked;
