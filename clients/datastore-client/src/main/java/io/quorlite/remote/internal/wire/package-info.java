/**
 * A gRPC client for one call at a time, which needs only the JDK. The calling thread writes its request and reads the
 * response itself, so a call wakes no other thread. {@link io.quorlite.remote.internal.wire.GrpcConnection} is the
 * entry point. The package implements only the parts of HTTP/2 (RFC 9113) and HPACK (RFC 7541) that such a client
 * needs.
 */
@NullMarked
package io.quorlite.remote.internal.wire;

import org.jspecify.annotations.NullMarked;
