package io.quorlite.node.internal.data.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.internal.backup.changes.RecoveryPoint;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.data.backup.format.PassphraseRequiredException;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.testing.Directories;
import io.quorlite.testing.Full;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores an encrypted continuous backup of format 1, which every later release must replay to the same state. Never
 * regenerate the fixture.
 *
 * <p>Its base backup, of 14:00, has the key {@code a} and one row. At 14:01 a lease, the key {@code b} and a row were
 * added; at 14:02 {@code a} was deleted and the history compacted; at 14:03 a backup of 14:00 was restored, and the key
 * {@code c} and a row were added.
 */
@Full
class StoredContinuousBackupTest {
    @TempDir
    Path temp;

    @Test
    void restoresFormat1() throws Exception {
        UploadingMembers stored = new UploadingMembers(temp);
        stored.passphraseFile = Files.writeString(temp.resolve("passphrase"), "correct horse battery staple\n");
        Directories.unzip(getClass(), "format-1.zip", stored.directory);

        ClientData first = stored.restore(
                RecoveryPoint.atTime(Instant.parse("2027-01-05T14:01:30Z").toEpochMilli()));
        assertThat(first.keys()).extracting(KeyValue::key).containsExactly(Bytes.utf8("a"), Bytes.utf8("b"));
        assertThat(first.leases()).containsExactly(7L);
        assertThat(first.rows()).isEqualTo(Map.of("app", List.of("1 1 01", "2 1 02")));

        ClientData latest = stored.restore(RecoveryPoint.LATEST);
        assertThat(latest.keys()).extracting(KeyValue::key).containsExactly(Bytes.utf8("a"), Bytes.utf8("c"));
        assertThat(latest.leases()).isEmpty();
        assertThat(latest.rows()).isEqualTo(Map.of("app", List.of("1 1 01", "2 1 03")));
        assertThat(stored.warnings)
                .as("differences from the recorded state hashes")
                .isEmpty();

        Files.writeString(stored.passphraseFile, "another long passphrase\n");
        assertThatThrownBy(() -> stored.restore(RecoveryPoint.LATEST)).isInstanceOf(WrongPassphraseException.class);
        stored.passphraseFile = null;
        assertThatThrownBy(() -> stored.restore(RecoveryPoint.LATEST)).isInstanceOf(PassphraseRequiredException.class);
    }

    /**
     * Real nodes wrote the fixture; never regenerate it. Timeline 1 has the key {@code a}, then {@code b} from a run
     * with the clock 30 days ahead, then {@code c} and {@code d}. A restore on a fresh host began timeline 2, which
     * adds {@code e}.
     */
    @Test
    void restoresTimelinesWithClockBreaksAndSettings() throws Exception {
        UploadingMembers stored = new UploadingMembers(temp);
        stored.passphraseFile = Files.writeString(temp.resolve("passphrase"), "fixture of release 0.4\n");
        Directories.unzip(getClass(), "timelines.zip", stored.directory);

        assertThat(keys(stored, at("18:10:30"))).isEqualTo("abc");
        assertThatThrownBy(() -> keys(stored, at("18:10:21"))).hasMessageContaining("the cluster's clock jumped");
        assertThat(keys(stored, RecoveryPoint.LATEST)).isEqualTo("abcde");
        Recovery.Result latest = Objects.requireNonNull(stored.result);
        assertThat(latest.timeline()).isEqualTo(2);
        assertThat(latest.settings().text(SettingKey.BACKUP_CONTINUOUS_RETENTION))
                .isEqualTo("30d");
    }

    private static RecoveryPoint at(String time) {
        return RecoveryPoint.atTime(Instant.parse("2026-12-30T" + time + "Z").toEpochMilli());
    }

    private static String keys(UploadingMembers stored, RecoveryPoint point) throws Exception {
        return stored.restore(point).keys().stream()
                .map(kv -> new String(kv.key().unsafeArray(), StandardCharsets.UTF_8))
                .collect(Collectors.joining());
    }
}
