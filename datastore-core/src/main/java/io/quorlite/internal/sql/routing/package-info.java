/** Finds an SQL database by name, and routes each call of a session to this member or to the leader. */
@NullMarked
package io.quorlite.internal.sql.routing;

import org.jspecify.annotations.NullMarked;
