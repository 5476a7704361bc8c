/** The SQL tools: the shell, the import of SQLite files, and queries on keys. */
@NullMarked
package io.quorlite.agent.sql;

import org.jspecify.annotations.NullMarked;
