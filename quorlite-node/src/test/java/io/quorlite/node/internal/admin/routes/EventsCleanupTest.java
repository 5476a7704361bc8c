package io.quorlite.node.internal.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.admin.api.EventsCleanupRequest;
import io.quorlite.node.internal.admin.api.EventsStep;
import io.quorlite.node.internal.admin.routes.StoredEvents.Found;
import io.quorlite.node.internal.admin.server.AdminCaller;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.support.error.AgentException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the cleanup on a real store, step by step as the command does. */
@Timeout(120)
class EventsCleanupTest {
    private static final EventsCleanupRequest ALL = new EventsCleanupRequest(false, null, null, null, null, null);
    private static final EventsCleanupRequest DRY = new EventsCleanupRequest(true, null, null, null, null, null);

    @TempDir
    Path folder;

    private MemberStore store;

    @BeforeEach
    void open() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private long put(String key, long lease) {
        return store.put(Op.Put.of(Bytes.utf8(key), Bytes.utf8("x".repeat(1_000)), lease))
                .join()
                .revision();
    }

    private long count(String prefix) {
        return store.range(Op.Range.count(KeyRange.prefix(Bytes.utf8(prefix))), ReadLevel.LINEARIZABLE)
                .join()
                .count();
    }

    private static List<EventsStep.Event> steps(EventsCleanup cleanup, EventsCleanupRequest wish) throws Exception {
        List<EventsStep.Event> events = new ArrayList<>();
        EventsStep step = cleanup.step(wish);
        events.addAll(step.events());
        while (step.next() != null) {
            step = cleanup.step(wish.after(step.revision(), step.next()));
            events.addAll(step.events());
        }
        return events;
    }

    @Test
    void dryRunListsEventsWithoutDeletingThem() throws Exception {
        for (int i = 0; i < 15; i++) {
            put("/registry/events/ns" + i % 3 + "/e" + i, 0);
            put("/registry/events.events.k8s.io/ns0/e" + i, 0);
        }
        long revision = put("/registry/pods/ns0/p", 0);
        EventsCleanup cleanup = new EventsCleanup(store, 7);

        List<EventsStep.Event> listed = steps(cleanup, DRY);

        assertThat(store.revision()).isEqualTo(revision);
        assertThat(listed).hasSize(30).doesNotHaveDuplicates();
        assertThat(listed.get(0))
                .isEqualTo(new EventsStep.Event("ns0", "/registry/events.events.k8s.io/ns0/e0", 1_037));
        assertThat(steps(cleanup, ALL)).isEqualTo(listed);
        assertThat(count("/registry/")).isEqualTo(1);
        assertThat(steps(cleanup, ALL)).isEmpty();
    }

    @Test
    void deletesOnlyEventsBelowMinimumTtl() throws Exception {
        long soon = store.grantLease(0, 60).join().id();
        long later = store.grantLease(0, 3_600).join().id();
        put("/registry/events/default/soon", soon);
        put("/registry/events/default/later", later);

        steps(new EventsCleanup(store), new EventsCleanupRequest(false, 300L, null, null, null, null));

        assertThat(count("/registry/events/default/later")).isEqualTo(1);
        assertThat(count("/registry/events/")).isEqualTo(1);
    }

    @Test
    void keepsEventThatChangedAfterListing() throws Exception {
        long listed = put("/registry/events/default/changed", 0);
        long same = put("/registry/events/default/same", 0);
        put("/registry/events/default/changed", 0);
        Found changed = new Found(Bytes.utf8("/registry/events/default/changed"), listed, 0, 0);
        Found unchanged = new Found(Bytes.utf8("/registry/events/default/same"), same, 0, 0);

        assertThat(new EventsCleanup(store).delete(List.of(changed, unchanged))).containsExactly(unchanged);
        assertThat(count("/registry/events/default/changed")).isEqualTo(1);
    }

    /**
     * Follows etcd's procedure for a full store: delete, then compact. Writes then succeed again, and the alarm clears.
     */
    @Test
    void deletesEventsWhileQuotaIsExhausted() throws Exception {
        store.quotaBytes(1 << 20);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 2_000; i++) {
                        put("/registry/events/default/e" + i, 0);
                    }
                })
                .hasCauseInstanceOf(DatastoreException.class)
                .hasMessageContaining("quota");
        assertThat(count("/registry/events/")).isGreaterThan(500);

        steps(new EventsCleanup(store), ALL);
        store.compact(store.revision(), true).join();

        assertThat(count("/registry/events/")).isZero();
        put("/registry/pods/default/p", 0);
        assertThat(store.status().alarms()).isEmpty();
    }

    /** {@code "dryrun": true} must not delete. */
    @Test
    void rejectsMisspelledFieldWithoutDeleting() {
        put("/registry/events/default/e", 0);
        AdminRequest request = new AdminRequest(
                "POST", EventsCleanup.PATH, Map.of(), Map.of(), "{\"dryrun\":true}", AdminCaller.LOCAL, "");

        assertThatThrownBy(() -> new EventsCleanup(store).handle(request))
                .isInstanceOf(AgentException.class)
                .hasMessageContaining("Unknown field 'dryrun'");
        assertThat(count("/registry/events/")).isEqualTo(1);
    }
}
