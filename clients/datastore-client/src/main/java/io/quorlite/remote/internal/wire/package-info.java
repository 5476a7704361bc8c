/** The driver's connections, on the JDK alone: sockets, proxies, frames and keepalive. */
@NullMarked
package io.quorlite.remote.internal.wire;

import org.jspecify.annotations.NullMarked;
