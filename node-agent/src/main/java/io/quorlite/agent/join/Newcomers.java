package io.quorlite.agent.join;

import io.quorlite.agent.pki.RecordJson;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.Optional;

/** Access to pending joins: nodes that have been admitted but are not full members yet. Thread-safe. */
public final class Newcomers {
    private final SystemRecords records;

    public Newcomers(SystemRecords records) {
        this.records = records;
    }

    List<Joining> all() {
        return records.list(Joining.RECORDS).stream()
                .map(found -> RecordJson.read(found, Joining.class))
                .toList();
    }

    /** Returns the names of the joining nodes. */
    public List<String> names() {
        return all().stream().map(Joining::name).toList();
    }

    /** Finds a pending join by node name or hexadecimal member ID. */
    public Optional<Joining> find(String text) {
        return all().stream()
                .filter(each -> each.name().equals(text) || each.memberId().equals(text))
                .findFirst();
    }

    public boolean isJoining(long memberId) {
        return records.get(Joining.recordName(memberId)).isPresent();
    }

    /**
     * Cancels a pending join by expiring its deadline, so that {@link JoinKeeper} rolls it back and refunds its use of
     * the token. Blocks until the new deadline is committed.
     */
    public void giveUp(long memberId) {
        String name = Joining.recordName(memberId);
        Optional<SystemRecord> found = records.get(name);
        while (found.isPresent()) {
            SystemTxn txn = new SystemTxn(
                    List.of(new SystemTxn.Condition(name, found.get().version())),
                    List.of(new SystemTxn.Change(
                            name,
                            RecordJson.write(
                                    RecordJson.read(found.get(), Joining.class).over()))));
            if (Commits.commit(records, txn)) {
                return;
            }
            found = records.get(name);
        }
    }
}
