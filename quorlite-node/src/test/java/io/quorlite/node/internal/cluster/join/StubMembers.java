package io.quorlite.node.internal.cluster.join;

import io.quorlite.datastore.internal.MemberBelongings;
import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.datastore.internal.QuorumGuard;
import io.quorlite.replication.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The parts of {@link MembershipControl} that most test doubles do not need. */
public abstract class StubMembers implements MembershipControl {
    @Override
    public List<Member> former() {
        return List.of();
    }

    @Override
    public Optional<String> refusal(QuorumGuard.Action action, long memberId, Duration heardWithin) {
        return Optional.empty();
    }

    @Override
    public void clearWithMember(MemberBelongings belongings) {}

    @Override
    public void publishStatus(String topic, Supplier<CompletableFuture<byte[]>> status) {}

    @Override
    public CompletableFuture<byte[]> statusOf(long memberId, String topic) {
        return CompletableFuture.completedFuture(new byte[0]);
    }

    @Override
    public Set<Long> arbiters() {
        return Set.of();
    }

    @Override
    public CompletableFuture<Void> setArbiter(long memberId, boolean arbiter) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("setArbiter"));
    }

    @Override
    public CompletableFuture<Void> setFailureDomain(long memberId, String domain) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("setFailureDomain"));
    }

    @Override
    public String leaderDomain() {
        return "";
    }

    @Override
    public CompletableFuture<Void> setLeaderDomain(String domain) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("setLeaderDomain"));
    }
}
