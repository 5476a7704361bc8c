/**
 * The client listener. {@link io.quorlite.server.internal.grpc.GrpcServer} serves gRPC and HTTP/1.1 on the same
 * addresses, with one set of limits for all clients. Services are plugged in as a
 * {@link io.quorlite.server.internal.http.ServiceFamily}.
 */
@NullMarked
package io.quorlite.server.internal.grpc;

import org.jspecify.annotations.NullMarked;
