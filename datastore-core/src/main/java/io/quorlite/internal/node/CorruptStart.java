package io.quorlite.internal.node;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.internal.salvage.Salvage;
import io.quorlite.internal.storage.directory.RaftRepair;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.support.Suggestion;
import io.quorlite.replication.CorruptLogException;
import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** The responses to corrupt files that keep a member from opening. Stateless. */
final class CorruptStart {
    private static final Logger log = Loggers.getLogger(CorruptStart.class);

    private CorruptStart() {}

    interface Attempt<T> {
        T open() throws IOException;
    }

    /** Opens a member, and does so once more if its Raft files could be repaired. */
    static <T> T open(DatastoreConfig config, Attempt<T> attempt) throws IOException {
        try {
            return attempt.open();
        } catch (IOException e) {
            if (e instanceof CorruptLogException corrupt && repair(config, corrupt)) {
                return attempt.open();
            }
            addRemedy(config, e);
            throw e;
        }
    }

    /** Returns whether the Raft files were rebuilt without a loss, so that the member can open. */
    private static boolean repair(DatastoreConfig config, CorruptLogException corrupt) {
        try {
            return RaftRepair.run(config.directory(), corrupt);
        } catch (IOException | StorageException e) {
            log.warn("cannot repair the Raft files in {}: {}", config.directory(), e.toString());
            return false;
        }
    }

    /** Adds the next step to the stack trace of a corrupt member's error, for an embedding application. */
    private static void addRemedy(DatastoreConfig config, IOException failure) {
        if (Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof CorruptLogException || cause instanceof CorruptDatabaseException)) {
            try {
                failure.addSuppressed(new IOException(
                        new Salvage(config.directory()).position().members().size() == 1
                                ? "this is the only member; run: node-agent recover salvage"
                                        + Suggestion.dataDir(config.directory())
                                : "remove this member from its cluster, and add it again with an empty directory"));
            } catch (IOException unreadable) {
                failure.addSuppressed(unreadable);
            }
        }
    }
}
