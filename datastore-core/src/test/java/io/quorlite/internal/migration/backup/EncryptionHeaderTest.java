package io.quorlite.internal.migration.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.Backup;
import io.quorlite.backup.DamagedBackupException;
import java.io.ByteArrayInputStream;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncryptionHeaderTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "0", "0x"})
    void rejectsInvalidSalt(String salt) {
        Backup backup = new Backup(7, "c", "n1", 9, 2, 0, "0.2.0", Instant.EPOCH);
        byte[] header = new EncryptionHeader(backup, 100, 1, salt, "00").bytes();

        assertThatThrownBy(() -> EncryptionHeader.read(new ByteArrayInputStream(header)))
                .isInstanceOf(DamagedBackupException.class)
                .hasMessageContaining("salt");
    }
}
