package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.Role;
import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.members.ClusterRecords;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Reads and writes members' {@code MemberAttributes}, such as the requested role and failure domain, in the cluster
 * metadata. Thread-safe.
 */
public final class MemberRecords {
    /**
     * The name of the system record that holds, in UTF-8, the leader domain: the failure domain in which the leader
     * should be.
     */
    public static final String LEADER_DOMAIN = "leader-domain";

    private final ClusterRecords records;
    private final UnreadableRecords unreadable = new UnreadableRecords();

    public MemberRecords(ClusterRecords records) {
        this.records = records;
    }

    /** Formats a member id for use in record names. */
    public static String hex(long memberId) {
        return String.format(Locale.ROOT, "%016x", memberId);
    }

    /** Returns a member's attributes as applied on this member, or {@code MemberAttributes.NONE} if it has none. */
    public MemberAttributes of(long memberId) {
        return records.get(MemberAttributes.recordName(memberId))
                .map(this::decoded)
                .orElse(MemberAttributes.NONE);
    }

    /** Returns the failure domain in which the leader should be, or an empty string if there is none. */
    public String leaderDomain() {
        return records.get(LEADER_DOMAIN)
                .map(record -> new String(record.value().unsafeArray(), StandardCharsets.UTF_8))
                .orElse("");
    }

    /**
     * Returns how strongly a member is preferred as the leader: members in the failure domain that an operator has
     * chosen for the leader rank highest, and arbiters lowest.
     */
    public Rank rankOf(long memberId) {
        return Rank.of(of(memberId), leaderDomain());
    }

    /**
     * Applies {@code change} to a member's locally known attributes and commits the result if it differs. Completes
     * with false, and changes nothing, if the local record was stale.
     */
    public CompletableFuture<Boolean> change(long memberId, UnaryOperator<MemberAttributes> change) {
        String name = MemberAttributes.recordName(memberId);
        SystemRecord record = records.get(name).orElse(null);
        MemberAttributes before = record == null ? MemberAttributes.NONE : decoded(record);
        MemberAttributes after = change.apply(before);
        if (after.equals(before)) {
            return CompletableFuture.completedFuture(true);
        }
        return records.commit(new SystemTxn(
                List.of(new SystemTxn.Condition(name, record == null ? 0 : record.version())),
                List.of(new SystemTxn.Change(name, after.encode()))));
    }

    /**
     * Sets a member's requested role to voter, as an operator's role assignment does. Completes with false on a
     * conflict.
     */
    public CompletableFuture<Boolean> requestVoterRole(long memberId) {
        return change(memberId, known -> known.wishing(Role.VOTER));
    }

    /**
     * Decodes the member attributes stored in {@code record}. An unreadable record counts as no attributes, so that
     * role management continues.
     */
    private MemberAttributes decoded(SystemRecord record) {
        return unreadable.tryDecode(record, MemberAttributes::decode).orElse(MemberAttributes.NONE);
    }
}
