package io.quorlite.internal.backup.changes;

import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.datastore.internal.replication.CommittedEntry;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.system.DatabaseRecord;
import io.quorlite.internal.system.PrefixQuota;
import io.quorlite.internal.system.RecordKind;
import io.quorlite.internal.system.RecordKind.Carry;
import java.util.List;

/**
 * Distinguishes the log entries that can change the content of a backup from internal entries, such as logins and lease
 * checkpoints.
 */
final class ClientChanges {
    private ClientChanges() {}

    /** Returns whether an entry can change keys, leases, users, roles, prefix quotas or SQL databases. */
    static boolean areIn(CommittedEntry entry) {
        return areIn(proposalsOf(entry));
    }

    static boolean areIn(List<Proposal> proposals) {
        return proposals.stream().anyMatch(proposal -> isChange(proposal.command()));
    }

    /**
     * Returns whether an entry changes data, policy, settings or revocations. A replay must tell the others from data,
     * because release 0.4 recorded no times for them.
     */
    static boolean needBackup(List<Proposal> proposals) {
        return areIn(proposals)
                || proposals.stream()
                        .anyMatch(proposal -> proposal.command() instanceof Command.SystemWrite write
                                && write.txn().changes().stream()
                                        .anyMatch(
                                                change -> RecordKind.isAny(change.name(), Carry.POLICY, Carry.SETTINGS)
                                                        || change.name().startsWith("pki/revoked/")));
    }

    static List<Proposal> proposalsOf(CommittedEntry entry) {
        return entry.data().length == 0 ? List.of() : CommandCodec.decode(entry.data());
    }

    private static boolean isChange(Command command) {
        if (command instanceof Command.InTerm bound) {
            return isChange(bound.command());
        }
        if (command instanceof Command.SystemWrite write) {
            return write.txn().changes().stream()
                    .anyMatch(change -> AuthState.isOneOf(change.name())
                            || change.name().startsWith(DatabaseRecord.PREFIX)
                            || change.name().startsWith(PrefixQuota.RECORDS));
        }
        // logins and lease checkpoints do not count: a restore ends all logins, and restarts every lease with its full
        // TTL
        return !(command instanceof Command.Login || command instanceof Command.LeaseCheckpoint);
    }
}
