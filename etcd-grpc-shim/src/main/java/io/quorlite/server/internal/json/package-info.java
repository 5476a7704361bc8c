/**
 * JSON encoding of gRPC messages, for plain HTTP clients. The server's entry point is
 * {@link io.quorlite.server.internal.json.JsonForm}. Messages follow protobuf's JSON mapping, and errors follow
 * grpc-gateway's format.
 */
@NullMarked
package io.quorlite.server.internal.json;

import org.jspecify.annotations.NullMarked;
