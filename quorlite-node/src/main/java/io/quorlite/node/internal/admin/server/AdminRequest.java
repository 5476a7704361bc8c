package io.quorlite.node.internal.admin.server;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.server.internal.access.CallerRole;
import java.util.List;
import java.util.Map;

/**
 * A request to the admin API.
 *
 * @param target the raw path and query
 * @param parameters the path variables
 * @param query all values of each query parameter
 * @param forwardedFor the member that forwarded the request to the leader and the original client's address, separated
 *     by a space; empty if the request was not forwarded
 */
public record AdminRequest(
        String method,
        String target,
        Map<String, String> parameters,
        Map<String, List<String>> query,
        String body,
        AdminCaller caller,
        String forwardedFor) {
    /**
     * Returns the address, without a port, of the client that first sent this request. If the request was forwarded,
     * the address in {@code forwardedFor} is trusted only if the caller is a member or uses the Unix socket.
     */
    public String origin() {
        int blank = forwardedFor.indexOf(' ');
        boolean trusted = caller.role() == CallerRole.NODE || caller.role() == CallerRole.LOCAL;
        return blank >= 0 && trusted ? forwardedFor.substring(blank + 1) : caller.address();
    }

    /** Returns the value of a path variable. */
    public String parameter(String name) {
        String value = parameters.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the route has no path variable " + name);
        }
        return value;
    }

    public boolean flag(String name) {
        List<String> values = query.getOrDefault(name, List.of());
        return !values.isEmpty() && !values.get(0).equals("false");
    }

    /**
     * Parses the body as JSON.
     *
     * @throws AgentException if the body is missing or does not match {@code type}
     */
    public <T> T body(Class<T> type) {
        if (body.isBlank()) {
            throw new AgentException(
                    ErrorKind.USAGE, "MALFORMED", method + " " + target + " requires a request body", "");
        }
        return Json.read(body, type);
    }
}
