package io.quorlite.node.internal.cluster.join;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.datastore.internal.MembershipControl;
import io.quorlite.datastore.internal.Role;
import io.quorlite.datastore.internal.VersionView;
import io.quorlite.members.Release;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.replication.Member;
import io.quorlite.replication.MemberProgress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The checks that the leader runs on a join request, in this order: token, version, role, name and address, quorum,
 * clock skew, disk space. The checks change nothing, so the operator can fix the cause of a rejection and retry with
 * the same token.
 */
final class Preconditions {
    /** A voter counts as reachable if the leader has heard from it within this time. */
    private static final long UNREACHABLE_MILLIS = 3_000;

    private static final long CLOCK_SKEW_MILLIS_MAX = 5_000;
    private static final long DISK_SPARE_BYTES = 64L << 20;
    private static final DateTimeFormatter TIME_OF_DAY =
            DateTimeFormatter.ofPattern("HH:mm", Locale.ROOT).withZone(ZoneId.systemDefault());

    private final SystemRecords records;
    private final MembershipControl members;
    private final ClusterState state;
    private final String version;
    private final VersionView clusterVersion;
    private final InstantSource clock;

    Preconditions(
            SystemRecords records,
            MembershipControl members,
            ClusterState state,
            String version,
            VersionView clusterVersion,
            InstantSource clock) {
        this.records = records;
        this.members = members;
        this.state = state;
        this.version = version;
        this.clusterVersion = clusterVersion;
        this.clock = clock;
    }

    /**
     * Runs all checks on a join request.
     *
     * @param memberId the member ID that the node was given in an earlier attempt to join; 0 for none
     * @throws AgentException for the first check that fails
     */
    void require(CheckedRequest request, TokenRecord token, long memberId) {
        requireUsableToken(token, memberId, request);
        requireVersion(request.version());
        if (request.arbiter()) {
            requireArbiterAllowed(token);
        }
        requireUniqueNameAndAddress(request, memberId);
        requireQuorum();
        requireClock(request.clockMillis());
        requireDisk(request.diskFreeBytes());
    }

    private void requireUsableToken(TokenRecord token, long memberId, CheckedRequest request) {
        Instant now = clock.instant();
        CharSequence newTokenHint = Advice.of(" Create a new one: ", Step.on("a member", "add-node"));
        if (memberId != 0 && !token.isRevoked()) {
            return; // the node was already admitted with this token
        }
        if (token.isExpired(now)) {
            // report clock skew first: with skewed clocks a new token might expire too
            requireClock(request.clockMillis());
            Duration ago = Duration.between(Instant.ofEpochSecond(token.notAfter()), now);
            throw new AgentException(
                    ErrorKind.TOKEN,
                    "TOKEN_EXPIRED",
                    Advice.of("Token " + token.id() + " expired " + DurationText.format(ago) + " ago.", newTokenHint),
                    "");
        }
        if (token.isRevoked()) {
            throw new AgentException(
                    ErrorKind.TOKEN,
                    "TOKEN_REVOKED",
                    Advice.of(
                            "Token " + token.id() + " was revoked at " + timeOfDay(token.revokedAt()) + ".",
                            newTokenHint),
                    "");
        }
        if (token.uses().size() >= token.maxUses()) {
            throw used(token, newTokenHint);
        }
        if (token.name() != null && !token.name().equals(request.name())) {
            throw new AgentException(
                    ErrorKind.TOKEN,
                    "TOKEN_NAME",
                    "Token " + token.id() + " is restricted to the node name " + token.name()
                            + ", but this node is named " + request.name() + ".",
                    "Join with --name " + token.name());
        }
    }

    private static AgentException used(TokenRecord token, CharSequence newTokenHint) {
        TokenRecord.Use last = token.uses().get(token.uses().size() - 1);
        String by = last.name() + " (" + last.address() + ") at " + timeOfDay(last.at());
        return new AgentException(
                ErrorKind.TOKEN,
                "TOKEN_USED",
                token.maxUses() == 1
                        ? Advice.of("Token " + token.id() + " was already used by " + by + ".", newTokenHint)
                        : Advice.of(
                                "Token " + token.id() + " was already used " + token.maxUses() + " times, last by " + by
                                        + ".",
                                newTokenHint),
                "");
    }

    private static String timeOfDay(long seconds) {
        return TIME_OF_DAY.format(Instant.ofEpochSecond(seconds));
    }

    private void requireVersion(String theirs) {
        if (!Versions.areCompatible(theirs, version)) {
            throw new AgentException(
                    ErrorKind.VERSION_SKEW,
                    "VERSION_SKEW",
                    "Version " + theirs + " cannot join a cluster of version " + version
                            + ": versions may differ by at most one minor version.",
                    "Install node-agent " + version + " on this host.");
        }
        Release cluster = clusterVersion.current();
        int minors = Release.of(theirs)
                .map(joiningVersion -> joiningVersion.minor() - cluster.minor())
                .orElse(0);
        if (minors < 0 || minors > 1) {
            throw new AgentException(
                    ErrorKind.VERSION_SKEW,
                    "VERSION_SKEW",
                    "Version " + theirs + " cannot join a cluster of version " + cluster
                            + (minors < 0
                                    ? ": the cluster's upgrade has been finalized."
                                    : ": the cluster's upgrade has not been finalized yet."),
                    minors < 0
                            ? "Install node-agent " + version + " on this host."
                            : Advice.of("Finalize the upgrade first: ", Step.on("a member", "upgrade finalize")));
        }
    }

    private void requireArbiterAllowed(TokenRecord token) {
        Role role = token.role();
        if (role != null && role != Role.VOTER) {
            throw new AgentException(
                    ErrorKind.TOKEN,
                    "TOKEN_ROLE",
                    "Token " + token.id() + " is for a " + role.name().toLowerCase(Locale.ROOT)
                            + ", but an arbiter is a voter.",
                    Advice.of("Create a token without --role: ", Step.on("a member", "add-node")));
        }
    }

    private void requireUniqueNameAndAddress(CheckedRequest request, long memberId) {
        for (Member member : members.all()) {
            if (member.id() != memberId) {
                requireNoConflict(request, member.name(), member.peerAddress().toString(), "a member");
            }
        }
        for (PendingJoin joining : new PendingJoins(records).all()) {
            if (joining.id() != memberId) {
                requireNoConflict(request, joining.name(), joining.peerAddress(), "a node that is joining");
            }
        }
    }

    private static void requireNoConflict(CheckedRequest request, String name, String address, String whose) {
        CharSequence hint = whose.equals("a member")
                ? Advice.of(
                        "Choose another name or address. If that member is permanently gone, remove it first: ",
                        Step.on("a member", "remove-node", name))
                : Advice.of(
                        "Choose another name or address, or wait until the other node's join has completed or timed out. To cancel that join: ",
                        Step.on("a member", "remove-node", name));
        if (name.equals(request.name())) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "NAME_TAKEN",
                    "The name " + name + " is taken by " + whose + " (" + address + ").",
                    hint);
        }
        if (address.equals(request.peerAddress().toString())) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "ADDRESS_TAKEN",
                    "The address " + address + " is taken by " + whose + ", " + name + ".",
                    hint);
        }
    }

    /**
     * Checks that a quorum of voters is reachable. Committing the join would fail without a quorum anyway, but this
     * check gives a clearer error.
     */
    private void requireQuorum() {
        Map<Long, Long> millisSinceContact = members.progress().stream()
                .collect(Collectors.toMap(MemberProgress::memberId, MemberProgress::silentMillis));
        List<Member> voters =
                members.all().stream().filter(member -> !member.learner()).toList();
        List<String> reachable = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (Member voter : voters) {
            boolean isReachable = voter.id() == state.memberId()
                    || millisSinceContact.getOrDefault(voter.id(), Long.MAX_VALUE) <= UNREACHABLE_MILLIS;
            (isReachable ? reachable : missing).add(voter.name());
        }
        if (2 * reachable.size() <= voters.size()) {
            throw new AgentException(
                    ErrorKind.NO_LEADER,
                    "NO_QUORUM",
                    "No quorum: " + reachable.size() + " of " + voters.size() + " voters reachable ("
                            + String.join(", ", reachable) + "). Not reachable: " + String.join(", ", missing) + ".",
                    Advice.of("Restore the unreachable nodes first. For details: ", Step.on("a member", "status")));
        }
    }

    private void requireClock(long theirMillis) {
        long ahead = theirMillis - clock.millis();
        if (Math.abs(ahead) >= CLOCK_SKEW_MILLIS_MAX) {
            throw new AgentException(
                    ErrorKind.PREFLIGHT,
                    "CLOCK_SKEW",
                    "This host's clock is " + DurationText.format(Duration.ofMillis(Math.abs(ahead)))
                            + (ahead > 0 ? " ahead of" : " behind")
                            + " the cluster's. The limit is 5 s, because certificates and leases depend on the clock.",
                    "Correct the clock, for example with chrony or systemd-timesyncd, then join again.");
        }
    }

    private void requireDisk(long freeBytes) {
        long needed = state.databaseBytes() + DISK_SPARE_BYTES;
        if (freeBytes < needed) {
            throw new AgentException(
                    ErrorKind.NO_SPACE,
                    "NO_DISK_SPACE",
                    "The cluster's data needs " + (needed >> 20)
                            + " MiB, but the disk of this host's data directory has only " + (freeBytes >> 20)
                            + " MiB free.",
                    "Free disk space, or choose another directory with --data-dir.");
        }
    }

    /**
     * Recognizes a retried join request. Returns the member ID that an earlier request with the same public key and
     * token was given, if that join is still in progress or completed recently; otherwise empty.
     */
    Optional<Long> earlierMemberId(CheckedRequest request, TokenRecord token) {
        return token.useOf(request.keyHash())
                .map(use -> Long.parseUnsignedLong(use.memberId(), 16))
                .filter(id -> records.get(PendingJoin.recordName(id)).isPresent()
                        || (isRecent(token, request) && isMember(id)));
    }

    private boolean isRecent(TokenRecord token, CheckedRequest request) {
        long at = token.useOf(request.keyHash()).map(TokenRecord.Use::at).orElse(0L);
        return clock.instant().getEpochSecond() - at <= Admissions.RETRY_WINDOW.toSeconds();
    }

    private boolean isMember(long id) {
        return members.all().stream().anyMatch(member -> member.id() == id);
    }
}
