package io.quorlite.internal.backup.online;

import io.quorlite.internal.sql.storage.SqlFile;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseFiles;
import io.quorlite.internal.storage.sqlite.DatabaseImage;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.internal.storage.sqlite.WalFrames;
import io.quorlite.internal.support.Loggers;
import io.quorlite.internal.system.DatabaseBackup;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Verifies the SQL databases that an online restore replaced, before they lose their checksums in a backup. Stateless.
 */
final class ReplacedSqlFiles {
    private static final Logger log = Loggers.getLogger(ReplacedSqlFiles.class);

    private ReplacedSqlFiles() {}

    /** Renames the corrupt SQL databases, so that the backup omits them. Describes those and the missing ones. */
    static List<String> setCorruptAside(Path databases, List<SystemRecord> records, Throttle throttle)
            throws IOException {
        List<String> lost = new ArrayList<>();
        if (!Files.isDirectory(databases)) {
            return lost;
        }
        // Writing the backup changes the files, so their checksums may not hold after an interruption.
        Path verified = databases.resolve("verified");
        Map<Long, Long> groups = DatabaseBackup.commitGroupCounts(records);
        for (Map.Entry<Long, String> named : DatabaseBackup.names(records).entrySet()) {
            if (groups.getOrDefault(named.getKey(), 0L) == 0) {
                continue;
            }
            Path file = DatabaseFiles.sqlFile(databases, named.getKey());
            if (Files.exists(file)) {
                if (Files.exists(verified) || isIntact(file, throttle)) {
                    continue;
                }
                DurableFile.rename(file, DatabaseFiles.sibling(file, ".corrupt"));
            }
            lost.add("the SQL database " + named.getValue());
        }
        DurableFile.replace(verified, "");
        return lost;
    }

    /** Returns whether a database that no member uses any more has a commit group and passes verification. */
    private static boolean isIntact(Path retired, Throttle throttle) throws IOException {
        Path copy = DatabaseFiles.sibling(retired, ".copy");
        try {
            if (DatabaseFiles.sibling(retired, "-wal").toFile().length() == 0) {
                return SqlFile.verify(retired, throttle) > 0;
            }
            try (WalFrames frames = WalFrames.of(retired)) {
                for (DatabaseImage image : frames.candidates()) {
                    if (image.isRecoveredBySqlite() && image.pageCount() > 0) {
                        image.copyTo(copy);
                        return SqlFile.verify(copy, throttle) > 0;
                    }
                }
            }
        } catch (CorruptDatabaseException e) {
            log.warn("{} is corrupt: {}", retired, e.getMessage());
        } finally {
            Files.deleteIfExists(copy);
        }
        return false;
    }
}
