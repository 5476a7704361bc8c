package io.quorlite.systemtests.kubernetes.judging;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.systemtests.kubernetes.judging.ObjectEvent.Kind;
import io.quorlite.systemtests.kubernetes.judging.WriteLog.ObjectState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The list and watch checkers accept correct results and detect each kind of error. */
class ListAndWatchCheckersTest {
    private static final ObjectVersion A1 = new ObjectVersion("a", 2, "one");
    private static final ObjectVersion A2 = new ObjectVersion("a", 4, "two");
    private static final ObjectVersion B1 = new ObjectVersion("b", 3, "one");
    private static final List<ObjectEvent> ALL = List.of(
            new ObjectEvent(Kind.ADDED, A1),
            new ObjectEvent(Kind.ADDED, B1),
            new ObjectEvent(Kind.MODIFIED, A2),
            new ObjectEvent(Kind.DELETED, new ObjectVersion("b", 5, "one")));

    private final WriteLog writings = new WriteLog();

    /** Records an object a that is written twice, and an object b that is written once and deleted. */
    private Map<String, ObjectState> written() {
        writings.begins("a");
        writings.written(A1);
        writings.begins("b");
        writings.written(B1);
        writings.written(A2);
        writings.ends("b");
        writings.deleted("b");
        return writings.now();
    }

    private static List<String> listed(Map<String, ObjectState> state, ObjectVersion... versions) {
        return ListChecker.violations(state, List.of(versions), state);
    }

    @Test
    void acceptsListWithLatestVersions() {
        assertThat(listed(written(), A2)).isEmpty();
        assertThat(listed(writings.now(), new ObjectVersion("a", 6, "of meanwhile")))
                .isEmpty();
    }

    @Test
    void detectsStaleMissingAndUnexpectedListEntries() {
        Map<String, ObjectState> state = written();

        assertThat(listed(state)).singleElement().asString().startsWith("missing: a at 4");
        assertThat(listed(state, A1)).singleElement().asString().startsWith("stale: a at 2");
        assertThat(listed(state, new ObjectVersion("a", 4, "one")))
                .singleElement()
                .asString()
                .startsWith("changed: ");
        assertThat(listed(state, A2, B1)).singleElement().asString().startsWith("deleted, and there: b");
        assertThat(listed(state, A2, A2)).singleElement().asString().startsWith("listed twice: a");
        assertThat(listed(state, A2, new ObjectVersion("c", 6, "")))
                .singleElement()
                .asString()
                .startsWith("nobody wrote c");
    }

    @Test
    void listMayOrMayNotReflectConcurrentWrites() {
        writings.begins("a");
        Map<String, ObjectState> begun = writings.now();
        writings.written(A1);
        Map<String, ObjectState> written = writings.now();
        writings.ends("a");
        Map<String, ObjectState> ending = writings.now();

        assertThat(ListChecker.violations(begun, List.of(), written)).isEmpty();
        assertThat(ListChecker.violations(Map.of(), List.of(A1), written)).isEmpty();
        assertThat(ListChecker.violations(written, List.of(), ending)).isEmpty();
        assertThat(ListChecker.violations(written, List.of(A1), ending)).isEmpty();
    }

    @Test
    void acceptsWatchWithEachVersionOnceInOrder() {
        written();
        assertThat(ObjectWatchChecker.violations(ALL, writings)).isEmpty();
    }

    @Test
    void detectsMissingDuplicateAndReorderedEvents() {
        written();
        for (int i = 0; i < ALL.size(); i++) {
            List<ObjectEvent> missed = new ArrayList<>(ALL);
            ObjectEvent event = missed.remove(i);
            assertThat(ObjectWatchChecker.violations(missed, writings))
                    .as("without " + event)
                    .isNotEmpty();

            List<ObjectEvent> repeated = new ArrayList<>(ALL);
            repeated.add(i, event);
            assertThat(ObjectWatchChecker.violations(repeated, writings))
                    .as("twice " + event)
                    .isNotEmpty();

            List<ObjectEvent> late = new ArrayList<>(missed);
            late.add((i + 1) % ALL.size(), event);
            assertThat(ObjectWatchChecker.violations(late, writings))
                    .as("late " + event)
                    .isNotEmpty();
        }
    }

    @Test
    void detectsAlteredAndUnexpectedEvents() {
        written();
        List<ObjectEvent> changed = new ArrayList<>(ALL);
        changed.set(2, new ObjectEvent(Kind.MODIFIED, new ObjectVersion("a", 4, "three")));
        assertThat(ObjectWatchChecker.violations(changed, writings))
                .singleElement()
                .asString()
                .contains("three");

        List<ObjectEvent> invented = new ArrayList<>(ALL);
        invented.add(new ObjectEvent(Kind.ADDED, new ObjectVersion("c", 6, "one")));
        assertThat(ObjectWatchChecker.violations(invented, writings))
                .singleElement()
                .asString()
                .startsWith("nobody wrote");

        List<ObjectEvent> ended = new ArrayList<>(ALL);
        ended.add(new ObjectEvent(Kind.DELETED, new ObjectVersion("a", 6, "two")));
        assertThat(ObjectWatchChecker.violations(ended, writings))
                .singleElement()
                .asString()
                .contains("DELETED a at 6");
    }
}
