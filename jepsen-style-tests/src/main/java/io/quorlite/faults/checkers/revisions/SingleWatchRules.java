package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.history.HistoryLine.WatchHeard.Kind;
import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.Watch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Checks the messages that one watch received against etcd's watch guarantees, such as order, atomicity and
 * completeness. Single use; not thread-safe.
 */
final class SingleWatchRules {
    private final Watch watch;
    private final RevisionLog log;
    private final CompactionBounds compactions;
    private final Findings findings;
    /** The watch's start revision, or 0 if it is unknown. */
    private final long first;

    SingleWatchRules(Watch watch, RevisionLog log, CompactionBounds compactions, Findings findings) {
        this.watch = watch;
        this.log = log;
        this.compactions = compactions;
        this.findings = findings;
        this.first = firstRevision(watch);
    }

    /**
     * Checks the watch against every guarantee, and adds a finding for each violation.
     *
     * @param completeTo the revision up to which the watch must have delivered all events; 0 to check only up to the
     *     last revision that it reported
     */
    void check(long completeTo) {
        checkProtocol();
        checkFilter();
        checkOrdered();
        checkUnique();
        checkAtomic();
        checkBookmarkable();
        checkReliable(completeTo);
        for (Watch.Message message : watch.messages()) {
            for (RecordedEvent event : message.events()) {
                if (log.knows(event.revision()) && event.revision() > RevisionLog.FIRST) {
                    checkIsCreate(event);
                    checkPrevKv(event, message.index());
                }
            }
        }
    }

    private void checkProtocol() {
        boolean created = false;
        boolean ended = false;
        long reported = first - 1;
        for (Watch.Message message : watch.messages()) {
            boolean refused = message.heard().isEnd() && !created;
            if (ended || (created == message.is(Kind.CREATED) && !refused)) {
                reportViolation(
                        "protocol",
                        message.heard().kind() + " message "
                                + (ended
                                        ? "after the watch ended"
                                        : created
                                                ? "after the watch was already created"
                                                : "before the watch was created"));
            }
            created |= message.is(Kind.CREATED);
            ended |= message.heard().isEnd();
            if (message.is(Kind.EVENTS)) {
                reported = Math.max(reported, message.lastRevision());
                if (message.heard().revision() < message.lastRevision()) {
                    reportViolation(
                            "protocol",
                            "header revision " + message.heard().revision() + " is below the last event's revision "
                                    + message.lastRevision());
                }
            } else if (message.is(Kind.PROGRESS)) {
                reported = Math.max(reported, message.heard().revision());
            } else if (message.is(Kind.COMPACTED)) {
                checkCompacted(message, reported);
            }
        }
    }

    private void checkCompacted(Watch.Message message, long reported) {
        long compacted = message.heard().compactRevision();
        if (reported + 1 >= compacted || compacted > compactions.upperBound(message.index())) {
            reportViolation(
                    "protocol",
                    "the watch needs revision " + (reported + 1)
                            + " next, but was wrongly canceled because of a compaction at revision " + compacted);
        }
    }

    private void checkFilter() {
        for (RecordedEvent event : watch.events()) {
            if (!watch.spec().wants(event)) {
                reportViolation("filter", "event outside the watch's range or filters: " + event);
            }
        }
    }

    private void checkOrdered() {
        long last = 0;
        for (RecordedEvent event : watch.events()) {
            if (event.revision() < last) {
                reportViolation("ordered", event + " after revision " + last);
            }
            last = event.revision();
        }
    }

    private void checkUnique() {
        SortedSet<String> seen = new TreeSet<>();
        for (RecordedEvent event : watch.events()) {
            if (!seen.add(event.revision() + " " + event.key())) {
                reportViolation("unique", "event delivered twice: " + event);
            }
        }
    }

    private void checkAtomic() {
        long last = 0;
        boolean more = false;
        for (Watch.Message message : watch.messages()) {
            if (message.is(Kind.EVENTS)) {
                if (message.firstRevision() == last && !more) {
                    reportViolation("atomic", "revision " + last + " is split over two messages");
                }
                if (message.heard().fragment() && !watch.spec().fragment()) {
                    reportViolation("atomic", "received a fragment, but the watch did not request fragmentation");
                }
                last = message.lastRevision();
                more = message.heard().fragment();
            }
        }
    }

    private void checkBookmarkable() {
        long progress = 0;
        long event = 0;
        for (Watch.Message message : watch.messages()) {
            if (message.is(Kind.EVENTS)) {
                if (message.firstRevision() <= progress) {
                    reportViolation(
                            "bookmarkable",
                            "event at revision " + message.firstRevision()
                                    + " after a progress notification for revision " + progress);
                }
                event = message.lastRevision();
            } else if (message.is(Kind.PROGRESS)) {
                long notified = message.heard().revision();
                if (notified < progress || notified < event) {
                    reportViolation(
                            "bookmarkable",
                            "progress notification for revision " + notified + " after one for revision " + progress
                                    + " and an event at revision " + event);
                }
                progress = notified;
            }
        }
    }

    /**
     * Checks etcd's "reliable" and "resumable" watch guarantees. The watch must have delivered exactly the store's
     * events that match its key range and filters, from its start revision to its last reported revision, or to
     * {@code completeTo} if that is higher.
     */
    private void checkReliable(long completeTo) {
        long last = Math.max(completeTo, lastReportedRevision());
        if (first == 0 || last < first) {
            return;
        }
        if (last > log.knownTo()) {
            findings.undecided(watch + " reported up to revision " + last
                    + ", but the watches on all keys cover only up to revision " + log.knownTo());
            last = log.knownTo();
        }
        List<RecordedEvent> wanted = new ArrayList<>();
        for (long revision = Math.max(first, RevisionLog.FIRST); revision <= last; revision++) {
            log.events(revision).stream().filter(watch.spec()::wants).forEach(wanted::add);
        }
        long until = last;
        List<RecordedEvent> reported = watch.events().stream()
                .map(RecordedEvent::withoutPrevKv)
                .filter(event -> event.revision() <= until)
                .toList();
        if (!reported.isEmpty() && (wanted.isEmpty() || !reported.get(0).equals(wanted.get(0)))) {
            reportViolation(
                    "resumable",
                    "begins with " + reported.get(0) + " instead of " + (wanted.isEmpty() ? "nothing" : wanted.get(0)));
        }
        if (!reported.equals(wanted)) {
            reportViolation("reliable", firstDifference(wanted, reported) + "; revisions " + first + " to " + last);
        }
    }

    private static String firstDifference(List<RecordedEvent> wanted, List<RecordedEvent> reported) {
        int at = 0;
        while (at < wanted.size() && at < reported.size() && wanted.get(at).equals(reported.get(at))) {
            at++;
        }
        return "event " + (at + 1) + " is " + (at < reported.size() ? reported.get(at) : "missing") + " instead of "
                + (at < wanted.size() ? wanted.get(at) : "nothing");
    }

    private void checkIsCreate(RecordedEvent event) {
        boolean created = !event.isDelete() && event.kv().createRevision() == event.revision();
        boolean absent = log.state(event.revision() - 1).get(event.key()) == null;
        if (!event.isDelete() && created != absent) {
            reportViolation(
                    "isCreate",
                    event
                            + (absent
                                    ? " is marked as an update, but the key did not exist"
                                    : " is marked as a create, but the key already existed"));
        }
    }

    private void checkPrevKv(RecordedEvent event, int line) {
        RecordedKeyValue expected =
                watch.spec().prevKv() ? log.state(event.revision() - 1).get(event.key()) : null;
        boolean mayBeGone = event.prevKv() == null && event.revision() <= compactions.upperBound(line);
        if (!Objects.equals(event.prevKv(), expected) && !mayBeGone) {
            reportViolation("prevKv", event + " should have the previous value " + expected);
        }
    }

    private long lastReportedRevision() {
        long last = 0;
        for (Watch.Message message : watch.messages()) {
            if (message.is(Kind.EVENTS)) {
                last = Math.max(last, message.lastRevision());
            } else if (message.is(Kind.PROGRESS)) {
                last = Math.max(last, message.heard().revision());
            }
        }
        return last;
    }

    private static long firstRevision(Watch watch) {
        if (watch.spec().startRevision() > 0) {
            return watch.spec().startRevision();
        }
        return watch.messages().stream()
                .filter(message -> message.is(Kind.CREATED))
                .mapToLong(message -> message.heard().revision() + 1)
                .findFirst()
                .orElse(0);
    }

    private void reportViolation(String rule, String how) {
        findings.add(rule + ": " + how + ": " + watch);
    }
}
