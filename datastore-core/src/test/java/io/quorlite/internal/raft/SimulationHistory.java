package io.quorlite.internal.raft;

import io.quorlite.datastore.internal.replication.CommittedEntry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Records the history of a simulation run and the safety violations found in it. Thread-safe. */
final class SimulationHistory {
    /** The outcome that was reported to the proposer. */
    enum Outcome {
        NOTHING,
        ACKNOWLEDGED,
        REFUSED,
        UNKNOWN
    }

    private record At(long term, String text) {}

    private final Map<Long, At> committed = new ConcurrentHashMap<>();
    private final Map<Long, Long> leaders = new ConcurrentHashMap<>();
    private final Map<String, AtomicReference<Outcome>> proposals = new ConcurrentHashMap<>();
    private final AtomicLong acknowledgedIndex = new AtomicLong();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    static String text(CommittedEntry entry) {
        return new String(entry.data(), StandardCharsets.UTF_8);
    }

    void violation(String what) {
        violations.add(what);
    }

    List<String> violations() {
        return violations;
    }

    void applied(long member, CommittedEntry entry) {
        At now = new At(entry.term(), text(entry));
        At before = committed.putIfAbsent(entry.index(), now);
        if (before != null && !before.equals(now)) {
            violation("log matching: at " + entry.index() + " n" + member + " applied " + now + ", another " + before);
        }
    }

    void leads(long member, long term) {
        Long before = leaders.putIfAbsent(term, member);
        if (before != null && before != member) {
            violation("election safety: n" + before + " and n" + member + " lead in term " + term);
        }
    }

    AtomicReference<Outcome> proposed(String text) {
        AtomicReference<Outcome> told = new AtomicReference<>(Outcome.NOTHING);
        proposals.put(text, told);
        return told;
    }

    /** Records that the proposer saw its entry applied at {@code index}. */
    void acknowledged(String text, long index) {
        AtomicReference<Outcome> told = proposals.get(text);
        if (told != null && told.getAndSet(Outcome.ACKNOWLEDGED) == Outcome.REFUSED) {
            violation("refused and done: " + text);
        }
        acknowledgedIndex.accumulateAndGet(index, Math::max);
    }

    long acknowledgedIndex() {
        return acknowledgedIndex.get();
    }

    long acknowledgedCount() {
        return proposals.values().stream()
                .filter(told -> told.get() == Outcome.ACKNOWLEDGED)
                .count();
    }

    int terms() {
        return leaders.size();
    }

    /** Checks a member's final entries for order, log matching and exactly-once application. */
    void check(long member, List<CommittedEntry> entries) {
        Map<String, Integer> times = new HashMap<>();
        List<Long> gaps = new ArrayList<>();
        long last = 0;
        for (CommittedEntry entry : entries) {
            times.merge(text(entry), 1, Integer::sum);
            if (entry.index() <= last) {
                gaps.add(entry.index());
            }
            last = entry.index();
            applied(member, entry);
        }
        if (!gaps.isEmpty()) {
            violation("n" + member + " applied out of order: " + gaps);
        }
        proposals.forEach((text, told) -> {
            int found = times.getOrDefault(text, 0);
            boolean wrong = switch (Objects.requireNonNull(told.get())) {
                case ACKNOWLEDGED -> found != 1;
                case REFUSED -> found != 0;
                case UNKNOWN, NOTHING -> found > 1;
            };
            if (wrong) {
                violation("exactly once: " + text + " was " + told.get() + " and is " + found + " times at n" + member);
            }
        });
    }
}
