package io.quorlite.node.internal.observe.activity;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.etcd.internal.usage.UsageCounters;
import io.quorlite.internal.kvstore.index.GroupedSpace;
import io.quorlite.internal.kvstore.index.KeyGrouping;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.internal.support.DaemonThreads;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.observe.activity.KeyGroups.Group;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.node.internal.support.kubernetes.ApiServerPrefixes;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Measures the storage that keys and their history use, by prefix and namespace, and builds the warnings that name the
 * largest prefixes. A scan reads the whole key index, so scans run only on demand, and are spaced so that they occupy
 * at most 5 % of the elapsed time. Thread-safe.
 */
public final class SpaceSurvey {
    static final int GROUPS_MAX = 5_000;
    /** The share of the quota from which operators are warned, as in the exported alert rule. */
    static final double WARNING_SHARE = 0.8;
    /** The share of the quota below which the data must shrink before the warning is logged again. */
    private static final double REARM_SHARE = 0.75;

    private static final int PAUSE_FACTOR = 20;
    private static final long WAIT_MILLIS = 1_000;
    /**
     * If a scan starts more than this long after it was due, the previous result is outdated, and is not shown while
     * the scan runs.
     */
    private static final long OUTDATED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Group NO_NAMESPACE = Group.of("");

    private final MemberStore store;
    private volatile @Nullable Space latest;
    private volatile long staleNanos;
    private CompletableFuture<Void> scanning = CompletableFuture.completedFuture(null); // guarded by this
    private boolean logged; // used only by the caller of newWarning

    /** The result of a scan. Each key is counted only under its longest matching prefix. */
    public record Space(List<String> apiServers, Map<Group, SpaceUsage> prefixes, Map<Group, SpaceUsage> namespaces) {}

    public SpaceSurvey(MemberStore store) {
        this.store = store;
    }

    /** Returns a recent result, or null if there is none yet. Waits for a scan for at most a second. */
    public @Nullable Space recent() {
        refresh()
                .copy()
                .completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(storeUnavailable -> null)
                .join();
        return latest;
    }

    private synchronized CompletableFuture<Void> refresh() {
        if (scanning.isDone() && (latest == null || System.nanoTime() - staleNanos >= 0)) {
            if (System.nanoTime() - staleNanos > OUTDATED_NANOS) {
                latest = null;
            }
            scanning = CompletableFuture.runAsync(
                    () -> {
                        long begunNanos = System.nanoTime();
                        latest = scan();
                        staleNanos = begunNanos + PAUSE_FACTOR * (System.nanoTime() - begunNanos);
                    },
                    task -> DaemonThreads.start("space-survey", task));
        }
        return scanning;
    }

    Space scan() {
        ApiServerPrefixes servers = new ApiServerPrefixes();
        Map<Group, SpaceUsage> firstLevels = group(servers::add, directory -> Group.of(KeyGroups.levels(directory, 1)));
        KeyGroups groups = new KeyGroups(servers.found());
        Map<Group, SpaceUsage> prefixes = group(key -> {}, groups::prefixOf);
        if (prefixes.size() >= GROUPS_MAX) { // count the prefixes beyond the limit under their first-level parent
            prefixes.forEach((group, used) -> firstLevels.computeIfPresent(
                    Group.of(KeyGroups.levels(group.name(), 1)), (first, all) -> without(all, used)));
            firstLevels.forEach((first, rest) -> prefixes.merge(first, rest, SpaceUsage::plus));
        }
        Map<Group, SpaceUsage> namespaces = prefixes.keySet().stream().allMatch(group -> group.resource() == null)
                ? new HashMap<>()
                : group(
                        key -> {},
                        directory -> Objects.requireNonNullElse(groups.namespaceOf(directory), NO_NAMESPACE));
        namespaces.remove(NO_NAMESPACE);
        return new Space(
                servers.found(), KeyGroups.foldSmall(prefixes, SpaceUsage::plus, SpaceUsage::bytes), namespaces);
    }

    /**
     * Subtracts {@code part} from {@code all}. Returns null if nothing remains. Writes between the two scans that
     * measured them can make {@code part} larger than {@code all}.
     */
    private static @Nullable SpaceUsage without(SpaceUsage all, SpaceUsage part) {
        return all.bytes() <= part.bytes() || all.versions() <= part.versions()
                ? null
                : new SpaceUsage(
                        Math.max(0, all.keys() - part.keys()),
                        all.versions() - part.versions(),
                        all.bytes() - part.bytes());
    }

    /**
     * Sums the space of all keys by group. Calls {@code groupOfDirectory} only once for adjacent keys in the same
     * directory.
     */
    private Map<Group, SpaceUsage> group(Consumer<Bytes> visitor, Function<String, Group> groupOfDirectory) {
        GroupedSpace<Group> space = store.spaceByGroup(
                KeyRange.all(),
                new KeyGrouping<>() {
                    private byte[] directory = new byte[0];
                    private Group group = groupOfDirectory.apply("");

                    @Override
                    public Group groupOf(Bytes key) {
                        visitor.accept(key);
                        int length = UsageCounters.directoryLength(key.unsafeArray(), key.length());
                        if (!Arrays.equals(directory, 0, directory.length, key.unsafeArray(), 0, length)) {
                            directory = Arrays.copyOf(key.unsafeArray(), length);
                            group = groupOfDirectory.apply(KeyText.of(Bytes.wrap(directory)));
                        }
                        return group;
                    }
                },
                GROUPS_MAX);
        return new HashMap<>(space.groups());
    }

    /** Returns the warning that the storage quota is nearly used up, if it is. May block for a second. */
    public Optional<CharSequence> quotaWarning(long usedBytes, long quotaBytes) {
        if (usedBytes < WARNING_SHARE * quotaBytes) {
            return Optional.empty();
        }
        return Optional.of(Advice.of(
                "keys and their history use " + Sizes.format(usedBytes) + " of the quota of " + Sizes.format(quotaBytes)
                        + ". " + largest(SpaceUsage::bytes, used -> Sizes.format(used.bytes()))
                        + "At the quota, only writes that free space are accepted. For details: ",
                Step.of("top")));
    }

    /** Returns a text that names the prefixes with the most entries in the key index. May block for a second. */
    public CharSequence indexWarning() {
        return Advice.of(
                "the key index grows with keys and versions. "
                        + largest(SpaceUsage::versions, used -> used.keys() + " keys, " + used.versions() + " versions")
                        + "For details: ",
                Step.of("top"));
    }

    /** Returns the quota warning once each time that the store becomes nearly full. Only one thread may call it. */
    public Optional<String> newWarning() {
        long used = store.status().databaseBytesInUse();
        long quota = store.quotaBytes();
        logged &= used >= REARM_SHARE * quota;
        if (logged || used < WARNING_SHARE * quota || recent() == null) {
            return Optional.empty();
        }
        logged = true;
        return quotaWarning(used, quota).map(CharSequence::toString);
    }

    /**
     * Returns a sentence with the three largest prefixes, or an empty string if there is no recent scan yet. The
     * support bundle's redaction depends on this sentence's format to find the prefixes. Spaces in a prefix are
     * escaped, so that a client's key cannot look like advice to the operator.
     */
    private String largest(ToLongFunction<SpaceUsage> size, Function<SpaceUsage, String> text) {
        Space space = recent();
        if (space == null || space.prefixes().isEmpty()) {
            return "";
        }
        return space.prefixes().entrySet().stream()
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparingLong(size).reversed()))
                .limit(3)
                .map(one -> (one.getKey().name().isEmpty()
                                ? "(none)"
                                : one.getKey().name().replace(" ", "\\x20"))
                        + " (" + text.apply(one.getValue()) + ")")
                .collect(Collectors.joining(", ", "Largest prefixes: ", ". "));
    }
}
