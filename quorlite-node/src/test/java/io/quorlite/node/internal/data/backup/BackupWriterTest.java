package io.quorlite.node.internal.data.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.storage.sqlite.Throttle;
import io.quorlite.node.internal.data.backup.format.PackedBackup;
import io.quorlite.node.internal.data.backup.format.Packing;
import io.quorlite.testing.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupWriterTest {
    @TempDir
    Path folder;

    @TempDir
    Path scratch;

    private final List<String> phases = new ArrayList<>();

    private VerifiedFile write(BackupWriter.Source source, boolean compress) throws Exception {
        return new BackupWriter(
                        source,
                        new Packing(compress, null, null),
                        Throttle::none,
                        (phase, text, done, total) -> phases.add(phase))
                .write(scratch, folder.resolve("stored"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storesAVerifiedBackupAndLeavesNoPlaintext(boolean compress) throws Exception {
        Directories.unzip(getClass(), "release-0.3.zip", folder);

        VerifiedFile verified = write(file -> Files.copy(folder.resolve("plain.db"), file), compress);

        assertThat(verified.revision()).isEqualTo(4);
        assertThat(PackedBackup.readHeader(folder.resolve("stored")) != null).isEqualTo(compress);
        assertThat(phases).isEqualTo(compress ? List.of("verify", "compress") : List.of("verify"));
        assertThat(scratch).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavesNothingOfACorruptBackup(boolean compress) {
        assertThatThrownBy(() -> write(file -> Files.writeString(file, "not a backup"), compress))
                .isInstanceOf(DamagedBackupException.class);

        assertThat(folder).isEmptyDirectory();
        assertThat(scratch).isEmptyDirectory();
    }
}
