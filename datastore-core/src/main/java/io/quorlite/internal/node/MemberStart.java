package io.quorlite.internal.node;

import com.google.re2j.Pattern;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.LogPosition;
import io.quorlite.internal.salvage.Salvage;
import io.quorlite.internal.storage.directory.RaftRepair;
import io.quorlite.internal.storage.disk.FullDisk;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.SqliteVersion;
import io.quorlite.internal.storage.sqlite.StorageException;
import io.quorlite.internal.support.LogQueue;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.support.RequiredLibrary;
import io.quorlite.replication.CorruptLogException;
import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** The attempts to open a member, and the responses to their failure. */
record MemberStart(DatastoreConfig config, ReplicationFactory factory, MemberEnvironment environment) {
    private static final Logger log = Loggers.getLogger(MemberStart.class);

    /** Opens a member, and does so once more if its Raft files could be repaired. */
    MemberNode open() throws IOException {
        SqliteVersion.requireSupported();
        new RequiredLibrary("com.google.re2j:re2j", "1.8", null).require(() -> Pattern.class.getMethod("programSize"));
        try {
            return openOrRepair();
        } catch (IOException e) {
            addRemedy(e);
            throw e;
        }
    }

    private MemberNode openOrRepair() throws IOException {
        try {
            return openOnce();
        } catch (IOException e) {
            // The replay wraps the error of a record that the opening of the log did not verify.
            Throwable cause = causes(e)
                    .filter(CorruptLogException.class::isInstance)
                    .findFirst()
                    .orElse(e);
            if (cause instanceof CorruptLogException corrupt && repair(corrupt)) {
                return openOnce();
            }
            throw e;
        }
    }

    /** Returns whether the Raft files were rebuilt without a loss, so that the member can open. */
    private boolean repair(CorruptLogException corrupt) {
        try {
            return RaftRepair.run(config.directory(), corrupt);
        } catch (IOException | StorageException e) {
            log.warn("cannot repair the Raft files in {}: {}", config.directory(), e.toString());
            return false;
        }
    }

    /** Adds the next step to the stack trace of a corrupt member's error, for an embedding application. */
    private void addRemedy(IOException failure) {
        if (causes(failure)
                .anyMatch(cause -> cause instanceof CorruptLogException || cause instanceof CorruptDatabaseException)) {
            try {
                LogPosition position = new Salvage(config.directory()).position();
                String salvage = "this is the only member, run: "
                        + Step.of("recover salvage").in(config.directory());
                String replace = "remove this member from its cluster, and add it again with an empty directory";
                // a lost log names no other members either
                failure.addSuppressed(new IOException(
                        position.members().size() > 1
                                ? replace
                                : position.lastIndex() > 0 ? "since " + salvage : replace + "; or, if " + salvage));
            } catch (IOException unreadable) {
                failure.addSuppressed(unreadable);
            }
        }
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }

    private MemberNode openOnce() throws IOException {
        OpenedParts opened = new OpenedParts();
        try {
            MemberNode node = new MemberNode(config, factory, environment, opened);
            node.start();
            return node;
        } catch (StorageException e) {
            opened.close(config.name(), e, MemberNode.CLOSE_MAX);
            throw failed(new IOException("cannot open the database in " + config.directory(), e));
        } catch (IOException e) {
            opened.close(config.name(), e, MemberNode.CLOSE_MAX);
            throw failed(e);
        } catch (RuntimeException e) {
            opened.close(config.name(), e, MemberNode.CLOSE_MAX);
            throw e;
        }
    }

    private IOException failed(IOException failure) {
        LogQueue.flush();
        return FullDisk.explain(config.directory(), failure) instanceof IOException named ? named : failure;
    }
}
