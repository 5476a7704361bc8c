package io.quorlite.faults.mutants;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.quorlite.mvcc.KeyEvent;
import io.quorlite.watch.WatchEvent;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchSink;
import java.lang.reflect.Method;
import java.util.List;
import net.bytebuddy.asm.Advice;

/** Mutants (deliberately injected bugs) that break the delivery of watch events. */
final class WatchMutants {
    private static final String WATCH = "io.quorlite.internal.watch.";

    private WatchMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                        "event-lost-at-catch-up",
                        "a lagging watch misses the first event of each batch while it catches up",
                        "watch",
                        Rewrite.advice(WATCH + "CatchUpRound", "firstAtOrAfter", FirstLost.class)),
                Mutant.of(
                        "event-told-twice",
                        "one event message in fifty is sent twice",
                        "watch",
                        Rewrite.advice(WATCH + "HubStream", "deliver", Twice.class)),
                Mutant.of(
                        "revision-split",
                        "a revision's events are split over two messages",
                        "watch",
                        Rewrite.advice(WATCH + "HubStream", "deliver", Split.class)),
                Mutant.of(
                        "progress-ahead",
                        "a progress notification reports a revision that was not delivered yet",
                        "watch",
                        Rewrite.advice(WATCH + "HubStream", "deliver", ProgressAhead.class)),
                Mutant.of(
                        "wrong-previous-version",
                        "an event's previous value is the new value",
                        "watch",
                        Rewrite.advice(WATCH + "EventMatcher", "share", WrongPrevious.class)),
                Mutant.of(
                        "filter-ignored",
                        "a watch receives event types that it filtered out",
                        "watch",
                        Rewrite.advice(WATCH + "WatcherGroup", "accepts", Skip.ReturningTrue.class)),
                Mutant.of(
                        "deletion-untold",
                        "watches receive no delete events",
                        "watch",
                        Rewrite.advice(
                                WATCH + "EventMatcher", named("match").and(takesArguments(3)), DeletionDropped.class)),
                Mutant.of(
                                "gap-after-copy",
                                "up-to-date watches miss the revisions of an installed snapshot",
                                "watch",
                                Rewrite.advice(WATCH + "WatchHub", "reset", Advanced.class))
                        .under("pause-one", 25));
    }

    static final class FirstLost {
        @Advice.OnMethodExit
        static void lose(@Advice.Argument(0) List<WatchEvent> events, @Advice.Return(readOnly = false) int first) {
            first = Math.min(events.size(), first + 1);
        }
    }

    static final class Twice {
        @Advice.OnMethodExit
        static void again(@Advice.Argument(0) WatchMessage message, @Advice.FieldValue("sink") WatchSink sink) {
            if (message instanceof WatchMessage.Events && Chance.oneIn(50)) {
                sink.deliver(message);
            }
        }
    }

    static final class Split {
        @Advice.OnMethodEnter
        static void split(
                @Advice.Argument(value = 0, readOnly = false) WatchMessage message,
                @Advice.FieldValue("sink") WatchSink sink) {
            if (message instanceof WatchMessage.Events all && all.events().size() > 1) {
                List<WatchEvent> events = all.events();
                int half = events.size() / 2;
                sink.deliver(
                        new WatchMessage.Events(all.watchId(), all.revision(), all.prevKv(), events.subList(0, half)));
                message = new WatchMessage.Events(
                        all.watchId(), all.revision(), all.prevKv(), events.subList(half, events.size()));
            }
        }
    }

    static final class ProgressAhead {
        @Advice.OnMethodEnter
        static void ahead(@Advice.Argument(value = 0, readOnly = false) WatchMessage message) {
            if (message instanceof WatchMessage.Progress progress) {
                message = new WatchMessage.Progress(progress.watchId(), progress.revision() + 1);
            }
        }
    }

    static final class WrongPrevious {
        @Advice.OnMethodExit
        static void mistake(@Advice.Return(readOnly = false) WatchEvent event) {
            KeyEvent told = event.event();
            if (told.prevKv() != null) {
                event = new WatchEvent(new KeyEvent(told.kv(), told.sub(), told.kv()));
            }
        }
    }

    static final class DeletionDropped {
        @Advice.OnMethodEnter
        static void leaveOut(@Advice.Argument(value = 1, readOnly = false) List<KeyEvent> events) {
            events = EventFilter.withoutDeletions(events);
        }
    }

    /**
     * Byte Buddy advice that advances the revision of the {@code WatchHub} (the dispatcher of events to watches) but
     * drops the events of the skipped revisions. It uses reflection, because a direct reference would load
     * {@code WatchHub} before the Java agent can modify it.
     */
    static final class Advanced {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean advance(@Advice.This Object hub, @Advice.Argument(0) long revision)
                throws ReflectiveOperationException {
            Class<?> previous = Class.forName("io.quorlite.internal.watch.PreviousVersions");
            Method publish = hub.getClass().getMethod("publish", long.class, List.class, previous);
            long told = (long) hub.getClass().getMethod("revision").invoke(hub);
            while (told < revision) {
                told++;
                publish.invoke(hub, told, List.of(), null);
            }
            return true;
        }
    }
}
