package io.quorlite.internal.backup.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupDownloadsTest {
    /** The backup size in bytes, which takes ten seconds at the minimum download rate. */
    private static final int BYTES = (int) (10 * BackupDownloads.BYTES_PER_SECOND_MIN);

    @TempDir
    Path staging;

    private final AtomicLong nanos = new AtomicLong();

    @Test
    void limitsDownloadsAndClosesSlowOnes() throws Exception {
        BackupDownloads sent = new BackupDownloads(staging, nanos::get);
        try (FileChannel slow = open(sent);
                FileChannel slower = open(sent)) {
            assertThatThrownBy(() -> open(sent))
                    .isInstanceOfSatisfying(
                            DatastoreException.class,
                            refused -> assertThat(refused.kind()).isEqualTo(Kind.OVERLOADED));

            pass(BackupDownloads.GRACE_SECONDS + 10);
            sent.closeOverdue();
            assertThat(slow.isOpen()).isTrue();
            assertThat(slow.size()).isEqualTo(BYTES);

            slow.close();
            try (FileChannel next = open(sent)) {
                pass(1);
                sent.closeOverdue();
                assertThat(slower.isOpen()).isFalse();
                assertThat(next.isOpen()).isTrue();
            }
        }
    }

    @Test
    void failedBackupLeavesNoFileAndFreesItsSlot() throws Exception {
        BackupDownloads sent = new BackupDownloads(staging, nanos::get);
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> sent.open(file -> {
                        Files.write(file, new byte[BYTES]);
                        throw new IOException("no room");
                    }))
                    .hasMessage("no room");
        }
        assertThat(staging).isEmptyDirectory();
        open(sent).close();
    }

    private void pass(long seconds) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }

    private static FileChannel open(BackupDownloads sent) throws IOException {
        return sent.open(file -> Files.write(file, new byte[BYTES]));
    }

    @Test
    void slowDownloadContinuesWhileItAdvances() throws Exception {
        BackupDownloads sent = new BackupDownloads(staging, nanos::get);
        try (FileChannel slow = open(sent)) {
            for (int step = 1; step <= 2; step++) {
                slow.position(step * BackupDownloads.PROGRESS_BYTES_MIN);
                pass(BackupDownloads.GRACE_SECONDS + 11);
                sent.closeOverdue();
                assertThat(slow.isOpen()).isTrue();
            }

            pass(BackupDownloads.GRACE_SECONDS + 1);
            sent.closeOverdue();
            assertThat(slow.isOpen()).isFalse();
        }
    }
}
