package io.quorlite.internal.membership;

import io.quorlite.datastore.internal.Role;
import io.quorlite.datastore.internal.replication.MemberChange;
import io.quorlite.datastore.internal.replication.Replication;
import io.quorlite.internal.membership.roles.MemberAttributes;
import io.quorlite.internal.support.Loggers;
import io.quorlite.members.ClusterRecords;
import io.quorlite.members.ExpectedMember;
import io.quorlite.mvcc.Bytes;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import io.quorlite.system.SystemTxn.Change;
import io.quorlite.system.SystemTxn.Condition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks members that were added to the cluster but have not started yet, which etcd's API allows. They are not in the
 * Raft group and do not count for the quorum. The leader keeps trying to connect to them, and adds each one to the
 * group when it responds.
 *
 * <p>The whole list is stored in one system record, so that concurrent additions are detected as a conflict. Each
 * member has one line, {@code id address learner|voter}. Thread-safe; no method blocks.
 */
public final class ExpectedMembers {
    /** The maximum number of members that have been added but have not started yet. */
    public static final int EXPECTED_MAX = 10;

    private static final String RECORD = "members/expected";
    private static final Logger log = Loggers.getLogger(ExpectedMembers.class);

    private final Replication replication;
    private final ClusterRecords records;
    private final BooleanSupplier automaticRoles;
    private volatile CompletableFuture<?> inProgress = CompletableFuture.completedFuture(null);

    /**
     * Creates the tracker of members that were added but have not started.
     *
     * @param automaticRoles whether automatic role management promotes members
     */
    public ExpectedMembers(Replication replication, ClusterRecords records, BooleanSupplier automaticRoles) {
        this.replication = replication;
        this.records = records;
        this.automaticRoles = automaticRoles;
    }

    /**
     * The stored list of members that were added but have not started, with its version for a compare-and-set by
     * {@link #replace}.
     *
     * @param version the version of the stored list, or 0 if none is stored
     */
    public record Known(long version, List<ExpectedMember> members) {
        public Optional<ExpectedMember> at(PeerAddress address) {
            return members.stream()
                    .filter(each -> each.address().equals(address))
                    .findFirst();
        }

        /** Returns the list with {@code member} replaced by {@code changed}, or removed if {@code changed} is null. */
        public List<ExpectedMember> with(ExpectedMember member, @Nullable ExpectedMember changed) {
            Stream<ExpectedMember> others = members.stream().filter(each -> each.id() != member.id());
            return Stream.concat(others, Stream.ofNullable(changed)).toList();
        }
    }

    public static Known in(ClusterRecords records) {
        return records.get(RECORD)
                .map(found -> new Known(found.version(), decoded(found)))
                .orElse(new Known(0, List.of()));
    }

    /** Returns the write that empties the list, for a member that continues alone in a new cluster. */
    public static SystemTxn clearing() {
        return new SystemTxn(List.of(), List.of(new Change(RECORD, null)));
    }

    /**
     * Replaces the stored list of members that were added but have not started. Completes with false, and changes
     * nothing, if the list has changed since {@code before} was read.
     */
    public CompletableFuture<Boolean> replace(Known before, List<ExpectedMember> after) {
        List<Change> changes = new ArrayList<>();
        changes.add(new Change(RECORD, after.isEmpty() ? null : encoded(after)));
        after.stream()
                .filter(each -> each.learner() && !before.members().contains(each))
                .map(each -> new Change(
                        MemberAttributes.recordName(each.id()),
                        MemberAttributes.NONE.wishing(Role.SPARE).encode()))
                .forEach(changes::add);
        return records.commit(new SystemTxn(List.of(new Condition(RECORD, before.version())), changes));
    }

    /**
     * On the leader, takes the next step for members that were added before they started: adds a responding member as a
     * learner, promotes it, or drops it from the list once it has joined. Call it periodically.
     */
    public void tick() {
        Known known = in(records);
        List<ExpectedMember> all = replication.status().isLeader() ? known.members() : List.of();
        Set<Long> reached = replication.reach(
                all.stream().map(each -> member(each, hex(each))).toList());
        if (all.isEmpty() || !inProgress.isDone()) {
            return;
        }
        Set<Long> former = replication.formerMembers().stream().map(Member::id).collect(Collectors.toSet());
        MemberRecords attributes = new MemberRecords(records);
        for (ExpectedMember each : all) {
            Member member = replication.members().stream()
                    .filter(one -> one.id() == each.id())
                    .findFirst()
                    .orElse(null);
            boolean votes = member != null && !member.learner();
            boolean replaced = replication.members().stream()
                    .anyMatch(one -> one.id() != each.id() && one.peerAddress().equals(each.address()));
            if (replaced
                    || former.contains(each.id())
                    || votes
                    || (member != null && (each.learner() || automaticRoles.getAsBoolean()))) {
                inProgress = replace(known, known.with(each, null));
                return;
            }
            if (attributes.of(each.id()).joining()) {
                continue; // the join procedure adds and promotes the joining member
            }
            if (member != null && !mayVoteSoon(member)) {
                continue; // not caught up: a promotion would time out, delaying other changes
            }
            if (member != null) {
                inProgress = followed(each, new MemberChange.Promote(each.id()));
                return;
            }
            if (reached.contains(each.id())) {
                inProgress = followed(each, new MemberChange.AddLearner(member(each, hex(each))));
                return;
            }
        }
    }

    private boolean mayVoteSoon(Member learner) {
        long wanted = replication.status().commitIndex() - RoleView.CAUGHT_UP_LAG_ENTRIES;
        return replication.progress().stream()
                .filter(each -> each.memberId() == learner.id())
                .anyMatch(each -> !each.copying()
                        && each.silentMillis() <= RoleView.OFFLINE_MILLIS_MIN
                        && each.matchIndex() >= wanted);
    }

    private CompletableFuture<?> followed(ExpectedMember member, MemberChange change) {
        return replication.changeMember(change).whenComplete((done, failure) -> {
            if (failure != null) {
                log.info(
                        "cannot add or promote the joining member {} at {} yet; will retry: {}",
                        hex(member),
                        member.address(),
                        Reason.of(failure));
            }
        });
    }

    /** Returns a learner with a provisional name. The member announces its real name after it has joined. */
    private static Member member(ExpectedMember expected, String name) {
        return new Member(expected.id(), name, expected.address(), true);
    }

    private static String hex(ExpectedMember member) {
        return MemberRecords.hex(member.id());
    }

    private static Bytes encoded(List<ExpectedMember> members) {
        return Bytes.utf8(members.stream()
                .map(each -> hex(each) + " " + each.address() + (each.learner() ? " learner" : " voter"))
                .collect(Collectors.joining("\n")));
    }

    private static List<ExpectedMember> decoded(SystemRecord known) {
        return new String(known.value().unsafeArray(), StandardCharsets.UTF_8)
                .lines()
                .flatMap(line -> decoded(line).stream())
                .toList();
    }

    /**
     * Parses one line {@code id address learner|voter} of the stored list. Returns empty for a malformed line, so that
     * membership management continues.
     */
    private static Optional<ExpectedMember> decoded(String line) {
        String[] words = line.split(" ");
        try {
            return words.length < 3
                    ? Optional.empty()
                    : Optional.of(new ExpectedMember(
                            Long.parseUnsignedLong(words[0], 16),
                            PeerAddress.parse(words[1]),
                            words[2].equals("learner")));
        } catch (IllegalArgumentException e) {
            log.debug("ignoring a malformed line in the list of expected members: '{}'", line);
            return Optional.empty();
        }
    }
}
