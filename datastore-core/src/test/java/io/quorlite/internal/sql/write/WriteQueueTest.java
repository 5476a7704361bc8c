package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.internal.sql.common.WritePermit;
import io.quorlite.internal.sql.write.WriteQueue.Step;
import java.util.List;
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
    void lendsLockWithinOneThreadAheadOfOtherWriters() {
        List<ScheduledTransaction> nested = List.of(transaction(true), transaction(true), transaction(true));
        nested.forEach(each -> each.under(new Tagged("one")));
        ScheduledTransaction other = transaction(true);
        other.under(new Tagged("two"));
        acquire(nested.get(0));
        queue.callEnded(0);
        queue.request(other);
        assertThat(queue.next(true, 0, false)).isEqualTo(Step.WAIT);

        for (ScheduledTransaction inner : nested.subList(1, 3)) {
            queue.request(inner);
            assertThat(queue.next(true, 0, false)).isEqualTo(Step.PREEMPT);
            queue.release(nested.get(nested.indexOf(inner) - 1));
            queue.granted();
            queue.callEnded(0);
        }
        for (int i = 2; i >= 0; i--) {
            assertThat(queue.holder()).isSameAs(nested.get(i));
            queue.release(nested.get(i));
        }
        assertThat(queue.grantee()).isSameAs(other);
    }

    @Test
    void reportsLongWaitOnceForEachHolder() {
        ScheduledTransaction waiter = transaction(false);
        long since = now;
        for (int i = 0; i < 2; i++) {
            ScheduledTransaction holder = acquire(transaction(false));
            assertThat(queue.reportsLongWait(waiter, since)).isFalse();
            now += WriteQueue.LONG_WAIT_NANOS;
            assertThat(queue.reportsLongWait(waiter, since)).isTrue();
            assertThat(queue.reportsLongWait(waiter, since)).isFalse();
            queue.release(holder);
        }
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

    private record Tagged(String threadTag) implements WritePermit {
        @Override
        public boolean allowsLock(long term) {
            return true;
        }

        @Override
        public long callId() {
            return 0;
        }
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
