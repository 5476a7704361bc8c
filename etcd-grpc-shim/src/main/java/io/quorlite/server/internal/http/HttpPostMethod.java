package io.quorlite.server.internal.http;

/**
 * A gRPC method that can also be called with an HTTP/1.1 POST.
 *
 * @param name the full method name, such as {@code etcdserverpb.KV/Put}
 */
public record HttpPostMethod(String name, HttpEncoding encoding) {}
