package io.quorlite.node.internal.data.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.system.SystemRecord;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Release 0.2 stored 64-bit integers in these records as strings, with the encoding of {@link Json}. */
class StoredBackupRecordsTest {
    private static final BackupState STATE = new BackupState(
            new BackupState.Made("1f", "n1", "b.db", 4096, 9007199254740993L, 1000, 60000),
            null,
            new BackupState.UnderWay("2e", 2000));

    @Test
    void readsTheRecordsOfRelease02() {
        String state = """
                {"last":{"member":"1f","node":"n1","file":"b.db","bytes":"4096","revision":"9007199254740993",\
                "atMillis":"1000","everyMillis":"60000"},"underWay":{"member":"2e","sinceMillis":"2000"}}""";

        assertThat(Json.write(STATE)).isEqualTo(state);
        assertThat(BackupState.of(stored(state))).isEqualTo(STATE);
        assertThat(ClusterSchedule.of(stored("{\"on\":true,\"everyMillis\":\"60000\",\"keep\":5}")))
                .contains(new ClusterSchedule(true, 60000, 5));
    }

    @Test
    void writesRecordsThatTheDecoderOfRelease02Reads() {
        assertThat(Json.read(new String(STATE.encode().unsafeArray(), StandardCharsets.UTF_8), BackupState.class))
                .isEqualTo(STATE);
    }

    @Test
    void treatsAnUnreadableRecordAsMissing() {
        assertThat(BackupState.of(stored("[1]"))).isEqualTo(BackupState.NONE);
    }

    private static Optional<SystemRecord> stored(String json) {
        return Optional.of(new SystemRecord("backup/any", Bytes.utf8(json), 1));
    }
}
