/**
 * The key space as read-only SQL tables, copied into a private SQLite database of the client process. Only the commands
 * and the package {@code restore} use this package.
 */
@NullMarked
package io.quorlite.agent.sql.kvsql;

import org.jspecify.annotations.NullMarked;
