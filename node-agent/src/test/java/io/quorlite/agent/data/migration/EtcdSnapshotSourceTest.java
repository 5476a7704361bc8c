package io.quorlite.agent.data.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading etcd snapshot files written by Quorlite. {@code MigrationTest} covers a snapshot written by etcd. */
@Timeout(60)
class EtcdSnapshotSourceTest {
    private static final ClientCredentials NONE = new ClientCredentials("--", null, null, null);

    @TempDir
    Path folder;

    private Path snapshot;

    @BeforeEach
    void save() throws Exception {
        snapshot = folder.resolve("any name");
        try (LiveStore store = new LiveStore(folder.resolve("store"))) {
            long lease = store.store().grantLease(7, 500).join().id();
            store.put("/b", "first");
            store.put("/gone", "was there");
            store.put(Bytes.utf8("/leased"), Bytes.EMPTY, lease);
            store.put("/b", "second");
            store.put("/a", "written last");
            store.delete("/gone");
            store.store().backup(folder.resolve("backup"));
        }
        EtcdSnapshot.write(folder.resolve("backup"), snapshot);
    }

    @Test
    void listsLatestValueOfEachLiveKeyInOrder() throws Exception {
        byte[] before = Files.readAllBytes(snapshot);

        assertThat(read("")).containsExactly("/a=written last 0", "/b=second 0", "/leased= 500");
        assertThat(read("/b")).containsExactly("/b=second 0");

        assertThat(snapshot).hasBinaryContent(before);
    }

    @Test
    void rejectsCorruptSnapshot() throws Exception {
        byte[] bytes = Files.readAllBytes(snapshot);
        bytes[bytes.length / 2] ^= 1;
        Files.write(snapshot, bytes);

        assertThatThrownBy(() -> read(""))
                .isInstanceOfSatisfying(
                        AgentException.class,
                        refusal -> assertThat(refusal.code()).isEqualTo("DAMAGED_SNAPSHOT"))
                .hasMessageContaining("SHA-256");
    }

    /** Reads the snapshot's keys as {@code key=value ttl}. */
    private List<String> read(String prefix) throws Exception {
        List<String> found = new ArrayList<>();
        try (CopySource source = Sources.open(snapshot.toString(), Bytes.utf8(prefix), NONE);
                KeyReader entries = source.entries()) {
            for (KeyValue entry = entries.next(); entry != null; entry = entries.next()) {
                found.add(new String(entry.key().unsafeArray(), StandardCharsets.UTF_8) + "="
                        + new String(entry.value().unsafeArray(), StandardCharsets.UTF_8) + " "
                        + (entry.lease() != 0 ? source.ttlSeconds(entry.lease()) : 0));
            }
        }
        return found;
    }
}
