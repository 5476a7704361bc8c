package io.quorlite.node.internal.admin.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The join tokens; the response to {@code GET /v1/tokens}. */
public record TokenList(List<Token> tokens) {
    /**
     * A join token without its secret.
     *
     * @param name the only node that may use the token, or null for any
     */
    public record Token(
            String id,
            String role,
            @Nullable String name,
            String description,
            String createdBy,
            String createdAt,
            String expires,
            int uses,
            int maxUses,
            List<String> usedBy,
            String state) {}
}
