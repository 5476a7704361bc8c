/**
 * The server side of remote SQL sessions. {@link io.quorlite.server.internal.sql.SessionService} serves them on the
 * client port.
 */
@NullMarked
package io.quorlite.server.internal.sql;

import org.jspecify.annotations.NullMarked;
