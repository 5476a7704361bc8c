package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.internal.raft.snapshot.SnapshotRecord;
import io.quorlite.replication.Member;
import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests size-triggered log compaction while a learner still needs the large entries. */
@Timeout(180)
@Full
@RealTime
@SafetyVerdict
class LogCompactionTest {
    private static final String LARGE = "x".repeat(1 << 15);

    @TempDir
    Path directory;

    @Test
    void retainsLogWhileMemberRestarts() throws Exception {
        Member first = Trio.newMember(1);
        Member second = Trio.newMember(2);
        try (Trio pair = new Trio(directory, b -> b.networked(true).logSegmentBytes(1 << 16))) {
            pair.start(first, List.of(first));
            pair.leader(1);
            pair.start(second, List.of());
            pair.raft(1).changeMember(new MemberChange.AddLearner(second)).get(60, TimeUnit.SECONDS);
            write(pair, "seen by both");
            Polling.await("replicated", () -> pair.replica(2).applied().contains("seen by both"));

            pair.stop(2);
            Polling.await("a record behind which nothing is gone yet", () -> {
                write(pair, LARGE);
                return Files.exists(record());
            });
            String newest = recordText();
            for (int i = 0; i < 100; i++) {
                write(pair, LARGE);
                TimeUnit.MILLISECONDS.sleep(25); // snapshot records are at least a second apart
            }
            assertThat(recordText()).isEqualTo(newest);

            pair.start(second, List.of());
            Polling.await(
                    "caught up",
                    () -> pair.replica(2).applied().equals(pair.replica(1).applied()));
            assertThat(pair.replica(2).installs).as("databases sent").isZero();
            Polling.await("the next record, which cuts the log", () -> {
                write(pair, LARGE);
                return !recordText().equals(newest);
            });
        }
    }

    private static void write(Trio pair, String text) {
        pair.replica(1)
                .propose(pair.raft(1), text)
                .orTimeout(60, TimeUnit.SECONDS)
                .join();
    }

    private Path record() {
        return directory.resolve("raft1").resolve("snapshot");
    }

    private String recordText() {
        try {
            return String.valueOf(SnapshotRecord.read(record()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
