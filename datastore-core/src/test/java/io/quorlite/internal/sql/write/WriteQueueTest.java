package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.sql.write.WriteQueue.Step;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the time limits of the write lock. */
class WriteQueueTest {
    private long now = Long.MAX_VALUE - 1; // the clock overflows during each test
    private final WriteQueue queue = new WriteQueue(() -> now);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void holderIsPreemptedOnlyAfterItsIdleLimit(boolean immediate) {
        acquire(transaction(immediate));
        queue.callEnded(0);
        queue.request(transaction(false));

        now += (immediate ? WriteQueue.LONG_IDLE_NANOS : WriteQueue.IDLE_NANOS) - 1;
        assertThat(queue.next(true, 0, false)).isEqualTo(Step.WAIT);
        now++;
        assertThat(queue.next(true, 0, false)).isEqualTo(Step.PREEMPT);
    }

    @Test
    void idleHolderKeepsLockUnlessAnotherTransactionWaits() {
        acquire(transaction(false));
        queue.callEnded(0);

        now += WriteQueue.LOCK_TIMEOUT_NANOS;

        assertThat(queue.next(true, 0, false)).isEqualTo(Step.WAIT);
    }

    @Test
    void callingHolderIsNotIdle() {
        ScheduledTransaction holder = acquire(transaction(false));
        queue.callEnded(0);
        queue.request(transaction(false));
        queue.request(holder);

        now += WriteQueue.LONG_IDLE_NANOS;

        assertThat(queue.next(true, 0, false)).isEqualTo(Step.GRANT);
        assertThat(queue.grantee()).isSameAs(holder);
    }

    @Test
    void lockTimeoutRestartsWhenLockChangesHands() {
        ScheduledTransaction first = acquire(transaction(false));
        ScheduledTransaction last = transaction(false);
        long since = now;
        queue.request(transaction(false));
        queue.request(last);
        now += WriteQueue.LOCK_TIMEOUT_NANOS - 1;
        queue.release(first);
        queue.granted();

        now += WriteQueue.LOCK_TIMEOUT_NANOS - 1;
        assertThat(queue.hasTimedOut(last, since)).isFalse();
        now++;
        assertThat(queue.hasTimedOut(last, since)).isTrue();
    }

    @Test
    void groupAdmitsQueuedTransactionsUntilItIsFullOrOverdue() {
        ScheduledTransaction finished = acquire(transaction(false));
        queue.callEnded(1);
        queue.release(finished);
        assertThat(queue.next(true, 1, false)).as("with an empty queue").isEqualTo(Step.SEAL);
        queue.request(transaction(false));

        now += WriteQueue.GROUP_WAIT_NANOS - 1;
        assertThat(queue.next(true, 1, false)).isEqualTo(Step.GRANT);
        assertThat(queue.next(true, 1, true)).isEqualTo(Step.SEAL);
        now++;
        assertThat(queue.next(true, 1, false)).isEqualTo(Step.SEAL);
    }

    private ScheduledTransaction acquire(ScheduledTransaction transaction) {
        queue.request(transaction);
        queue.granted();
        return transaction;
    }

    private static ScheduledTransaction transaction(boolean immediate) {
        return new ScheduledTransaction(
                new TransactionTranscript(1, new SessionState(0, 0)),
                new ScheduledTransaction.Settings(
                        new DedicatedConnection(), () -> {}, ScheduledTransaction.NO_SEQUENCE, immediate, false, false),
                new ReentrantLock().newCondition());
    }
}
