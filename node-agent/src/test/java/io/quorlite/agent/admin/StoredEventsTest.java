package io.quorlite.agent.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.admin.StoredEvents.Found;
import io.quorlite.agent.refusal.Refusal;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredEventsTest {
    private static final Bytes CORE = Bytes.utf8("/registry/events/default/a.17");
    private static final Bytes GROUP = Bytes.utf8("/registry/events.events.k8s.io/shop/b.18");

    private static EventsWish wish(@Nullable String namespace, @Nullable String prefix, @Nullable String after) {
        return new EventsWish(true, null, namespace, prefix, null, after);
    }

    private static boolean isTaken(EventsWish wish, Bytes key) {
        return StoredEvents.ranges(wish).stream().anyMatch(range -> range.contains(key));
    }

    @Test
    void rangesCoverOnlyEventKeys() {
        EventsWish all = wish(null, null, null);

        assertThat(isTaken(all, CORE)).isTrue();
        assertThat(isTaken(all, GROUP)).isTrue();
        for (String other : List.of(
                "/registry/eventsources/default/a",
                "/registry/events.example.com/default/a",
                "/registry/argoproj.io/events/default/a",
                "/registry/pods/events/a",
                "/other/events/default/a")) {
            assertThat(isTaken(all, Bytes.utf8(other))).as(other).isFalse();
        }
    }

    @Test
    void rangesHonourNamespaceAndPrefix() {
        assertThat(isTaken(wish("default", null, null), CORE)).isTrue();
        assertThat(isTaken(wish("default", null, null), GROUP)).isFalse();
        assertThat(isTaken(wish("def", null, null), CORE)).isFalse();
        assertThat(isTaken(wish(null, "other/", null), Bytes.utf8("/other/events/default/a")))
                .isTrue();
        assertThat(isTaken(wish(null, "other/", null), CORE)).isFalse();
    }

    /** An empty namespace can result from an unset variable in a script. */
    @ParameterizedTest
    @ValueSource(strings = {"", "/", "a/b", "UPPER"})
    void rejectsInvalidNamespace(String namespace) {
        assertThatThrownBy(() -> StoredEvents.ranges(wish(namespace, null, null)))
                .isInstanceOf(Refusal.class);
    }

    @Test
    void stepStartsAfterCursor() {
        EventsWish behindTheGroups = wish(null, null, StoredEvents.encode(GROUP));
        assertThat(isTaken(behindTheGroups, GROUP)).isFalse();
        assertThat(isTaken(behindTheGroups, Bytes.utf8("/registry/events.events.k8s.io/shop/b.19")))
                .isTrue();
        assertThat(isTaken(behindTheGroups, CORE)).isTrue();

        List<KeyRange> last = StoredEvents.ranges(wish(null, null, StoredEvents.encode(CORE)));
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

        EventsWish keep = new EventsWish(true, 300L, null, null, null, null);
        assertThat(StoredEvents.doomed(all, keep, secondsLeft)).containsExactly(soon, ended);
        assertThat(StoredEvents.doomed(all, wish(null, null, null), Map.of())).isEqualTo(all);
    }

    @Test
    void keepsEventsWrittenAfterListing() {
        Found old = new Found(CORE, 5, 0, 100);
        Found late = new Found(GROUP, 6, 0, 100);

        EventsWish upTo = new EventsWish(false, null, null, null, 5L, null);
        assertThat(StoredEvents.doomed(List.of(old, late), upTo, Map.of())).containsExactly(old);
        assertThat(old.namespace()).isEqualTo("default");
        assertThat(late.namespace()).isEqualTo("shop");
    }
}
