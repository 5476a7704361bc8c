package io.quorlite.datastore.internal;

import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.membership.MemberRecords;
import io.quorlite.members.Alarm;
import io.quorlite.members.Alarm.Type;
import io.quorlite.members.Alarms;
import io.quorlite.members.ClusterRecords;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import io.quorlite.system.SystemTxn.Condition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@link Alarms} with the operations that only Quorlite's own components use. Thread-safe. */
public final class MemberAlarms implements MemberBelongings, Alarms {
    /**
     * The maximum number of explicitly raised alarms. A limit is needed because a client can raise alarms for arbitrary
     * member ids.
     */
    public static final int RAISED_MAX = 100;

    private static final String RAISED = "alarm/raised/";
    private static final String DETECTED = "alarm/found/";

    /**
     * The prefix of the word {@code differs-at-INDEX} in the stored value of a member's {@code CORRUPT} alarm. INDEX is
     * the Raft log index at which the member's data diverged.
     */
    private static final String DIFFERS = "differs-at-";

    /**
     * The prefix of the word {@code heap-BYTES}, which reports a member's heap size. A member adds the word to its
     * stored list of alarms while its in-memory key index nearly fills the heap. Earlier releases ignore the word.
     */
    private static final String HEAP = "heap-";

    private final Replication replication;
    private final ClusterRecords records;
    private final Supplier<Set<Type>> detected;
    private final LongSupplier tightHeapBytes;
    private final Consumer<Type> disarmed;
    private final AtomicBoolean publishing = new AtomicBoolean();
    private volatile Set<Type> raised = Set.of();

    /**
     * Creates this member's view of the cluster's alarms, without reporting of heap usage.
     *
     * @param detected supplies the alarms that this member currently detects about itself
     */
    public MemberAlarms(Replication replication, ClusterRecords records, Supplier<Set<Type>> detected) {
        this(replication, records, detected, () -> 0);
    }

    /**
     * Creates this member's view of the cluster's alarms.
     *
     * @param detected supplies the alarms that this member currently detects about itself
     * @param tightHeapBytes supplies this member's heap size while its in-memory key index is near its heap limit, and
     *     0 otherwise
     */
    public MemberAlarms(
            Replication replication,
            ClusterRecords records,
            Supplier<Set<Type>> detected,
            LongSupplier tightHeapBytes) {
        this(replication, records, detected, tightHeapBytes, type -> {});
    }

    /**
     * Creates this member's view of the cluster's alarms, with a listener for disarmed alarms.
     *
     * @param disarmed is called when a client of this member clears one of this member's alarms
     */
    public MemberAlarms(
            Replication replication,
            ClusterRecords records,
            Supplier<Set<Type>> detected,
            LongSupplier tightHeapBytes,
            Consumer<Type> disarmed) {
        this.disarmed = disarmed;
        this.tightHeapBytes = tightHeapBytes;
        this.replication = replication;
        this.records = records;
        this.detected = detected;
        changed();
    }

    @Override
    public List<Alarm> all() {
        long self = replication.status().memberId();
        Stream<Alarm> own = detected.get().stream().map(type -> new Alarm(self, type));
        Stream<Alarm> others = records.list(DETECTED).stream()
                .filter(stored -> memberOf(stored) != self)
                .flatMap(stored -> types(stored).stream().map(type -> new Alarm(memberOf(stored), type)));
        return Stream.of(own, others, raised())
                .flatMap(each -> each)
                .distinct()
                .sorted(Comparator.comparing(Alarm::type).thenComparing(Alarm::memberId, Long::compareUnsigned))
                .toList();
    }

    /** Returns the members that have reported their own database as corrupt. */
    public Set<Long> corruptMembers() {
        return records.list(DETECTED).stream()
                .filter(stored -> types(stored).contains(Type.CORRUPT))
                .map(MemberAlarms::memberOf)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the smallest heap size, in bytes, among the members whose in-memory key index is near its heap limit.
     * Empty if no member reports that.
     */
    public OptionalLong smallestTightHeap() {
        return records.list(DETECTED).stream()
                .flatMap(known -> words(known).stream())
                .filter(word -> word.startsWith(HEAP))
                .mapToLong(word -> Long.parseLong(word.substring(HEAP.length())))
                .min();
    }

    private Stream<Alarm> raised() {
        return records.list(RAISED).stream()
                .flatMap(known -> types(known).stream().map(type -> new Alarm(memberOf(known), type)));
    }

    @Override
    public boolean isRaised(Type type) {
        return raised.contains(type);
    }

    @Override
    public CompletableFuture<Boolean> raise(Alarm alarm) {
        return records.get(nameOf(alarm)).isEmpty() && records.list(RAISED).size() >= RAISED_MAX
                ? CompletableFuture.completedFuture(false)
                : records.commit(
                        SystemTxn.put(nameOf(alarm), Bytes.utf8(alarm.type().name())));
    }

    @Override
    public CompletableFuture<Boolean> clear(Alarm alarm) {
        boolean known = all().contains(alarm);
        if (alarm.memberId() == replication.status().memberId()) {
            disarmed.accept(alarm.type());
        }
        return records.get(nameOf(alarm)).isEmpty()
                ? CompletableFuture.completedFuture(known)
                : records.commit(new SystemTxn(List.of(), List.of(new Change(nameOf(alarm), null))));
    }

    /**
     * Raises {@link Type#CORRUPT} for a member that diverged at or before log index {@code index}. Completes with
     * false, and changes nothing, if that alarm is already raised, for example by an operator.
     */
    public CompletableFuture<Boolean> raiseDifference(long memberId, long index) {
        String name = nameOf(new Alarm(memberId, Type.CORRUPT));
        Change change = new Change(name, Bytes.utf8(Type.CORRUPT + " " + DIFFERS + index));
        return records.get(name).isPresent()
                ? CompletableFuture.completedFuture(false)
                : records.commit(new SystemTxn(List.of(new Condition(name, 0)), List.of(change)));
    }

    /**
     * Returns the members that have a {@code CORRUPT} alarm because their data diverged, as a map from member id to the
     * log index of the divergence.
     */
    public SortedMap<Long, Long> differences() {
        SortedMap<Long, Long> differences = new TreeMap<>();
        for (SystemRecord known : records.list(RAISED)) {
            words(known).stream()
                    .filter(word -> word.startsWith(DIFFERS))
                    .forEach(
                            word -> differences.put(memberOf(known), Long.parseLong(word.substring(DIFFERS.length()))));
        }
        return differences;
    }

    /**
     * Clears the {@code CORRUPT} alarm that {@link #raiseDifference} raised for a member whose data diverged. If an
     * operator has since raised the same alarm, the alarm stays. Completes with true if the alarm was cleared.
     */
    public CompletableFuture<Boolean> clearDifference(long memberId) {
        return !differences().containsKey(memberId)
                ? CompletableFuture.completedFuture(false)
                : records.get(nameOf(new Alarm(memberId, Type.CORRUPT)))
                        .map(known -> records.commit(new SystemTxn(
                                List.of(new Condition(known.name(), known.version())),
                                List.of(new Change(known.name(), null)))))
                        .orElse(CompletableFuture.completedFuture(false));
    }

    /** Refreshes the cached set of raised alarm types. Call it after the cluster metadata has changed. */
    public void changed() {
        raised = raised().map(Alarm::type).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Writes the alarms that this member detects about itself, such as a full disk, to the cluster metadata if they
     * have changed. Call it periodically.
     */
    public void tick() {
        String name = DETECTED + MemberRecords.hex(replication.status().memberId());
        List<String> published = records.get(name).map(MemberAlarms::words).orElse(List.of());
        List<String> now = replication.members().size() > 1 ? ownWords() : List.of();
        if (!now.equals(published) && publishing.compareAndSet(false, true)) {
            Change change = new Change(name, now.isEmpty() ? null : Bytes.utf8(String.join(" ", now)));
            var unused = records.commit(new SystemTxn(List.of(), List.of(change)))
                    .whenComplete((done, failure) -> publishing.set(false)); // the next tick retries after a failure
        }
    }

    @Override
    public List<Change> leftOf(Set<Long> formerMembers) {
        List<Change> left = new ArrayList<>();
        for (String prefix : List.of(RAISED, DETECTED)) {
            records.list(prefix).stream()
                    .filter(known -> formerMembers.contains(memberOf(known)))
                    .forEach(known -> left.add(new Change(known.name(), null)));
        }
        return left;
    }

    private static String nameOf(Alarm alarm) {
        return RAISED + alarm.type() + "/" + MemberRecords.hex(alarm.memberId());
    }

    private static long memberOf(SystemRecord known) {
        return Long.parseUnsignedLong(known.name().substring(known.name().lastIndexOf('/') + 1), 16);
    }

    private List<String> ownWords() {
        long heapBytes = tightHeapBytes.getAsLong();
        return Stream.concat(
                        detected.get().stream().sorted().map(Type::name),
                        heapBytes > 0 ? Stream.of(HEAP + heapBytes) : Stream.empty())
                .toList();
    }

    /**
     * Parses the alarm types that are stored in a system record. Ignores unknown types, which a later release may have
     * written.
     */
    private static Set<Type> types(SystemRecord known) {
        List<String> words = words(known);
        EnumSet<Type> types = EnumSet.allOf(Type.class);
        types.removeIf(type -> !words.contains(type.name()));
        return Collections.unmodifiableSet(types);
    }

    private static List<String> words(SystemRecord known) {
        return List.of(new String(known.value().unsafeArray(), StandardCharsets.UTF_8).split(" "));
    }
}
