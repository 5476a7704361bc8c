package io.quorlite.internal.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.command.SqlStatement.SessionState;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Test;

/** Tests the idle limit after which a transaction is preempted. */
class ScheduledTransactionTest {
    private final ScheduledTransaction turn = new ScheduledTransaction(
            new TransactionTranscript(1, new SessionState(0, 0)), new ReentrantLock().newCondition());

    /**
     * On a busy machine any call may be slow, which must not let a client hold the write lock for much longer than the
     * call took.
     */
    @Test
    void idleLimitGrowsInProportionToSlowCall() {
        turn.callEnded(ScheduledTransaction.COSTLY_NANOS);
        assertThat(turn.idleLimitNanos).isEqualTo(ScheduledTransaction.IDLE_NANOS);
        turn.callEnded(TimeUnit.MILLISECONDS.toNanos(60));
        turn.callEnded(TimeUnit.MILLISECONDS.toNanos(1));
        assertThat(turn.idleLimitNanos).isEqualTo(TimeUnit.MILLISECONDS.toNanos(600));
        turn.callEnded(TimeUnit.HOURS.toNanos(1));
        assertThat(turn.idleLimitNanos).isEqualTo(ScheduledTransaction.IDLE_NANOS_MAX);
    }
}
