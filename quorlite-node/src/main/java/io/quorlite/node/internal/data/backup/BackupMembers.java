package io.quorlite.node.internal.data.backup;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.replication.Member;
import java.util.List;
import java.util.Set;

/** Selects the members that make automatic backups and run drills. */
public final class BackupMembers {
    private BackupMembers() {}

    /**
     * Returns the IDs of the members other than arbiters. If only arbiters remain, as after {@code recover
     * force-single} on one, returns those, so that the cluster still has backups.
     */
    public static List<Long> of(MemberStore store) {
        Set<Long> arbiters = store.membership().arbiters();
        List<Long> all = store.members().stream().map(Member::id).toList();
        return arbiters.containsAll(all)
                ? all
                : all.stream().filter(id -> !arbiters.contains(id)).toList();
    }

    /** Returns whether this member is an arbiter that leaves backups and drills to other members. */
    public static boolean isExempt(MemberStore store) {
        long self = store.recentReplication().memberId();
        return store.membership().arbiters().contains(self) && !of(store).contains(self);
    }
}
