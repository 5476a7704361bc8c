package io.quorlite.internal.raft.state;

import io.quorlite.internal.raft.log.SyncedEnd;
import io.quorlite.internal.support.Loggers;
import io.quorlite.sofajraft.conf.Configuration;
import io.quorlite.sofajraft.conf.ConfigurationEntry;
import io.quorlite.sofajraft.conf.ConfigurationManager;
import io.quorlite.sofajraft.entity.EnumOutter.EntryType;
import io.quorlite.sofajraft.entity.LogEntry;
import io.quorlite.sofajraft.entity.LogId;
import io.quorlite.sofajraft.option.LogStorageOptions;
import io.quorlite.sofajraft.storage.LogStorage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A wrapper of the Raft log store that tracks the configuration entries, which SOFAJRaft does not expose on followers.
 * It also refuses to drop entries that the database has not durably applied. SOFAJRaft's log thread changes the log;
 * any thread may query it.
 */
public final class ObservedLogStorage implements LogStorage {
    private static final Logger LOG = Loggers.getLogger(ObservedLogStorage.class);

    /** A configuration entry of the log. */
    public record LoggedConfiguration(long index, Configuration members, Configuration oldMembers) {
        /** Returns whether this is a joint configuration, which needs a majority of both the old and the new voters. */
        public boolean joint() {
            return !oldMembers.isEmpty();
        }
    }

    private final LogStorage log;
    private final SyncedEnd end;
    private final TreeMap<Long, LoggedConfiguration> configurations = new TreeMap<>(); // guarded by itself
    private volatile long durableIndex;
    private volatile long lastIndex;
    private volatile LogId lastId = new LogId();
    private final long appliedIndex;
    private final long completeIndex;
    // the indexes of the configuration entries found at startup; not changed after init
    private final Set<Long> recovered = new HashSet<>();
    // entries up to this index were applied before startup, so their data need not be read
    private volatile long skippedTo;
    private volatile @Nullable Thread skipping;
    private Runnable opened = () -> {};
    private LongConsumer compacting = firstIndexKept -> {};

    /**
     * Wraps a log store.
     *
     * @param durableIndex the index up to which the database has durably applied the log
     * @param appliedIndex the database's applied index at startup
     * @param completeIndex the index after which entries must still be replayed; below {@code appliedIndex} if an SQL
     *     database lags behind the key-value store
     */
    public ObservedLogStorage(LogStorage log, SyncedEnd end, long durableIndex, long appliedIndex, long completeIndex) {
        this.end = end;
        this.log = log;
        this.durableIndex = durableIndex;
        this.appliedIndex = appliedIndex;
        this.completeIndex = completeIndex;
    }

    /** Registers a task to run once the log's configurations are known, which is before any entry is applied. */
    public void whenOpened(Runnable task) {
        opened = task;
    }

    /** Registers a task that receives the first index to keep, before committed entries are dropped. */
    public void beforeCompaction(LongConsumer task) {
        compacting = task;
    }

    /** Records that the database has durably applied all entries up to {@code index}. */
    public void durablyApplied(long index) {
        durableIndex = Math.max(durableIndex, index);
    }

    /**
     * Makes this log return entries that were applied before startup without their data, but only to the calling
     * thread, which must be the apply thread. SOFAJRaft replays those entries one by one at startup, and this avoids
     * reading them from disk.
     */
    public void skipApplied() {
        if (skipping == null) {
            skipping = Thread.currentThread();
        }
    }

    @SuppressWarnings("deprecation") // SOFAJRaft deprecates getTerm
    private void noteLastEntry() {
        long index = log.getLastLogIndex();
        lastId = new LogId(index, log.getTerm(index));
        lastIndex = index;
    }

    /** Returns the last entry that is durable in this log; its term is 0 if the log is empty. Does not block. */
    public LogId durableLastId() {
        return lastId;
    }

    /** Returns the last index that is durable in this log. */
    public long durableLastIndex() {
        return lastIndex;
    }

    /**
     * Returns whether a log whose last entry has the given term and index is more up to date than this log's durable
     * part.
     */
    @SuppressWarnings("deprecation") // SOFAJRaft deprecates getTerm
    public boolean endsBefore(long term, long index) {
        long last = lastIndex;
        long lastTerm = last == 0 ? 0 : log.getTerm(last); // 0 if a snapshot has replaced the whole log
        return lastTerm == 0 || lastTerm == term ? last < index : lastTerm < term;
    }

    /** Returns the configuration in effect at {@code index}, or null if the log has none up to that index. */
    public @Nullable LoggedConfiguration configurationAt(long index) {
        synchronized (configurations) {
            Map.Entry<Long, LoggedConfiguration> found = configurations.floorEntry(index);
            return found == null ? null : found.getValue();
        }
    }

    /** Records the configuration of a snapshot, which replaces the log before it. */
    public void snapshotLoaded(LoggedConfiguration configuration) {
        synchronized (configurations) {
            configurations.putIfAbsent(configuration.index(), configuration);
        }
    }

    @Override
    public boolean init(LogStorageOptions options) {
        if (!log.init(recordingConfigurations(options))) {
            return false;
        }
        noteLastEntry();
        skippedTo = Math.min(completeIndex, lastIndex);
        ConfigurationEntry applied = options.getConfigurationManager().get(appliedIndex);
        ConfigurationEntry last = options.getConfigurationManager().getLastConfiguration();
        for (ConfigurationEntry each : List.of(applied, last)) {
            if (!each.isEmpty()) {
                remember(new LoggedConfiguration(each.getId().getIndex(), each.getConf(), each.getOldConf()));
            }
        }
        opened.run();
        return true;
    }

    /**
     * Returns a copy of {@code options} that also records the index of each configuration entry that the log store
     * finds while it opens.
     */
    private LogStorageOptions recordingConfigurations(LogStorageOptions options) {
        ConfigurationManager delegate = options.getConfigurationManager();
        LogStorageOptions own = new LogStorageOptions();
        own.setGroupId(options.getGroupId());
        own.setLogEntryCodecFactory(options.getLogEntryCodecFactory());
        own.setConfigurationManager(new ConfigurationManager() {
            @Override
            public boolean add(ConfigurationEntry entry) {
                recovered.add(entry.getId().getIndex());
                return delegate.add(entry);
            }
        });
        return own;
    }

    @Override
    public void shutdown() {
        log.shutdown();
        end.close();
    }

    @Override
    public long getFirstLogIndex() {
        return log.getFirstLogIndex();
    }

    @Override
    public long getLastLogIndex() {
        return log.getLastLogIndex();
    }

    @Override
    @SuppressWarnings("deprecation") // SOFAJRaft deprecates getTerm
    public LogEntry getEntry(long index) {
        if (index > skippedTo || recovered.contains(index) || Thread.currentThread() != skipping) {
            return log.getEntry(index);
        }
        LogEntry skipped = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        skipped.setId(new LogId(index, log.getTerm(index)));
        skipped.setData(LogEntry.EMPTY_DATA);
        return skipped;
    }

    @Override
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // overrides a deprecated SOFAJRaft method
    public long getTerm(long index) {
        return log.getTerm(index);
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                remember(new LoggedConfiguration(
                        entry.getId().getIndex(),
                        new Configuration(entry.getPeers(), entry.getLearners()),
                        entry.getOldPeers() == null
                                ? new Configuration()
                                : new Configuration(entry.getOldPeers(), entry.getOldLearners())));
            }
        }
        int appended = log.appendEntries(entries);
        noteLastEntry();
        LoggedConfiguration newest = configurationAt(lastIndex);
        if (appended > 0
                && newest != null
                && !newest.joint()
                && newest.members().size() == 1) {
            end.note(entries.get(appended - 1).getId());
        }
        return appended;
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        if (!mayDrop(firstIndexKept)) {
            return false;
        }
        if (firstIndexKept > log.getLastLogIndex() + 1) {
            // an installed snapshot is ahead of the whole log, so the log restarts after it
            return reset(firstIndexKept);
        }
        compacting.accept(firstIndexKept);
        return log.truncatePrefix(firstIndexKept);
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        synchronized (configurations) {
            configurations.tailMap(lastIndexKept, false).clear();
        }
        boolean done = log.truncateSuffix(lastIndexKept);
        noteLastEntry();
        return done;
    }

    @Override
    public boolean reset(long nextLogIndex) {
        if (!mayDrop(nextLogIndex)) {
            return false;
        }
        boolean done = log.reset(nextLogIndex);
        noteLastEntry();
        return done;
    }

    /**
     * Returns whether the log entries before {@code firstIndexKept} may be discarded, which requires that the database
     * has durably applied them. If not, SOFAJRaft stops the node, which is better than losing the entries.
     */
    private boolean mayDrop(long firstIndexKept) {
        if (firstIndexKept - 1 <= durableIndex) {
            return true;
        }
        LOG.error(
                "refusing to discard the Raft log up to index {}: the database has durably applied only"
                        + " up to index {}",
                firstIndexKept - 1,
                durableIndex);
        return false;
    }

    private void remember(LoggedConfiguration configuration) {
        synchronized (configurations) {
            configurations.tailMap(configuration.index(), true).clear();
            configurations.put(configuration.index(), configuration);
            while (configurations.size() > 1 && configurations.higherKey(configurations.firstKey()) <= durableIndex) {
                // drop the oldest configuration, because the database has durably applied a newer one
                configurations.pollFirstEntry();
            }
        }
    }
}
