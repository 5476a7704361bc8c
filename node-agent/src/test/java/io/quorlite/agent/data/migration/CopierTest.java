package io.quorlite.agent.data.migration;

import static io.quorlite.testing.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.datastore.internal.Accounts;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests copying keys between two stores over the etcd API. */
@Timeout(60)
@Full
class CopierTest {
    private static final LongConsumer SILENT = keys -> {};

    @TempDir
    Path folder;

    private LiveStore from;
    private LiveStore to;

    @BeforeEach
    void open() throws Exception {
        from = new LiveStore(folder.resolve("from"));
        to = new LiveStore(folder.resolve("to"));
    }

    @AfterEach
    void close() {
        from.close();
        to.close();
    }

    @Test
    void copiesAllKeysAndLeasesExceptCompactionKey() {
        long lease = from.store().grantLease(77, 1000).join().id();
        from.putAll("/registry/pods/", 700, "pod"); // more keys than fit in one page or one transaction
        for (int i = 0; i < 6; i++) { // more bytes than fit in one page
            from.put(Bytes.utf8("/registry/secrets/" + i), Bytes.wrap(new byte[1_500_000]), 0);
        }
        from.put(Bytes.wrap(new byte[] {0}), Bytes.EMPTY, 0);
        from.put(Bytes.wrap(new byte[] {(byte) 0xff, (byte) 0xff}), Bytes.wrap(new byte[] {0, 1, (byte) 0x80}), 0);
        from.put(Bytes.utf8("/registry/events/a"), Bytes.utf8("event"), lease);
        from.put(Bytes.utf8("/registry/events/b"), Bytes.utf8("event"), lease);
        from.put("compact_rev_key", "700");
        from.delete("/registry/pods/5");

        try (CopySource source = from.source();
                CopyTarget target = to.target()) {
            Copier copier = new Copier(source, target);
            Contents contents = copier.scan(SILENT);
            assertThat(contents.keys()).isEqualTo(699 + 6 + 2 + 2);
            assertThat(contents.leased()).isEqualTo(2);
            assertThat(contents.tooLarge().isEmpty()).isTrue();
            assertThat(copier.copy(SILENT)).isEqualTo(contents.keys());
            KeyComparison comparison = copier.compare(SILENT);
            assertThat(comparison.isEqual()).isTrue();
            assertThat(comparison.keys()).isEqualTo(contents.keys());
            copier.finish();
        }

        Map<Bytes, KeyValue> expected = from.stored();
        expected.remove(Bytes.utf8("compact_rev_key"));
        assertThat(values(to)).isEqualTo(values(expected));
        assertThat(to.store().leases().join()).containsExactly(lease);
        assertThat(to.store().leaseTimeToLive(lease, true).join()).satisfies(there -> {
            assertThat(there.grantedTtlSeconds()).isEqualTo(1000);
            assertThat(there.keys()).hasSize(2);
        });
    }

    /** The oldest key under a lock's prefix holds the lock, whatever its name is. */
    @Test
    void keepsTheOrderOfALocksQueueAlsoWhenRepeated() {
        for (long lease : new long[] {3, 1, 2}) {
            from.store().grantLease(lease, 1000).join();
            from.put(Bytes.utf8("lock/" + lease), Bytes.EMPTY, lease);
        }
        assertThat(queueAfterCopy()).containsExactly("lock/3", "lock/1", "lock/2");

        from.delete("lock/3");
        from.put(Bytes.utf8("lock/3"), Bytes.EMPTY, 3);

        assertThat(queueAfterCopy()).containsExactly("lock/1", "lock/2", "lock/3");
    }

    @Test
    void keepsTheOrderOfCandidatesWhoseNamesResembleKubernetesObjects() {
        for (long lease : new long[] {2, 1}) {
            from.store().grantLease(lease, 1000).join();
            from.put(Bytes.utf8("election/" + lease), Bytes.utf8("k8s-master-" + lease), lease);
        }

        assertThat(queueAfterCopy()).containsExactly("election/2", "election/1");
    }

    private List<String> queueAfterCopy() {
        try (CopySource source = from.source();
                CopyTarget target = to.target()) {
            Copier copier = new Copier(source, target);
            copier.copy(SILENT);
            assertThat(copier.compare(SILENT).isEqual()).isTrue();
        }
        List<KeyValue> queue = to.stored().values().stream()
                .filter(kv -> kv.lease() != 0)
                .sorted(Comparator.comparingLong(KeyValue::createRevision))
                .toList();
        assertThat(queue).map(KeyValue::createRevision).doesNotHaveDuplicates();
        return queue.stream()
                .map(kv -> new String(kv.key().unsafeArray(), StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    @RealTime
    void keepsShortLeasesAliveUntilTheCopyEnds() {
        long lease = from.store().grantLease(77, 1000).join().id();
        from.put(Bytes.utf8("a"), Bytes.EMPTY, lease);
        from.put(Bytes.utf8("b"), Bytes.EMPTY, lease);
        try (CopySource source = from.source();
                CopyTarget target = to.target()) {
            target.grant(lease, 3); // as if the source's lease had this TTL, and its owner renewed it
            long later = to.store().grantLease(0, 4).join().id();

            Copier copier = new Copier(source, target);
            copier.copy(SILENT);
            copier.compare(keys -> await(
                    "a longer lease to expire",
                    () -> !to.store().leases().join().contains(later)));

            assertThat(to.stored()).containsKeys(Bytes.utf8("a"), Bytes.utf8("b"));
        }
    }

    @Test
    void readsFromTheFirstEndpointThatResponds() throws IOException {
        from.put("key", "value");
        String endpoints =
                "http://127.0.0.1:" + FreePorts.drawOne() + ",unixs://" + folder.resolve("none") + ", " + from.url();

        try (CopySource source = Sources.open(endpoints, Bytes.EMPTY, new ClientCredentials("--", null, null, null))) {
            assertThat(source.name()).endsWith(from.url());
        }
    }

    @Test
    void resumesInterruptedCopyIncludingSourceChanges() {
        from.putAll("key", 400, "first");
        try (CopySource source = from.source();
                CopyTarget target = to.target()) {
            Copier broken = new Copier(new BreakingSource(source, 300), target);
            assertThatThrownBy(() -> broken.copy(SILENT)).hasMessage("the source is gone");
            assertThat(target.hasUnfinishedCopy()).isTrue();
        }
        int before = to.stored().size();
        assertThat(before).isBetween(100, 301);
        from.put("key10", "second");
        from.delete("key11");

        try (CopySource source = from.source();
                CopyTarget target = to.target()) {
            Copier copier = new Copier(source, target);
            assertThat(copier.copy(SILENT))
                    .as("what was missing, what changed, what was deleted")
                    .isEqualTo(400 - (before - 1) + 2);
            assertThat(copier.compare(SILENT).isEqual()).isTrue();
            copier.finish();
        }
        assertThat(values(to)).isEqualTo(values(from));
    }

    @Test
    void rejectsTargetWithOtherClientsKeysAndLeavesThemIntact() {
        from.put("a", "theirs");
        to.put("b", "ours");
        try (CopySource source = from.source();
                CopyTarget target = to.target()) {
            Copier copier = new Copier(source, target);
            assertThatThrownBy(() -> copier.copy(SILENT))
                    .isInstanceOf(AgentException.class)
                    .hasMessageContaining("already has keys (1 in total, such as b");
            assertThat(to.stored()).hasSize(1);

            to.delete("b");
            copier.copy(SILENT);
            to.put("a", "changed too early");
            assertThat(copier.compare(SILENT).wrong()).hasToString("a");
            assertThatThrownBy(() -> copier.copy(SILENT)).hasMessageContaining("Another client wrote key a to");
            assertThat(to.stored().values()).extracting(KeyValue::value).contains(Bytes.utf8("changed too early"));
        }
    }

    @Test
    void reportsLaterSourceChangesSeparatelyFromMismatches() {
        for (String key : List.of("changed", "deleted", "same")) {
            from.put(key, "first");
        }
        try (CopySource source = from.source();
                CopyTarget target = to.target()) {
            Copier copier = new Copier(source, target);
            copier.copy(SILENT);
            from.put("changed", "second");
            from.put("created", "first");
            from.delete("deleted");
            from.put(
                    Bytes.utf8("event"),
                    Bytes.EMPTY,
                    from.store().grantLease(78, 1000).join().id());

            KeyComparison comparison = copier.compare(SILENT);
            assertThat(comparison.changed()).hasToString("changed, created, deleted, event");
            assertThat(comparison.expired()).isZero();
            assertThat(comparison.wrong().isEmpty()).isTrue();
            assertThat(comparison.keys()).isEqualTo(1);

            assertThat(copier.copy(SILENT)).isEqualTo(4);
            assertThat(copier.compare(SILENT).isEqual()).isTrue();
        }
    }

    @Test
    void prefixCopyPreservesTargetKeysOutsidePrefix() {
        from.put("/a/1", "new");
        from.put("/b/1", "not meant");
        to.put("/b/1", "theirs");
        Bytes prefix = Bytes.utf8("/a/");
        try (CopySource source = new EtcdSource(from.connect(), prefix);
                CopyTarget target = CopyTarget.withEmptyPrefix(to.connect(), prefix)) {
            Copier copier = new Copier(source, target);
            copier.copy(SILENT);
            assertThat(copier.compare(SILENT).isEqual()).isTrue();
            copier.finish();
            assertThatThrownBy(() -> copier.copy(SILENT))
                    .hasMessageContaining("already has keys (1 in total, such as /a/1");
        }
        assertThat(to.stored().values())
                .extracting(KeyValue::value)
                .containsExactly(Bytes.utf8("new"), Bytes.utf8("theirs"));
    }

    @Test
    void oneOfTwoConcurrentCopiesFails() {
        from.put("a", "1");
        try (CopySource source = from.source();
                CopyTarget one = to.target();
                CopyTarget other = to.target()) {
            new Copier(source, one).copy(SILENT);
            other.begin();
            one.put(new KeyValue(Bytes.utf8("b"), Bytes.EMPTY, 1, 1, 1, 0));
            one.flush();
            other.put(new KeyValue(Bytes.utf8("c"), Bytes.EMPTY, 1, 1, 1, 0));
            assertThatThrownBy(other::flush).hasMessageContaining("is in progress, so this copy has stopped");
            assertThatThrownBy(other::finish).hasMessageContaining("is in progress, so this copy has stopped");
        }
    }

    @Test
    void skipsExpiredKeysAndReportsOversizedKeys() {
        KeyValue over = new KeyValue(Bytes.utf8("over"), Bytes.EMPTY, 1, 1, 1, 1);
        KeyValue large = new KeyValue(Bytes.utf8("large"), Bytes.wrap(new byte[1_572_800]), 1, 1, 1, 0);
        KeyValue fits = new KeyValue(Bytes.utf8("fits"), Bytes.wrap(new byte[1_572_700]), 1, 1, 1, 0);
        CopySource source = new MemorySource(List.of(fits, large, over));
        try (CopyTarget target = to.target()) {
            Contents contents = new Copier(source, target).scan(SILENT);

            assertThat(contents.keys()).isEqualTo(3);
            assertThat(contents.tooLarge()).hasToString("large (1572805 bytes)");

            Copier copier = new Copier(new MemorySource(List.of(fits, over)), target);
            assertThat(copier.copy(SILENT)).as("what fits does").isEqualTo(1);
            assertThat(copier.compare(SILENT).isEqual()).isTrue();
        }
    }

    /** Copies again if {@code finished} allows it, and returns the new receipt. */
    private CopyReceipt copyAll(@Nullable CopyReceipt finished) {
        try (CopySource source = from.source();
                CopyTarget target = to.target()) {
            if (finished != null) {
                assertThat(target.follow(finished)).isTrue();
            }
            Copier copier = new Copier(source, target);
            copier.copy(SILENT);
            assertThat(copier.compare(SILENT).isEqual()).isTrue();
            copier.finish();
            return Objects.requireNonNull(copier.receipt());
        }
    }

    private void compactTarget() {
        to.store().compact(to.store().revision(), true).join();
    }

    @Test
    void finishedCopyCanBeRepeatedUntilClientChangesTarget() {
        from.putAll("key", 200, "first");
        CopyReceipt first = copyAll(null);
        from.put("key1", "second");
        from.delete("key2");
        compactTarget();

        CopyReceipt second = copyAll(first);

        assertThat(values(to)).isEqualTo(values(from));
        to.delete("key3");
        try (CopyTarget target = to.target()) {
            assertThat(target.follow(second)).isFalse();
        }
    }

    @Test
    void unfinishedCopyResumesAfterTargetCompaction() {
        from.putAll("key", 400, "first");
        try (CopySource source = from.source();
                CopyTarget target = to.target()) {
            new Copier(source, target).copy(SILENT);
        }
        from.put("key1", "second");
        compactTarget();

        copyAll(null);

        assertThat(values(to)).isEqualTo(values(from));
    }

    @Test
    void logsInToASourceWithAuthentication() {
        from.put("key", "value");
        Accounts accounts = from.store().client(Caller.HOST).accounts();
        accounts.change(AuthChange.addUser("root", "$2a$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW"))
                .join();
        accounts.change(AuthChange.grantRole("root", "root")).join();
        accounts.change(AuthChange.enable()).join();

        assertThatThrownBy(() -> from.connect(new EtcdLogin("root", "wrong")))
                .hasMessageContaining("valid user and password");
        try (CopySource source = new EtcdSource(from.connect(new EtcdLogin("root", "secret")), Bytes.EMPTY);
                CopyTarget target = to.target()) {
            assertThat(new Copier(source, target).copy(SILENT)).isOne();
        }
    }

    private static Map<Bytes, String> values(LiveStore store) {
        return values(store.stored());
    }

    private static Map<Bytes, String> values(Map<Bytes, KeyValue> stored) {
        return stored.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        each -> each.getValue().lease() + " "
                                + each.getValue().value().hashCode()));
    }

    /** An in-memory source whose leases have all expired. */
    private record MemorySource(List<KeyValue> all) implements CopySource {
        @Override
        public String name() {
            return "memory";
        }

        @Override
        public KeyReader entries() {
            List<KeyValue> left = new ArrayList<>(all);
            return new KeyReader() {
                @Override
                public long revision() {
                    return 1;
                }

                @Override
                public @Nullable KeyValue next() {
                    return left.isEmpty() ? null : left.remove(0);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public long ttlSeconds(long lease) {
            return 0;
        }

        @Override
        public boolean mayHaveExpired(long lease) {
            return true;
        }

        @Override
        public void close() {}
    }

    /** A source that fails after the given number of keys. */
    private record BreakingSource(CopySource source, int keys) implements CopySource {
        @Override
        public String name() {
            return source.name();
        }

        @Override
        public KeyReader entries() {
            KeyReader all = source.entries();
            return new KeyReader() {
                private int left = keys;

                @Override
                public long revision() {
                    return all.revision();
                }

                @Override
                public @Nullable KeyValue next() {
                    if (left-- == 0) {
                        throw new IllegalStateException("the source is gone");
                    }
                    return all.next();
                }

                @Override
                public void close() {
                    all.close();
                }
            };
        }

        @Override
        public long ttlSeconds(long lease) {
            return source.ttlSeconds(lease);
        }

        @Override
        public boolean mayHaveExpired(long lease) {
            return source.mayHaveExpired(lease);
        }

        @Override
        public void close() {
            source.close();
        }
    }
}
