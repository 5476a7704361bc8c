package io.quorlite.internal.watch;

import io.quorlite.internal.mvcc.Revision;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.watch.WatchMessage;
import io.quorlite.watch.WatchRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks watch messages against the true history. It covers the nine guarantees from etcd's robustness tests (filter,
 * ordered, unique, atomic, bookmarkable, reliable, resumable, isCreate, prevKv) and a tenth, protocol, for the order of
 * the messages themselves. It is stricter than etcd's checks, because it knows each watch's true start and how far the
 * watch must be complete.
 */
public final class WatchRules {
    /**
     * The messages that one watch received after its creation, including progress notifications for the whole stream.
     */
    record ReceivedMessages(WatchRequest request, long createdRevision, List<WatchMessage> messages) {
        long firstRevision() {
            return request.startRevision() == 0 ? createdRevision + 1 : request.startRevision();
        }
    }

    private final NavigableMap<Long, List<KeyEvent>> truth;
    private final long compactRevision;
    private final Set<Long> compactions;

    /**
     * Creates a checker for histories in which no transaction writes a key twice.
     *
     * @param truth all events by main revision, in sub revision order, with their previous versions
     * @param compactRevision the highest compacted revision; up to it, previous versions may be missing
     */
    public WatchRules(NavigableMap<Long, List<KeyEvent>> truth, long compactRevision) {
        this(truth, compactRevision, Set.of());
    }

    /**
     * Creates a checker for histories in which a transaction may write a key twice.
     *
     * @param compactions all revisions that were compacted to; at these, only a key's last event is guaranteed to be
     *     delivered
     */
    public WatchRules(NavigableMap<Long, List<KeyEvent>> truth, long compactRevision, Set<Long> compactions) {
        this.truth = truth;
        this.compactRevision = compactRevision;
        this.compactions = compactions;
    }

    /**
     * Returns the violations in the messages of a stream that received {@code requests} in this order.
     *
     * @param completeTo the main revision up to which watches that are still open must have received all events
     */
    public List<String> violationsOfStream(List<WatchRequest> requests, List<WatchMessage> said, long completeTo) {
        List<String> breaches = new ArrayList<>();
        Map<Long, ReceivedMessages> open = new HashMap<>();
        List<ReceivedMessages> all = new ArrayList<>();
        Set<@Nullable ReceivedMessages> ended = Collections.newSetFromMap(new IdentityHashMap<>());
        int answered = 0;
        for (WatchMessage message : said) {
            if (message instanceof WatchMessage.Rejected) {
                answered++;
            } else if (message instanceof WatchMessage.Created created) {
                ReceivedMessages heard =
                        new ReceivedMessages(requests.get(answered++), created.revision(), new ArrayList<>());
                all.add(heard);
                if (open.put(created.watchId(), heard) != null) {
                    breaches.add("protocol: id " + created.watchId() + " created twice");
                }
            } else if (idOf(message) == WatchMessage.NO_WATCH) {
                open.values().forEach(heard -> heard.messages().add(message));
            } else {
                ReceivedMessages heard = open.get(idOf(message));
                if (heard != null) {
                    heard.messages().add(message);
                } else if (!(message instanceof WatchMessage.Cancelled)) { // a compacted watch may still be cancelled
                    breaches.add("protocol: no such watch: " + message);
                }
                if (message instanceof WatchMessage.Cancelled || message instanceof WatchMessage.Compacted) {
                    ended.add(open.remove(idOf(message)));
                }
            }
        }
        if (answered != requests.size()) {
            breaches.add("protocol: " + requests.size() + " requests, " + answered + " answers");
        }
        for (ReceivedMessages heard : all) {
            breaches.addAll(violations(heard, ended.contains(heard) ? 0 : completeTo));
        }
        return breaches;
    }

    /** Returns the violations in the messages of one watch. */
    List<String> violations(ReceivedMessages heard, long completeTo) {
        List<String> breaches = new ArrayList<>();
        checkFilter(heard, breaches);
        checkOrdered(heard, breaches);
        checkUnique(heard, breaches);
        checkAtomic(heard, breaches);
        checkBookmarkable(heard, breaches);
        checkReliable(heard, completeTo, breaches);
        checkResumable(heard, breaches);
        checkIsCreate(heard, breaches);
        checkPrevKv(heard, breaches);
        checkProtocol(heard, breaches);
        return breaches.stream()
                .map(breach -> breach + " in " + heard.request())
                .toList();
    }

    private static void checkFilter(ReceivedMessages heard, List<String> breaches) {
        for (KeyEvent event : events(heard)) {
            if (!matches(heard.request(), event)) {
                breaches.add("filter: unwanted " + event);
            }
        }
    }

    private static void checkOrdered(ReceivedMessages heard, List<String> breaches) {
        @Nullable KeyEvent last = null;
        for (KeyEvent event : events(heard)) {
            if (last != null && packed(event) < packed(last)) {
                breaches.add("ordered: " + event + " after " + last);
            }
            last = event;
        }
    }

    private static void checkUnique(ReceivedMessages heard, List<String> breaches) {
        Set<List<Object>> seen = new HashSet<>();
        for (KeyEvent event : events(heard)) {
            if (!seen.add(List.of(revision(event), event.sub()))) {
                breaches.add("unique: twice " + event);
            }
        }
    }

    private static void checkAtomic(ReceivedMessages heard, List<String> breaches) {
        long last = -1;
        for (WatchMessage message : heard.messages()) {
            if (message instanceof WatchMessage.Events events) {
                if (revision(first(events)) == last) {
                    breaches.add("atomic: revision " + last + " split");
                }
                last = revision(last(events));
            }
        }
    }

    private static void checkBookmarkable(ReceivedMessages heard, List<String> breaches) {
        long progress = -1;
        long event = -1;
        for (WatchMessage message : heard.messages()) {
            if (message instanceof WatchMessage.Events events) {
                if (revision(first(events)) <= progress) {
                    breaches.add("bookmarkable: revision " + revision(first(events)) + " after progress " + progress);
                }
                event = revision(last(events));
            } else if (message instanceof WatchMessage.Progress made) {
                if (made.revision() < progress || made.revision() < event) {
                    breaches.add("bookmarkable: progress " + made.revision() + " after progress " + progress
                            + " and event " + event);
                }
                progress = made.revision();
            }
        }
    }

    private void checkReliable(ReceivedMessages heard, long completeTo, List<String> breaches) {
        long last = Math.max(completeTo, lastRevision(heard));
        List<KeyEvent> wanted = wanted(heard, heard.firstRevision(), last);
        List<KeyEvent> got = events(heard).stream()
                .filter(event -> !mayBeGone(event))
                .map(event -> new KeyEvent(event.kv(), event.sub(), null))
                .toList();
        if (!wanted.equals(got)) {
            breaches.add(
                    "reliable: from " + heard.firstRevision() + " to " + last + " wanted " + wanted + " got " + got);
        }
    }

    private void checkResumable(ReceivedMessages heard, List<String> breaches) {
        List<KeyEvent> got =
                events(heard).stream().filter(event -> !mayBeGone(event)).toList();
        List<KeyEvent> wanted = wanted(heard, heard.firstRevision(), Long.MAX_VALUE);
        if (got.isEmpty()) {
            return;
        }
        if (wanted.isEmpty() || packed(wanted.get(0)) != packed(got.get(0))) {
            breaches.add("resumable: begins with " + got.get(0) + " instead of " + wanted);
        }
    }

    private void checkIsCreate(ReceivedMessages heard, List<String> breaches) {
        for (KeyEvent event : events(heard)) {
            boolean create = !event.isDelete()
                    && event.kv().createRevision() == event.kv().modRevision();
            KeyEvent truly = trueEvent(event);
            if (truly != null && create != (truly.prevKv() == null) && eventsOfKeyWith(event) == 1) {
                breaches.add("isCreate: " + event);
            }
        }
    }

    private void checkPrevKv(ReceivedMessages heard, List<String> breaches) {
        for (KeyEvent event : events(heard)) {
            KeyEvent truly = trueEvent(event);
            boolean mayBeMissing = !heard.request().prevKv() || revision(event) <= compactRevision;
            KeyValue shown = event.prevKv();
            if (truly != null && !Objects.equals(shown, truly.prevKv()) && !(shown == null && mayBeMissing)) {
                breaches.add("prevKv: " + event + " instead of " + truly.prevKv());
            }
        }
    }

    private void checkProtocol(ReceivedMessages heard, List<String> breaches) {
        long known = heard.firstRevision() - 1;
        for (WatchMessage message : heard.messages()) {
            if (message instanceof WatchMessage.Events events) {
                known = Math.max(known, revision(last(events)));
                if (events.revision() < revision(last(events))
                        || events.prevKv() != heard.request().prevKv()) {
                    breaches.add("protocol: header of " + events);
                }
            } else if (message instanceof WatchMessage.Progress progress) {
                if (progress.revision() < heard.request().startRevision()) {
                    breaches.add("protocol: progress before the start: " + progress);
                }
                known = Math.max(known, progress.revision());
            } else if (message instanceof WatchMessage.Compacted compacted
                    && (known + 1 >= compacted.compactRevision() || compacted.compactRevision() > compactRevision)) {
                breaches.add("protocol: needs " + (known + 1) + " but " + compacted);
            }
        }
    }

    private List<KeyEvent> wanted(ReceivedMessages heard, long from, long to) {
        List<KeyEvent> wanted = new ArrayList<>();
        if (from <= to) {
            for (List<KeyEvent> events : truth.subMap(from, true, to, true).values()) {
                for (KeyEvent event : events) {
                    if (matches(heard.request(), event) && !mayBeGone(event)) {
                        wanted.add(new KeyEvent(event.kv(), event.sub(), null));
                    }
                }
            }
        }
        return wanted;
    }

    private @Nullable KeyEvent trueEvent(KeyEvent event) {
        return truth.getOrDefault(revision(event), List.of()).stream()
                .filter(candidate -> candidate.sub() == event.sub()
                        && candidate.kv().key().equals(event.kv().key()))
                .findFirst()
                .orElse(null);
    }

    private boolean mayBeGone(KeyEvent event) {
        return compactions.contains(revision(event))
                && truth.getOrDefault(revision(event), List.of()).stream()
                        .anyMatch(later -> later.sub() > event.sub()
                                && later.kv().key().equals(event.kv().key()));
    }

    /** Returns how often the event's transaction wrote the event's key. */
    private long eventsOfKeyWith(KeyEvent event) {
        return truth.getOrDefault(revision(event), List.of()).stream()
                .filter(each -> each.kv().key().equals(event.kv().key()))
                .count();
    }

    private static boolean matches(WatchRequest request, KeyEvent event) {
        return request.keys().contains(event.kv().key()) && !(event.isDelete() ? request.noDelete() : request.noPut());
    }

    private static List<KeyEvent> events(ReceivedMessages heard) {
        List<KeyEvent> events = new ArrayList<>();
        for (WatchMessage message : heard.messages()) {
            if (message instanceof WatchMessage.Events said) {
                said.events().forEach(event -> events.add(event.event()));
            }
        }
        return events;
    }

    private static long lastRevision(ReceivedMessages heard) {
        long last = 0;
        for (WatchMessage message : heard.messages()) {
            if (message instanceof WatchMessage.Events events) {
                last = Math.max(last, revision(last(events)));
            } else if (message instanceof WatchMessage.Progress progress) {
                last = Math.max(last, progress.revision());
            }
        }
        return last;
    }

    private static long idOf(WatchMessage message) {
        if (message instanceof WatchMessage.Events events) {
            return events.watchId();
        } else if (message instanceof WatchMessage.Progress progress) {
            return progress.watchId();
        } else if (message instanceof WatchMessage.Cancelled cancelled) {
            return cancelled.watchId();
        } else if (message instanceof WatchMessage.Compacted compacted) {
            return compacted.watchId();
        }
        throw new AssertionError(message);
    }

    private static KeyEvent first(WatchMessage.Events events) {
        return events.events().get(0).event();
    }

    private static KeyEvent last(WatchMessage.Events events) {
        return events.events().get(events.events().size() - 1).event();
    }

    private static long revision(KeyEvent event) {
        return event.kv().modRevision();
    }

    private static long packed(KeyEvent event) {
        return Revision.pack(revision(event), event.sub());
    }
}
