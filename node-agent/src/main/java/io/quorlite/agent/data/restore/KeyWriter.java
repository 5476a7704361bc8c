package io.quorlite.agent.data.restore;

import io.quorlite.agent.data.keys.ComparedKey;
import io.quorlite.internal.support.SideTask;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.admin.api.KeyWrite;
import io.quorlite.node.internal.admin.routes.KeyRestoreRoutes;
import io.quorlite.node.internal.support.http.KeyText;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the changes of a partial restore to the cluster, in batches and in order. The caller fills the next batch while
 * the node writes one. Not thread-safe.
 */
public final class KeyWriter implements AutoCloseable {
    /** The size at which a batch is sent, in characters of keys and values. A larger write is sent alone. */
    private static final int BATCH_CHARS = 1 << 20;

    private static final int KEYS_LISTED_MAX = 20;

    private final RestoreTarget target;
    private final LongConsumer progress;
    private List<KeyWrite> batch = new ArrayList<>();
    private List<KeyWrite> sending = List.of();
    private @Nullable SideTask<KeyRestoreRoutes.Skipped, InterruptedException> request;
    private final List<String> conflictKeys = new ArrayList<>();
    private final List<String> tooLargeKeys = new ArrayList<>();
    private long batchChars;
    private long sent;
    private long conflicts;
    private long tooLarge;

    /**
     * The outcome of the writes. The component names are JSON fields.
     *
     * @param written the number of keys that were put or deleted
     * @param conflicts the number of keys that were skipped because another client wrote them after the comparison
     * @param tooLarge the number of keys that were skipped because they exceed the node's request limit
     * @param conflictKeys up to 20 of the conflicting keys, in the order of the writes
     * @param tooLargeKeys up to 20 of the keys that are too large, in the order of the writes
     */
    public record Outcome(
            long written, long conflicts, long tooLarge, List<String> conflictKeys, List<String> tooLargeKeys) {}

    /** @param progress receives the number of changes that the node has handled */
    KeyWriter(RestoreTarget target, LongConsumer progress) {
        this.target = target;
        this.progress = progress;
    }

    /** Adds a change. {@code leaseTtlSeconds} is 0 if the wanted key has no lease. */
    void add(ComparedKey change, long leaseTtlSeconds) throws InterruptedException {
        String key = KeyText.of(change.key());
        long revision = change.current() == null ? 0 : change.current().modRevision();
        KeyValue wanted = change.wanted();
        KeyWrite write = wanted == null
                ? new KeyWrite(KeyWrite.DELETE, key, revision, "", 0, 0)
                : new KeyWrite(
                        KeyWrite.PUT,
                        key,
                        revision,
                        Base64.getEncoder().encodeToString(wanted.value().unsafeArray()),
                        leaseTtlSeconds == 0 ? 0 : wanted.lease(),
                        leaseTtlSeconds);
        long chars = (long) key.length() + write.value().length();
        if (batch.size() == KeyRestoreRoutes.ITEMS_MAX || batchChars + chars > BATCH_CHARS) {
            flush();
            progress.accept(sent);
        }
        batch.add(write);
        batchChars += chars;
    }

    private void flush() throws InterruptedException {
        if (batch.isEmpty()) {
            return;
        }
        SideTask.Work<KeyRestoreRoutes.Skipped, InterruptedException> next = target.prepareWrite(batch);
        awaitRequest();
        request = SideTask.start("write-keys", next);
        sending = batch;
        batch = new ArrayList<>();
        batchChars = 0;
    }

    private void awaitRequest() throws InterruptedException {
        if (request == null) {
            return;
        }
        KeyRestoreRoutes.Skipped skipped = request.result();
        request = null;
        conflicts += list(skipped.conflicts(), conflictKeys);
        tooLarge += list(skipped.tooLarge(), tooLargeKeys);
        sent += sending.size();
    }

    private int list(List<Integer> indexes, List<String> keys) {
        indexes.stream()
                .limit(KEYS_LISTED_MAX - keys.size())
                .forEach(index ->
                        keys.add(ChangeTally.shortened(sending.get(index).key())));
        return indexes.size();
    }

    Outcome finish() throws InterruptedException {
        flush();
        awaitRequest();
        return new Outcome(
                sent - conflicts - tooLarge, conflicts, tooLarge, List.copyOf(conflictKeys), List.copyOf(tooLargeKeys));
    }

    /** Waits for the request in flight, so that no write follows a failure of the caller. */
    @Override
    public void close() {
        if (request != null) {
            request.await();
        }
    }
}
