/**
 * The server side of remote SQL sessions. {@link io.quorlite.sessions.SessionService} serves them on the client port.
 * {@link io.quorlite.remote} is the client side and defines the wire protocol.
 */
@NullMarked
package io.quorlite.sessions;

import org.jspecify.annotations.NullMarked;
