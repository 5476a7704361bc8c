package io.quorlite.internal.backup;

import static io.quorlite.datastore.LoopbackCluster.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.AuthChange;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemTxn;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Full
@RealTime
class StoredAccessTest {
    private static final List<String> SECRETS = List.of("secret-user", "secret-token", "secret-setting");

    /** The number of records of each kind. They must fill several SQLite pages, so that some pages become free. */
    private static final int RECORDS = 100;

    @Test
    void detachedDatabaseHasNoTraceOfTheRemovedRecords(@TempDir Path temp) throws Exception {
        Path backup = temp.resolve("backup.db");
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("original")))) {
            for (int i = 0; i < RECORDS; i++) {
                get(store.client(Caller.HOST).accounts().change(AuthChange.addUser("secret-user-" + i, null)));
                get(store.system().commit(SystemTxn.put("sql-token/" + i, Bytes.utf8("secret-token".repeat(20)))));
                get(store.system()
                        .commit(SystemTxn.put("backup/settings-of/" + i, Bytes.utf8("secret-setting".repeat(20)))));
            }
            store.backup(backup);
        }
        assertThat(secretsIn(backup)).isEqualTo(SECRETS);
        Path copy = temp.resolve("copy");
        MemberStore.restore(backup, DatastoreConfig.inDirectory(copy));

        StoredAccess.detach(copy);

        assertThat(secretsIn(copy.resolve("db/quorlite.db"))).isEmpty();
    }

    private static List<String> secretsIn(Path file) throws Exception {
        return SECRETS.stream()
                .filter(Files.readString(file, StandardCharsets.ISO_8859_1)::contains)
                .toList();
    }
}
