package io.quorlite.faults.kubernetes.judging;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.kubernetes.judging.Event.Kind;
import io.quorlite.faults.kubernetes.judging.Writings.Fate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The list and watch checkers accept correct results and detect each kind of error. */
class JudgesTest {
    private static final Version A1 = new Version("a", 2, "one");
    private static final Version A2 = new Version("a", 4, "two");
    private static final Version B1 = new Version("b", 3, "one");
    private static final List<Event> ALL = List.of(
            new Event(Kind.ADDED, A1),
            new Event(Kind.ADDED, B1),
            new Event(Kind.MODIFIED, A2),
            new Event(Kind.DELETED, new Version("b", 5, "one")));

    private final Writings writings = new Writings();

    /** Records an object a that is written twice, and an object b that is written once and deleted. */
    private Map<String, Fate> written() {
        writings.begins("a");
        writings.written(A1);
        writings.begins("b");
        writings.written(B1);
        writings.written(A2);
        writings.ends("b");
        writings.deleted("b");
        return writings.now();
    }

    private static List<String> listed(Map<String, Fate> state, Version... versions) {
        return ListJudge.faults(state, List.of(versions), state);
    }

    @Test
    void acceptsListWithLatestVersions() {
        assertThat(listed(written(), A2)).isEmpty();
        assertThat(listed(writings.now(), new Version("a", 6, "of meanwhile"))).isEmpty();
    }

    @Test
    void detectsStaleMissingAndUnexpectedListEntries() {
        Map<String, Fate> state = written();

        assertThat(listed(state)).singleElement().asString().startsWith("missing: a at 4");
        assertThat(listed(state, A1)).singleElement().asString().startsWith("stale: a at 2");
        assertThat(listed(state, new Version("a", 4, "one")))
                .singleElement()
                .asString()
                .startsWith("changed: ");
        assertThat(listed(state, A2, B1)).singleElement().asString().startsWith("deleted, and there: b");
        assertThat(listed(state, A2, A2)).singleElement().asString().startsWith("listed twice: a");
        assertThat(listed(state, A2, new Version("c", 6, "")))
                .singleElement()
                .asString()
                .startsWith("nobody wrote c");
    }

    @Test
    void listMayOrMayNotReflectConcurrentWrites() {
        writings.begins("a");
        Map<String, Fate> begun = writings.now();
        writings.written(A1);
        Map<String, Fate> written = writings.now();
        writings.ends("a");
        Map<String, Fate> ending = writings.now();

        assertThat(ListJudge.faults(begun, List.of(), written)).isEmpty();
        assertThat(ListJudge.faults(Map.of(), List.of(A1), written)).isEmpty();
        assertThat(ListJudge.faults(written, List.of(), ending)).isEmpty();
        assertThat(ListJudge.faults(written, List.of(A1), ending)).isEmpty();
    }

    @Test
    void acceptsWatchWithEachVersionOnceInOrder() {
        written();
        assertThat(WatchJudge.faults(ALL, writings)).isEmpty();
    }

    @Test
    void detectsMissingDuplicateAndReorderedEvents() {
        written();
        for (int i = 0; i < ALL.size(); i++) {
            List<Event> missed = new ArrayList<>(ALL);
            Event event = missed.remove(i);
            assertThat(WatchJudge.faults(missed, writings))
                    .as("without " + event)
                    .isNotEmpty();

            List<Event> repeated = new ArrayList<>(ALL);
            repeated.add(i, event);
            assertThat(WatchJudge.faults(repeated, writings))
                    .as("twice " + event)
                    .isNotEmpty();

            List<Event> late = new ArrayList<>(missed);
            late.add((i + 1) % ALL.size(), event);
            assertThat(WatchJudge.faults(late, writings)).as("late " + event).isNotEmpty();
        }
    }

    @Test
    void detectsAlteredAndUnexpectedEvents() {
        written();
        List<Event> changed = new ArrayList<>(ALL);
        changed.set(2, new Event(Kind.MODIFIED, new Version("a", 4, "three")));
        assertThat(WatchJudge.faults(changed, writings))
                .singleElement()
                .asString()
                .contains("three");

        List<Event> invented = new ArrayList<>(ALL);
        invented.add(new Event(Kind.ADDED, new Version("c", 6, "one")));
        assertThat(WatchJudge.faults(invented, writings))
                .singleElement()
                .asString()
                .startsWith("nobody wrote");

        List<Event> ended = new ArrayList<>(ALL);
        ended.add(new Event(Kind.DELETED, new Version("a", 6, "two")));
        assertThat(WatchJudge.faults(ended, writings))
                .singleElement()
                .asString()
                .contains("DELETED a at 6");
    }
}
