package io.quorlite.datastore.releases;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.datastore.TestSqlClient.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.backup.BackupFiles;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.migration.backup.EncryptedBackup;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups that release 0.2 wrote restore with all their data. {@code golden/v2/README.md} describes the fixtures. */
@Timeout(120)
class BackupOfRelease02Test {
    @TempDir
    Path temp;

    @BeforeEach
    void unpack() throws IOException {
        Fixtures.unzip("v2/backups.zip", temp);
    }

    @Test
    void restoresIntoNewCluster() throws Exception {
        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("restored"));

        MemberStore.restore(temp.resolve("plain.db"), config);

        try (MemberStore store = MemberStore.open(config)) {
            assertRestored(store);
        }
    }

    @Test
    void restoresIntoRunningCluster() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("running")))) {
            LoopbackCluster.put(store, "replaced", "1");

            store.restoreCluster(temp.resolve("plain.db"), true, bytes -> {});

            assertRestored(store);
        }
    }

    @Test
    @Full
    void decryptsEncryptedBackup() throws Exception {
        Path encrypted = temp.resolve("encrypted.db");
        Path decrypted = temp.resolve("decrypted.db");

        EncryptedBackup.decrypt(encrypted, decrypted, Passphrase.in(temp.resolve("passphrase")));

        assertThat(BackupFiles.read(encrypted).databases()).containsExactlyInAnyOrder("notes", "shop");
        assertThat(decrypted).hasSameBinaryContentAs(temp.resolve("plain.db"));
    }

    private static void assertRestored(MemberStore store) throws Exception {
        assertThat(get(store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE))
                        .kvs())
                .containsExactly(
                        new KeyValue(Bytes.utf8("a"), Bytes.utf8("2"), 2, 3, 2, 0),
                        new KeyValue(Bytes.utf8("leased"), Bytes.utf8("x"), 4, 4, 1, 7));
        assertThat(get(store.leases())).containsExactly(7L);
        assertThat(get(store.client(Caller.HOST).accounts().rolesOf("alice"))).containsExactly("reader");
        assertThat(values(store, "shop", DirectoryOfFormat2Test.ITEMS))
                .containsExactly(DirectoryOfFormat2Test.BOLT, DirectoryOfFormat2Test.GREETINGS);
        assertThat(values(store, "shop", "SELECT name FROM item WHERE id = 1")).containsExactly("nut");
        assertThat(values(store, "notes", "SELECT body FROM note('raft')")).containsExactly("raft and sqlite");
        assertThat(store.version().current()).isEqualTo(Release.THIS);
    }
}
