package io.quorlite.internal.statemachine;

import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.system.DatabaseRecord;
import io.quorlite.internal.system.SystemTable;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The key-value state machine's bookkeeping of the SQL databases: which ones exist, and how many commit groups the log
 * has delivered for each. A database file that has applied fewer is incomplete. This class does not apply the commit
 * groups. Used only by the apply thread.
 */
final class CommitGroupCounts {
    /**
     * Marks a database whose next commit group has only some of its chunks in the log. Stored as the value of the
     * system record that counts the database's commit groups. After a restart, the database needs those chunks again.
     */
    private static final Bytes INCOMPLETE = Bytes.utf8("incomplete");

    private final SystemStore store;
    private final StateHash hash;
    private final TreeMap<String, Long> ids =
            new TreeMap<>(); // database id by the name of the database's system record
    private final TreeMap<Long, Long> counts = new TreeMap<>(); // commit group count by database id
    private final TreeSet<Long> incomplete = new TreeSet<>(); // ids of databases in the middle of a commit group
    private long changes;

    /**
     * Loads the SQL databases and their numbers of commit groups from the system records.
     *
     * @param records the in-memory system records. This constructor removes the records that hold the counts, because
     *     those change with every SQL commit and no other reader needs them
     */
    CommitGroupCounts(SystemStore store, SystemTable records, StateHash hash) {
        this.store = store;
        this.hash = hash;
        for (SystemRecord record : records.list(DatabaseRecord.PREFIX)) {
            long id = DatabaseRecord.decode(record).id();
            ids.put(record.name(), id);
            counts.put(id, 0L);
        }
        for (SystemRecord count : records.list(DatabaseRecord.COUNT_PREFIX)) {
            long id = Long.parseUnsignedLong(count.name().substring(DatabaseRecord.COUNT_PREFIX.length()), 16);
            if (counts.replace(id, count.version()) != null && count.value().equals(INCOMPLETE)) {
                incomplete.add(id);
            }
            records.change(new SystemTxn.Change(count.name(), null));
        }
        records.publish();
    }

    /** Returns the number of commit groups of each database, by id. */
    SortedMap<Long, Long> counts() {
        return new TreeMap<>(counts);
    }

    /** Returns how often a database was created or dropped since this instance was created. */
    long changes() {
        return changes;
    }

    SortedSet<Long> incomplete() {
        return new TreeSet<>(incomplete);
    }

    Outcome order(SqlEntry command) {
        long id = command.database();
        Long count = counts.get(id);
        if (count == null || command.sequence() != count + 1) {
            // The database is unknown or the group is out of sequence, so the group commits no transaction.
            return new Outcome.CommitGroupOrdered(
                    command instanceof PageChunk chunk ? chunk.withReceipts(List.of()) : command);
        }
        if (command.isLast()) {
            counts.put(id, command.sequence());
            incomplete.remove(id);
            store.saveRecord(new SystemRecord(DatabaseRecord.countOf(id), Bytes.EMPTY, command.sequence()));
            hash.commitGroup(
                    id,
                    command.sequence(),
                    command instanceof CommitGroup group ? group.resultHash() : ((PageChunk) command).group());
        } else if (incomplete.add(id)) {
            store.saveRecord(new SystemRecord(DatabaseRecord.countOf(id), INCOMPLETE, count));
        }
        return new Outcome.CommitGroupOrdered(command);
    }

    void saved(SystemRecord record) {
        if (!record.name().startsWith(DatabaseRecord.PREFIX)) {
            return;
        }
        long id = DatabaseRecord.decode(record).id();
        Long former = ids.put(record.name(), id);
        if (former == null || former != id) {
            forget(former);
            counts.put(id, 0L);
            changes++;
        }
    }

    void deleted(String record) {
        Long id = ids.remove(record);
        if (id != null) {
            forget(id);
            changes++;
        }
    }

    private void forget(@Nullable Long id) {
        if (id != null) {
            counts.remove(id);
            incomplete.remove(id);
            store.deleteRecord(DatabaseRecord.countOf(id));
        }
    }
}
