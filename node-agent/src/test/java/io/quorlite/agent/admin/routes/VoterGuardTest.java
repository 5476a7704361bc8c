package io.quorlite.agent.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.agent.error.AgentException;
import io.quorlite.datastore.ClusterMembers;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import io.quorlite.replication.PeerAddress;
import io.quorlite.roles.QuorumGuard;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class VoterGuardTest {
    private static final Member N1 = new Member(1, "n1", new PeerAddress("127.0.0.1", 1), false);
    private static final Member N2 = new Member(2, "n2", new PeerAddress("127.0.0.1", 2), false);

    /** A two-voter cluster whose guard allows an action only if the other voter has responded recently. */
    private static final class Pair implements ClusterMembers {
        private final long respondsFromPoll;
        private long answeredNanos = System.nanoTime();
        private int polls;
        private Duration longest = Duration.ZERO;

        Pair(long respondsFromPoll) {
            this.respondsFromPoll = respondsFromPoll;
        }

        @Override
        public Optional<String> refusal(QuorumGuard.Action action, long memberId, Duration heardWithin) {
            longest = heardWithin.compareTo(longest) > 0 ? heardWithin : longest;
            if (++polls >= respondsFromPoll) {
                answeredNanos = System.nanoTime();
            }
            boolean heard = System.nanoTime() - answeredNanos < heardWithin.toNanos();
            return heard ? Optional.empty() : Optional.of("Refused: n2 is gone.");
        }

        @Override
        public List<Member> all() {
            return List.of(N1, N2);
        }

        @Override
        public List<MemberProgress> progress() {
            return List.of();
        }

        @Override
        public CompletableFuture<Void> addLearner(Member member) {
            throw new AssertionError();
        }

        @Override
        public CompletableFuture<Void> promote(long memberId) {
            throw new AssertionError();
        }

        @Override
        public CompletableFuture<Void> demote(long memberId) {
            throw new AssertionError();
        }

        @Override
        public CompletableFuture<Void> remove(long memberId) {
            throw new AssertionError();
        }
    }

    @Test
    void ignoresResponsesFromBeforeTheCheck() {
        VoterGuard guard = new VoterGuard(new Pair(Long.MAX_VALUE), Duration.ofMillis(120));

        for (QuorumGuard.Action action : QuorumGuard.Action.values()) {
            assertThatThrownBy(() -> guard.require(action, N1, false))
                    .as(action.name())
                    .isInstanceOf(AgentException.class)
                    .hasMessageContaining("n2 is gone");
        }
    }

    /** While the guard waits for one voter, another may respond and then fail. */
    @Test
    void responseCountsForAtMostOneSecond() {
        Pair pair = new Pair(Long.MAX_VALUE);

        assertThatThrownBy(() ->
                        new VoterGuard(pair, Duration.ofMillis(1_200)).require(QuorumGuard.Action.SHUT_OUT, N1, false))
                .isInstanceOf(AgentException.class);

        assertThat(pair.longest).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void acceptsVoterThatRespondsDuringTheCheck() throws Exception {
        Pair pair = new Pair(3);

        new VoterGuard(pair, Duration.ofMinutes(1)).require(QuorumGuard.Action.REMOVE, N1, false);

        assertThat(pair.polls).isGreaterThanOrEqualTo(3);
    }
}
