package io.quorlite.internal.membership.roles;

import io.quorlite.datastore.internal.Role;
import io.quorlite.mvcc.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A member's attributes for role assignment, stored as {@code name=value} lines in the cluster metadata under
 * {@link #recordName}. Unknown lines are ignored. Immutable.
 *
 * @param failureDomain the member's failure domain, such as a rack or zone; empty if unknown
 * @param weight of two candidates for a role, the one with the lower weight is preferred
 * @param label the member's role while it is not a voter: standby (a learner preferred for promotion) or spare (any
 *     other learner)
 * @param wish the role that an operator assigned; null if the role is chosen automatically
 * @param joining whether the member has not yet been assigned its first role
 * @param draining whether an operator wants the member to be neither a voter nor the leader
 * @param stopping whether the member is shutting down gracefully; cleared at its next start
 * @param arbiter whether the member leads only if no other voter can
 */
public record MemberAttributes(
        String failureDomain,
        int weight,
        Role label,
        @Nullable Role wish,
        boolean joining,
        boolean draining,
        boolean stopping,
        boolean arbiter) {
    public MemberAttributes {
        if (failureDomain.indexOf('\n') >= 0) {
            throw new IllegalArgumentException(
                    "a failure domain must not contain a line break: " + Bytes.utf8(failureDomain));
        }
    }

    /** Creates the attributes of a member that is not an arbiter. */
    public MemberAttributes(
            String failureDomain,
            int weight,
            Role label,
            @Nullable Role wish,
            boolean joining,
            boolean draining,
            boolean stopping) {
        this(failureDomain, weight, label, wish, joining, draining, stopping, false);
    }

    public static final String RECORD_PREFIX = "member/";

    /** The default attributes of a member for which none are stored. */
    public static final MemberAttributes NONE = new MemberAttributes("", 0, Role.SPARE, null, false, false, false);

    public static String recordName(long memberId) {
        return RECORD_PREFIX + String.format(Locale.ROOT, "%016x", memberId);
    }

    /**
     * Returns a copy that is no longer marked as joining and has the label {@code newLabel}. The label is the member's
     * role while it is not a voter: standby (a learner preferred for promotion) or spare (any other learner).
     */
    public MemberAttributes labelled(Role newLabel) {
        return new MemberAttributes(failureDomain, weight, newLabel, wish, false, draining, stopping, arbiter);
    }

    /** Returns a copy with a new value of the flag that marks a member as shutting down gracefully. */
    public MemberAttributes stopping(boolean now) {
        return new MemberAttributes(failureDomain, weight, label, wish, joining, draining, now, arbiter);
    }

    /**
     * Returns a copy with the draining flag set to {@code now}. The flag means that an operator wants the member to be
     * neither a voter nor the leader.
     */
    public MemberAttributes draining(boolean now) {
        return new MemberAttributes(failureDomain, weight, label, wish, joining, now, stopping, arbiter);
    }

    /**
     * Returns a copy in which an operator has fixed the member's role to {@code newWish}. Null lets the role be chosen
     * automatically again.
     */
    public MemberAttributes wishing(@Nullable Role newWish) {
        return new MemberAttributes(failureDomain, weight, label, newWish, joining, draining, stopping, arbiter);
    }

    public MemberAttributes weighing(int newWeight) {
        return new MemberAttributes(failureDomain, newWeight, label, wish, joining, draining, stopping, arbiter);
    }

    /** Returns a copy with the failure domain {@code newDomain}. */
    public MemberAttributes in(String newDomain) {
        return new MemberAttributes(newDomain, weight, label, wish, joining, draining, stopping, arbiter);
    }

    /** Returns a copy that marks the member as an arbiter, or as an ordinary member. */
    public MemberAttributes arbiter(boolean now) {
        return new MemberAttributes(failureDomain, weight, label, wish, joining, draining, stopping, now);
    }

    public Bytes encode() {
        String text = "failure-domain=" + failureDomain + "\nweight=" + weight + "\nlabel=" + label + "\nwish="
                + (wish == null ? "" : wish) + "\njoining=" + joining + "\ndraining=" + draining + "\nstopping="
                + stopping + "\n" + (arbiter ? "arbiter=true\n" : "");
        return Bytes.utf8(text);
    }

    /**
     * Parses the output of {@link #encode}.
     *
     * @throws IllegalArgumentException if {@code value} is malformed
     */
    public static MemberAttributes decode(Bytes value) {
        TreeMap<String, String> fields = new TreeMap<>();
        String text = new String(value.unsafeArray(), StandardCharsets.UTF_8);
        for (String line : text.split("\n")) {
            int equals = line.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("malformed member attribute, expected name=value: '" + line + "'");
            }
            fields.put(line.substring(0, equals), line.substring(equals + 1));
        }
        String wish = fields.getOrDefault("wish", "");
        return new MemberAttributes(
                fields.getOrDefault("failure-domain", ""),
                Integer.parseInt(fields.getOrDefault("weight", "0")),
                Role.valueOf(fields.getOrDefault("label", Role.SPARE.name())),
                wish.isEmpty() ? null : Role.valueOf(wish),
                Boolean.parseBoolean(fields.get("joining")),
                Boolean.parseBoolean(fields.get("draining")),
                Boolean.parseBoolean(fields.get("stopping")),
                Boolean.parseBoolean(fields.get("arbiter")));
    }
}
