package io.quorlite.etcd.internal.usage;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.server.internal.flow.ClientName;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * One member's client traffic of the last ten seconds, by user, address, directory, SQL database and written key.
 * Thread-safe.
 *
 * <p>The counters use lock striping. A thread takes the next stripe if its own stripe is locked, so it practically
 * never waits. {@link #tick} moves the stripes' counts into intervals of two seconds.
 */
public final class UsageCounters {
    /** The maximum length in bytes of a counted name, such as a user name or a key. Longer names are truncated. */
    public static final int NAME_BYTES_MAX = UsageTable.NAME_BYTES_MAX;

    static final int USERS_MAX = 128;
    static final int ADDRESSES_MAX = 256;
    static final int DIRECTORIES_MAX = 512;
    static final int DATABASES_MAX = 64;
    static final int KEYS_MAX = 256;

    private static final int STRIPES = Runtime.getRuntime().availableProcessors() <= 2 ? 4 : 8;
    private static final int INTERVALS = 6;

    private final LongSupplier nanoClock;
    private final Tables[] stripes;
    private final Deque<Tables> intervals = new ArrayDeque<>(); // oldest first; guarded by this

    /**
     * Rates per second. The rows of a map can add up to less than {@code total}, because a full table drops its least
     * busy names.
     *
     * @param directories the traffic by directory; that of an evicted directory appears under one of its ancestors
     * @param writtenKeys the puts of each key, as {@link Traffic#requests}, and the bytes of their values
     */
    public record Rates(
            double seconds,
            Traffic total,
            Map<Bytes, Traffic> users,
            Map<Bytes, Traffic> addresses,
            Map<Bytes, Traffic> directories,
            Map<Bytes, Traffic> databases,
            Map<Bytes, Traffic> writtenKeys) {}

    /** The traffic counters of one lock stripe or of one two-second interval. */
    static final class Tables {
        private final ReentrantLock lock = new ReentrantLock();
        private final long begunNanos;
        private final UsageTable users = new UsageTable(USERS_MAX);
        private final UsageTable addresses = new UsageTable(ADDRESSES_MAX);
        private final UsageTable directories = new UsageTable(
                DIRECTORIES_MAX, new UsageTable(DIRECTORIES_MAX / 4, new UsageTable(DIRECTORIES_MAX / 8), 1), 2);
        private final UsageTable databases = new UsageTable(DATABASES_MAX);
        private final UsageTable keys = new UsageTable(KEYS_MAX);
        private long requests;
        private long received;
        private long sent;
        private long events;

        private Tables(long begunNanos) {
            this.begunNanos = begunNanos;
        }

        void addClient(ClientName client, long requests, long received, long sent, long events) {
            users.add(client.user(), client.user().length, requests, received, sent, events);
            addresses.add(client.address(), client.address().length, requests, received, sent, events);
            this.requests += requests;
            this.received += received;
            this.sent += sent;
            this.events += events;
        }

        /** Counts a request in the deepest directory that contains all of {@code range}. */
        void addRange(KeyRange range, long requests, long received, long sent) {
            byte[] from = range.from().unsafeArray();
            directories.add(from, directoryLength(from, commonLength(range)), requests, received, sent, 0);
        }

        void addEvent(Bytes key, long sent) {
            directories.add(key.unsafeArray(), directoryLength(key.unsafeArray(), key.length()), 0, 0, sent, 1);
        }

        void addPut(Bytes key, long valueBytes) {
            keys.add(key.unsafeArray(), key.length(), 1, valueBytes, 0, 0);
        }

        void addSql(byte[] database, long received, long sent) {
            databases.add(database, database.length, 1, received, sent, 0);
        }

        void unlock() {
            lock.unlock();
        }

        private void moveTo(Tables target) {
            users.moveTo(target.users);
            addresses.moveTo(target.addresses);
            directories.moveTo(target.directories);
            databases.moveTo(target.databases);
            keys.moveTo(target.keys);
            target.requests += requests;
            target.received += received;
            target.sent += sent;
            target.events += events;
            requests = received = sent = events = 0;
        }
    }

    UsageCounters(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.stripes = Stream.generate(() -> new Tables(0)).limit(STRIPES).toArray(Tables[]::new);
        intervals.add(new Tables(nanoClock.getAsLong()));
    }

    /** Locks one of the striped sets of counters, and returns that set. The caller must call {@link Tables#unlock}. */
    @SuppressWarnings({"deprecation", "LockNotBeforeTry"}) // Thread.threadId needs Java 19
    Tables lock() {
        int own = (int) Thread.currentThread().getId();
        for (int i = 0; i < STRIPES; i++) {
            Tables stripe = stripes[(own + i) & (STRIPES - 1)];
            if (stripe.lock.tryLock()) {
                return stripe;
            }
        }
        Tables stripe = stripes[own & (STRIPES - 1)];
        stripe.lock.lock();
        return stripe;
    }

    /** Returns the length of a prefix that all keys of a range have in common. */
    private static int commonLength(KeyRange range) {
        Bytes from = range.from();
        Bytes to = range.to();
        if (range.single() || to == null) {
            return range.single() ? from.length() : 0;
        }
        int same = Arrays.mismatch(from.unsafeArray(), to.unsafeArray());
        if (same < 0 || same == from.length()) {
            return from.length();
        }
        // The end of a prefix's range is that prefix with its last byte incremented.
        return same == to.length() - 1 && to.at(same) == from.at(same) + 1 ? same + 1 : same;
    }

    /**
     * Returns the length of a key's directory: the prefix up to and including the last slash in the first
     * {@code length} bytes. Returns 0 if those bytes have no slash.
     */
    public static int directoryLength(byte[] key, int length) {
        int end = Math.min(length, NAME_BYTES_MAX);
        while (end > 0 && key[end - 1] != '/') {
            end--;
        }
        return end;
    }

    /** Begins the next interval, and drops the oldest. Must be called every two seconds, and not on an event loop. */
    public synchronized void tick() {
        drainStripes();
        intervals.addLast(new Tables(nanoClock.getAsLong()));
        if (intervals.size() > INTERVALS) {
            intervals.removeFirst();
        }
    }

    private void drainStripes() {
        for (Tables stripe : stripes) {
            stripe.lock.lock();
            try {
                stripe.moveTo(intervals.getLast());
            } finally {
                stripe.lock.unlock();
            }
        }
    }

    /** Returns the mean rates of the last 10 to 12 seconds, or since the start if that is more recent. */
    public synchronized Rates rates() {
        drainStripes();
        double seconds = Math.max(1, (nanoClock.getAsLong() - intervals.getFirst().begunNanos) / 1e9);
        Traffic total = intervals.stream()
                .map(one -> new Traffic(one.requests, one.received, one.sent, one.events))
                .reduce(Traffic.NONE, Traffic::plus);
        return new Rates(
                seconds,
                total.dividedBy(seconds),
                rates(one -> one.users, seconds),
                rates(one -> one.addresses, seconds),
                rates(one -> one.directories, seconds),
                rates(one -> one.databases, seconds),
                rates(one -> one.keys, seconds));
    }

    private Map<Bytes, Traffic> rates(Function<Tables, UsageTable> table, double seconds) {
        Map<Bytes, Traffic> sums = new HashMap<>();
        for (Tables interval : intervals) {
            table.apply(interval).toMap().forEach((name, traffic) -> sums.merge(name, traffic, Traffic::plus));
        }
        sums.replaceAll((name, traffic) -> traffic.dividedBy(seconds));
        return sums;
    }
}
