package io.quorlite.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreException.Kind;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SentBackupsTest {
    /** The backup size in bytes, which takes ten seconds at the minimum download rate. */
    private static final int BYTES = (int) (10 * SentBackups.BYTES_PER_SECOND_MIN);

    @TempDir
    Path staging;

    private final AtomicLong nanos = new AtomicLong();

    @Test
    void limitsDownloadsAndClosesSlowOnes() throws Exception {
        SentBackups sent = new SentBackups(staging, nanos::get);
        try (FileChannel slow = open(sent);
                FileChannel slower = open(sent)) {
            assertThatThrownBy(() -> open(sent))
                    .isInstanceOfSatisfying(
                            DatastoreException.class,
                            refused -> assertThat(refused.kind()).isEqualTo(Kind.OVERLOADED));

            pass(SentBackups.GRACE_SECONDS + 10);
            sent.look();
            assertThat(slow.isOpen()).isTrue();
            assertThat(slow.size()).isEqualTo(BYTES);

            slow.close();
            try (FileChannel next = open(sent)) {
                pass(1);
                sent.look();
                assertThat(slower.isOpen()).isFalse();
                assertThat(next.isOpen()).isTrue();
            }
        }
    }

    @Test
    void failedBackupLeavesNoFileAndFreesItsSlot() throws Exception {
        SentBackups sent = new SentBackups(staging, nanos::get);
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

    private static FileChannel open(SentBackups sent) throws IOException {
        return sent.open(file -> Files.write(file, new byte[BYTES]));
    }
}
