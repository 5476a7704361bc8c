package io.quorlite.node.internal.admin.api;

import io.quorlite.node.internal.observe.activity.Fsyncs;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's status as the responding node sees it. Unknown values are null.
 *
 * @param role {@code voter}, {@code standby} (a learner that is preferred for promotion), {@code spare} (any other
 *     learner), or {@code joining} until the first role is assigned
 * @param downMillis the time since the leader last heard from a member that is down
 * @param lagEntries the number of committed entries that the member has not applied; for a member that does not
 *     respond, the number that it has not received
 * @param message a one-sentence description for operators
 * @param disk the space on the disk of the member's data directory
 * @param fsyncs the recent fsyncs of the member's Raft log
 * @param leaderPreference {@code arbiter}, {@code preferred} for a member in the leader domain, or null for any other
 *     member
 */
public record MemberStatus(
        String id,
        String name,
        String role,
        boolean leader,
        boolean learner,
        MemberState state,
        @Nullable Long downMillis,
        String peerAddress,
        List<String> clientUrls,
        @Nullable String adminAddress,
        @Nullable String version,
        @Nullable Long dbSizeBytes,
        @Nullable Long dbSizeInUseBytes,
        @Nullable Long appliedIndex,
        @Nullable Long lagEntries,
        @Nullable String certNotAfter,
        @Nullable String failureDomain,
        @Nullable Integer weight,
        @Nullable Boolean draining,
        @Nullable Boolean copying,
        String message,
        NodeStatus.@Nullable Disk disk,
        @Nullable Fsyncs fsyncs,
        @Nullable String leaderPreference) {
    /**
     * Returns a copy of this status that uses {@code recordedVersion} if the member's version is unknown.
     *
     * @param recordedVersion the binary version that the member last recorded in the cluster metadata
     */
    MemberStatus orVersion(@Nullable String recordedVersion) {
        return new MemberStatus(
                id,
                name,
                role,
                leader,
                learner,
                state,
                downMillis,
                peerAddress,
                clientUrls,
                adminAddress,
                version == null ? recordedVersion : version,
                dbSizeBytes,
                dbSizeInUseBytes,
                appliedIndex,
                lagEntries,
                certNotAfter,
                failureDomain,
                weight,
                draining,
                copying,
                message,
                disk,
                fsyncs,
                leaderPreference);
    }

    public boolean isVoter() {
        return role.equals("voter");
    }

    public boolean isArbiter() {
        return "arbiter".equals(leaderPreference);
    }

    public boolean isPreferred() {
        return "preferred".equals(leaderPreference);
    }

    /**
     * Returns the role as command output shows it: {@code arbiter} for an arbiter that votes, and the role followed by
     * {@code (arbiter)} for any other arbiter.
     */
    public String roleText() {
        return !isArbiter() ? role : isVoter() ? "arbiter" : role + " (arbiter)";
    }

    /**
     * Returns the client URLs as the tables in command output show them. An arbiter's URLs are omitted, because clients
     * should not use them.
     */
    public String clientUrlsText() {
        return isArbiter() ? "-" : String.join(",", clientUrls);
    }

    public boolean isHealthy() {
        return state == MemberState.HEALTHY;
    }
}
