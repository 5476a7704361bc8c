package io.quorlite.node.internal.admin.api;

import org.jspecify.annotations.Nullable;

/**
 * A request to create a join token; the body of {@code POST /v1/tokens}. All fields are optional.
 *
 * @param role the role of the node that joins with the token: {@code voter}, {@code standby} (a learner that is
 *     preferred for promotion) or {@code spare} (any other learner); {@code auto} or null lets the cluster decide
 * @param name the only node name that may join with the token
 */
public record CreateTokenRequest(
        @Nullable Long ttlSeconds,
        @Nullable Integer uses,
        @Nullable String role,
        @Nullable String name,
        @Nullable String description) {}
