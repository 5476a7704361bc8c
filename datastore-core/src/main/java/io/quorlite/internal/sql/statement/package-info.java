/** Classifies SQL statements, and runs them on a database's read connections and its single write connection. */
@NullMarked
package io.quorlite.internal.sql.statement;

import org.jspecify.annotations.NullMarked;
