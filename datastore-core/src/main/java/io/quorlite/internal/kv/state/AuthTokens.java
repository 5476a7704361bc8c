package io.quorlite.internal.kv.state;

import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.statemachine.Outcome;
import io.quorlite.internal.support.Sha256;
import io.quorlite.mvcc.Bytes;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This member's table of authentication tokens. Every member learns each token from the Raft log, and expires tokens
 * that have not been used on that member for a while. Only token hashes are stored. Thread-safe.
 */
public final class AuthTokens {
    /** The idle time after which a token expires; the same as in etcd. */
    public static final Duration UNUSED_MAX = Duration.ofMinutes(5);

    public static final long SWEEP_MILLIS = 10_000;

    /**
     * The limit on tokens. At the limit the least recently used token is evicted, and its user has to authenticate
     * again.
     */
    private static final int TOKENS_MAX = 100_000;

    private static final int RANDOM_BYTES = 24;

    private final Map<Bytes, Token> tokens = new ConcurrentHashMap<>();
    private final LongSupplier nanoClock;
    private volatile long unusedNanosMax = UNUSED_MAX.toNanos();

    public AuthTokens(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Replaces {@link #UNUSED_MAX} as the time after which an unused token expires. */
    public void expireAfter(Duration unused) {
        unusedNanosMax = unused.toNanos();
    }

    private static final class Token {
        final Caller.User user;
        volatile long usedNanos;

        Token(Caller.User user, long usedNanos) {
            this.user = user;
            this.usedNanos = usedNanos;
        }
    }

    /** Generates an unguessable token of letters, digits, hyphens and underscores. */
    public static String generate() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return Base64.getUrlEncoder().encodeToString(random);
    }

    public static Bytes hash(String token) {
        return Bytes.wrap(Sha256.of(token));
    }

    public void add(Outcome.LoggedIn login) {
        if (tokens.size() >= TOKENS_MAX) {
            tokens.entrySet().stream()
                    .min(Comparator.comparingLong(entry -> entry.getValue().usedNanos - nanoClock.getAsLong()))
                    .ifPresent(oldest -> tokens.remove(oldest.getKey()));
        }
        tokens.put(login.token(), new Token(login.user(), nanoClock.getAsLong()));
    }

    /** Returns the token's user and resets its idle time, or returns null if the token is unknown or expired. */
    public Caller.@Nullable User use(String token) {
        Token known = tokens.get(hash(token));
        long now = nanoClock.getAsLong();
        if (known == null || isExpired(known, now)) {
            return null;
        }
        known.usedNanos = now;
        return known.user;
    }

    /** Removes expired tokens. Call it every {@link #SWEEP_MILLIS}. */
    public void sweep() {
        long now = nanoClock.getAsLong();
        tokens.values().removeIf(token -> isExpired(token, now));
    }

    private boolean isExpired(Token token, long now) {
        return now - token.usedNanos > unusedNanosMax;
    }
}
