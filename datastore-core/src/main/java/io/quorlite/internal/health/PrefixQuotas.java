package io.quorlite.internal.health;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.auth.RequestAuthorizer;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.health.QuotaAccount.Growth;
import io.quorlite.internal.kv.proposal.CommandCost;
import io.quorlite.internal.kv.state.StoreState;
import io.quorlite.internal.kvstore.index.PrefixTable;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.internal.memory.HeapLimits;
import io.quorlite.internal.support.Futures;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.system.PrefixQuota;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.system.SystemRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Enforces the {@link PrefixQuota}s on the member that receives a write, before the write is proposed. A write first
 * waits until the limit on writes per second admits it. It is then checked against the prefix's used space, which is
 * taken from the key index plus this member's writes in flight. Frequent errors are delayed, because kube-apiserver's
 * clients do not back off. Thread-safe; does not block.
 */
public final class PrefixQuotas {
    /** A caller with all permissions whose writes no prefix quota limits. It is recognized by identity. */
    public static final Caller EXEMPT = new Caller.Host();

    /** The longest that a write waits for the write rate. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /**
     * The estimated heap bytes that a write occupies while it waits for a quota, excluding its keys and values. Most of
     * these bytes belong to the client's pending call.
     */
    private static final int WAITING_OVERHEAD_BYTES = 2_048;

    /**
     * Limits all writes that are waiting for a quota to 1/16 of the usable heap. A further write may wait only while
     * its own quota's waiting writes take less than a quarter of that limit.
     */
    private static final int WAITING_HEAP_DIVISOR = 16;

    private static final int WAITING_QUOTA_DIVISOR = 4;

    private static final Logger log = Loggers.getLogger(PrefixQuotas.class);

    private final String name;
    private final StoreState state;
    private final int requestBytesMax;
    private final long waitingBytesMax;
    private final ScheduledExecutorService timer;
    private final LongSupplier nanoClock;
    private final Object reloading = new Object();
    private List<SystemRecord> loaded = List.of(); // guarded by reloading
    private volatile @Nullable PrefixTable<QuotaAccount> accounts; // null if there is no quota
    private final Set<CompletableFuture<?>> waiting = new HashSet<>(); // guarded by this
    private long waitingBytes; // guarded by this
    private boolean stopped; // guarded by this

    PrefixQuotas(
            String name,
            StoreState state,
            int requestBytesMax,
            HeapLimits heap,
            ScheduledExecutorService timer,
            LongSupplier nanoClock) {
        this.name = name;
        this.state = state;
        this.requestBytesMax = requestBytesMax;
        this.waitingBytesMax = heap.usableBytes() / WAITING_HEAP_DIVISOR;
        this.timer = timer;
        this.nanoClock = nanoClock;
    }

    /** Reads the quotas from the system records. Call it at startup and after those records have changed. */
    void reload() {
        synchronized (reloading) {
            List<SystemRecord> records = state.records().list(PrefixQuota.RECORDS);
            if (records.equals(loaded)) {
                return;
            }
            loaded = records;
            Map<Bytes, QuotaAccount> kept = new HashMap<>();
            PrefixTable<QuotaAccount> before = accounts;
            for (PrefixQuota quota : PrefixQuota.in(records)) {
                QuotaAccount account = before == null ? null : before.get(quota.prefix());
                if (account == null) {
                    account = new QuotaAccount(quota, nanoClock.getAsLong());
                }
                synchronized (this) {
                    account.change(quota);
                }
                kept.put(quota.prefix(), account);
            }
            state.track(List.copyOf(kept.keySet()));
            accounts = kept.isEmpty()
                    ? null
                    : new PrefixTable<>(kept.keySet(), prefix -> Objects.requireNonNull(kept.get(prefix)));
        }
    }

    /** Returns the space that the keys with {@code prefix} take on this member. */
    public SpaceUsage usage(Bytes prefix) {
        return state.trackedSpace(prefix);
    }

    /**
     * Calls {@code proposal} if the quotas admit {@code txn}: immediately, or on the timer thread after a wait for the
     * write rate.
     *
     * @return the result of {@code proposal}, or a failure for which {@link DatastoreException#isPrefixQuota} is true
     */
    @SuppressWarnings("ReferenceEquality") // equals() cannot distinguish EXEMPT from Caller.HOST
    public <T> CompletableFuture<T> admit(Txn txn, Caller caller, Supplier<CompletableFuture<T>> proposal) {
        PrefixTable<QuotaAccount> table = accounts;
        if (table == null || caller == EXEMPT) {
            return proposal.get();
        }
        boolean update = WriteClass.isGuardedUpdate(txn);
        Map<QuotaAccount, Growth> demand = QuotaDemand.of(txn, table, put -> growthOf(put, update));
        if (demand.isEmpty() || !isPermitted(txn, caller)) {
            return proposal.get();
        }
        LimitedWrite<T> write = new LimitedWrite<>(txn, demand, proposal);
        write.start();
        return write.result;
    }

    private Growth growthOf(Op.Put put, boolean update) {
        if (update && !put.ignoreValue()) { // do not look up an updated key: this member may not have it yet
            return new Growth(SpaceUsage.bytesOf(put.key().length(), put.value().length()), 0);
        }
        SpaceUsage stored = state.space(KeyRange.single(put.key()));
        int valueLength = put.ignoreValue()
                ? (int) Math.min(
                        requestBytesMax,
                        stored.bytes()) // ignoreValue reuses the stored value, which is at most this long
                : put.value().length();
        return new Growth(SpaceUsage.bytesOf(put.key().length(), valueLength), update ? 0 : 1 - stored.keys());
    }

    /**
     * Returns whether the caller has the permissions for {@code txn}. If not, applying the write denies it, and it must
     * neither use up another tenant's write rate nor reveal that tenant's usage.
     */
    private boolean isPermitted(Txn txn, Caller caller) {
        try {
            RequestAuthorizer.require(state.auth().rights(caller), txn, state.leases());
            return true;
        } catch (AuthException denied) {
            return false;
        }
    }

    /**
     * Counts writes that other members proposed against the writes-per-second limits of their prefix quotas. Called on
     * the apply thread.
     */
    public void appliedForeign(List<Command> writes) {
        PrefixTable<QuotaAccount> table = accounts;
        if (table == null) {
            return;
        }
        for (Command command : writes) {
            Command unwrapped = command instanceof Command.Authenticated by ? by.command() : command;
            if (unwrapped instanceof Command.Write write) {
                Set<QuotaAccount> limited =
                        QuotaDemand.of(write.txn(), table, put -> Growth.NONE).keySet();
                limited.removeIf(account -> account.quota().writesPerSecond() == 0);
                if (!limited.isEmpty()) {
                    chargeForeign(limited, WriteClass.of(write.txn()));
                }
            }
        }
    }

    private synchronized void chargeForeign(Set<QuotaAccount> limited, WriteClass writeClass) {
        long now = nanoClock.getAsLong();
        for (QuotaAccount account : limited) {
            WriteRate rate = account.rate(writeClass, now);
            if (rate != null) {
                rate.chargeForeign(now);
            }
        }
    }

    /** Fails the waiting writes, none of which has been proposed. */
    public void stop(DatastoreException reason) {
        List<CompletableFuture<?>> results;
        synchronized (this) {
            stopped = true;
            results = List.copyOf(waiting);
            waiting.clear();
        }
        results.forEach(result -> result.completeExceptionally(reason));
    }

    /** A write that is being checked against the prefix quotas of its keys. */
    private final class LimitedWrite<T> {
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final Map<QuotaAccount, Growth> demand;
        private final Supplier<CompletableFuture<T>> proposal;
        private final WriteClass writeClass;
        private final long heapBytes;

        LimitedWrite(Txn txn, Map<QuotaAccount, Growth> demand, Supplier<CompletableFuture<T>> proposal) {
            this.demand = demand;
            this.proposal = proposal;
            this.writeClass = WriteClass.of(txn);
            this.heapBytes = WAITING_OVERHEAD_BYTES + CommandCost.payloadBytes(txn);
        }

        void start() {
            Runnable next;
            synchronized (PrefixQuotas.this) {
                next = charge(nanoClock.getAsLong());
            }
            next.run();
        }

        /**
         * Counts this write against the writes-per-second limits of its quotas, unless the write would have to wait too
         * long. Returns the action that the caller must run after it releases the lock.
         */
        private Runnable charge(long now) {
            QuotaAccount slowest = null;
            long waitNanos = 0;
            for (QuotaAccount account : demand.keySet()) {
                WriteRate rate = account.rate(writeClass, now);
                if (rate != null && rate.waitNanos(now) > waitNanos) {
                    waitNanos = rate.waitNanos(now);
                    slowest = account;
                }
            }
            if (slowest != null) {
                boolean fits = mayWait(slowest);
                if (!fits || waitNanos > WAIT_NANOS_MAX) {
                    // Delay the error too, or the clients that exceed the rate would retry in a tight loop.
                    Runnable rejection = rejection(slowest, Kind.OVERLOADED, slowest.rateError());
                    return fits ? delayed(slowest, WAIT_NANOS_MAX, rejection) : rejection;
                }
            }
            for (QuotaAccount account : demand.keySet()) {
                WriteRate rate = account.rate(writeClass, now);
                if (rate != null) {
                    rate.charge(now);
                }
            }
            return slowest == null ? this::checkSpace : delayed(slowest, waitNanos, this::checkSpace);
        }

        private boolean mayWait(QuotaAccount account) {
            return waitingBytes + heapBytes <= waitingBytesMax
                    && account.waitingBytes < waitingBytesMax / WAITING_QUOTA_DIVISOR;
        }

        private Runnable delayed(QuotaAccount account, long nanos, Runnable step) {
            if (stopped) {
                return () -> result.completeExceptionally(ExceptionMapper.stopped());
            }
            waiting.add(result);
            waitingBytes += heapBytes;
            account.waitingBytes += heapBytes;
            return () -> {
                try {
                    var unused = timer.schedule(() -> resume(account, step), nanos, TimeUnit.NANOSECONDS);
                } catch (RejectedExecutionException closing) {
                    resume(account, () -> result.completeExceptionally(ExceptionMapper.stopped()));
                }
            };
        }

        private void resume(QuotaAccount account, Runnable step) {
            synchronized (PrefixQuotas.this) {
                waitingBytes -= heapBytes;
                account.waitingBytes -= heapBytes;
                if (!waiting.remove(result)) {
                    return; // stop() has already failed this write, so it must not run
                }
            }
            step.run();
        }

        private void checkSpace() {
            Runnable next;
            synchronized (PrefixQuotas.this) {
                next = reserve();
            }
            next.run();
        }

        /**
         * Reserves the bytes and keys that this write adds in each of its quotas, if they fit. Returns the action that
         * the caller must run after it releases the lock.
         */
        private Runnable reserve() {
            for (Map.Entry<QuotaAccount, Growth> each : demand.entrySet()) {
                QuotaAccount account = each.getKey();
                String error = account.spaceError(usage(account.quota().prefix()), each.getValue(), writeClass);
                if (error != null) {
                    Runnable rejection = rejection(account, Kind.NO_SPACE, error);
                    long delayNanos = account.rejectionDelayNanos(nanoClock.getAsLong(), WAIT_NANOS_MAX);
                    return delayNanos > 0 && mayWait(account) ? delayed(account, delayNanos, rejection) : rejection;
                }
            }
            demand.forEach(QuotaAccount::reserve);
            return this::propose;
        }

        private void propose() {
            // thenCompose turns an exception of the proposal into a failure, so the reservation is always released
            var unused = CompletableFuture.completedFuture(proposal)
                    .thenCompose(Supplier::get)
                    .whenComplete((value, failure) -> {
                        synchronized (PrefixQuotas.this) {
                            demand.forEach(QuotaAccount::release);
                        }
                        if (failure == null) {
                            result.complete(value);
                        } else {
                            result.completeExceptionally(Futures.unwrap(failure));
                        }
                    });
        }

        private Runnable rejection(QuotaAccount account, Kind kind, String message) {
            boolean warn = account.tryWarn(nanoClock.getAsLong());
            return () -> {
                if (warn) {
                    log.warn("{} rejects writes: {}", name, message);
                }
                result.completeExceptionally(DatastoreException.prefixQuota(kind, message));
            };
        }
    }
}
