/**
 * Statement replication, which clusters of version 0.2 use: every member executes each write. This package applies such
 * log entries, produces them until an upgrade is finalized, and checks a database when it is converted to page
 * replication.
 */
@NullMarked
package io.quorlite.internal.sql.legacy;

import org.jspecify.annotations.NullMarked;
