package io.quorlite.internal.storage.directory;

import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.auth.AccessState;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RequestId;
import io.quorlite.internal.kvstore.ClusterReassignment;
import io.quorlite.internal.kvstore.SqliteStores;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.membership.ExpectedMembers;
import io.quorlite.internal.migration.checksum.SurvivorChecksums;
import io.quorlite.internal.raft.StoppedMember;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Converts a stopped member into the only member of a new cluster, to recover from quorum loss. Replaces the identity
 * file first, which is the commit point, then converts the database and the Raft log. After a crash, the next start
 * repeats the conversion. Stateless.
 */
final class SingleNodeRecovery {
    private static final Logger log = Loggers.getLogger(SingleNodeRecovery.class);

    /** A test hook, called with the name of each completed step. */
    interface StepHook {
        void passed(String step) throws IOException;
    }

    private SingleNodeRecovery() {}

    static void formNewGroup(DataDirectory data, long newClusterId, StepHook stepHook) throws IOException {
        if (newClusterId == 0) {
            throw new IllegalArgumentException("the new cluster ID must not be 0");
        }
        MemberIdentity before = data.identity();
        if (before.clusterId() != newClusterId) {
            StoppedMember.Position position = log(data).position(); // detects corruption before anything changes
            log.warn(
                    "{} leaves cluster {} and becomes the only member of cluster {} lastTerm={} lastIndex={}",
                    before.name(),
                    MemberIdentity.hex(before.clusterId()),
                    MemberIdentity.hex(newClusterId),
                    position.lastTerm(),
                    position.lastIndex());
            data.saveOldIdentity();
            stepHook.passed("old identity kept");
            data.replaceIdentity(before.ofSurvivor(newClusterId));
            stepHook.passed("new identity");
        }
        complete(data, stepHook);
    }

    /** Completes a conversion to a single-node cluster that a crash interrupted. Does nothing if none is pending. */
    static void complete(DataDirectory data) throws IOException {
        complete(data, step -> {});
    }

    private static void complete(DataDirectory data, StepHook stepHook) throws IOException {
        MemberIdentity identity = data.identity();
        if (!identity.survivorPending()) {
            return;
        }
        StoppedMember member = log(data);
        StorePosition former = SqliteStores.position(data.database());
        StorePosition position = ClusterReassignment.reassign(data.database(), identity.clusterId());
        if (former != null && former.clusterId() != 0 && former.clusterId() != identity.clusterId()) {
            long index = Math.max(
                    former.appliedIndex(), member.hasLog() ? member.position().lastIndex() : 0);
            StoreFile.changeRecords(
                    data.database(),
                    records -> new AccessState(former.clusterId(), former.revision(), index, records).ofSurvivor());
        }
        stepHook.passed("database");
        Map<Long, Long> firstMissing = CommitGroupRecount.run(data, member, position.appliedIndex());
        SurvivorChecksums.add(data, member, position.appliedIndex());
        SurvivorWals.retire(data, member, position.appliedIndex(), firstMissing);
        // a directory without a log comes from a restore, which has skipped revisions already
        member.becomeSurvivor(
                position.appliedIndex(),
                position.appliedTerm(),
                member.hasLog() ? List.of(firstEntry(position.revision())) : List.of());
        stepHook.passed("log");
        data.replaceIdentity(identity.survivorDone());
        log.warn("{} is now the only member of cluster {}", identity.name(), MemberIdentity.hex(identity.clusterId()));
    }

    /**
     * Returns a log entry that skips the revisions, and so the fencing tokens, that the lost members may have used. The
     * entry also drops the members that were added but have not started, which the old log may still add.
     */
    private static byte[] firstEntry(long revision) {
        Instant now = Instant.now();
        Command raise = new Command.Authenticated(
                Caller.HOST,
                new Command.RaiseRevision(new RestoreRevision(now, 0).ofNewCluster(revision, now, revision)));
        Command clear = new Command.SystemWrite(ExpectedMembers.clearing());
        long origin = new SecureRandom().nextLong();
        return CommandCodec.encode(
                List.of(new Proposal(new RequestId(origin, 0), clear), new Proposal(new RequestId(origin, 1), raise)),
                128);
    }

    /** Returns offline access to the Raft log in {@code data}. */
    static StoppedMember log(DataDirectory data) {
        MemberIdentity identity = data.identity();
        return new StoppedMember(data.raft(), identity.self(), identity.initialMembers());
    }
}
