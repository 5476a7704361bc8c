package io.quorlite.server.internal.http;

import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.cookie.Cookie;
import io.grpc.netty.shaded.io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The opening handshake of a WebSocket (RFC 6455). As in etcd, a browser may pass its auth token in a cookie or as a
 * subprotocol.
 */
final class WebSocketHandshake {
    private static final String VERSION = "13";

    /** The constant that RFC 6455 appends to the client's key. */
    private static final String KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    private static final String BEARER = "Bearer";
    private static final String TOKEN_COOKIE = "token";

    private WebSocketHandshake() {}

    static boolean isRequested(HttpRequest request) {
        return request.headers().containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
                && request.headers().containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
    }

    /** Returns why the upgrade request is invalid, or null if it is valid. */
    static @Nullable String problem(HttpRequest request) {
        boolean valid = request.method().equals(HttpMethod.GET)
                && VERSION.equals(request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_VERSION))
                && request.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_KEY);
        return valid
                ? null
                : "cannot open a WebSocket: the request must be a GET with the headers Sec-WebSocket-Key and"
                        + " Sec-WebSocket-Version: " + VERSION;
    }

    /** Returns the first of the server's subprotocols that the client offers, or null if it offers none of them. */
    static @Nullable String negotiate(HttpHeaders request, List<String> supported) {
        return supported.stream()
                .filter(protocol -> request.containsValue(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, protocol, false))
                .findFirst()
                .orElse(null);
    }

    /** Returns the subprotocol {@code Bearer} if the client passes its token as a subprotocol, and otherwise null. */
    static @Nullable String bearerProtocol(HttpHeaders request) {
        return request.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "").startsWith(BEARER) ? BEARER : null;
    }

    /**
     * Returns the 101 response to a valid upgrade request.
     *
     * @param protocol the selected subprotocol, or null for none
     */
    static FullHttpResponse response(HttpHeaders request, @Nullable String protocol) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS);
        response.headers()
                .set("Upgrade", "websocket")
                .set("Connection", "Upgrade")
                .set("Sec-WebSocket-Accept", acceptance(request.get(HttpHeaderNames.SEC_WEBSOCKET_KEY)));
        if (protocol != null) {
            response.headers().set("Sec-WebSocket-Protocol", protocol);
        }
        return response;
    }

    private static String acceptance(String key) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-1").digest((key + KEY_SUFFIX).getBytes(StandardCharsets.US_ASCII));
            return Base64.getEncoder().encodeToString(digest);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the Java runtime lacks SHA-1", impossible);
        }
    }

    /**
     * Returns the headers for the call. A browser cannot set {@code Authorization} on a WebSocket, so the token may
     * also be in the cookie {@code token}, which takes precedence, or in the subprotocol list {@code Bearer, TOKEN}.
     */
    static HttpHeaders callHeaders(HttpHeaders request) {
        HttpHeaders headers = request.copy();
        String protocols = request.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "");
        if (protocols.startsWith(BEARER + ",")) {
            headers.set(
                    HttpHeaderNames.AUTHORIZATION,
                    protocols.substring(BEARER.length() + 1).strip());
        }
        for (Cookie cookie : ServerCookieDecoder.STRICT.decode(request.get(HttpHeaderNames.COOKIE, ""))) {
            if (cookie.name().equals(TOKEN_COOKIE)) {
                headers.set(HttpHeaderNames.AUTHORIZATION, cookie.value());
            }
        }
        return headers;
    }
}
