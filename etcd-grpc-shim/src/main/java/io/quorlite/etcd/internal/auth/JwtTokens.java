package io.quorlite.etcd.internal.auth;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.quorlite.datastore.internal.Logins;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.etcd.internal.jwt.JwtKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Signed JSON Web Tokens with the same claims as etcd's. The tokens are not stored in the cluster. A token is valid
 * until it expires or its user's password changes. Thread-safe.
 */
public final class JwtTokens implements CallerTokens {
    private static final String USER = "username";
    private static final String REVISION = "revision";
    private static final String NOT_BEFORE = "nbf";
    private static final String EXPIRES = "exp";

    /**
     * The maximum number of verified tokens in the cache. The cache exists because verifying a token's signature takes
     * longer than serving a small read.
     */
    private static final int CACHE_SIZE_MAX = 1_000;

    private final JwtKey key;
    private final Duration lifetime;
    private final Logins logins;
    private final InstantSource clock;
    private final Map<String, Claims> cache = new ConcurrentHashMap<>();

    public JwtTokens(JwtKey key, Duration lifetime, Logins logins, InstantSource clock) {
        this.key = key;
        this.lifetime = lifetime;
        this.logins = logins;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<String> issue(String user, long revision) {
        if (!key.canSign()) {
            return CompletableFuture.failedFuture(StatusMapper.NO_SIGNING_KEY.asRuntimeException());
        }
        JsonObject claims = new JsonObject();
        claims.addProperty(USER, user);
        claims.addProperty(REVISION, revision);
        claims.addProperty(EXPIRES, clock.instant().plus(lifetime).getEpochSecond());
        return CompletableFuture.completedFuture(key.sign(claims));
    }

    /**
     * Verifies a JWT and returns its user, or empty if the token is invalid or expired. Waits for this member to apply
     * the token's auth revision, because the user may have just been created on another member.
     */
    @Override
    public CompletableFuture<Optional<Caller>> find(String token) {
        Claims claims = claims(token);
        return claims == null || !claims.isValidAt(clock.instant())
                ? CompletableFuture.completedFuture(Optional.empty())
                : logins.reach(claims.user().since()).thenApply(reached -> Optional.of(claims.user()));
    }

    /** Does nothing: a JWT has a fixed expiry time. */
    @Override
    public void renew(String token) {}

    private @Nullable Claims claims(String token) {
        Claims before = cache.get(token);
        if (before != null) {
            return before;
        }
        Claims read = key.verify(token).map(Claims::of).orElse(null);
        if (read != null) {
            if (cache.size() >= CACHE_SIZE_MAX) {
                cache.clear();
            }
            cache.put(token, read);
        }
        return read;
    }

    /**
     * The verified claims of a token.
     *
     * @param begin the not-before time in epoch seconds
     * @param end the expiry time in epoch seconds; infinite if an external issuer omitted it
     */
    private record Claims(Caller.User user, double begin, double end) {
        static @Nullable Claims of(JsonObject claims) {
            Double revision = number(claims, REVISION);
            boolean malformedTime =
                    Stream.of(NOT_BEFORE, EXPIRES).anyMatch(name -> claims.has(name) && number(claims, name) == null);
            return !malformedTime
                            && revision != null
                            && claims.get(USER) instanceof JsonPrimitive name
                            && name.isString()
                    ? new Claims(
                            new Caller.User(name.getAsString(), revision.longValue()),
                            or(number(claims, NOT_BEFORE), Double.NEGATIVE_INFINITY),
                            or(number(claims, EXPIRES), Double.POSITIVE_INFINITY))
                    : null;
        }

        private static @Nullable Double number(JsonObject claims, String name) {
            JsonElement claim = claims.get(name);
            return claim instanceof JsonPrimitive value && value.isNumber() && Double.isFinite(value.getAsDouble())
                    ? value.getAsDouble()
                    : null;
        }

        private static double or(@Nullable Double value, double otherwise) {
            return value == null ? otherwise : value;
        }

        boolean isValidAt(Instant now) {
            double seconds = now.toEpochMilli() / 1000.0;
            return begin <= seconds && seconds < end;
        }
    }
}
