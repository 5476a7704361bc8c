package io.quorlite.internal.kv.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.LeaseStatus;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.membership.group.MembershipRequest;
import io.quorlite.internal.raft.state.PeerResponse;
import io.quorlite.internal.support.MalformedResponseException;
import java.util.Arrays;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class MalformedResponsesTest {
    private static final byte[] STATUS = LeaseRequest.encodeStatus(new LeaseStatus(1, 60, 30, List.of()));

    @Test
    void rejectsTruncatedResponses() {
        for (int length = 1; length < STATUS.length; length++) {
            byte[] response = Arrays.copyOf(STATUS, length);
            assertMalformed(() -> LeaseRequest.decodeStatus(1, response));
        }
        assertMalformed(() -> LeaseRequest.decodeTtl(new byte[Long.BYTES]));
        assertMalformed(() -> PeerResponse.decode(new byte[Long.BYTES]).longValue());
        assertMalformed(() -> MembershipRequest.isInProgress(new byte[0]));
        assertMalformed(() -> MembershipRequest.isOutcome(new byte[0]));
    }

    @Test
    void rejectsUnknownOutcomeOfMembershipChange() {
        assertMalformed(() -> MembershipRequest.outcome(new byte[] {Byte.MAX_VALUE}));
    }

    private static void assertMalformed(ThrowingCallable decoding) {
        assertThatThrownBy(decoding)
                .isInstanceOfSatisfying(
                        MalformedResponseException.class,
                        e -> assertThat(ExceptionMapper.of(e).kind()).isEqualTo(DatastoreException.Kind.TIMEOUT));
    }
}
