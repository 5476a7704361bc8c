package io.quorlite.agent.etcd.takeover;

import io.quorlite.agent.etcd.takeover.TakeoverStep.Await;
import io.quorlite.agent.etcd.takeover.TakeoverStep.Prepare;
import io.quorlite.agent.etcd.takeover.TakeoverStep.Refuse;
import io.quorlite.agent.etcd.takeover.TakeoverStep.Start;
import io.quorlite.agent.etcd.takeover.TakeoverStep.StartEmpty;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The result of polling the peers once, and the step that follows from it. Does no I/O.
 *
 * @param release this member's Quorlite release
 * @param peers the states of the peers that responded, by member ID
 * @param runningEtcd the IDs of the members at whose peer URL an etcd responded
 */
record TakeoverRound(String release, TakeoverState own, Map<Long, TakeoverState> peers, Set<Long> runningEtcd) {
    static final String START_OVER =
            "To take over etcd's data again, stop all members, and on each of them move everything except 'member' out"
                    + " of the data directory. Writes that Quorlite has accepted are then not carried over.";

    private static final String REJOIN =
            "To continue with the running Quorlite cluster, remove this member with 'etcdctl member remove', add it"
                    + " again, and start it with an empty data directory.";

    /**
     * Returns the most advanced summary so far, whose member list is the newest. Only participants are considered, so
     * the result does not depend on whether a learner is running.
     */
    MemberSummary newest() {
        MemberSummary newest = own.summary();
        for (int i = 0; i < peers.size(); i++) {
            newest = Stream.concat(Stream.of(newest), summaries(newest.participants()).stream())
                    .max(MemberSummary.BY_PROGRESS)
                    .orElseThrow();
        }
        return newest;
    }

    TakeoverStep next() {
        List<TakeoverStep> following = peers.values().stream()
                .filter(TakeoverState::started)
                .map(peer -> follow(peer.summary().label(), Objects.requireNonNull(peer.plan())))
                .toList();
        if (!following.isEmpty()) {
            return following.stream()
                    .filter(Refuse.class::isInstance)
                    .findFirst()
                    .orElse(following.get(0));
        }
        MemberSummary newest = newest();
        for (EtcdMember member : newest.members()) {
            if (runningEtcd.contains(member.id())) {
                return new Refuse(
                        "the member " + member.label() + " at " + String.join(",", member.peerUrls())
                                + " is still a running etcd, and Quorlite cannot share a cluster with etcd",
                        "Stop etcd on all members, then start Quorlite on all of them. Or start etcd here again: its"
                                + " files are unchanged.");
            }
        }
        List<EtcdMember> missing = newest.participants().stream()
                .filter(member -> state(member.id()).isEmpty())
                .toList();
        return missing.isEmpty() ? plan(newest) : new Await(missing);
    }

    private TakeoverStep plan(MemberSummary newest) {
        long self = own.summary().id();
        List<MemberSummary> participants = summaries(newest.participants());
        if (participants.isEmpty() || newest.member(self).isEmpty()) {
            return new Refuse(
                    "this member, " + Long.toHexString(self) + ", is not in etcd's member list: it was removed, or has"
                            + " not finished joining",
                    "Take over the other members. Then add this member with 'etcdctl member add', and start it with an"
                            + " empty data directory.");
        }
        MemberSummary source = Collections.max(participants, MemberSummary.BY_PROGRESS);
        Optional<Completeness.Doubt> doubt = Completeness.check(source, participants);
        if (doubt.isPresent()) {
            return new Refuse(doubt.get().reason(), doubt.get().remedy());
        }
        TakeoverPlan plan = TakeoverPlan.of(release, source, participants);
        if (plan.participant(self).isEmpty()) {
            return new Await(newest.participants());
        }
        if (!plan.equals(own.plan())) {
            return new Prepare(plan, source);
        }
        List<EtcdMember> unprepared = newest.participants().stream()
                .filter(member -> !plan.equals(state(member.id()).orElseThrow().plan()))
                .toList();
        for (EtcdMember member : unprepared) {
            TakeoverPlan other = state(member.id()).orElseThrow().plan();
            if (other != null && !other.release().equals(release)) {
                return new Refuse(
                        "the member " + member.label() + " runs Quorlite " + other.release() + ", and this member runs "
                                + release,
                        "Start the same release on all members.");
            }
        }
        return unprepared.isEmpty() ? new Start(plan) : new Await(unprepared);
    }

    /**
     * Returns this member's next takeover step, given that {@code peer} has already completed its takeover with
     * {@code plan}.
     */
    private TakeoverStep follow(String peer, TakeoverPlan plan) {
        MemberSummary summary = own.summary();
        Optional<TakeoverPlan.Participant> planned = plan.participant(summary.id());
        boolean covered = planned.isPresent()
                ? planned.get().fingerprint().equals(summary.fingerprint())
                : plan.member(summary.id()).isPresent() && summary.data().revision() <= plan.revision();
        if (!covered) {
            return new Refuse(
                    "the member " + peer + " has already taken over etcd's data at revision " + plan.revision()
                            + ", but etcd has run on this member since, or had removed it; its revision here is "
                            + summary.data().revision(),
                    START_OVER + " " + REJOIN);
        }
        if (planned.isEmpty()) {
            return new StartEmpty(plan);
        }
        // The peer started only after this member had published the same plan. Refuse if this member has lost that
        // plan: a voter that starts over could vote twice, or forget committed entries.
        return plan.equals(own.plan())
                ? new Start(plan)
                : new Refuse(
                        "the member " + peer + " has already completed a takeover together with this member, whose"
                                + " Quorlite files are now missing",
                        START_OVER + " " + REJOIN);
    }

    private List<MemberSummary> summaries(List<EtcdMember> members) {
        return members.stream()
                .flatMap(member -> state(member.id()).stream())
                .map(TakeoverState::summary)
                .toList();
    }

    private Optional<TakeoverState> state(long id) {
        return id == own.summary().id() ? Optional.of(own) : Optional.ofNullable(peers.get(id));
    }
}
