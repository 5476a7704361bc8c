package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.replication.Member;
import io.quorlite.replication.MemberChange;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the member list while a restarted member replays entries that its database has already applied. */
@Timeout(120)
@RealTime
class ReplayedMembershipTest {
    @TempDir
    Path directory;

    @Test
    void replayKeepsLearnerThatWasAddedAfterSnapshot() throws Exception {
        try (Trio trio =
                new Trio(directory, settings -> settings.networked(true).logTailEntries(0))) {
            Member founder = trio.members().get(0);
            Member learner = trio.members().get(1);
            trio.start(founder, List.of(founder));
            trio.write(1, "before the snapshot");
            trio.raft(1).compactLog().get(60, TimeUnit.SECONDS);
            trio.write(1, "after the snapshot");
            trio.start(learner, List.of());
            trio.raft(1).changeMember(new MemberChange.AddLearner(learner)).get(60, TimeUnit.SECONDS);
            trio.write(1, "after the addition");
            trio.stop(1);

            trio.start(founder, List.of(founder));
            trio.write(1, "after the restart");

            assertThat(trio.raft(1).members()).extracting(Member::name).containsExactly("n1", "n2");
            assertThat(trio.replica(1).memberLists).noneMatch(members -> members.size() == 1);
        }
    }
}
