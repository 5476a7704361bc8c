/**
 * The SQL database files of a member: opening and closing them, applying log entries in order, and tracking their
 * health. Start with {@link io.quorlite.internal.sql.storage.SqlDatabases}.
 */
@NullMarked
package io.quorlite.internal.sql.storage;

import org.jspecify.annotations.NullMarked;
