package io.quorlite.node.internal.admin.status;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.health.ActiveAlarm;
import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.members.Alarm;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.ClusterStatus.Quorum;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.admin.api.DatabaseSummary;
import io.quorlite.node.internal.admin.api.MemberState;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.api.SqlQuotaUsage;
import io.quorlite.node.internal.data.backup.BackupStatus;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.replication.Member;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Aggregates the members' status responses into the cluster's status and health. Does no I/O. */
final class ClusterSummary {

    private ClusterSummary() {}

    /**
     * The facts about a member that the local node has without contacting it.
     *
     * @param damaged whether the member has reported that its data is corrupt
     */
    record KnownMember(
            Member member,
            MemberAttributes attributes,
            @Nullable NodeRecord nodeRecord,
            boolean damaged,
            Rank rank) {}

    /** A certificate's validity period. */
    record Validity(Instant begin, Instant end) {
        static final Validity ALWAYS = new Validity(Instant.MIN, Instant.MAX);

        /**
         * Returns the error message for a certificate that is not valid yet, which means that some clock is or was
         * wrong, or null if its validity has begun.
         */
        @Nullable CharSequence notYetValidMessage(Instant now) {
            return now.isBefore(begin)
                    ? Advice.of(
                            "clients cannot connect until " + begin + ", in "
                                    + DurationText.format(Duration.between(now, begin))
                                    + ": the cluster's certificates are not valid yet by this node's clock, which reads "
                                    + now.truncatedTo(ChronoUnit.SECONDS)
                                    + ". Correct that clock. Only if it is right, replace the certificates: ",
                            Step.of("certs rotate-ca"))
                    : null;
        }
    }

    /**
     * The result of querying a member's status: the status, the reason why the query failed, or both if the status came
     * over the peer connection instead.
     *
     * @param witness the name of a member that reaches the queried member although this node does not; otherwise empty
     */
    record MemberResponse(@Nullable NodeStatus status, String failure, String witness) {
        static final MemberResponse NOT_ASKED = new MemberResponse(null, "");

        MemberResponse(@Nullable NodeStatus status, String failure) {
            this(status, failure, "");
        }

        static MemberResponse of(NodeStatus status) {
            return new MemberResponse(status, "");
        }

        static MemberResponse failed(String reason) {
            return new MemberResponse(null, reason);
        }
    }

    static ClusterStatus of(
            NodeStatus local, List<KnownMember> known, Map<Long, MemberResponse> responses, Instant now) {
        return of(local, known, responses, Validity.ALWAYS, BackupStatus.NONE, now);
    }

    /**
     * Builds the cluster status.
     *
     * @param caValidity the validity period of the CA that signs the cluster's certificates
     */
    static ClusterStatus of(
            NodeStatus local,
            List<KnownMember> known,
            Map<Long, MemberResponse> responses,
            Validity caValidity,
            BackupStatus backup,
            Instant now) {
        NodeStatus leader = leader(responses);
        List<NodeStatus> statuses = responses.values().stream()
                .map(MemberResponse::status)
                .filter(Objects::nonNull)
                .toList();
        PartialFailures partial = new PartialFailures(statuses);
        List<MemberStatus> members = known.stream()
                .sorted(Comparator.comparing(one -> one.member().name()))
                .map(one -> member(
                        one,
                        responses.getOrDefault(one.member().id(), MemberResponse.NOT_ASKED),
                        leader,
                        local,
                        known,
                        partial))
                .toList();
        List<MemberStatus> voters =
                members.stream().filter(member -> !member.learner()).toList();
        int healthy = (int) voters.stream()
                .filter(voter -> voter.state() != MemberState.DOWN)
                .count();
        Quorum quorum = new Quorum(voters.size(), healthy, voters.size() / 2 + 1);
        int tolerance = partial.tolerance(dependable(voters, known, responses, local), quorum.needed());
        List<String> alarms = alarms(responses);
        CharSequence problem = ClusterProblem.of(
                members,
                new RestartAdvice(known, statuses),
                quorum,
                ActiveAlarm.in(alarms),
                partial.cause() != null ? partial.cause() : PartialFailures.cutLink(local, members, responses),
                leader != null,
                DiskSpaceWarnings.degraded(responses.values()),
                local,
                caValidity.notYetValidMessage(now));
        // A member's message comes from that member as text, and only the advice to salvage has steps.
        Advice advice = Advice.of(
                problem,
                members.stream()
                        .map(member -> new Advice(member.message(), NodeStatus.Corruption.BY_COMMAND.steps()))
                        .reduce(Advice.of(), Advice::of));
        return new ClusterStatus(
                Configuration.API_VERSION,
                ClusterStatus.KIND,
                local.clusterId(),
                tolerance > 0,
                tolerance,
                quorum,
                leaderName(local, leader, known),
                leader == null ? local.raft().term() : leader.raft().term(),
                leader == null ? local.revision() : leader.revision(),
                leader == null ? local.size().dbSizeBytes() : leader.size().dbSizeBytes(),
                local.size().quotaBytes(),
                members,
                alarms,
                SqlQuotaUsage.withWarnings(
                        BackupWarnings.withWarnings(
                                DiskSpaceWarnings.withWarnings(
                                        ExtensionWarnings.withWarnings(
                                                HeapWarnings.withWarnings(
                                                        warnings(
                                                                quorum,
                                                                members,
                                                                local.addresses()
                                                                                .admin()
                                                                        != null,
                                                                caValidity.end(),
                                                                now),
                                                        statuses),
                                                statuses),
                                        responses.values()),
                                backup),
                        leader == null ? local : leader,
                        statuses),
                backup,
                problem == null ? null : problem.toString(),
                DatabaseSummary.of(statuses, known.size()),
                null,
                (leader == null ? local : leader).resources().sqlRoom(),
                null,
                Advice.stepsOf(advice));
    }

    /**
     * Returns the IDs of the voters that serve reads and writes. A voter does not count if it is down, corrupt,
     * stalled, out of disk space, far behind, without a leader, or receiving a snapshot, or if its status could not be
     * queried.
     */
    private static List<String> dependable(
            List<MemberStatus> voters, List<KnownMember> known, Map<Long, MemberResponse> responses, NodeStatus local) {
        if (local.leaderId() == null || ActiveAlarm.in(local.alarms()).contains(ActiveAlarm.RAISED_CORRUPT)) {
            return List.of(); // without a leader or with a CORRUPT alarm, all writes are rejected
        }
        Set<String> corrupt = known.stream()
                .filter(KnownMember::damaged)
                .map(one -> NodeRecord.hex(one.member().id()))
                .collect(Collectors.toSet());
        return voters.stream()
                .filter(voter -> voter.state() != MemberState.DOWN && !Boolean.TRUE.equals(voter.copying()))
                .filter(voter -> {
                    MemberResponse response =
                            responses.getOrDefault(Long.parseUnsignedLong(voter.id(), 16), MemberResponse.NOT_ASKED);
                    return response.status() == null
                            ? response.failure().isEmpty() && !corrupt.contains(voter.id())
                            : serves(response.status());
                })
                .map(MemberStatus::id)
                .toList();
    }

    private static boolean serves(NodeStatus status) {
        return status.leaderId() != null
                && ActiveAlarm.in(status.alarms()).stream().noneMatch(alarm -> alarm.type() == Alarm.Type.CORRUPT)
                && DiskSpaceWarnings.message(status) == null
                && PartialFailures.stall(status) == null
                && status.ready();
    }

    /** Returns the status of the self-declared leader with the highest term, or null if there is none. */
    private static @Nullable NodeStatus leader(Map<Long, MemberResponse> responses) {
        NodeStatus leader = null;
        for (MemberResponse response : responses.values()) {
            NodeStatus status = response.status();
            if (status != null
                    && status.leads()
                    && (leader == null || status.raft().term() > leader.raft().term())) {
                leader = status;
            }
        }
        return leader;
    }

    /** Returns the leader's name, or null. Falls back to the local node's view if the leader could not be queried. */
    private static @Nullable String leaderName(NodeStatus local, @Nullable NodeStatus leader, List<KnownMember> known) {
        String id = leader != null ? leader.id() : local.leaderId();
        return known.stream()
                .map(KnownMember::member)
                .filter(member -> NodeRecord.hex(member.id()).equals(id))
                .map(Member::name)
                .findFirst()
                .orElse(null);
    }

    private static MemberStatus member(
            KnownMember known,
            MemberResponse response,
            @Nullable NodeStatus leader,
            NodeStatus local,
            List<KnownMember> all,
            PartialFailures partial) {
        Member member = known.member();
        String id = NodeRecord.hex(member.id());
        NodeStatus status = response.status();
        NodeRecord nodeRecord = known.nodeRecord();
        NodeStatus.Progress progress = progress(leader, id);
        MemberHealth health = MemberHealth.of(known, response, progress, leader, all.size() - 1, partial);
        boolean leads = leader != null ? leader.id().equals(id) : id.equals(local.leaderId());
        return new MemberStatus(
                id,
                member.name(),
                role(known),
                leads,
                member.learner(),
                health.state(),
                progress == null || health.state() != MemberState.DOWN ? null : progress.silentMillis(),
                member.peerAddress().toString(),
                member.clientUrls(),
                nodeRecord == null ? null : nodeRecord.admin(),
                status != null ? status.identity().version() : nodeRecord == null ? null : nodeRecord.version(),
                status == null ? null : (Long) status.size().dbSizeBytes(),
                status == null ? null : (Long) status.size().dbSizeInUseBytes(),
                status == null ? null : (Long) status.position().appliedIndex(),
                lag(status, progress, leader),
                status == null ? null : status.certNotAfter(),
                known.attributes().failureDomain(),
                known.attributes().weight(),
                known.attributes().draining(),
                progress != null && progress.copying(),
                health.message(),
                status == null ? null : status.resources().disk(),
                status == null ? null : status.resources().fsyncs(),
                known.rank() == Rank.ORDINARY ? null : known.rank().name().toLowerCase(Locale.ROOT));
    }

    /**
     * Returns a member's lag in log entries, or null if it is unknown. If the member did not report its applied index,
     * uses the match index that the leader has for it.
     */
    private static @Nullable Long lag(
            @Nullable NodeStatus status, NodeStatus.@Nullable Progress progress, @Nullable NodeStatus leader) {
        long memberIndex =
                status != null ? status.position().appliedIndex() : progress != null ? progress.matchIndex() : 0;
        return leader == null || (status == null && memberIndex == 0)
                ? null
                : (Long) Math.max(0, leader.position().commitIndex() - memberIndex);
    }

    private static NodeStatus.@Nullable Progress progress(@Nullable NodeStatus leader, String id) {
        return leader == null
                ? null
                : leader.progress().stream()
                        .filter(one -> one.id().equals(id))
                        .findFirst()
                        .orElse(null);
    }

    private static String role(KnownMember known) {
        if (!known.member().learner()) {
            return "voter";
        }
        return known.attributes().joining()
                ? "joining"
                : known.attributes().label().name().toLowerCase(Locale.ROOT);
    }

    private static List<String> alarms(Map<Long, MemberResponse> responses) {
        return responses.values().stream()
                .map(MemberResponse::status)
                .filter(status -> status != null)
                .flatMap(status -> status.alarms().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static List<Warning> warnings(
            Quorum quorum, List<MemberStatus> members, boolean renews, Instant caExpiry, Instant now) {
        List<Warning> warnings = new ArrayList<>();
        if (quorum.voters() == 2) {
            warnings.add(new Warning(
                    "W-TWO-VOTERS", "2 voters tolerate 0 failures: losing either stops writes. Add one more node."));
        }
        warnings.addAll(CertificateWarnings.of(members, renews, caExpiry, now));
        return warnings;
    }
}
