package io.quorlite.node.internal.data.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.backup.BackupLineage;
import io.quorlite.node.internal.data.backup.format.Packing;
import io.quorlite.node.internal.data.backup.format.TestPacking;
import io.quorlite.node.internal.data.backup.targets.FaultyS3Server;
import io.quorlite.node.internal.data.backup.targets.FaultyS3Server.Fault;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Uploads, prunes and downloads scheduled backups while the S3 server fails requests or archives objects. */
@Full
@Timeout(120)
class S3ScheduledFilesTest {
    private static final DownloadedBackup.Listener NO_PROGRESS = new DownloadedBackup.Listener() {
        @Override
        public void downloading(long receivedBytes, long totalBytes) {}

        @Override
        public void stepEnded() {}
    };

    @TempDir
    static Path temp;

    private static long clusterId;
    private static BackupLineage lineage;

    private final FaultyS3Server server = new FaultyS3Server(temp);
    private final BackupCatalog catalog = new BackupCatalog(server.open(), null);
    private final ScheduledFiles files = new ScheduledFiles(catalog, clusterId);
    private final List<String> names = new ArrayList<>();

    S3ScheduledFilesTest() throws IOException {}

    @BeforeAll
    static void writeBackup() throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.inDirectory(temp.resolve("data")))) {
            store.checkLinearizable().get(30, TimeUnit.SECONDS);
            clusterId = store.status().clusterId();
            lineage = BackupLineage.of(store.backup(temp.resolve("plain")));
        }
        TestPacking.write(temp.resolve("plain"), temp.resolve("packed"), new Packing(true, null, null));
    }

    @AfterEach
    void stop() {
        catalog.close();
        server.close();
    }

    private String upload() throws IOException {
        String name = files.next(Instant.EPOCH.plusSeconds(names.size()), ".db.zst");
        files.discardAbandonedUploads(Instant.now());
        catalog.upload(name, temp.resolve("packed"), bytes -> {});
        names.add(name);
        return name;
    }

    private byte[] download(String name) throws IOException {
        try (DownloadedBackup copy = DownloadedBackup.of(
                catalog.target(), catalog.target().find(name).orElseThrow(), NO_PROGRESS)) {
            return Files.readAllBytes(copy.file());
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void uploadsPrunesAndDownloadsIfEveryRequestFailsOnce(Fault fault) throws IOException {
        server.inject(fault);
        upload();
        upload();
        String newest = upload();

        files.prune(1, newest, files.survey(() -> lineage));

        assertThat(server.keys("")).containsExactly(newest);
        assertThat(download(newest)).isEqualTo(Files.readAllBytes(temp.resolve("packed")));
        assertThat(server.faults()).isPositive();
    }

    @Test
    void listsAnArchivedBackupButNeitherCountsNorDeletesIt() throws IOException {
        String archived = upload();
        server.archive(List.of(archived));
        String older = upload();
        String newest = upload();

        files.prune(2, newest, files.survey(() -> lineage));
        assertThat(server.keys("")).containsExactly(archived, older, newest);
        files.prune(1, newest, files.survey(() -> lineage));
        assertThat(server.keys("")).containsExactly(archived, newest);

        List<BackupCatalog.Entry> entries = catalog.entries(name -> true);
        assertThat(entries.get(0).problem()).contains("archive");
        assertThat(entries.get(1).backup()).isNotNull();
        assertThat(catalog.target().find(archived).orElseThrow().bytes()).isEqualTo(Files.size(temp.resolve("packed")));
        assertThat(catalog.target().putIfAbsent(archived, new byte[1])).isFalse();
        assertThatThrownBy(() -> download(archived)).hasMessageContainingAll(archived, "RestoreObject");
    }
}
