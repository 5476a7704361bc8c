package io.quorlite.etcd.internal.auth;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.etcd.internal.codec.StatusMapper;
import io.quorlite.internal.support.DaemonThreads;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/**
 * Hashes and verifies passwords with bcrypt, as etcd does, so that users can be migrated in both directions. bcrypt is
 * slow by design and therefore runs on a small dedicated pool: password guessing delays only other logins. Thread-safe
 * and non-blocking.
 */
public final class Passwords {
    /** etcd's default for {@code --bcrypt-cost}. One hash takes about 50 ms. */
    public static final int COST = 10;

    /** The longest password in bytes. bcrypt ignores further bytes, and etcd rejects longer new passwords. */
    private static final int BYTES_MAX = 72;

    private static final int THREADS_MAX = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    /**
     * The maximum number of bcrypt operations that wait for a thread. It is high because all clients of a large
     * installation may log in at once, for example after a password change.
     */
    static final int QUEUE_SIZE_MAX = 10_000;

    private static final int SALT_BYTES = 16;
    private static final String VERSION = "2a";

    private final int cost;
    private final String dummyHash;
    private final ThreadPoolExecutor threads = DaemonThreads.boundedPool(
            THREADS_MAX,
            QUEUE_SIZE_MAX,
            Duration.ofSeconds(1),
            new DefaultThreadFactory("etcd-password", true, Thread.MIN_PRIORITY));

    /**
     * Creates the password hasher and its thread pool.
     *
     * @param cost the bcrypt cost factor; each step doubles the time
     */
    public Passwords(int cost) {
        this.cost = cost;
        this.dummyHash = "$" + VERSION + "$" + String.format("%02d", cost) + "$" + ".".repeat(53);
    }

    public CompletableFuture<String> hash(String password) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > BYTES_MAX) {
            return CompletableFuture.failedFuture(StatusMapper.PASSWORD_TOO_LONG.asRuntimeException());
        }
        return run(Context.current(), () -> {
            byte[] salt = new byte[SALT_BYTES];
            new SecureRandom().nextBytes(salt);
            return OpenBSDBCrypt.generate(VERSION, bytes, salt, cost);
        });
    }

    /** Returns the password's UTF-8 bytes, truncated to bcrypt's limit so that queued checks use little memory. */
    static byte[] truncated(String password) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        return bytes.length > BYTES_MAX ? Arrays.copyOf(bytes, BYTES_MAX) : bytes;
    }

    /**
     * Checks a password against a bcrypt hash.
     *
     * @param password the password's bytes, cut to bcrypt's limit by {@link #truncated}
     * @param call the gRPC call's context; the check is skipped if the call is cancelled while queued
     */
    CompletableFuture<Boolean> matches(byte[] password, String hash, Context call) {
        return hash.equals(AuthChange.NO_PASSWORD_FITS)
                ? checkAgainstDummy(password, call)
                : run(call, () -> OpenBSDBCrypt.checkPassword(hash, password));
    }

    /**
     * Checks the password against a dummy hash and completes with false. Takes as long as a real check, so that timing
     * does not reveal which users exist.
     */
    CompletableFuture<Boolean> checkAgainstDummy(byte[] password, Context call) {
        return matches(password, dummyHash, call);
    }

    /**
     * Runs {@code work} on the bcrypt thread pool, unless the gRPC call that needs it is cancelled while the work is
     * queued.
     */
    private <T> CompletableFuture<T> run(Context call, Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        if (call.isCancelled()) {
                            throw Status.CANCELLED.asRuntimeException();
                        }
                        return work.get();
                    },
                    threads);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(StatusMapper.TOO_MANY_LOGINS.asRuntimeException());
        }
    }

    public void stop() {
        threads.shutdownNow();
    }
}
