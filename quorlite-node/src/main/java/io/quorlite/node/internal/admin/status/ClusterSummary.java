package io.quorlite.node.internal.admin.status;

import io.quorlite.datastore.DatabaseStatus;
import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.ClusterStatus.Quorum;
import io.quorlite.node.internal.admin.api.ClusterStatus.Warning;
import io.quorlite.node.internal.admin.api.DatabaseSummary;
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
import java.time.format.DateTimeParseException;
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
    /** The suffix that a node's status appends to the name of an alarm that an operator must clear. */
    private static final String UNTIL_DISARMED = " until disarmed";

    /** The alarm text in the status of a member whose corrupt data is being replaced by a snapshot. */
    private static final String REBUILDING = "CORRUPT rebuilding";

    /** A member counts as reachable if the leader has heard from it within this time. */
    private static final long UNREACHABLE_MILLIS = 2_000;

    /** A member rejects writes while more committed entries than this wait to be applied. */
    private static final long APPLY_LAG_MAX = 5_000;

    private static final Duration CERTIFICATE_WARNING = Duration.ofDays(14);

    private static final Duration CA_WARNING = Duration.ofDays(60);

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
        @Nullable String notYetValidMessage(Instant now) {
            return now.isBefore(begin)
                    ? "clients cannot connect until " + begin + ", in "
                            + DurationText.format(Duration.between(now, begin))
                            + ": the cluster's certificates are not valid yet by this node's clock, which reads "
                            + now.truncatedTo(ChronoUnit.SECONDS)
                            + ". Correct that clock. Only if it is right, replace the certificates: node-agent certs rotate-ca"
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
        int healthy = (int)
                voters.stream().filter(voter -> !voter.state().equals("down")).count();
        Quorum quorum = new Quorum(voters.size(), healthy, voters.size() / 2 + 1);
        int tolerance = partial.tolerance(dependable(voters, known, responses, local), quorum.needed());
        List<String> alarms = alarms(responses);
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
                degraded(
                        members,
                        new RestartAdvice(known, statuses),
                        quorum,
                        alarms,
                        partial.cause() != null ? partial.cause() : PartialFailures.cutLink(local, members, responses),
                        leader != null,
                        DiskSpaceWarnings.degraded(responses.values()),
                        local,
                        caValidity.notYetValidMessage(now)),
                DatabaseSummary.of(statuses, known.size()),
                null,
                (leader == null ? local : leader).resources().sqlRoom(),
                null);
    }

    /**
     * Returns the IDs of the voters that serve reads and writes. A voter does not count if it is down, corrupt,
     * stalled, out of disk space, far behind, without a leader, or receiving a snapshot, or if its status could not be
     * queried.
     */
    private static List<String> dependable(
            List<MemberStatus> voters, List<KnownMember> known, Map<Long, MemberResponse> responses, NodeStatus local) {
        if (local.leaderId() == null || local.alarms().contains("CORRUPT" + UNTIL_DISARMED)) {
            return List.of(); // without a leader or with a CORRUPT alarm, all writes are rejected
        }
        Set<String> corrupt = known.stream()
                .filter(KnownMember::damaged)
                .map(one -> NodeRecord.hex(one.member().id()))
                .collect(Collectors.toSet());
        return voters.stream()
                .filter(voter -> !voter.state().equals("down") && !Boolean.TRUE.equals(voter.copying()))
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
                && status.alarms().stream().noneMatch(alarm -> alarm.startsWith("CORRUPT"))
                && DiskSpaceWarnings.message(status) == null
                && PartialFailures.stall(status) == null
                && status.ready();
    }

    private static boolean isFarBehind(NodeStatus status) {
        return !status.ready()
                && status.position().commitIndex() - status.position().appliedIndex() > APPLY_LAG_MAX;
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
        Health health = health(known, response, progress, leader, all.size() - 1, partial);
        boolean leads = leader != null ? leader.id().equals(id) : id.equals(local.leaderId());
        return new MemberStatus(
                id,
                member.name(),
                role(known),
                leads,
                member.learner(),
                health.state(),
                progress == null || !health.state().equals("down") ? null : progress.silentMillis(),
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

    private record Health(String state, String message) {}

    private static final Health BEING_REBUILT = new Health(
            "degraded",
            "its data is corrupt and is being replaced by a snapshot from another node; it votes but"
                    + " serves no requests");

    private static Health withoutAdminApi(MemberResponse response) {
        return new Health("degraded", "replicating, but its admin API is not reachable: " + response.failure());
    }

    private static Health health(
            KnownMember known,
            MemberResponse response,
            NodeStatus.@Nullable Progress progress,
            @Nullable NodeStatus leader,
            int peers,
            PartialFailures partial) {
        NodeStatus status = response.status();
        if (status != null) {
            String disk = DiskSpaceWarnings.message(status);
            if (disk != null) {
                return new Health("degraded", disk);
            }
            if (status.alarms().contains(REBUILDING)) {
                return BEING_REBUILT;
            }
            if (status.alarms().contains("CORRUPT")) {
                List<String> rows = status.corruptionOrUnknown().rows();
                return new Health(
                        "degraded",
                        "reads of its corrupt data fail" + (rows.isEmpty() ? "" : " (" + String.join(", ", rows) + ")")
                                + ". " + status.corruptionOrUnknown().advice());
            }
            if (!status.alarms().isEmpty()) {
                return new Health("degraded", "alarm: " + String.join(", ", status.alarms()));
            }
            String stall = PartialFailures.stall(status);
            String link = partial.link(status);
            if (stall != null) {
                return new Health("degraded", stall);
            }
            if (status.leaderId() == null) {
                return new Health("degraded", "running, but has no leader" + (link == null ? "" : ", and " + link));
            }
            if (isFarBehind(status)) {
                return new Health(
                        "degraded",
                        "serves no requests until it has applied "
                                + (status.position().commitIndex()
                                        - status.position().appliedIndex()) + " committed entries");
            }
            List<String> needingSnapshot = status.databasesOrNone().stream()
                    .filter(DatabaseStatus::needsCopy)
                    .map(DatabaseStatus::name)
                    .toList();
            if (!needingSnapshot.isEmpty()) {
                return new Health(
                        "degraded",
                        (peers > 0
                                        ? "serves all data except these SQL databases, which are being replaced by a snapshot from"
                                                + " another node: "
                                        : "serves all data except these corrupt SQL databases: ")
                                + String.join(", ", needingSnapshot)
                                + (peers > 0
                                        ? ". If that persists, no replica may have a majority; see the node's log"
                                        : ". " + status.corruptionOrUnknown().advice()));
            }
            List<String> suspended = status.databasesOrNone().stream()
                    .filter(DatabaseStatus::lacksRoom)
                    .map(DatabaseStatus::name)
                    .toList();
            if (!suspended.isEmpty()) {
                return new Health(
                        "degraded",
                        "serves all data except these SQL databases, which are suspended because its disk is full"
                                + " (they resume automatically after space is freed) or an error occurred, or which a hung statement impairs (see its log): "
                                + String.join(", ", suspended));
            }
            if (progress != null && progress.copying()) {
                return new Health(status.ready() ? "healthy" : "degraded", "receiving a snapshot");
            }
            if (link != null) {
                return new Health("degraded", link);
            }
            if (!response.failure().isEmpty()) {
                return withoutAdminApi(response);
            }
            return status.ready()
                    ? new Health("healthy", known(peers))
                    : new Health("degraded", "serves no requests: a linearizable read did not finish within a second");
        }
        boolean heard =
                progress != null && progress.silentMillis() != null && progress.silentMillis() < UNREACHABLE_MILLIS;
        if (known.damaged() && (heard || leader == null)) {
            return BEING_REBUILT; // a member that is rebuilt at startup does not serve its admin API yet
        }
        if (heard) {
            return response.failure().isEmpty() ? new Health("healthy", known(peers)) : withoutAdminApi(response);
        }
        if (!response.failure().isEmpty()) {
            return new Health("down", "not reachable: " + response.failure());
        }
        return leader != null && progress != null
                ? new Health("down", "not responding to the leader")
                : new Health("unknown", "its state is unknown because it has no admin API to query");
    }

    private static String known(int peers) {
        return peers == 0
                ? "Healthy, single-node cluster"
                : "Healthy with " + peers + (peers == 1 ? " known peer" : " known peers");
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

    /** @param renews whether the nodes renew their own certificates, which those without an admin port do not */
    private static List<Warning> warnings(
            Quorum quorum, List<MemberStatus> members, boolean renews, Instant caExpiry, Instant now) {
        List<Warning> warnings = new ArrayList<>();
        if (quorum.voters() == 2) {
            warnings.add(new Warning(
                    "W-TWO-VOTERS", "2 voters tolerate 0 failures: losing either stops writes. Add one more node."));
        }
        if (caExpiry.minus(CA_WARNING).isBefore(now)) {
            warnings.add(
                    new Warning(
                            "W-AUTHORITY",
                            "the cluster's CA certificate " + (caExpiry.isBefore(now) ? "expired" : "expires")
                                    + " at " + caExpiry
                                    + "; no certificate that it issued is valid after that. Unless this node's clock is wrong, rotate the CA: node-agent certs rotate-ca"));
        }
        for (MemberStatus member : members) {
            Duration left = left(member.certNotAfter(), now);
            if (!renews && left != null && left.compareTo(CERTIFICATE_WARNING) < 0) {
                warnings.add(new Warning(
                        "W-CERTIFICATE",
                        "a certificate of " + member.name()
                                + (left.isNegative() ? " has expired" : " expires in " + DurationText.format(left))
                                + ". Replace the files that its launcher supplies, for example with 'kubeadm certs"
                                + " renew'; no restart is needed."));
            } else if (left != null && left.isNegative()) {
                warnings.add(new Warning(
                        "W-CERTIFICATE",
                        "the certificate of " + member.name()
                                + " has expired: clients and nodes of older versions reject it. It is renewed automatically"
                                + " when that node reaches a leader."));
            } else if (left != null && left.compareTo(CERTIFICATE_WARNING) < 0 && left.toHours() > 1) {
                warnings.add(new Warning(
                        "W-CERTIFICATE",
                        "the certificate of " + member.name() + " expires in " + DurationText.format(left)
                                + " and has not been renewed"));
            }
        }
        return warnings;
    }

    static @Nullable Duration left(@Nullable String end, Instant now) {
        try {
            return end == null ? null : Duration.between(now, Instant.parse(end));
        } catch (DateTimeParseException e) {
            return null; // a node of another version may use a different time format
        }
    }

    private static @Nullable String degraded(
            List<MemberStatus> members,
            RestartAdvice restart,
            Quorum quorum,
            List<String> alarms,
            @Nullable String partialFailure,
            boolean anyMemberLeads,
            @Nullable String fullDisks,
            NodeStatus local,
            @Nullable String notYetValid) {
        List<String> down = members.stream()
                .filter(member -> member.state().equals("down"))
                .map(MemberStatus::name)
                .toList();
        boolean onlyHere = anyMemberLeads
                && PartialFailures.stall(local)
                        != null; // a stall on this node may hide an existing leader from this node
        if (!quorum.holds() || (local.leaderId() == null && !onlyHere)) {
            return restart.noLeader(members, quorum, partialFailure);
        }
        if (partialFailure != null) {
            return partialFailure;
        }
        if (notYetValid != null) {
            return notYetValid;
        }
        if (fullDisks != null) {
            return fullDisks;
        }
        for (String alarm : alarms) {
            if (alarm.endsWith(UNTIL_DISARMED)) {
                return "the " + alarm.replace(UNTIL_DISARMED, "") + " alarm is raised: "
                        + (alarm.startsWith("CORRUPT")
                                ? "all writes are rejected"
                                : "only writes that free space are accepted")
                        + " until it is cleared. Fix the cause, then run: etcdctl alarm disarm";
            }
        }
        if (alarms.contains("NOSPACE")) {
            return "the storage quota is exhausted: only writes that free space are accepted. Delete"
                    + " unneeded keys, then compact: node-agent compact; or raise storage.quotaBytes";
        }
        if (alarms.contains(HeapWarnings.ALARM)) {
            return "the key index has reached its share of the heap, so only deletions and compactions are accepted. Delete keys and"
                    + " run node-agent compact; if the alarm stays, write one key and compact again, which frees the"
                    + " keys deleted last. Or raise NODE_AGENT_HEAP";
        }
        if (!down.isEmpty()) {
            return restart.nodesDown(down, quorum);
        }
        return members.stream()
                .filter(member -> member.state().equals("degraded"))
                .map(member -> member.name() + ": " + member.message())
                .findFirst()
                .orElse(null);
    }
}
