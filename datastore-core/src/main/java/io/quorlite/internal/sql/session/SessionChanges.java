package io.quorlite.internal.sql.session;

import io.quorlite.internal.sql.changes.TableChanges;
import io.quorlite.internal.sql.common.CancellableWait;
import io.quorlite.internal.sql.common.ReadBarrier;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.internal.ChangePoll;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Serves the {@link ChangePoll}s of one session. Not thread-safe. */
final class SessionChanges {
    private final TableChanges changes;
    private final ReadBarrier barrier;
    private final CancellableWait waits;
    private TableChanges.@Nullable Cursor cursor;

    SessionChanges(TableChanges changes, ReadBarrier barrier, CancellableWait waits) {
        this.changes = changes;
        this.barrier = barrier;
        this.waits = waits;
    }

    Results poll(ChangePoll poll) throws SqlFailure {
        if (cursor == null || !cursor.filter().equals(poll.tables())) {
            close();
            cursor = changes.follow(poll.tables());
        }
        TableChanges.Cursor open = cursor;
        waits.run(() -> {
            try {
                open.changed().get(poll.waitMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException | ExecutionException e) {
                barrier.await(); // a partitioned or corrupt member must not report that nothing has changed
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw SqlFailure.cancelled();
            }
        });
        return ChangePoll.response(open.take());
    }

    void close() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }
}
