package io.quorlite.node.internal.data.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupInputsTest {
    @ParameterizedTest
    @CsvSource({
        "'a long passphrase ', trailing space",
        "a long cafe\u0301 visit, unusual Unicode form",
        "a long café visit, NFC"
    })
    void wrongPassphraseErrorNamesInvisibleProperties(String passphrase, String hint, @TempDir Path temp)
            throws IOException {
        Path file = Files.writeString(temp.resolve("passphrase"), passphrase + "\n");

        assertThat(BackupInputs.wrongPassphrase("backup", file).text())
                .contains(hint)
                .doesNotContain("a long");
    }
}
