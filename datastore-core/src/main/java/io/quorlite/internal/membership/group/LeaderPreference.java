package io.quorlite.internal.membership.group;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.Role;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.membership.MemberRecords;
import io.quorlite.internal.membership.roles.Candidacy;
import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.Fitness;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.members.ClusterRecords;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Stores the cluster's leader preference (which members should lead) in the system records, and derives from it this
 * member's suitability as the leader, its {@link Candidacy}. The Raft layer performs the leadership transfers.
 * Thread-safe; no method blocks.
 */
public final class LeaderPreference {

    private static final int ATTEMPTS_MAX = 10;
    private static final int DOMAIN_LENGTH_MAX = 200;

    private final Replication replication;
    private final ClusterRecords records;
    private final MemberRecords attributes;
    private final long selfId;

    LeaderPreference(Replication replication, ClusterRecords records) {
        this.replication = replication;
        this.records = records;
        this.attributes = new MemberRecords(records);
        this.selfId = replication.status().memberId();
    }

    /**
     * Returns this member's candidacy as far as the system records determine it.
     *
     * @param automaticRoles whether the leader demotes the voters that should not remain voters
     */
    public Candidacy candidacy(boolean automaticRoles) {
        MemberAttributes own = attributes.of(selfId);
        Rank rank = attributes.rankOf(selfId);
        boolean staysVoter = !own.draining() && !own.stopping() && (own.wish() == null || own.wish() == Role.VOTER);
        Fitness otherwise = automaticRoles ? Fitness.LEAVING : Fitness.RELUCTANT;
        return new Candidacy(
                rank,
                staysVoter ? Fitness.FIT : otherwise,
                replication.members().stream()
                        .anyMatch(each ->
                                !each.learner() && attributes.rankOf(each.id()).isAbove(rank)),
                records.get(MemberRecords.LEADER_DOMAIN)
                        .map(SystemRecord::version)
                        .orElse(0L));
    }

    Set<Long> arbiters() {
        return replication.members().stream()
                .map(Member::id)
                .filter(id -> attributes.of(id).arbiter())
                .collect(Collectors.toUnmodifiableSet());
    }

    String leaderDomain() {
        return attributes.leaderDomain();
    }

    CompletableFuture<Void> setArbiter(long memberId, boolean arbiter) {
        return change(memberId, known -> known.arbiter(arbiter), ATTEMPTS_MAX);
    }

    CompletableFuture<Void> setFailureDomain(long memberId, String domain) {
        requireDomain(domain);
        return change(memberId, known -> known.in(domain), ATTEMPTS_MAX);
    }

    CompletableFuture<Void> setLeaderDomain(String domain) {
        requireDomain(domain);
        return ExceptionMapper.translated(
                        records.commit(SystemTxn.put(MemberRecords.LEADER_DOMAIN, Bytes.utf8(domain))))
                .thenApply(applied -> null);
    }

    private static void requireDomain(String domain) {
        if (domain.length() > DOMAIN_LENGTH_MAX || domain.chars().anyMatch(c -> c < ' ')) {
            throw new IllegalArgumentException("a failure domain must have at most " + DOMAIN_LENGTH_MAX
                    + " characters, and no control characters: " + Bytes.utf8(domain));
        }
    }

    private CompletableFuture<Void> change(long memberId, UnaryOperator<MemberAttributes> change, int attemptsLeft) {
        if (attemptsLeft == 0) {
            return failed(Kind.OVERLOADED, "too many concurrent changes of the member's attributes; retry");
        }
        return records.sync().thenCompose(synced -> {
            if (replication.members().stream().noneMatch(member -> member.id() == memberId)) {
                return failed(Kind.MEMBERSHIP, "the cluster has no member " + MemberRecords.hex(memberId));
            }
            return attributes
                    .change(memberId, change)
                    .thenCompose(changed -> changed
                            ? CompletableFuture.<Void>completedFuture(null)
                            : change(memberId, change, attemptsLeft - 1));
        });
    }

    private static CompletableFuture<Void> failed(Kind kind, String message) {
        return CompletableFuture.failedFuture(new DatastoreException(kind, message));
    }
}
