package io.quorlite.agent.data.restore;

import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.agent.sql.databases.SqliteFile;
import io.quorlite.internal.backup.EtcdSnapshot;
import io.quorlite.internal.backup.checksum.ChecksumTrailer;
import io.quorlite.internal.kvstore.file.AppendedDatabases;
import io.quorlite.internal.kvstore.file.StoreFile;
import io.quorlite.internal.storage.bundle.Bundle;
import io.quorlite.internal.system.DatabaseBackup;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The SQL databases that a partial restore creates, replaces or drops, with private copies of their files. Not
 * thread-safe.
 */
public final class DatabasePlan implements AutoCloseable {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

    private final List<String> existing;
    private final ScratchSpace scratch;
    private final List<Step> steps = new ArrayList<>();

    /**
     * The change to one database.
     *
     * @param name the database's name in the cluster
     * @param exists whether the cluster has the database now
     * @param content the database's new content; null if the database is to be dropped
     */
    public record Step(
            String name, boolean exists, @Nullable SqliteFile content) {
        /** Returns {@code create}, {@code replace} or {@code drop}. */
        public String action() {
            return content == null ? "drop" : exists ? "replace" : "create";
        }
    }

    /** @param existing the names of the cluster's databases */
    public DatabasePlan(List<String> existing, ScratchSpace scratch) {
        this.existing = existing;
        this.scratch = scratch;
    }

    /** Returns {@code name} if it is valid for a database, and throws otherwise. */
    public static String requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "'" + name + "' is not a database name: use at most 100 letters, digits, dots, dashes and"
                            + " underscores, and start with a letter or digit");
        }
        return name;
    }

    /**
     * Adds a database of a backup.
     *
     * @param backup a verified backup or etcd snapshot
     * @param directory a private directory for a temporary file
     * @throws AgentException if the backup does not have the database
     */
    public void addFromBackup(Path backup, String name, String newName, Path directory) throws IOException {
        Map<Long, String> names = EtcdSnapshot.isEtcdSnapshot(backup)
                ? Map.of()
                : DatabaseBackup.names(StoreFile.records(backup.toAbsolutePath()));
        long id = names.entrySet().stream()
                .filter(each -> each.getValue().equals(name))
                .findFirst()
                .orElseThrow(() -> new AgentException(
                        ErrorKind.USAGE,
                        "NOT_IN_BACKUP",
                        "The backup has no SQL database " + name + ". Nothing was changed.",
                        names.isEmpty()
                                ? ""
                                : "The backup's databases: " + String.join(", ", new TreeSet<>(names.values()))))
                .getKey();
        Bundle bundle = AppendedDatabases.in(backup.toAbsolutePath(), Files.size(backup) - ChecksumTrailer.LENGTH);
        String part = Long.toHexString(id);
        long bytes = bundle.parts().get(bundle.names().indexOf(part)).length();
        if (!scratch.has(bytes)) {
            throw new AgentException(
                    ErrorKind.NO_SPACE,
                    "NO_SPACE",
                    "Not enough free disk space in " + scratch.directory() + " for a temporary copy of the database "
                            + name + " (" + bytes + " bytes).",
                    "Set SQLITE_TMPDIR to a directory with more free space.");
        }
        Path extracted = directory.resolve(name + ".db");
        try {
            bundle.extract(backup, part, extracted);
            addFile(newName, extracted);
        } finally {
            Files.deleteIfExists(extracted);
        }
    }

    void addFile(String name, Path file) {
        steps.add(new Step(name, existing.contains(name), SqliteFile.open(file, scratch.directory(), scratch::has)));
    }

    void addDrop(String name) {
        if (existing.contains(name)) {
            steps.add(new Step(name, true, null));
        }
    }

    public List<Step> steps() {
        return List.copyOf(steps);
    }

    @Override
    public void close() {
        for (Step step : steps) {
            if (step.content() != null) {
                step.content().close();
            }
        }
    }
}
