package io.quorlite.etcd.internal.host;

import io.quorlite.server.internal.http.HttpReply;

/**
 * The HTTP response to a health or metrics request, returned by {@link RunningServer#probe}.
 *
 * @param status the HTTP status code
 * @param contentType the value of the Content-Type header
 * @param body the response body
 * @param noSniff whether to send {@code X-Content-Type-Options: nosniff}
 * @param allow the value of the Allow header if the request's method is not allowed, otherwise empty
 */
public record ProbeReply(int status, String contentType, String body, boolean noSniff, String allow) {
    static ProbeReply of(HttpReply reply) {
        return new ProbeReply(reply.status(), reply.contentType(), reply.body(), reply.noSniff(), reply.allow());
    }
}
