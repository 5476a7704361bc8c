package io.quorlite.node.internal.admin.routes;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.internal.system.PrefixQuota;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The routes that set, list and remove the quotas of key prefixes. Blocking and thread-safe. */
public final class QuotaRoutes {
    public static final String PATH = "/v1/quotas";

    /**
     * The factor by which the storage quota should exceed the sum of the prefix quotas. Deletions may exceed a prefix
     * quota by a fifth, and in the worst case rows fill only half of each database page.
     */
    private static final int STORAGE_FACTOR = 3;

    /** A request to set a quota. A limit that is null stays as it is, and a limit of 0 is lifted. */
    public record QuotaRequest(
            @Nullable String prefix,
            @Nullable Long bytes,
            @Nullable Long keys,
            @Nullable Long writesPerSecond) {}

    /** A quota with its usage on the node that responds. A limit of 0 means no limit. */
    public record QuotaView(
            String prefix, long bytes, long keys, long writesPerSecond, long usedBytes, long usedKeys, long versions) {}

    public record QuotaList(List<QuotaView> quotas, List<String> warnings) {}

    private final MemberStore store;

    private QuotaRoutes(MemberStore store) {
        this.store = store;
    }

    static void add(Routes routes, MemberStore store) {
        QuotaRoutes of = new QuotaRoutes(store);
        routes.add("GET", PATH, request -> of.list()).add("POST", PATH, of::set).add("DELETE", PATH, of::remove);
    }

    private List<SystemRecord> records() throws InterruptedException {
        var unused = DatastoreWaits.awaitResult(store.system().sync().thenApply(done -> true), "reading the quotas");
        return store.system().list(PrefixQuota.RECORDS);
    }

    private QuotaList list() throws InterruptedException {
        List<PrefixQuota> quotas = PrefixQuota.in(records());
        return new QuotaList(quotas.stream().map(this::view).toList(), warnings(quotas));
    }

    private QuotaList set(AdminRequest request) throws InterruptedException {
        QuotaRequest wanted = request.body(QuotaRequest.class);
        PrefixQuota none = quota(KeyText.parse(Objects.requireNonNullElse(wanted.prefix, "")), 0, 0, 0);
        List<SystemRecord> all = records();
        List<SystemRecord> stored = named(all, none);
        if (stored.isEmpty() && all.size() >= PrefixQuota.COUNT_MAX) {
            throw new AgentException(
                    ErrorKind.USAGE, "The limit of " + PrefixQuota.COUNT_MAX + " quotas is reached; remove one first.");
        }
        PrefixQuota old = PrefixQuota.in(stored).stream().findFirst().orElse(none);
        PrefixQuota quota = quota(
                old.prefix(),
                Objects.requireNonNullElse(wanted.bytes, old.bytes()),
                Objects.requireNonNullElse(wanted.keys, old.keys()),
                Objects.requireNonNullElse(wanted.writesPerSecond, old.writesPerSecond()));
        if (quota.equals(none)) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NO_LIMIT",
                    "A quota needs a limit on bytes, keys or writes per second.",
                    Advice.of("To lift all limits: ", Step.of("quota remove", "PREFIX")));
        }
        commit(quota, stored, quota.recordValue());
        return new QuotaList(
                List.of(view(quota)), warnings(PrefixQuota.in(store.system().list(PrefixQuota.RECORDS))));
    }

    private QuotaList remove(AdminRequest request) throws InterruptedException {
        String prefix = request.query().getOrDefault("prefix", List.of("")).get(0);
        List<SystemRecord> stored = named(records(), quota(KeyText.parse(prefix), 0, 0, 0));
        PrefixQuota quota = PrefixQuota.in(stored).stream()
                .findFirst()
                .orElseThrow(() -> new AgentException(
                        ErrorKind.USAGE,
                        "NO_QUOTA",
                        "The prefix " + prefix + " has no quota.",
                        Advice.of("See: ", Step.of("quota list"))));
        commit(quota, stored, null);
        return new QuotaList(List.of(view(quota)), List.of());
    }

    private static List<SystemRecord> named(List<SystemRecord> records, PrefixQuota quota) {
        String name = quota.recordName();
        return records.stream().filter(record -> record.name().equals(name)).toList();
    }

    /**
     * Writes the quota's system record, or deletes it if {@code value} is null. Fails if the record has changed since
     * it was read as {@code stored}; an empty list means that the record did not exist.
     */
    private void commit(PrefixQuota quota, List<SystemRecord> stored, @Nullable Bytes value)
            throws InterruptedException {
        long version = stored.isEmpty() ? 0 : stored.get(0).version();
        SystemTxn txn = new SystemTxn(
                List.of(new SystemTxn.Condition(quota.recordName(), version)),
                List.of(new SystemTxn.Change(quota.recordName(), value)));
        if (!DatastoreWaits.awaitResult(store.system().commit(txn), "changing the quota")) {
            throw new AgentException(
                    ErrorKind.OVERTAKEN, "Another command changed this quota at the same time; run the command again.");
        }
    }

    private static PrefixQuota quota(Bytes prefix, long bytes, long keys, long writesPerSecond) {
        try {
            return new PrefixQuota(prefix, bytes, keys, writesPerSecond);
        } catch (IllegalArgumentException e) {
            throw new AgentException(ErrorKind.USAGE, "Invalid quota: " + e.getMessage() + ".");
        }
    }

    private QuotaView view(PrefixQuota quota) {
        SpaceUsage used = store.prefixQuotas().usage(quota.prefix());
        return new QuotaView(
                KeyText.of(quota.prefix()),
                quota.bytes(),
                quota.keys(),
                quota.writesPerSecond(),
                used.bytes(),
                used.keys(),
                used.versions());
    }

    /**
     * Returns a warning if the tenants together could fill the store. {@code quotas} are in the order of their
     * prefixes.
     */
    private List<String> warnings(List<PrefixQuota> quotas) {
        double sum = 0; // a long could overflow
        Bytes outermost = null;
        for (PrefixQuota quota : quotas) {
            if (quota.bytes() > 0 && (outermost == null || !quota.prefix().startsWith(outermost))) {
                outermost = quota.prefix();
                sum += (double) quota.bytes();
            }
        }
        return sum * STORAGE_FACTOR <= store.quotaBytes()
                ? List.of()
                : List.of("The quotas add up to " + Sizes.format((long) sum) + ", more than a third of this node's"
                        + " storage quota of " + Sizes.format(store.quotaBytes()) + ", so the prefixes together may"
                        + " fill the store. Lower the quotas, or raise storage.quotaBytes.");
    }
}
