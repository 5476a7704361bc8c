package io.quorlite.node.internal.admin.api;

import java.util.List;

/**
 * The admin API's response to a request to create a join token. Only this response contains the token's secret; it
 * cannot be retrieved later.
 */
public record TokenReply(String token, String id, List<String> endpoints, String expires, long ttlSeconds, int uses) {}
