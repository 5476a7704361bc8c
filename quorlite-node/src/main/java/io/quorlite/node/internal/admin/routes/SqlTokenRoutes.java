package io.quorlite.node.internal.admin.routes;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.auth.SqlToken;
import io.quorlite.etcd.internal.auth.SqlTokenRecords;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The routes that create, list and revoke the bearer tokens of SQL clients. Blocking and thread-safe. */
public final class SqlTokenRoutes {
    public static final String PATH = "/v1/sql-tokens";

    private static final int TOKENS_MAX = 1_000;
    private static final int DESCRIPTION_LENGTH_MAX = 200;
    private static final Duration TTL_MAX = Duration.ofDays(3_650);

    /**
     * A request for a token.
     *
     * @param readOnly required, so that a misspelled field cannot grant write access
     * @param ttlSeconds null for a token that does not expire
     */
    public record SqlTokenRequest(
            @Nullable String database,
            @Nullable Boolean readOnly,
            @Nullable Long ttlSeconds,
            @Nullable String description) {}

    /**
     * A token as the admin API shows it.
     *
     * @param expires null if the token does not expire
     * @param token the secret; set only in the response that creates the token
     */
    public record SqlTokenView(
            String id,
            String database,
            boolean readOnly,
            String description,
            String createdAt,
            @Nullable String expires,
            boolean expired,
            @Nullable String token) {}

    public record SqlTokenList(List<SqlTokenView> tokens) {}

    private final MemberStore store;

    private SqlTokenRoutes(MemberStore store) {
        this.store = store;
    }

    static void add(Routes routes, MemberStore store) {
        SqlTokenRoutes of = new SqlTokenRoutes(store);
        routes.add("POST", PATH, of::create)
                .add(
                        "GET",
                        PATH,
                        request -> new SqlTokenList(of.all().stream()
                                .map(token -> view(token, null))
                                .toList()))
                .add("DELETE", PATH + "/{id}", of::revoke);
    }

    private SqlTokenRecords records() {
        return new SqlTokenRecords(store.system(), InstantSource.system());
    }

    private List<SqlToken> all() throws InterruptedException {
        return DatastoreWaits.awaitResult(records().list(), "listing the SQL tokens");
    }

    private Object create(AdminRequest request) throws InterruptedException {
        SqlTokenRequest wanted = request.body(SqlTokenRequest.class);
        if (wanted.database == null || wanted.readOnly == null) {
            throw new AgentException(ErrorKind.USAGE, "A token needs the fields database and readOnly.");
        }
        Duration ttl = wanted.ttlSeconds == null ? null : Duration.ofSeconds(wanted.ttlSeconds);
        if (ttl != null && (ttl.toSeconds() < 1 || ttl.compareTo(TTL_MAX) > 0)) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "The lifetime must be between 1 s and " + TTL_MAX.toDays() + " days, not " + ttl.toSeconds()
                            + " s.");
        }
        String description = Objects.requireNonNullElse(wanted.description, "");
        if (description.length() > DESCRIPTION_LENGTH_MAX || description.chars().anyMatch(Character::isISOControl)) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "The description must be one line of at most " + DESCRIPTION_LENGTH_MAX + " characters.");
        }
        List<SqlToken> existing = all(); // a linearizable read, so the database list below is current too
        if (!store.databases().names().contains(wanted.database)) {
            throw DatabaseRoutes.missing(store.databases(), wanted.database);
        }
        if (existing.size() >= TOKENS_MAX) {
            SqlToken expired = existing.stream()
                    .filter(token -> token.isExpired(System.currentTimeMillis()))
                    .findFirst()
                    .orElseThrow(() -> new AgentException(
                            ErrorKind.USAGE,
                            "The limit of " + TOKENS_MAX + " SQL tokens is reached; revoke one first."));
            DatastoreWaits.awaitResult(records().revoke(expired), "deleting an expired SQL token");
        }
        SqlTokenRecords.Issued issued = DatastoreWaits.awaitResult(
                records().create(wanted.database, !wanted.readOnly, ttl, description), "creating an SQL token");
        return view(issued.token(), issued.secret());
    }

    private Object revoke(AdminRequest request) throws InterruptedException {
        String id = request.parameter("id");
        SqlToken token = all().stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new AgentException(
                        ErrorKind.USAGE,
                        "NO_SQL_TOKEN",
                        "No SQL token has this ID.",
                        Advice.of("See: ", Step.of("sql token list"))));
        DatastoreWaits.awaitResult(records().revoke(token), "revoking SQL token " + id);
        return view(token, null);
    }

    private static SqlTokenView view(SqlToken token, @Nullable String secret) {
        return new SqlTokenView(
                token.id(),
                token.database(),
                !token.writable(),
                token.description(),
                time(token.createdMillis()),
                token.expiresMillis() == 0 ? null : time(token.expiresMillis()),
                token.isExpired(System.currentTimeMillis()),
                secret);
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
