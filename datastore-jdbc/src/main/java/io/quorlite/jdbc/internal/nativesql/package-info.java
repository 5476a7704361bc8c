/**
 * The support for dates in a JPA application's native SQL. SQLite's date functions and literals are text, and any
 * number is less than any text. The driver therefore converts a mapped date column if a statement uses it as such text.
 */
@NullMarked
package io.quorlite.jdbc.internal.nativesql;

import org.jspecify.annotations.NullMarked;
