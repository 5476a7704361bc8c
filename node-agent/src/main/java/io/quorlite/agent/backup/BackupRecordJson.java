package io.quorlite.agent.backup;

import io.quorlite.agent.error.AgentException;
import io.quorlite.agent.http.Json;
import io.quorlite.system.SystemRecord;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Decodes the JSON system records (replicated cluster metadata) that hold the backup state and schedule. */
final class BackupRecordJson {
    private BackupRecordJson() {}

    /** Returns the decoded record, or empty if it is missing or in a format that this version cannot read. */
    static <T> Optional<T> read(Optional<SystemRecord> stored, Class<T> type) {
        try {
            return stored.map(one -> Json.read(new String(one.value().unsafeArray(), StandardCharsets.UTF_8), type));
        } catch (AgentException unreadable) {
            return Optional.empty();
        }
    }
}
