package io.quorlite.server.internal.hrana;

import io.quorlite.common.internal.Step;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.server.internal.sql.AuthorizedSession;
import io.quorlite.server.internal.sql.SqlObserver;
import io.quorlite.server.internal.sql.SqlPermissions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An authenticated client.
 *
 * @param identity equal for all requests of the same token or user; only the identity that opened a stream may continue
 *     it
 */
public record HranaCaller(String identity, SqlPermissions permissions, SqlObserver observer) {
    /** Creates a client whose SQL calls are not reported to any {@code SqlObserver}. */
    public HranaCaller(String identity, SqlPermissions permissions) {
        this(identity, permissions, SqlObserver.NONE);
    }

    /** Returns the client that the completed {@code authentication} identified, or throws if authentication failed. */
    static HranaCaller of(CompletableFuture<Optional<HranaCaller>> authentication) throws HranaException {
        if (authentication.isCompletedExceptionally()) {
            throw HranaException.of(
                    Condition.UNREACHABLE,
                    "cannot check the token, because this node cannot reach a quorum; retry later, or use another node");
        }
        return authentication
                .join()
                .orElseThrow(() -> new HranaException(
                        "UNAUTHORIZED",
                        "the bearer token is missing, unknown, expired or revoked; to create one: "
                                + Step.of("sql token create", "DATABASE")));
    }

    void requireAccess(String database) throws HranaException {
        if (permissions.on(database) == SqlPermissions.Level.NONE) {
            observer.denied(database);
            throw HranaException.of(AuthorizedSession.denied(database));
        }
    }
}
