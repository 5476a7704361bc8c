package io.quorlite.agent.admin;

import java.util.List;

/** The response with a new join token. This is the only time its secret is revealed. */
public record TokenReply(String token, String id, List<String> endpoints, String expires, long ttlSeconds, int uses) {}
