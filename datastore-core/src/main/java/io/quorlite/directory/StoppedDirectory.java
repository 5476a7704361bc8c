package io.quorlite.directory;

import io.quorlite.history.SqliteStore;
import io.quorlite.history.StoreFile;
import io.quorlite.history.StorePosition;
import io.quorlite.raft.StoppedMember;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a member that does not run: the one door for all that is done to such a directory. While it is open
 * no member starts there, and nobody else works on it. For one thread.
 */
public final class StoppedDirectory implements AutoCloseable {
    private final DataDirectory data;

    private StoppedDirectory(DataDirectory data) {
        this.data = data;
    }

    /**
     * Opens a directory as it is, and changes nothing in it.
     *
     * @throws DirectoryInUseException if a process has it
     * @throws IOException if no member's data is in it, or if it cannot be read
     */
    public static StoppedDirectory open(Path directory) throws IOException {
        return new StoppedDirectory(DataDirectory.openStopped(directory));
    }

    /** Puts a database where there is none. */
    @FunctionalInterface
    public interface Filling {
        /** @param database does not exist; is durable when this returns */
        void put(Path database) throws IOException;
    }

    /**
     * Makes the directory of a member that is the only one of a new cluster, over a database that comes from elsewhere.
     * Interrupted, it leaves a directory that no member opens.
     *
     * @param settings without peers or invitation
     * @throws IOException if a process has the directory, or there is data in it
     */
    public static StoppedDirectory create(Path directory, MemberSettings settings, Filling filling) throws IOException {
        if (!settings.peers().isEmpty() || settings.invitation() != null) {
            throw new IllegalArgumentException("a member that is restored begins alone, and the others join it");
        }
        MemberIdentity drawn = MemberIdentity.of(settings);
        DataDirectory data = DataDirectory.create(directory, drawn.ofSurvivor(drawn.clusterId()), filling);
        try {
            Survivor.complete(data);
            return new StoppedDirectory(data);
        } catch (IOException | RuntimeException e) {
            data.close();
            throw e;
        }
    }

    public MemberIdentity identity() {
        return data.identity();
    }

    /**
     * How far the member has come; changes nothing. A leader that was killed may have applied what its own log was
     * still to get: that counts, as {@link #formNewGroup} keeps it.
     *
     * @throws IOException if log or database cannot be read or are damaged
     */
    public StoppedMember.Position position() throws IOException {
        StoppedMember.Position logged = Survivor.log(data).position();
        StorePosition applied = SqliteStore.position(data.database());
        if (applied == null || applied.clusterId() != identity().clusterId()) {
            return logged;
        }
        if (!isFurther(applied, logged)) {
            // What was applied had been committed, whatever the log of a member that was killed has noted.
            return new StoppedMember.Position(
                    logged.term(),
                    logged.lastTerm(),
                    logged.lastIndex(),
                    Math.max(logged.committedIndex(), applied.appliedIndex()),
                    logged.members());
        }
        return new StoppedMember.Position(
                logged.term(), applied.appliedTerm(), applied.appliedIndex(), applied.appliedIndex(), logged.members());
    }

    /**
     * The newest revision that the member has applied; 0 if none.
     *
     * @throws IOException if the database cannot be read or is damaged
     */
    public long revision() throws IOException {
        StorePosition applied = SqliteStore.position(data.database());
        return applied == null ? 0 : applied.revision();
    }

    /** Returns the system records that the member has applied, or null if they cannot be read. */
    public @Nullable List<SystemRecord> records() throws IOException {
        return StoreFile.recordsOfStopped(data.database());
    }

    /**
     * How many entries the log has behind what the database has applied, at most; others may never have got them. One that was
     * killed had yet to write its last second there; it does that when it starts.
     */
    public long onlyInLog() throws IOException {
        StorePosition applied = SqliteStore.position(data.database());
        long[] entries = new long[1];
        Survivor.log(data).read(applied == null ? 0 : applied.appliedIndex(), (index, term, entry) -> entries[0]++);
        return entries[0];
    }

    /** Whether most members had other data, for certain, and this member was not given it before it stopped. */
    public boolean isOutvoted() throws IOException {
        return OutvotedMark.of(data.database(), identity().clusterId()).isSet();
    }

    private static boolean isFurther(StorePosition applied, StoppedMember.Position logged) {
        return applied.appliedTerm() > logged.lastTerm()
                || (applied.appliedTerm() == logged.lastTerm() && applied.appliedIndex() > logged.lastIndex());
    }

    /**
     * Makes the member the only one of a new cluster, with all that is in its log. Until the new identity is in place
     * the directory is as it was; from then on it is of the new cluster, also if the rest is interrupted: it is done by
     * the next call with the same id, or the next start. The old identity stays beside the new one.
     *
     * @throws IOException if what is in the directory cannot be read or is damaged
     */
    public void formNewGroup(long newClusterId) throws IOException {
        formNewGroup(newClusterId, step -> {});
    }

    /** For tests, which stop between steps. */
    void formNewGroup(long newClusterId, Survivor.Checkpoint checkpoint) throws IOException {
        Survivor.formNewGroup(data, newClusterId, checkpoint);
    }

    /**
     * Keeps a copy of the database, for the case that a newer program cannot go on with it. Takes time and room with its
     * size.
     *
     * @param directory is empty
     */
    public void keepDatabase(Path directory) throws IOException {
        KeptDatabase.keep(data, directory);
    }

    /**
     * Puts such a copy into the place of the database. Log and vote stay: the log brings it up to date. Interrupted, it can be
     * done again.
     *
     * @return false if the log does not reach back so far; nothing was changed then
     */
    public boolean putBackDatabase(Path directory) throws IOException {
        return KeptDatabase.putBack(data, directory);
    }

    @Override
    public void close() throws IOException {
        data.close();
    }
}
