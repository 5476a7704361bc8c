package io.quorlite.faults.checkers.revisions;

import static io.quorlite.faults.simulation.HistoryMutation.needed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.HistoryLine.WatchHeard;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.Watch;
import io.quorlite.faults.simulation.HistoryMutation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Each watch rule detects a violation that is injected into a watch from which the log is not built. */
class MutatedWatchesTest {
    private static final int SEEDS = 15;

    @Test
    void filterRuleFindsKeyOutsideRange() {
        assertRejected("filter", harm -> {
            int line = deliveryLine(harm, (watch, heard) -> true);
            List<RecordedEvent> events = new ArrayList<>(harm.heard(line).events());
            long revision = events.get(0).revision();
            events.add(0, RecordedEvent.put(new RecordedKeyValue("zz", "v", revision, revision, 1, 0), null));
            harm.setEvents(line, events);
        });
    }

    @Test
    void orderedRuleFindsReversedEvents() {
        assertRejected("ordered", harm -> {
            int line = deliveryLine(
                    harm,
                    (watch, heard) -> heard.events().get(0).revision()
                            < heard.events().get(heard.events().size() - 1).revision());
            List<RecordedEvent> events = new ArrayList<>(harm.heard(line).events());
            Collections.reverse(events);
            harm.setEvents(line, events);
        });
    }

    @Test
    void uniqueRuleFindsDuplicateEvent() {
        assertRejected("unique", harm -> {
            int line = deliveryLine(harm, (watch, heard) -> true);
            List<RecordedEvent> events = new ArrayList<>(harm.heard(line).events());
            events.add(events.get(events.size() - 1));
            harm.setEvents(line, events);
        });
    }

    @Test
    void uniqueRuleFindsRepeatedMessage() {
        assertRejected("unique", harm -> {
            int line = deliveryLine(harm, (watch, heard) -> true);
            harm.insert(line, harm.heard(line));
        });
    }

    @Test
    void atomicRuleFindsRevisionSplitAcrossMessages() {
        assertRejected("atomic", harm -> {
            int line = deliveryLine(
                    harm,
                    (watch, heard) -> heard.events().size() > 1
                            && heard.events().get(0).revision()
                                    == heard.events().get(1).revision());
            WatchHeard whole = harm.heard(line);
            harm.setEvents(line, whole.events().subList(1, whole.events().size()));
            harm.insert(
                    line,
                    HistoryMutation.withEvents(
                            unfragmented(whole), whole.events().subList(0, 1)));
        });
    }

    @Test
    void bookmarkableRuleFindsProgressBeforeItsEvents() {
        assertRejected("bookmarkable", harm -> {
            int line = deliveryLine(harm, (watch, heard) -> true);
            WatchHeard heard = harm.heard(line);
            harm.insert(line, progress(heard, heard.events().get(0).revision()));
        });
    }

    @Test
    void bookmarkableRuleFindsDecreasingProgress() {
        assertRejected("bookmarkable", harm -> {
            int line =
                    deliveryLine(harm, (watch, heard) -> heard.events().get(0).revision() > 2);
            WatchHeard heard = harm.heard(line);
            harm.insert(line + 1, progress(heard, heard.events().get(0).revision() - 1));
        });
    }

    @Test
    void reliableRuleFindsDroppedEvent() {
        assertRejected("reliable", harm -> {
            int line = deliveryLine(harm, (watch, heard) -> heard.events().size() > 1);
            List<RecordedEvent> events = new ArrayList<>(harm.heard(line).events());
            events.remove(events.size() > 2 ? 1 : 0);
            harm.setEvents(line, events);
        });
    }

    @Test
    void reliableRuleFindsMissingLastEventOfOpenWatch() {
        assertRejected("reliable", harm -> {
            Watch open = needed(harm.any(harm.history().watches().stream()
                    .filter(watch ->
                            watch.id() > 2 && watch.isOpen() && !watch.events().isEmpty())
                    .toList()));
            List<Integer> lines = harm.deliveryLines(heard -> heard.watch() == open.id());
            int last = lines.get(lines.size() - 1);
            List<RecordedEvent> events = harm.heard(last).events();
            harm.setEvents(last, events.subList(0, events.size() - 1));
        });
    }

    @Test
    void resumableRuleFindsWatchThatStartsTooLate() {
        assertRejected("resumable", harm -> {
            int line = deliveryLine(
                    harm,
                    (watch, heard) -> heard.events().size() > 1
                            && heard.events()
                                    .equals(watch.messages().stream()
                                            .filter(message -> !message.events().isEmpty())
                                            .findFirst()
                                            .orElseThrow()
                                            .events()));
            harm.setEvents(
                    line,
                    harm.heard(line)
                            .events()
                            .subList(1, harm.heard(line).events().size()));
        });
    }

    @Test
    void isCreateRuleFindsCreateEventForExistingKey() {
        assertRejected(
                "isCreate",
                harm -> changeOne(
                        harm, event -> !event.isDelete() && event.kv().createRevision() < event.revision(), event -> {
                            RecordedKeyValue kv = event.kv();
                            return new RecordedEvent(
                                    event.type(),
                                    new RecordedKeyValue(
                                            kv.key(), kv.value(), event.revision(), event.revision(), 1, kv.lease()),
                                    event.prevKv());
                        }));
    }

    @Test
    void prevKvRuleFindsWrongPreviousValue() {
        assertRejected(
                "prevKv",
                harm -> changeOne(harm, event -> event.prevKv() != null, event -> {
                    RecordedKeyValue prev = needed(event.prevKv());
                    RecordedKeyValue wrong = new RecordedKeyValue(
                            prev.key(), "wrong", prev.createRevision(), prev.modRevision(), prev.version(), 0);
                    return new RecordedEvent(event.type(), event.kv(), wrong);
                }));
    }

    @Test
    void protocolRuleFindsUnjustifiedCompactionError() {
        assertRejected("protocol", harm -> {
            int line = deliveryLine(harm, (watch, heard) -> watch.isOpen());
            WatchHeard heard = harm.heard(line);
            harm.insert(
                    harm.settledLine(),
                    new WatchHeard(
                            harm.line(harm.settledLine()).nanos(),
                            heard.watch(),
                            WatchHeard.Kind.COMPACTED,
                            harm.lastRevision(),
                            harm.lastRevision() + 1,
                            false,
                            List.of()));
        });
    }

    @Test
    void protocolRuleFindsEventsAfterCancellation() {
        assertRejected("protocol", harm -> {
            int line = deliveryLine(harm, (watch, heard) -> true);
            WatchHeard heard = harm.heard(line);
            harm.insert(
                    line,
                    new WatchHeard(
                            heard.nanos(),
                            heard.watch(),
                            WatchHeard.Kind.CANCELLED,
                            heard.revision(),
                            0,
                            false,
                            List.of()));
        });
    }

    private static void changeOne(
            HistoryMutation harm, Predicate<RecordedEvent> fits, UnaryOperator<RecordedEvent> change) {
        int line = deliveryLine(harm, (watch, heard) -> heard.events().stream().anyMatch(fits));
        List<RecordedEvent> events = new ArrayList<>(harm.heard(line).events());
        for (int i = 0; i < events.size(); i++) {
            if (fits.test(events.get(i))) {
                events.set(i, change.apply(events.get(i)));
                break;
            }
        }
        harm.setEvents(line, events);
    }

    /** Returns a random history line in which a watch on a key range receives events that match {@code fits}. */
    private static int deliveryLine(HistoryMutation harm, BiPredicate<Watch, WatchHeard> fits) {
        List<Watch> watches = harm.history().watches();
        @Nullable Integer line = harm.any(
                harm.deliveryLines(heard -> heard.watch() > 2 && fits.test(watches.get(heard.watch()), heard)));
        return needed(line);
    }

    private static HistoryLine progress(WatchHeard like, long revision) {
        return new WatchHeard(like.nanos(), like.watch(), WatchHeard.Kind.PROGRESS, revision, 0, false, List.of());
    }

    private static WatchHeard unfragmented(WatchHeard heard) {
        return new WatchHeard(heard.nanos(), heard.watch(), heard.kind(), heard.revision(), 0, false, heard.events());
    }

    private static void assertRejected(String rule, Consumer<HistoryMutation> harm) {
        HistoryMutation.each(SEEDS, 400, 0.1, harm, (seed, history) -> {
            Verdict verdict = new WatchRulesChecker().check(history);
            assertThat(verdict.findings())
                    .as("seed %s: %s", seed, verdict.explanation())
                    .anyMatch(finding -> finding.startsWith(rule));
        });
    }
}
