package io.quorlite.internal.membership.roles;

import io.quorlite.datastore.internal.Role;
import io.quorlite.datastore.internal.RoleMember;
import io.quorlite.internal.membership.roles.Candidacy.Rank;
import io.quorlite.roles.RoleTargets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next role change. Based on go-dqlite's {@code app/roles.go}, with these differences:
 *
 * <ul>
 *   <li><b>Safe steps.</b> Nothing changes unless a majority of voters is online and caught up, and no change breaks
 *       that majority. A replacement is promoted before the old voter is demoted.
 *   <li><b>Offline voters</b> remain voters until a replacement is available, so the reported state stays accurate.
 *   <li><b>Odd numbers.</b> Four voters tolerate no more failures than three and cost more, so the number is odd if
 *       there is a choice. The exception is a two-member cluster, in which both vote. One failure then stops writes,
 *       but every acknowledged write is on two disks. With a sole voter and a lagging learner, losing the voter's disk
 *       would lose writes. Two voters also need only one promotion to become three.
 *   <li><b>Stability.</b> A voter is not demoted just because it lags. A better candidate displaces a voter only to
 *       balance failure domains or to follow a role that an operator has assigned. This ensures that role changes come
 *       to an end.
 * </ul>
 *
 * <p>All members with an unknown failure domain count as one domain. The result is deterministic and independent of the
 * members' order.
 */
public final class RolePlanner {
    /** The maximum number of voters, which is not exceeded even during a replacement. */
    public static final int VOTERS_MAX = 7;

    private static final Comparator<RoleMember> LOWEST_WEIGHT_FIRST =
            Comparator.comparingInt(RoleMember::weight).thenComparingLong(RoleMember::id);

    private final RoleTargets targets;
    private final List<RoleMember> members;
    private final List<RoleMember> voters;
    /**
     * The voters that should remain voters: they are online, are not being drained or stopped, and no operator has
     * assigned them another role.
     */
    private final List<RoleMember> fitVoters;
    /** The non-voters that are eligible for promotion. */
    private final List<RoleMember> candidates;

    private final int votersWanted;
    private final TreeMap<String, Integer> fitVotersByDomain;

    private RolePlanner(List<RoleMember> all, RoleTargets targets) {
        this.targets = targets;
        this.members =
                all.stream().sorted(Comparator.comparingLong(RoleMember::id)).toList();
        this.voters = matching(RolePlanner::isVoter);
        this.fitVoters = matching(m -> isVoter(m) && m.online() && mayVote(m));
        this.candidates = matching(m -> !isVoter(m) && isHealthy(m) && mayVote(m));
        this.votersWanted = votersWanted();
        this.fitVotersByDomain = byDomain(fitVoters);
    }

    /** Returns the next role change, or empty if the roles are optimal or cannot be improved now. */
    public static Optional<RoleChange> next(List<RoleMember> members, RoleTargets targets) {
        RolePlanner plan = new RolePlanner(members, targets);
        if (!hasHealthyMajority(plan.voters)) {
            return Optional.empty(); // a change could not commit, or one more failure would lose the quorum
        }
        RoleChange change = plan.changeOfVoters();
        return Optional.ofNullable(change != null ? change : plan.changeOfLearners());
    }

    /**
     * Returns the members, with the voter role pinned (treated as assigned by an operator) for those that the leader
     * preference needs as voters. Every arbiter is pinned to the voter role, and so is one member of the leader domain,
     * preferably a current voter. A role that an operator has assigned takes precedence.
     */
    public static List<RoleMember> withPreference(List<RoleMember> members, LongFunction<Rank> rankOf) {
        RoleMember preferred = members.stream()
                .filter(m -> rankOf.apply(m.id()) == Rank.PREFERRED && mayVote(m))
                .filter(m -> isVoter(m) ? m.online() : isHealthy(m))
                .min(Comparator.comparing((RoleMember m) -> !isPinned(m))
                        .thenComparing(m -> !m.leader())
                        .thenComparing(RoleMember::role)
                        .thenComparing(LOWEST_WEIGHT_FIRST))
                .orElse(null);
        return members.stream()
                .map(m -> m.wish() == null && (m.equals(preferred) || rankOf.apply(m.id()) == Rank.ARBITER)
                        ? new RoleMember(
                                m.id(),
                                m.role(),
                                Role.VOTER,
                                m.leader(),
                                m.online(),
                                m.caughtUp(),
                                m.joining(),
                                m.draining(),
                                m.failureDomain(),
                                m.weight())
                        : m)
                .toList();
    }

    /**
     * Returns whether demoting a voter now would leave fewer voters than the target, while a learner that could replace
     * the voter is unreachable or lagging.
     */
    public static boolean lacksReplacementVoter(List<RoleMember> members, RoleTargets targets) {
        return members.stream().filter(RolePlanner::isVoter).count() <= targets.voters()
                && members.stream().anyMatch(m -> !isVoter(m) && mayVote(m) && !isHealthy(m));
    }

    // ---- voters

    private @Nullable RoleChange changeOfVoters() {
        if (fitVoters.size() < votersWanted) {
            RoleChange promotion = promoteForNumber();
            return promotion != null ? promotion : demoteUnfit(m -> !mayVote(m));
        }
        RoleChange demotion = demoteTooMany();
        if (demotion != null) {
            return demotion;
        }
        RoleChange wish = promotePinned();
        return wish != null ? wish : promoteForDomains();
    }

    private @Nullable RoleChange promoteForNumber() {
        RoleMember best = bestCandidate();
        RoleMember unfit = voters.stream()
                .filter(m -> !fitVoters.contains(m) && isDemotable(m, null))
                .findFirst()
                .orElse(null);
        return best == null
                ? null
                : promote(best, unfit, "only " + fitVoters.size() + " of " + votersWanted + " voters are available");
    }

    /**
     * Returns the demotion of a surplus voter, or null if there is none. Prefers voters that are offline, are being
     * drained, or were assigned another role by an operator.
     */
    private @Nullable RoleChange demoteTooMany() {
        RoleChange unfit = demoteUnfit(m -> true);
        if (unfit != null) {
            return unfit;
        }
        RoleMember dispensable = fitVoters.size() > votersWanted ? mostDispensable(null) : null;
        return dispensable == null
                ? null
                : demote(dispensable, "the cluster has more voters than the target of " + votersWanted);
    }

    private @Nullable RoleChange demoteUnfit(Predicate<RoleMember> among) {
        return voters.stream()
                .filter(m -> !fitVoters.contains(m) && among.test(m) && isDemotable(m, null))
                .findFirst()
                .map(m -> demote(m, reasonAgainst(m)))
                .orElse(null);
    }

    private @Nullable RoleChange promotePinned() {
        RoleMember pinned = candidates.stream()
                .filter(RolePlanner::isPinned)
                .min(LOWEST_WEIGHT_FIRST)
                .orElse(null);
        RoleMember dispensable = mostDispensable(pinned);
        return pinned == null || dispensable == null
                ? null
                : promote(pinned, dispensable, "an operator or the leader preference pinned it to the voter role");
    }

    /**
     * Returns a promotion that spreads the voters more evenly over the failure domains, or null if there is none. A
     * later step then demotes the surplus voter in the most crowded domain.
     */
    private @Nullable RoleChange promoteForDomains() {
        RoleMember best = bestCandidate();
        RoleMember dispensable = mostDispensable(best);
        if (best == null || dispensable == null || voterCount(dispensable) < voterCount(best) + 2) {
            return null;
        }
        String crowded = dispensable.failureDomain();
        return promote(
                best, dispensable, "failure domain '" + crowded + "' has a disproportionate share of the voters");
    }

    /**
     * Returns the promotion of {@code candidate}. If there are already {@link #VOTERS_MAX} voters, returns the demotion
     * of {@code replacedVoter} instead, or null if there is no voter to replace.
     *
     * @param replacedVoter the voter that the candidate is to replace, or null
     */
    private @Nullable RoleChange promote(RoleMember candidate, @Nullable RoleMember replacedVoter, String reason) {
        if (voters.size() < VOTERS_MAX) {
            return new RoleChange(candidate.id(), Role.VOTER, reason);
        }
        return replacedVoter == null
                ? null
                : demote(
                        replacedVoter,
                        "the cluster has the maximum of " + VOTERS_MAX + " voters, and another node is to be promoted");
    }

    private RoleChange demote(RoleMember voter, String reason) {
        Role role = voter.wish() == Role.STANDBY || voter.wish() == Role.SPARE ? voter.wish() : labelFor(voter);
        return new RoleChange(voter.id(), role, reason);
    }

    private @Nullable RoleMember bestCandidate() {
        return candidates.stream()
                .min(Comparator.comparing((RoleMember m) -> !isPinned(m))
                        .thenComparingInt(this::voterCount)
                        .thenComparing(RoleMember::role) // a standby before a spare
                        .thenComparing(LOWEST_WEIGHT_FIRST))
                .orElse(null);
    }

    /**
     * Returns the healthy voter that can best be demoted without endangering the quorum, or null if there is none.
     *
     * @param promoted a learner that is about to be promoted, or null; it counts toward the remaining quorum unless the
     *     cluster already has {@link #VOTERS_MAX} voters
     */
    private @Nullable RoleMember mostDispensable(@Nullable RoleMember promoted) {
        RoleMember extraVoter = voters.size() < VOTERS_MAX ? promoted : null;
        return fitVoters.stream()
                .filter(m -> !isPinned(m) && isDemotable(m, extraVoter))
                .max(Comparator.comparingInt(this::voterCount).thenComparing(LOWEST_WEIGHT_FIRST))
                .orElse(null);
    }

    private boolean isDemotable(RoleMember voter, @Nullable RoleMember promoted) {
        Stream<RoleMember> others = voters.stream().filter(m -> m.id() != voter.id());
        return !voter.leader()
                && hasHealthyMajority(
                        Stream.concat(others, Stream.ofNullable(promoted)).toList());
    }

    private static String reasonAgainst(RoleMember unfit) {
        if (unfit.draining()) {
            return "it is draining or stopping";
        }
        return unfit.online()
                ? "an operator pinned it to a non-voter role"
                : "it is offline, and enough other voters are available";
    }

    private int votersWanted() {
        // An offline voter counts as a possible voter until it is replaced.
        int possible = candidates.size()
                + (int) voters.stream().filter(RolePlanner::mayVote).count();
        int wanted = oddIfChosen(Math.min(targets.voters(), possible));
        int fixed = (int) members.stream()
                .filter(m -> m.leader() && mayVote(m) || isPinned(m) && (isVoter(m) || candidates.contains(m)))
                .count();
        return Math.min(VOTERS_MAX, Math.max(wanted, fixed));
    }

    private static int oddIfChosen(int number) {
        return number > 2 && number % 2 == 0 ? number - 1 : number;
    }

    // ---- learners

    private @Nullable RoleChange changeOfLearners() {
        RoleChange change = applyPinnedLabel();
        if (change == null) {
            change = fitStandbys().size() < targets.standbys() ? moreStandbys() : fewerStandbys();
        }
        return change != null ? change : firstRole();
    }

    private @Nullable RoleChange applyPinnedLabel() {
        return members.stream()
                .filter(m -> !isVoter(m) && !isStillJoining(m))
                .filter(m -> m.wish() == Role.STANDBY && m.role() == Role.SPARE
                        || m.wish() == Role.SPARE && m.role() == Role.STANDBY)
                .findFirst()
                .map(m -> new RoleChange(m.id(), pinnedOrCurrentRole(m), "an operator pinned it to this role"))
                .orElse(null);
    }

    private @Nullable RoleChange moreStandbys() {
        TreeMap<String, Integer> byDomain = byDomain(fitStandbys());
        return members.stream()
                .filter(m -> m.role() == Role.SPARE && isHealthy(m) && isStandbyEligible(m))
                .min(Comparator.comparingInt((RoleMember m) -> byDomain.getOrDefault(m.failureDomain(), 0))
                        .thenComparing(LOWEST_WEIGHT_FIRST))
                .map(m -> new RoleChange(
                        m.id(),
                        Role.STANDBY,
                        "only " + fitStandbys().size() + " of " + targets.standbys() + " standbys are available"))
                .orElse(null);
    }

    private @Nullable RoleChange fewerStandbys() {
        List<RoleMember> fit = fitStandbys();
        TreeMap<String, Integer> byDomain = byDomain(fit);
        return members.stream()
                .filter(m -> m.role() == Role.STANDBY && m.wish() != Role.STANDBY && !isStillJoining(m))
                .filter(m -> !fit.contains(m) || fit.size() > targets.standbys())
                .max(Comparator.comparing((RoleMember m) -> !fit.contains(m))
                        .thenComparing(m -> byDomain.getOrDefault(m.failureDomain(), 0))
                        .thenComparing(LOWEST_WEIGHT_FIRST))
                .map(m -> new RoleChange(
                        m.id(), Role.SPARE, "the target of " + targets.standbys() + " standbys is met without it"))
                .orElse(null);
    }

    /**
     * Returns a change that marks a joining member as joined and keeps its current role, or null if no member is ready
     * for that. A joining member is ready if it is already a voter, or is online and caught up. Applies to members that
     * are not needed in a higher role.
     */
    private @Nullable RoleChange firstRole() {
        return members.stream()
                .filter(m -> m.joining() && (isVoter(m) || isHealthy(m)))
                .findFirst()
                .map(m -> new RoleChange(m.id(), m.role(), "it has caught up"))
                .orElse(null);
    }

    private Role labelFor(RoleMember demoted) {
        return demoted.online() && isStandbyEligible(demoted) && fitStandbys().size() < targets.standbys()
                ? Role.STANDBY
                : Role.SPARE;
    }

    private List<RoleMember> fitStandbys() {
        return matching(m -> m.role() == Role.STANDBY && m.online() && isStandbyEligible(m) && !isStillJoining(m));
    }

    private static boolean isStandbyEligible(RoleMember m) {
        return !m.draining() && m.wish() != Role.SPARE;
    }

    /** Returns whether the member is joining and cannot be given a role yet, because it is offline or lagging. */
    private static boolean isStillJoining(RoleMember m) {
        return m.joining() && !isHealthy(m);
    }

    // ---- member predicates

    private static Role pinnedOrCurrentRole(RoleMember m) {
        Role wish = m.wish();
        return wish == null ? m.role() : wish;
    }

    private static boolean isVoter(RoleMember m) {
        return m.role() == Role.VOTER;
    }

    private static boolean isHealthy(RoleMember m) {
        return m.online() && m.caughtUp();
    }

    private static boolean mayVote(RoleMember m) {
        return !m.draining() && (m.wish() == null || m.wish() == Role.VOTER);
    }

    private static boolean isPinned(RoleMember m) {
        return m.wish() == Role.VOTER && !m.draining();
    }

    public static boolean hasHealthyMajority(List<RoleMember> voters) {
        long healthy = voters.stream().filter(RolePlanner::isHealthy).count();
        return healthy > voters.size() / 2;
    }

    private int voterCount(RoleMember m) {
        return fitVotersByDomain.getOrDefault(m.failureDomain(), 0);
    }

    private List<RoleMember> matching(Predicate<RoleMember> condition) {
        return members.stream().filter(condition).toList();
    }

    private static TreeMap<String, Integer> byDomain(List<RoleMember> some) {
        TreeMap<String, Integer> counts = new TreeMap<>();
        some.forEach(m -> counts.merge(m.failureDomain(), 1, Integer::sum));
        return counts;
    }
}
