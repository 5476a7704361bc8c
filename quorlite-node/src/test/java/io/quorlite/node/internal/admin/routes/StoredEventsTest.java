package io.quorlite.node.internal.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.node.internal.admin.api.EventsCleanupRequest;
import io.quorlite.node.internal.admin.routes.StoredEvents.Found;
import io.quorlite.node.internal.support.error.AgentException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredEventsTest {
    private static final Bytes CORE = Bytes.utf8("/registry/events/default/a.17");
    private static final Bytes GROUP = Bytes.utf8("/registry/events.events.k8s.io/shop/b.18");

    private static EventsCleanupRequest request(
            @Nullable String namespace, @Nullable String prefix, @Nullable String after) {
        return new EventsCleanupRequest(true, null, namespace, prefix, null, after);
    }

    private static boolean isCovered(EventsCleanupRequest wish, Bytes key) {
        return StoredEvents.ranges(wish).stream().anyMatch(range -> range.contains(key));
    }

    @Test
    void rangesCoverOnlyEventKeys() {
        EventsCleanupRequest all = request(null, null, null);

        assertThat(isCovered(all, CORE)).isTrue();
        assertThat(isCovered(all, GROUP)).isTrue();
        for (String other : List.of(
                "/registry/eventsources/default/a",
                "/registry/events.example.com/default/a",
                "/registry/argoproj.io/events/default/a",
                "/registry/pods/events/a",
                "/other/events/default/a")) {
            assertThat(isCovered(all, Bytes.utf8(other))).as(other).isFalse();
        }
    }

    @Test
    void rangesHonourNamespaceAndPrefix() {
        assertThat(isCovered(request("default", null, null), CORE)).isTrue();
        assertThat(isCovered(request("default", null, null), GROUP)).isFalse();
        assertThat(isCovered(request("def", null, null), CORE)).isFalse();
        assertThat(isCovered(request(null, "other/", null), Bytes.utf8("/other/events/default/a")))
                .isTrue();
        assertThat(isCovered(request(null, "other/", null), CORE)).isFalse();
    }

    /** An empty namespace can result from an unset variable in a script. */
    @ParameterizedTest
    @ValueSource(strings = {"", "/", "a/b", "UPPER"})
    void rejectsInvalidNamespace(String namespace) {
        assertThatThrownBy(() -> StoredEvents.ranges(request(namespace, null, null)))
                .isInstanceOf(AgentException.class);
    }

    @Test
    void stepStartsAfterCursor() {
        EventsCleanupRequest behindTheGroups = request(null, null, StoredEvents.encode(GROUP));
        assertThat(isCovered(behindTheGroups, GROUP)).isFalse();
        assertThat(isCovered(behindTheGroups, Bytes.utf8("/registry/events.events.k8s.io/shop/b.19")))
                .isTrue();
        assertThat(isCovered(behindTheGroups, CORE)).isTrue();

        List<KeyRange> last = StoredEvents.ranges(request(null, null, StoredEvents.encode(CORE)));
        assertThat(last).hasSize(1);
        assertThat(last.get(0).contains(CORE)).isFalse();
    }

    @Test
    void keepsEventsWithEnoughRemainingTtl() {
        Found soon = new Found(CORE, 5, 1, 100);
        Found justLongEnough = new Found(CORE, 5, 2, 100);
        Found ended = new Found(CORE, 5, 3, 100);
        Found endless = new Found(CORE, 5, 0, 100);
        List<Found> all = List.of(soon, justLongEnough, ended, endless);
        Map<Long, Long> secondsLeft = Map.of(1L, 299L, 2L, 300L, 3L, -1L);

        EventsCleanupRequest keep = new EventsCleanupRequest(true, 300L, null, null, null, null);
        assertThat(StoredEvents.toDelete(all, keep, secondsLeft)).containsExactly(soon, ended);
        assertThat(StoredEvents.toDelete(all, request(null, null, null), Map.of()))
                .isEqualTo(all);
    }

    @Test
    void keepsEventsWrittenAfterListing() {
        Found old = new Found(CORE, 5, 0, 100);
        Found late = new Found(GROUP, 6, 0, 100);

        EventsCleanupRequest upTo = new EventsCleanupRequest(false, null, null, null, 5L, null);
        assertThat(StoredEvents.toDelete(List.of(old, late), upTo, Map.of())).containsExactly(old);
        assertThat(old.namespace()).isEqualTo("default");
        assertThat(late.namespace()).isEqualTo("shop");
    }
}
