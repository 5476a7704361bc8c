package io.quorlite.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Full;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests members that return with an empty directory under their old ID. */
@Full
@RealTime
@SafetyVerdict
@Timeout(180)
class WipedMemberTest {
    @TempDir
    Path directory;

    private Trio trio;

    @BeforeEach
    void create() throws IOException {
        trio = new Trio(directory, settings -> settings);
    }

    @AfterEach
    void stop() throws IOException {
        trio.close();
    }

    /** Waits until a member has stopped because of its directory. */
    private void awaitRejected(int id) throws IOException {
        Polling.await("member " + id + " stops", () -> trio.replica(id).fatal != null);
        assertThat(trio.replica(id).fatal).hasMessageContaining("n" + id + " has already been bootstrapped");
        trio.replica(id).fatal = null;
        trio.stop(id);
    }

    @Test
    void wipedVoterDoesNotElectMemberThatLacksAnAcknowledgedWrite() throws Exception {
        trio.startAll().write(3, "seen by all");
        trio.stop(3);
        trio.write(1, "acknowledged");
        trio.stop(1);
        trio.stop(2);
        trio.wipe(2);

        trio.start(2);
        trio.start(3);
        awaitRejected(2);
        assertThat(trio.raft(3).status().leaderId()).isZero();

        trio.start(1);
        trio.write(3, "later");
        assertThat(trio.replica(3).applied()).anyMatch(text -> text.startsWith("acknowledged"));
    }

    @Test
    void memberKnowsIncarnationOfPeerThatItNeverMet() throws Exception {
        trio.start(1);
        trio.start(2);
        trio.write(1, "without member 3");
        trio.stop(2);
        trio.start(3);
        trio.write(3, "without member 2");
        trio.stop(1);
        trio.stop(3);
        trio.wipe(2);

        trio.start(2);
        trio.start(3);

        awaitRejected(2);
    }

    @Test
    void twoHistoriesStopWhenTheyMeet() throws Exception {
        trio.startAll().write(3, "old history");
        for (int id = 1; id <= 3; id++) {
            trio.stop(id);
        }
        trio.wipe(1);
        trio.wipe(2);
        trio.start(1);
        trio.start(2);
        trio.write(1, "new history");

        trio.start(3);

        awaitRejected(1);
        awaitRejected(2);
        assertThat(trio.replica(3).applied()).noneMatch(text -> text.startsWith("new history"));
    }

    /** Members 1 and 3 have never met, and each has only one directory. Their histories share only member 2's ID. */
    @Test
    void membersOfTwoHistoriesRejectEachOther() throws Exception {
        for (int id : new int[] {1, 3}) {
            trio.start(id);
            trio.start(2);
            trio.write(id, "history of " + id);
            trio.stop(id);
            trio.stop(2);
            trio.wipe(2);
        }

        trio.start(1);
        trio.start(3);

        Polling.await(
                "the conflict is reported",
                () -> trio.raft(1).impairments().stream()
                        .anyMatch(each ->
                                each.peerId() == 3 && each.description().contains("another data directory of n2")));
        assertThat(trio.raft(1).status().leaderId()).isZero();
    }
}
