/** Serves health checks and gRPC methods over HTTP/1.1 on the client port. */
@NullMarked
package io.quorlite.server.internal.http;

import org.jspecify.annotations.NullMarked;
