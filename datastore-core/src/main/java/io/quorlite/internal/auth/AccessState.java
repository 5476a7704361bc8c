package io.quorlite.internal.auth;

import io.quorlite.datastore.internal.auth.AuthState;
import io.quorlite.internal.system.RecordKind;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The users, roles and SQL tokens of a cluster or a backup at one log index. This class decides which of them a restore
 * keeps: a restore takes the data back in time, but not the access to the data.
 *
 * @param clusterId 0 for an etcd snapshot
 * @param revision the key-value revision, or an upper bound for it
 * @param records the system records; those of other kinds are ignored
 */
public record AccessState(long clusterId, long revision, long index, List<SystemRecord> records) {
    /** Returns whether this state continues {@code backup}, and so has every revocation since that backup. */
    public boolean knows(AccessState backup) {
        if (backup.clusterId == 0) {
            // password hashes are salted, so only the same cluster has an equal one
            return revision >= backup.revision
                    && passwords().anyMatch(backup.passwords().toList()::contains);
        }
        // A cluster that was recreated with the same flags has the same ID, but has counted from the start.
        boolean continues = clusterId == backup.clusterId
                && index >= backup.index
                && revision >= backup.revision
                && auth().revision() >= backup.auth().revision();
        return continues || history().indexes().getOrDefault(backup.clusterId, -1L) >= backup.index;
    }

    /**
     * Returns whether a restore of {@code backup} keeps this state's users, roles and authentication setting. It does
     * if they are newer than the backup's, or if the backup would turn authentication off. While authentication is on,
     * every etcd snapshot without a higher revision counts as older, because all its passwords may have been changed.
     */
    public boolean keepsUsers(AccessState backup) {
        AccessHistory.Replacement replaced = history().users();
        boolean descend = replaced == null
                || backup.revision >= replaced.revision()
                || (backup.clusterId == replaced.clusterId() && backup.index <= replaced.index());
        boolean olderSnapshot = backup.clusterId == 0 && revision >= backup.revision;
        return (descend && knows(backup))
                || (auth().isEnabled() && (olderSnapshot || !backup.auth().isEnabled()));
    }

    /**
     * Returns {@code restored}, the records that come from {@code backup}, with the users, roles and tokens that this
     * state keeps.
     *
     * @param revertUsers whether the operator wants the backup's users, roles and authentication setting in any case
     */
    public List<SystemRecord> carryInto(List<SystemRecord> restored, AccessState backup, boolean revertUsers) {
        boolean users = !revertUsers && keepsUsers(backup);
        boolean tokens = knows(backup);
        Predicate<SystemRecord> kept = record -> (users && AuthState.isOneOf(record.name()))
                || (tokens && RecordKind.of(record.name()) == RecordKind.SQL_TOKEN);
        return Stream.concat(
                        restored.stream().filter(kept.negate()),
                        records.stream().filter(kept))
                .toList();
    }

    /**
     * Returns the records of a new cluster that is restored from {@code backup} in place of this state's cluster. They
     * include the new cluster's history.
     *
     * @param firstRevision the revision at which the new cluster starts
     */
    public List<SystemRecord> ofNewCluster(
            List<SystemRecord> restored, AccessState backup, boolean revertUsers, long firstRevision) {
        AccessHistory history = (knows(backup) ? history().knowing(clusterId, index) : AccessHistory.in(List.of()))
                .knowing(backup.clusterId, backup.index);
        return (revertUsers || !keepsUsers(backup) ? backup.replacingUsers(history, firstRevision) : history)
                .addTo(carryInto(restored, backup, revertUsers));
    }

    /** Returns the write that records in this state's running cluster that it has loaded {@code backup}. */
    public SystemTxn afterLoading(AccessState backup, boolean replacedUsers, long firstRevision) {
        AccessHistory history =
                backup.clusterId == clusterId ? history() : history().knowing(backup.clusterId, backup.index);
        return SystemTxn.put(
                AccessHistory.RECORD,
                (replacedUsers ? backup.replacingUsers(history, firstRevision) : history).encode());
    }

    private AccessHistory replacingUsers(AccessHistory history, long firstRevision) {
        return history.replacing(new AccessHistory.Replacement(clusterId, index, firstRevision));
    }

    /** Returns this state's records for a member that continues under a new cluster ID. */
    public List<SystemRecord> ofSurvivor() {
        return history().knowing(clusterId, index).addTo(records);
    }

    /** Returns the IDs of the SQL tokens. */
    public List<String> tokens() {
        return records.stream()
                .map(SystemRecord::name)
                .filter(name -> RecordKind.of(name) == RecordKind.SQL_TOKEN)
                .map(name -> name.substring(name.indexOf('/') + 1))
                .toList();
    }

    public AuthState auth() {
        return AuthState.of(records);
    }

    private Stream<String> passwords() {
        AuthState auth = auth();
        return auth.users().stream().flatMap(user -> Stream.ofNullable(auth.passwordOf(user)));
    }

    private AccessHistory history() {
        return AccessHistory.in(records);
    }
}
