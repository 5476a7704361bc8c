package io.quorlite.internal.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.internal.replication.ReplicationException.Kind;
import io.quorlite.sofajraft.Status;
import io.quorlite.sofajraft.error.RaftError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembershipChangeStepsTest {
    /** A caller retries LEADER_CHANGED at the next leader, and reports MEMBERSHIP as a final rejection. */
    @ParameterizedTest
    @CsvSource({
        "EPERM, Leader stepped down, LEADER_CHANGED",
        "EBUSY, Is transferring leadership., LEADER_CHANGED",
        "EBUSY, Doing another configuration change., MEMBERSHIP",
        "ECATCHUP, Peer failed to catch up., MEMBERSHIP"
    })
    void stepFailsWithLeaderChangeOnlyIfLeadershipIsLostOrTransferred(RaftError error, String message, Kind expected) {
        assertThat(MembershipChangeSteps.failure("add n4", new Status(error, message))
                        .kind())
                .isEqualTo(expected);
    }
}
