package io.quorlite.agent.etcd.takeover;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.node.internal.host.config.InPlaceMove;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides, at each start in a directory that has Quorlite's data, what becomes of etcd's files there. Stateless. */
final class CompletedTakeover {
    private static final Logger log = LoggerFactory.getLogger(CompletedTakeover.class);

    private CompletedTakeover() {}

    /**
     * Retires the files that were taken over, and publishes the takeover's state for peers that have not started yet.
     * If {@code etcdutl snapshot restore} has replaced etcd's files, moves Quorlite's data aside instead. The caller
     * holds the directory's lock.
     *
     * @throws AgentException if the directory has any other data of etcd
     */
    static void resume(EtcdDirectory etcd, TakeoverPeers peers) throws IOException {
        requireNotNested(etcd);
        TakeoverState stored = TakeoverFile.read(etcd.root());
        TakeoverState taken = stored == null || stored.plan() == null ? null : stored;
        etcd.requireStopped();
        TakeoverState inPlace = taken == null || taken.retired() ? null : taken;
        // Skip reading etcd's files if their names, sizes and modification times (the stamp) are unchanged. Otherwise
        // compare the fingerprint of their content, because copying the directory also changes the stamp.
        if (etcd.hasDatabase() && (inPlace == null || !etcd.stamp().equals(inPlace.stamp()))) {
            MemberSummary now = summary(etcd);
            if (inPlace == null || !now.fingerprint().equals(inPlace.summary().fingerprint())) {
                yieldToRestore(etcd, now, taken);
                return;
            }
        }
        if (taken != null) {
            if (inPlace != null) {
                retire(etcd, inPlace);
            }
            peers.publish(taken::asRetired);
        }
    }

    private static void retire(EtcdDirectory etcd, TakeoverState taken) throws IOException {
        RetiredFiles files = new RetiredFiles(etcd);
        files.retire();
        TakeoverFile.write(etcd.root(), taken.asRetired());
        files.database()
                .ifPresent(database -> log.info(
                        "moved etcd's database to {}, so etcd no longer starts in this directory; to go back, run"
                                + " '" + Step.of("recover to-etcd") + "'",
                        database));
    }

    /**
     * Throws if there is an etcd database in {@code member/member}. An operator's {@code mv} of a restored directory
     * puts it there if the node has already recreated {@code member} for the placeholder file.
     */
    private static void requireNotNested(EtcdDirectory etcd) throws IOException {
        Path member = DataFile.ETCD_MEMBER.in(etcd.root());
        if (new EtcdDirectory(member, etcd.wal()).hasDatabase()) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "ETCD_TAKEOVER",
                    "There is a database of etcd in " + member.resolve("member") + ", one level too deep.",
                    "To restore that data, put the directory in the place of " + member
                            + " while this member is stopped. Otherwise delete the directory.");
        }
    }

    private static MemberSummary summary(EtcdDirectory etcd) throws IOException {
        try {
            return etcd.summary();
        } catch (DamagedBackupException e) {
            throw conflict(etcd, "etcd's files cannot be read: " + e.getMessage());
        }
    }

    private static void yieldToRestore(EtcdDirectory etcd, MemberSummary now, @Nullable TakeoverState taken)
            throws IOException {
        if (!now.isFreshlyRestored()) {
            throw conflict(
                    etcd,
                    taken == null
                            ? "Quorlite's data was not converted from etcd's"
                            : "etcd's files have changed or returned since the takeover. Their revision was "
                                    + taken.summary().data().revision() + " then, and is "
                                    + now.data().revision() + " now");
        }
        Path aside = InPlaceMove.moveNodeAside(etcd.root());
        log.warn(
                "{} has been replaced by a restored snapshot at revision {}, which is now taken over; the previous"
                        + " data was moved to {}",
                DataFile.ETCD_MEMBER.in(etcd.root()),
                now.data().revision(),
                aside);
    }

    private static AgentException conflict(EtcdDirectory etcd, String reason) {
        return new AgentException(
                ErrorKind.CONFLICT,
                "ETCD_TAKEOVER",
                etcd.root() + " has data of both etcd and Quorlite, and " + reason + ".",
                "To continue with Quorlite's data, move 'member' out of the data directory. "
                        + TakeoverRound.START_OVER);
    }
}
