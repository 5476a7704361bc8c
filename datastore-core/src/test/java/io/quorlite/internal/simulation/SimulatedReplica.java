package io.quorlite.internal.simulation;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.datastore.internal.replication.DatabaseCopy;
import io.quorlite.datastore.internal.replication.Replica;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.RestoreStep;
import io.quorlite.replication.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A wrapper between the log and a simulated member that records the entries and the applied state. On request it
 * installs another member's snapshot, as for a follower that lags behind the start of the log.
 */
final class SimulatedReplica implements Replica {
    private final SimulatedMember member;
    private final SimulatedCluster cluster;
    private final Replica real;

    SimulatedReplica(SimulatedMember member, SimulatedCluster cluster, Replica real) {
        this.member = member;
        this.cluster = cluster;
        this.real = real;
    }

    @Override
    public long appliedIndex() {
        return real.appliedIndex();
    }

    @Override
    public long appliedTerm() {
        return real.appliedTerm();
    }

    @Override
    public long completeIndex() {
        return cluster.mutant().completeIndex(real.completeIndex(), real.appliedIndex());
    }

    @Override
    public void logBegins(long index) {
        real.logBegins(index);
    }

    @Override
    public void apply(List<CommittedEntry> entries) {
        entries.forEach(cluster.committed()::seen);
        if (member.takeSnapshotRequest()) {
            installSnapshotOfAnother();
        }
        if (entries.stream().anyMatch(SimulatedReplica::loadsBackup)) {
            member.withImmediateSql(() -> real.apply(entries));
        } else {
            real.apply(entries);
        }
        reached();
    }

    private static boolean loadsBackup(CommittedEntry entry) {
        return entry.data().length > 0
                && CommandCodec.decode(entry.data()).stream()
                        .anyMatch(proposal -> proposal.command() instanceof RestoreStep.Load);
    }

    private void reached() {
        cluster.committed()
                .reached(
                        member.name(),
                        appliedIndex(),
                        DatastoreAccess.node(member.store()).state().position());
        cluster.simulation().trace(() -> member.name() + " applied " + appliedIndex());
    }

    private void installSnapshotOfAnother() {
        SimulatedMember source = cluster.mostUpToDate();
        if (source == null || source == member || source.replica().appliedIndex() <= appliedIndex()) {
            return;
        }
        if (source.replica().snapshotNeedsMoreEntries()) {
            member.requestSnapshot(); // retried with the next entries
            return;
        }
        Path copy = member.nextSnapshotPath();
        try {
            DatabaseCopy made = source.replica().copyTo(copy);
            cluster.simulation()
                    .trace(() -> member.name() + " is given a copy of " + source.name() + " at " + made.appliedIndex());
            install(copy);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        reached();
    }

    /**
     * Returns whether a snapshot of this member would wait for its apply thread, which would block the simulation's
     * only thread. A snapshot waits while the log is replayed to an SQL database, and for the last chunk of a commit
     * group.
     */
    private boolean snapshotNeedsMoreEntries() {
        return completeIndex() < appliedIndex()
                || !DatastoreAccess.node(member.store())
                        .state()
                        .sqlIncompleteGroups()
                        .isEmpty();
    }

    @Override
    public void leadershipGained(long term) {
        cluster.simulation().trace(() -> member.name() + " leads in term " + term);
        real.leadershipGained(term);
    }

    @Override
    public void leadershipLost() {
        real.leadershipLost();
    }

    @Override
    public void leaderChanged(long leaderId, long term) {
        member.replication().knows(leaderId, term);
        real.leaderChanged(leaderId, term);
    }

    @Override
    public void membersChanged(List<Member> members) {
        real.membersChanged(members);
    }

    @Override
    public long persist() throws IOException {
        member.finishSql();
        return member.persisted(real.persist());
    }

    @Override
    public DatabaseCopy copyTo(Path target) throws IOException {
        member.finishSql();
        return real.copyTo(target);
    }

    @Override
    public void install(Path copy) throws IOException {
        real.install(copy);
        member.persisted(appliedIndex()); // an installed snapshot is durable
    }

    @Override
    public CompletableFuture<byte[]> answer(byte[] question) {
        return real.answer(question);
    }

    @Override
    public void fatal(Throwable cause) {
        real.fatal(cause);
    }
}
