package io.quorlite.etcd.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PasswordsTest {
    private static final int CHEAPEST = 4;
    private static final int SLOW = 14;

    private Passwords passwords = new Passwords(CHEAPEST);

    @AfterEach
    void stop() {
        passwords.stop();
    }

    @Test
    void usesOnlyFirst72BytesOfPassword() throws Exception {
        String counts = "p".repeat(72);
        String hash = passwords.hash(counts).get(30, TimeUnit.SECONDS);

        assertThat(Passwords.truncated(counts + "and more".repeat(1_000))).hasSize(72);
        assertThat(isRight(counts + "and more", hash)).isTrue();
        assertThat(isRight(counts.substring(1), hash)).isFalse();
    }

    private boolean isRight(String password, String hash) throws Exception {
        return passwords
                .matches(Passwords.truncated(password), hash, Context.ROOT)
                .get(30, TimeUnit.SECONDS);
    }

    @Test
    void skipsPasswordCheckForCancelledCall() {
        Context.CancellableContext call = Context.ROOT.withCancellation();
        call.cancel(null);

        assertThatThrownBy(() -> passwords
                        .checkAgainstDummy(Passwords.truncated("p"), call)
                        .get(30, TimeUnit.SECONDS))
                .hasMessageContaining("CANCELLED");
    }

    /** The status is UNAVAILABLE so that clients retry. etcd's own error would make them give up their watches. */
    @Test
    void queuesPasswordChecksUpToLimitThenRejectsAsUnavailable() {
        passwords.stop();
        passwords = new Passwords(SLOW);
        byte[] password = Passwords.truncated("p");
        for (int i = 0; i < Passwords.QUEUE_SIZE_MAX; i++) {
            assertThat(passwords.checkAgainstDummy(password, Context.ROOT)).isNotCompletedExceptionally();
        }

        CompletableFuture<Boolean> last = passwords.checkAgainstDummy(password, Context.ROOT);
        for (int i = 0; i < 1_000 && !last.isCompletedExceptionally(); i++) {
            // running checks do not count against the queue
            last = passwords.checkAgainstDummy(password, Context.ROOT);
        }

        CompletableFuture<Boolean> refused = last;
        assertThatThrownBy(() -> refused.get(30, TimeUnit.SECONDS))
                .cause()
                .satisfies(cause ->
                        assertThat(Status.fromThrowable(cause).getCode()).isEqualTo(Status.Code.UNAVAILABLE));
    }
}
