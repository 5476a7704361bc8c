package io.quorlite.node.internal.admin.status;

import io.quorlite.datastore.IndexMemory;
import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.api.SqlQuotaUsage;
import io.quorlite.node.internal.admin.status.ClusterSummary.KnownMember;
import io.quorlite.node.internal.admin.status.ClusterSummary.MemberResponse;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The members and responses from which a test builds a cluster's status. */
abstract class SummaryInputs {
    static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    static final String ENDS = NOW.plus(Duration.ofDays(365)).toString();

    final List<KnownMember> known = new ArrayList<>();
    final Map<Long, MemberResponse> answers = new HashMap<>();

    @Nullable String adminAddress = "127.0.0.1:2382";

    long lastIndex = 1_000;

    final List<NodeStatus.Progress> progress = new ArrayList<>();

    NodeStatus.@Nullable Disk disk; // this and the next fields apply to statuses created afterwards

    @Nullable SqlQuotaUsage sqlRoom;

    List<String> alarms = List.of();

    @Nullable List<NodeStatus.Impaired> impairments;

    @Nullable List<String> limits;

    long damaged;

    @Nullable IndexMemory index;

    void member(long id, boolean learner, MemberAttributes attributes) {
        Member member = new Member(id, "n" + id, new PeerAddress("10.0.0.1" + id, 2380), learner);
        known.add(new KnownMember(
                member,
                attributes,
                new NodeRecord("n" + id, "10.0.0.1" + id + ":2382", "1.4.0", id <= 3 ? "/data/n" + id : null),
                id == damaged,
                Rank.of(attributes, "")));
    }

    void voters(int count) {
        for (long id = 1; id <= count; id++) {
            member(id, false, MemberAttributes.NONE);
        }
    }

    NodeStatus status(long id, long leaderId, long applied, String end) {
        return new NodeStatus(
                new NodeStatus.Identity("c1f277aa00000000", hex(id), "n" + id, "1.4.0", 4711),
                new NodeStatus.Raft(
                        id == leaderId ? "leader" : "follower", leaderId != 0, leaderId == 0 ? null : hex(leaderId), 7),
                new NodeStatus.Position(48_213, 1, 1_000, applied, lastIndex),
                new NodeStatus.Size(1_200_000_000L, 1_100_000_000L, 8_000_000_000L),
                alarms,
                end,
                new NodeStatus.Addresses(List.of(), "", adminAddress),
                id == leaderId ? progress : List.of(),
                new NodeStatus.Resources(
                        disk, null, sqlRoom, index, null, impairments, limits, null, null, null, null));
    }

    static String hex(long id) {
        return NodeRecord.hex(id);
    }
}
