package io.quorlite.faults.checkers.revisions;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.Failure;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.WatchSpec;
import io.quorlite.faults.history.WorkloadRequest;
import io.quorlite.faults.simulation.Script;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreCheckerTest {
    private static final long RESTORED = 1_000;
    private static final RecordedKeyValue OLD = kv("written/old", 2);
    private static final RecordedKeyValue IMPORTED = kv("data/0", RESTORED + 1);
    private static final RecordedKeyValue NEW = kv("written/new", RESTORED + 2);
    private static final StoreRequest READ = new StoreRequest.Range(RecordedRange.ALL);

    /** A write, a restore of an empty backup, an import of one key, and another write. */
    private final Script script = new Script()
            .call(new StoreRequest.Put(OLD.key(), OLD.value()), new Response.PutResult(OLD.modRevision(), null))
            .call(new WorkloadRequest.Restore(RESTORED, 0), new Response.Done())
            .call(new WorkloadRequest.Import(RESTORED, 1), new Response.Done())
            .call(new StoreRequest.Put(NEW.key(), NEW.value()), new Response.PutResult(NEW.modRevision(), null));

    private static RecordedKeyValue kv(String key, long revision) {
        return new RecordedKeyValue(key, key, revision, revision, 1, 0);
    }

    private static Response found(long revision, RecordedKeyValue... kvs) {
        return new Response.RangeResult(revision, List.of(kvs), kvs.length, false);
    }

    private Verdict verdict() {
        return new RestoreChecker().check(script.history());
    }

    /** Returns the verdict with a watch on all keys that starts at {@code start} and receives the given puts. */
    private Verdict verdictWithWatch(long start, RecordedKeyValue... puts) {
        List<HistoryLine> lines = new ArrayList<>(script.history().lines());
        long nanos = script.history().endNanos();
        lines.add(new HistoryLine.WatchOpened(
                nanos, 1, "n1", new WatchSpec(RecordedRange.ALL, start, false, false, false, false)));
        for (RecordedKeyValue put : puts) {
            lines.add(new HistoryLine.WatchHeard(
                    nanos,
                    1,
                    HistoryLine.WatchHeard.Kind.EVENTS,
                    put.modRevision(),
                    0,
                    false,
                    List.of(RecordedEvent.put(put, null))));
        }
        return new RestoreChecker().check(History.of(lines));
    }

    private static void assertFinds(Verdict verdict, String finding) {
        assertThat(verdict.findings()).anyMatch(each -> each.contains(finding));
    }

    @Test
    void acceptsCorrectHistory() {
        script.call(READ, found(RESTORED + 2, IMPORTED, NEW));
        script.call(new StoreRequest.Range(RecordedRange.ALL, RESTORED, 0, false, false), found(RESTORED + 2));
        assertThat(verdictWithWatch(RESTORED, IMPORTED, NEW).isValid()).isTrue();
    }

    @Test
    void findsKeyThatSurvivedRestore() {
        script.call(READ, found(RESTORED + 2, IMPORTED, NEW, OLD));
        assertFinds(verdict(), "was not written between");
    }

    @Test
    void findsLostWrite() {
        script.call(READ, found(RESTORED + 2, IMPORTED));
        assertFinds(verdict(), "lost the acknowledged writes [written/new]");
    }

    @Test
    void findsMissingImportedKey() {
        script.call(READ, found(RESTORED + 2, NEW));
        assertFinds(verdict(), "0 restored or imported keys instead of 1");
    }

    @Test
    void findsReadOfDataFromBeforeRestore() {
        script.call(READ, found(2, OLD));
        assertFinds(verdict(), "stale");
    }

    @Test
    void findsFailedRestoreThatTookEffect() {
        script.fail(script.begin(new WorkloadRequest.Restore(2 * RESTORED, 0))).call(READ, found(2 * RESTORED));
        assertFinds(verdict(), "reported as failed took effect");
    }

    @Test
    void findsWatchThatContinuesAcrossRestore() {
        assertFinds(verdictWithWatch(1, OLD, IMPORTED), "continued across the restore");
    }

    @Test
    void findsRepeatedEvent() {
        assertFinds(verdictWithWatch(RESTORED, IMPORTED, NEW, NEW), "repeated or reordered");
    }

    @Test
    void findsGapInWatch() {
        assertFinds(
                verdictWithWatch(RESTORED, IMPORTED, kv("data/1", RESTORED + 3)), "missed the write of written/new");
    }

    @Test
    void importMayCompactOnlyItsOwnRevisions() {
        rejectAsCompacted(IMPORTED.modRevision());
        assertThat(verdict().findings()).isEmpty();

        rejectAsCompacted(NEW.modRevision());
        assertFinds(verdict(), "rejected as compacted");
    }

    private void rejectAsCompacted(long revision) {
        int read = script.begin(new StoreRequest.Range(RecordedRange.ALL, revision, 0, false, false));
        script.fail(read, new Failure(Failure.Kind.COMPACTED, ""));
    }
}
