package io.quorlite.server.internal.http;

/**
 * An HTTP response.
 *
 * @param allow the value of the Allow header if the request's method is not allowed, otherwise empty
 * @param noSniff whether to send {@code X-Content-Type-Options: nosniff}
 */
public record HttpReply(int status, String contentType, String body, boolean noSniff, String allow) {
    private static final String TEXT = "text/plain; charset=utf-8";

    public static HttpReply ok(String body) {
        return new HttpReply(200, TEXT, body, true, "");
    }

    /** Returns a 200 text response without the {@code nosniff} header. */
    public static HttpReply plain(String body) {
        return new HttpReply(200, TEXT, body, false, "");
    }

    public static HttpReply json(String body) {
        return new HttpReply(200, "application/json", body, false, "");
    }

    public static HttpReply error(int status, String text) {
        return new HttpReply(status, TEXT, text + "\n", true, "");
    }

    static HttpReply notFound() {
        return error(404, "404 page not found");
    }

    /** Returns the 405 response for a method other than GET. */
    static HttpReply notAllowed() {
        return new HttpReply(405, TEXT, "Method Not Allowed\n", true, "GET");
    }
}
