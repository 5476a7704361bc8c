package io.quorlite.faults.simulation;

import io.quorlite.faults.history.CallOutcome;
import io.quorlite.faults.history.Failure;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.HistoryLine.Completed;
import io.quorlite.faults.history.HistoryLine.WatchHeard;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.RecordedRequest;
import io.quorlite.faults.history.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A mutable copy of a valid history, into which a test injects one error at a place that a seed selects. Not
 * thread-safe.
 */
public final class HistoryMutation {
    private final Random random;
    private final List<HistoryLine> lines;

    public HistoryMutation(List<HistoryLine> good, long seed) {
        this.random = new Random(seed);
        this.lines = new ArrayList<>(good);
    }

    /**
     * Injects an error into {@code wanted} valid histories, and passes each to {@code then} with its seed.
     *
     * @throws AssertionError if too few histories have a suitable place for the error
     */
    public static void each(
            int wanted,
            int calls,
            double unknownShare,
            Consumer<HistoryMutation> harm,
            BiConsumer<Integer, History> then) {
        int done = 0;
        for (int seed = 0; done < wanted; seed++) {
            if (seed > wanted * 6) {
                throw new AssertionError("only " + done + " of " + seed + " histories could be harmed");
            }
            HistoryMutation harmed = new HistoryMutation(SimulatedRun.lines(seed, calls, unknownShare), seed);
            try {
                harm.accept(harmed);
            } catch (NoSuitablePlace e) {
                continue;
            }
            done++;
            then.accept(seed, harmed.history());
        }
    }

    private static final class NoSuitablePlace extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    public History history() {
        return History.of(lines);
    }

    /** Returns a random matching operation, or null if there is none. */
    public @Nullable Operation pick(Predicate<Operation> fits) {
        return any(history().operations().stream().filter(fits).toList());
    }

    public <T> @Nullable T any(List<T> all) {
        return all.isEmpty() ? null : all.get(random.nextInt(all.size()));
    }

    /** Returns the indexes of the matching watch messages that contain events. */
    public List<Integer> deliveryLines(Predicate<WatchHeard> fits) {
        List<Integer> found = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i) instanceof WatchHeard heard
                    && heard.kind() == WatchHeard.Kind.EVENTS
                    && fits.test(heard)) {
                found.add(i);
            }
        }
        return found;
    }

    public WatchHeard heard(int line) {
        return (WatchHeard) lines.get(line);
    }

    public HistoryLine line(int index) {
        return lines.get(index);
    }

    public void set(int index, HistoryLine line) {
        lines.set(index, line);
    }

    /** Replaces the events of a line, or removes the line if {@code events} is empty. */
    public void setEvents(int index, List<RecordedEvent> events) {
        WatchHeard old = heard(index);
        if (events.isEmpty()) {
            lines.remove(index);
        } else {
            lines.set(index, withEvents(old, events));
        }
    }

    public static WatchHeard withEvents(WatchHeard old, List<RecordedEvent> events) {
        return new WatchHeard(
                old.nanos(), old.watch(), old.kind(), old.revision(), old.compactRevision(), old.fragment(), events);
    }

    /** Applies {@code change} to every event of every watch. A null result removes the event. */
    public void changeEvents(Function<RecordedEvent, @Nullable RecordedEvent> change) {
        for (int i = lines.size() - 1; i >= 0; i--) {
            if (lines.get(i) instanceof WatchHeard heard && !heard.events().isEmpty()) {
                List<RecordedEvent> changed = heard.events().stream()
                        .<RecordedEvent>mapMulti((event, out) -> {
                            RecordedEvent now = change.apply(event);
                            if (now != null) {
                                out.accept(now);
                            }
                        })
                        .toList();
                if (!changed.equals(heard.events())) {
                    setEvents(i, changed);
                }
            }
        }
    }

    /** Inserts {@code line} before the line at {@code index}. The caller must give it a fitting timestamp. */
    public void insert(int index, HistoryLine line) {
        lines.add(index, line);
    }

    /** Moves a watch message to an earlier line. */
    public void moveBefore(int index, int earlier) {
        WatchHeard old = (WatchHeard) lines.remove(index);
        lines.add(
                earlier,
                new WatchHeard(
                        lines.get(earlier).nanos(),
                        old.watch(),
                        old.kind(),
                        old.revision(),
                        old.compactRevision(),
                        old.fragment(),
                        old.events()));
    }

    public void answer(Operation operation, Response response) {
        lines.set(
                operation.returnIndex(),
                new Completed(operation.returnNanos(), operation.process(), CallOutcome.OK, response, null));
    }

    /** Turns a successful operation into a failed one. */
    public void fail(Operation operation, Failure failure) {
        lines.set(
                operation.returnIndex(),
                new Completed(operation.returnNanos(), operation.process(), CallOutcome.FAIL, null, failure));
    }

    /** Appends an instantaneous call by a new process. */
    public void append(RecordedRequest request, @Nullable Response response, @Nullable Failure failure) {
        insertCall(lines.size(), request, response, failure);
    }

    /** Inserts an instantaneous call by a new process before the line at {@code index}. */
    public void insertCall(int index, RecordedRequest request, @Nullable Response response, @Nullable Failure failure) {
        int process = 1_000_000 + lines.size();
        long nanos = index < lines.size()
                ? lines.get(index).nanos()
                : lines.get(lines.size() - 1).nanos();
        CallOutcome outcome = response == null ? CallOutcome.FAIL : CallOutcome.OK;
        lines.add(index, new HistoryLine.Invoked(nanos, process, "n1", request));
        lines.add(index + 1, new Completed(nanos, process, outcome, response, failure));
    }

    /** Returns the highest revision that any watch received. */
    public long lastRevision() {
        return lines.stream()
                .filter(WatchHeard.class::isInstance)
                .flatMap(line -> ((WatchHeard) line).events().stream())
                .mapToLong(RecordedEvent::revision)
                .max()
                .orElse(1);
    }

    /** Returns the index of the last phase line, which ends the load. */
    public int settledLine() {
        for (int i = lines.size() - 1; i >= 0; i--) {
            if (lines.get(i) instanceof HistoryLine.Phase) {
                return i;
            }
        }
        throw new IllegalStateException("never settled");
    }

    /** Returns {@code found}. If it is null, {@link #each} skips this history and tries the next seed. */
    public static <T> T needed(@Nullable T found) {
        if (found == null) {
            throw new NoSuitablePlace();
        }
        return found;
    }
}
