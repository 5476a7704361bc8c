package io.quorlite.node.internal.data.backup;

import static io.quorlite.datastore.LoopbackCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorlite.common.internal.Pem;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.internal.sql.pages.DatabaseHeader;
import io.quorlite.internal.sql.storage.SqlFile;
import io.quorlite.internal.sql.storage.SqlSalvage;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.system.PrefixQuota;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.cluster.pki.ExportedCa;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.node.internal.cluster.settings.Inventory;
import io.quorlite.node.internal.data.backup.continuous.Recovery;
import io.quorlite.node.internal.data.backup.format.PackedBackup;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.testing.Directories;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Every kind of backup that a node of release 0.3 or later wrote restores with all its data. {@code README.md} next to
 * {@code release-0.3.zip} describes the fixtures.
 */
@Timeout(120)
class BackupsOfReleasesTest {
    static final List<String> RELEASES = List.of("0.3", "0.4", "0.5", "0.6");

    private static final PrefixQuota FIRST_QUOTA = new PrefixQuota(Bytes.utf8("/a/"), 0, 1, 0);
    private static final String ITEMS =
            "SELECT id || ' ' || substr(name, -5) || ' ' || length(name) FROM item ORDER BY id";

    @TempDir
    Path temp;

    private Path unpacked;

    @BeforeEach
    void nameUnpackedFile() {
        unpacked = temp.resolve("unpacked.db");
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void restoresPlainBackupIntoRunningCluster(String release) throws Exception {
        unzipFixtures(release);
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("running")))) {
            get(store.put(Op.Put.of(Bytes.utf8("replaced"), Bytes.utf8("1"))));

            store.restoreCluster(temp.resolve("plain.db"), true, bytes -> {});
            assertChecksums(temp.resolve("running"));

            assertDataOfRevision4(store);
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void restoresCompressedBackup(String release) throws Exception {
        unzipFixtures(release);
        assertThat(PackedBackup.unpack(temp.resolve("compressed.db.zst"), unpacked, null))
                .isNull();

        try (MemberStore store = restore(unpacked)) {
            assertDataOfRevision4(store);
            assertThat(quotas(store)).isEqualTo(release.equals("0.3") ? List.of() : List.of(FIRST_QUOTA));
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    @Full
    void restoresEncryptedBackupWithItsCa(String release) throws Exception {
        unzipFixtures(release);
        assertCa(PackedBackup.unpack(temp.resolve("encrypted.db.enc"), unpacked, passphrase()));

        try (MemberStore store = restore(unpacked)) {
            assertDataOfRevision4(store);
            assertThat(quotas(store)).isEqualTo(release.equals("0.3") ? List.of() : List.of(FIRST_QUOTA));
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    @Full
    void restoresFirstTimelineToRevisionAndToItsEnd(String release) throws Exception {
        unzipFixtures(release);
        Path latest = temp.resolve("latest.db");
        try (BackupTarget target = BackupTargets.open(temp.resolve("continuous"))) {
            Recovery recovery = new Recovery(target, passphrase(), new FailOnWarning(), Recovery.Options.of(1, false));
            assertCa(recovery.clusterCa());
            recovery.rebuild(RecoveryPoint.atRevision(4), unpacked);
            recovery.rebuild(RecoveryPoint.LATEST, latest);
        }

        try (MemberStore store = restore(unpacked)) {
            assertDataOfRevision4(store);
            assertThat(quotas(store)).isEqualTo(release.equals("0.3") ? List.of() : List.of(FIRST_QUOTA));
        }
        try (MemberStore store = restore(latest)) {
            assertThat(keys(store))
                    .extracting(KeyValue::key, KeyValue::value, KeyValue::modRevision)
                    .containsExactly(
                            tuple(Bytes.utf8("b"), Bytes.utf8("3"), 6L),
                            tuple(Bytes.utf8("leased"), Bytes.utf8("x"), 3L));
            assertThat(rows(store, "shop", ITEMS)).containsExactly("2 Grüße 5", "3 tbolt 800000");
            assertThat(rows(store, "notes", "SELECT body FROM note('raft')")).containsExactly("raft and sqlite");
        }
    }

    @ParameterizedTest
    @CsvSource({"0.4, 157602499176", "0.5, 158306578301", "0.6, 159688087441"})
    @Full
    void restoresSecondTimelineWithItsRaisedRevisionAndQuotas(String release, long firstPut) throws Exception {
        long raised = 1_000_000_000_000L;
        unzipFixtures(release);
        try (BackupTarget target = BackupTargets.open(temp.resolve("continuous"))) {
            Recovery recovery = new Recovery(target, passphrase(), new FailOnWarning());
            assertThat(recovery.rebuild(RecoveryPoint.LATEST, unpacked).timeline())
                    .isEqualTo(2);
            assertCa(recovery.clusterCa());
        }

        try (MemberStore store = restore(unpacked)) {
            assertThat(keys(store))
                    .extracting(KeyValue::key, KeyValue::value, KeyValue::modRevision)
                    .containsExactly(
                            tuple(Bytes.utf8("a"), Bytes.utf8("2"), 4L),
                            tuple(Bytes.utf8("c"), Bytes.utf8("4"), firstPut),
                            tuple(Bytes.utf8("d"), Bytes.utf8("5"), raised + 1),
                            tuple(Bytes.utf8("leased"), Bytes.utf8("x"), 3L));
            assertThat(store.revision()).isGreaterThan(raised);
            assertThat(quotas(store)).containsExactly(FIRST_QUOTA, new PrefixQuota(Bytes.utf8("/b/"), 1_000, 0, 0));
            assertThat(store.databases().names()).containsExactly("shop");
            assertThat(rows(store, "shop", ITEMS))
                    .containsExactly("1 nut 3", "2 Grüße 5", "3 tbolt 800000", "4 later 5");
        }
    }

    @ParameterizedTest
    @CsvSource({"0.5, 7f0646edba19", "0.6, fa30b806b56e"})
    void carriesPolicyAndSettings(String release, String token) throws Exception {
        unzipFixtures(release);

        assertThat(Inventory.ofBackup(temp.resolve("plain.db")).carriedTo("n1"))
                .containsEntry(SettingKey.COMPACTION_RETENTION, "8h")
                .containsEntry(SettingKey.QUOTA, "1GiB");
        try (MemberStore store = restore(temp.resolve("plain.db"))) {
            get(store.checkLinearizable());
            assertThat(store.membership().leaderDomain()).isEqualTo("east");
            assertThat(Inventory.of(store.system().list("")).items())
                    .map(Inventory.Item::describe)
                    .contains("the quota of /a/", "the SQL token " + token, "the backup schedule");
        }
    }

    @Test
    void restoresRestoredDatabaseBeforeAndAfterItsFirstWrite() throws Exception {
        unzipFixtures("0.5");

        assertShopAcceptsWrite(temp.resolve("restored-unwritten.db"), "4 new 3");
        assertShopAcceptsWrite(temp.resolve("restored-written.db"), "4 later 5", "5 new 3");
    }

    @Test
    @Full
    void replaysOnlineRestoreAndFirstWriteOfRestoredDatabase() throws Exception {
        unzipFixtures("0.5");
        Path latest = temp.resolve("latest.db");
        try (BackupTarget target = BackupTargets.open(temp.resolve("restored"))) {
            Recovery recovery = new Recovery(target, null, new FailOnWarning());
            recovery.rebuild(RecoveryPoint.atRevision(158_308_792_503L), unpacked); // the first put after the restore
            recovery.rebuild(RecoveryPoint.LATEST, latest);
        }

        assertShopAcceptsWrite(unpacked, "4 new 3");
        assertShopAcceptsWrite(latest, "4 later 5", "5 new 3");
    }

    /** Restores a backup and inserts an item. Then expects the items of revision 4, followed by {@code laterItems}. */
    private void assertShopAcceptsWrite(Path backup, String... laterItems) throws Exception {
        try (MemberStore store = restore(backup);
                Connection shop = store.databases().dataSource("shop").getConnection()) {
            shop.createStatement().execute("INSERT INTO item (name) VALUES ('new')");

            assertThat(rows(store, "shop", ITEMS))
                    .hasSize(3 + laterItems.length)
                    .startsWith("1 nut 3", "2 Grüße 5", "3 tbolt 800000")
                    .endsWith(laterItems);
        }
    }

    private void unzipFixtures(String release) throws IOException {
        Directories.unzip(getClass(), "release-" + release + ".zip", temp);
    }

    private static List<PrefixQuota> quotas(MemberStore store) {
        return PrefixQuota.in(store.system().list(PrefixQuota.RECORDS));
    }

    private Passphrase passphrase() throws IOException {
        return Passphrase.in(temp.resolve("passphrase"));
    }

    private MemberStore restore(Path backup) throws IOException {
        DatastoreConfig config = DatastoreConfig.inDirectory(temp.resolve("from-" + backup.getFileName()));
        MemberStore.restore(backup, config);
        assertChecksums(config.directory());
        return MemberStore.open(config);
    }

    private static void assertChecksums(Path directory) throws IOException {
        Path databases = directory.resolve("db/sql");
        assertThat(SqlSalvage.idsIn(databases)).isNotEmpty().allSatisfy(id -> {
            Path file = DatabaseFiles.sqlFile(databases, id);
            assertThat(DatabaseHeader.positionOf(file))
                    .as("the stamp of %s", file)
                    .isNotNull();
            assertThat(SqlFile.verify(file, Throttle.none())).isPositive();
        });
    }

    /** Parses the CA as of its creation, so that the test outlives the certificate. */
    private void assertCa(byte @Nullable [] exported) throws Exception {
        X509Certificate ca =
                Pem.certificates(Files.readString(temp.resolve("ca.crt"))).get(0);
        assertThat(ExportedCa.parse(
                                Objects.requireNonNull(exported),
                                ca.getNotBefore().toInstant())
                        .pin())
                .isEqualTo(SpkiPin.of(ca));
    }

    private static void assertDataOfRevision4(MemberStore store) throws Exception {
        List<Long> leases = get(store.leases());
        assertThat(leases).hasSize(1);
        assertThat(keys(store))
                .containsExactly(
                        new KeyValue(Bytes.utf8("a"), Bytes.utf8("2"), 2, 4, 2, 0),
                        new KeyValue(Bytes.utf8("leased"), Bytes.utf8("x"), 3, 3, 1, leases.get(0)));
        assertThat(get(store.client(Caller.HOST).accounts().rolesOf("alice"))).containsExactly("reader");
        assertThat(store.databases().names()).containsExactly("shop");
        assertThat(rows(store, "shop", ITEMS)).containsExactly("1 nut 3", "2 Grüße 5", "3 tbolt 800000");
        assertThat(store.version().current()).isEqualTo(Release.THIS);
    }

    private static List<KeyValue> keys(MemberStore store) throws Exception {
        return get(store.range(Op.Range.of(KeyRange.all()), ReadLevel.LINEARIZABLE))
                .kvs();
    }

    private static List<String> rows(MemberStore store, String database, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = store.databases().dataSource(database).getConnection();
                ResultSet row = connection.createStatement().executeQuery(query)) {
            while (row.next()) {
                rows.add(row.getString(1));
            }
        }
        return rows;
    }

    /**
     * Fails the test if the replay warns, for example because a state hash differs from the one that the release
     * recorded.
     */
    private static final class FailOnWarning implements Recovery.Listener {
        @Override
        public void step(String text, long done, long total) {}

        @Override
        public void warning(String text) {
            throw new AssertionError(text);
        }
    }
}
