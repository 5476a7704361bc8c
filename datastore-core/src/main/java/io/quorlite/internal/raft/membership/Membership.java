package io.quorlite.internal.raft.membership;

import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.internal.raft.jraft.PeerIds;
import io.quorlite.internal.raft.state.ObservedLogStorage;
import io.quorlite.internal.raft.state.ObservedLogStorage.LoggedConfiguration;
import io.quorlite.internal.raft.transport.PeerTransport;
import io.quorlite.replication.Member;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.entity.PeerId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's membership as of this member's applied index. Written by the apply thread; read by any thread.
 *
 * <p>The Raft configuration is read from the log, because SOFAJRaft's reports to the state machine are incomplete: they
 * cover only changes that go through joint consensus, and they omit learners.
 */
public final class Membership {
    private final long selfId;
    private final MemberRegistry registry;
    private final ObservedLogStorage log;
    private final Replica replica;
    private final @Nullable PeerTransport transport;
    private volatile Configuration current;
    private volatile List<Member> members;
    // the ID of a member outside the Raft configuration to stay connected to; 0 for none
    private volatile long expected;
    private volatile Set<Long> joiningMembers = Set.of(); // joining members to stay connected to
    private volatile Runnable changed = () -> {};
    private volatile long appliedAtStart; // the replica's applied index when the log was opened
    private final boolean configured;

    public Membership(
            long selfId,
            MemberRegistry registry,
            ObservedLogStorage log,
            Replica replica,
            @Nullable PeerTransport transport,
            Configuration initial) {
        this.selfId = selfId;
        this.registry = registry;
        this.log = log;
        this.replica = replica;
        this.transport = transport;
        this.current = initial;
        this.configured = !initial.isEmpty();
        this.members = membersOf(initial);
        connect();
        log.whenOpened(this::opened);
    }

    public Configuration current() {
        return current;
    }

    public List<Member> members() {
        return members;
    }

    public MemberRegistry registry() {
        return registry;
    }

    /**
     * Returns whether this member knows any configuration of its cluster. A joining member does not until it has
     * received one.
     */
    public boolean known() {
        return configured || log.configurationAt(Long.MAX_VALUE) != null;
    }

    /** Returns whether the member is a voter in the newest configuration in the log, applied or not. */
    public boolean isNewestVoter(long memberId) {
        PeerId peer = PeerIds.of(memberId);
        LoggedConfiguration newest = log.configurationAt(Long.MAX_VALUE);
        return newest == null
                ? current.contains(peer)
                : newest.members().contains(peer) || newest.oldMembers().contains(peer);
    }

    /** Returns the voters of the newest configuration in the log: one list, or two in a joint configuration. */
    public List<List<Long>> newestVoters() {
        LoggedConfiguration newest = log.configurationAt(Long.MAX_VALUE);
        return (newest == null ? Stream.of(current) : Stream.of(newest.members(), newest.oldMembers()))
                .filter(configuration -> !configuration.isEmpty())
                .map(configuration -> configuration.listPeers().stream()
                        .map(PeerIds::memberId)
                        .toList())
                .toList();
    }

    /** Sets the task that runs on the apply thread after the member list has changed. The task must not block. */
    public void onChange(Runnable task) {
        changed = task;
    }

    /**
     * Keeps a connection to a member that is outside the Raft configuration while it is being added, promoted or
     * demoted. Pass 0 for none.
     */
    void expect(long memberId) {
        expected = memberId;
        connect();
    }

    /** Keeps connections to the given joining members, and returns the IDs of those that are connected. */
    public Set<Long> reach(Collection<Member> wanted) {
        wanted.forEach(registry::addJoiningMember);
        Set<Long> ids = wanted.stream().map(Member::id).collect(Collectors.toUnmodifiableSet());
        if (!ids.equals(joiningMembers)) {
            joiningMembers = ids;
            connect();
        }
        return ids.stream().filter(this::isConnected).collect(Collectors.toUnmodifiableSet());
    }

    /** Handles a peer's address announcement ({@link MemberRegistry#announced}) and updates the connections. */
    public void announced(long id, byte[] announcement) throws IOException {
        registry.announced(id, announcement);
        connect();
    }

    /** Returns whether this member has an outbound connection to the given member. */
    boolean isConnected(long memberId) {
        return transport != null && transport.isConnected(memberId);
    }

    /**
     * Returns whether this member and the connected voters form a quorum. Uses the newest configuration in the log,
     * applied or not, as SOFAJRaft does for elections.
     */
    public boolean hasConnectedQuorum() {
        List<List<Long>> configurations = newestVoters();
        return !configurations.isEmpty() && configurations.stream().allMatch(this::hasConnectedQuorum);
    }

    private boolean hasConnectedQuorum(List<Long> voters) {
        long reached = voters.stream()
                .filter(id -> id == selfId || (transport != null && transport.isReachable(id)))
                .count();
        return reached > voters.size() / 2;
    }

    /**
     * Returns the members in the given state that are not in the configuration. They were taken out for a promotion,
     * demotion or removal that has not finished.
     */
    List<Long> outsideConfiguration(MembershipState state) {
        return outsideConfiguration(state, current);
    }

    private List<Long> outsideConfiguration(MembershipState state, Configuration now) {
        return registry.with(state).stream()
                .filter(id ->
                        !now.contains(PeerIds.of(id)) && !now.getLearners().contains(PeerIds.of(id)))
                .toList();
    }

    /** Returns whether this member's registry marks it as removed. */
    public boolean selfRemoved() {
        return registry.removed(selfId);
    }

    boolean isConfigurationAt(long index) {
        LoggedConfiguration found = log.configurationAt(index);
        return found != null && found.index() == index;
    }

    /** Returns whether the newest configuration in the log is a joint configuration. */
    public boolean joint() {
        LoggedConfiguration newest = log.configurationAt(Long.MAX_VALUE);
        return newest != null && newest.joint();
    }

    /**
     * Loads the Raft configuration after the log has been opened. Uses the configuration in effect at the applied
     * index. If the log has no configuration up to that index, uses the log's newest configuration.
     */
    private void opened() {
        appliedAtStart = replica.appliedIndex();
        LoggedConfiguration now = log.configurationAt(appliedAtStart);
        LoggedConfiguration logged = now == null ? log.configurationAt(Long.MAX_VALUE) : now;
        if (logged != null) {
            current = logged.members();
            members = membersOf(current);
            connect();
        }
    }

    /**
     * Updates the membership after the entries up to {@code index} have been applied. Replaying entries that were
     * applied before the start does not restore an older configuration. Runs on the apply thread.
     */
    public void applied(long index) {
        LoggedConfiguration now = log.configurationAt(Math.max(index, appliedAtStart));
        if (now != null && now.members() != current) {
            setConfiguration(now.members());
        }
    }

    /**
     * Recomputes the member list at the log index {@code index}, even if the Raft configuration is unchanged, and
     * notifies the state machine if the list differs.
     */
    public void refresh(long index) {
        LoggedConfiguration now = log.configurationAt(index);
        setConfiguration(now == null ? current : now.members());
    }

    public void applyEntry(byte[] entry) throws IOException {
        List<Long> removedBefore = registry.with(MembershipState.REMOVED);
        registry.applyEntry(entry);
        setConfiguration(current);
        for (long removed : registry.with(MembershipState.REMOVED)) {
            if (transport != null && !removedBefore.contains(removed)) {
                // The removed member learns of its removal when it tries to reconnect.
                transport.disconnect(removed, "the member was removed from the cluster");
            }
        }
    }

    private void setConfiguration(Configuration configuration) {
        List<Member> before = members;
        current = configuration;
        members = membersOf(configuration);
        connect();
        if (!members.equals(before)) {
            changed.run();
            replica.membersChanged(members);
        }
    }

    /**
     * Updates the set of peers to stay connected to. Synchronized, so that concurrent calls cannot overwrite a newer
     * set with an older one.
     */
    private synchronized void connect() {
        if (transport != null) {
            List<Long> kept = new ArrayList<>();
            members.forEach(member -> kept.add(member.id()));
            LoggedConfiguration newest = log.configurationAt(Long.MAX_VALUE);
            if (newest != null) { // an election may need voters of an unapplied configuration
                newest.members().listPeers().forEach(voter -> kept.add(PeerIds.memberId(voter)));
            }
            if (expected != 0) {
                kept.add(expected);
            }
            kept.addAll(joiningMembers);
            kept.removeIf(registry::isGone); // replayed old configurations may list removed members
            transport.keepConnected(kept);
        }
    }

    /**
     * Returns the members of a configuration. Also includes, as a learner, any member that is temporarily outside the
     * Raft configuration while it is being promoted or demoted.
     */
    private List<Member> membersOf(Configuration configuration) {
        List<Member> all = new ArrayList<>();
        for (PeerId peer : configuration.listPeers()) {
            all.add(registry.member(PeerIds.memberId(peer), false));
        }
        for (PeerId peer : configuration.listLearners()) {
            all.add(registry.member(PeerIds.memberId(peer), true));
        }
        for (long id : outsideConfiguration(MembershipState.JOINED, configuration)) {
            all.add(registry.member(id, true));
        }
        return List.copyOf(all);
    }
}
