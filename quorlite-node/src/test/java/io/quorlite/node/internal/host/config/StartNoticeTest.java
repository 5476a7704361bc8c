package io.quorlite.node.internal.host.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class StartNoticeTest {
    @Test
    @EnabledOnOs(OS.LINUX)
    void openNoticeRevealsTheDirectoryOfANodeWithoutData(@TempDir Path temp) throws Exception {
        DataFolder folder = new DataFolder(temp.resolve("data"));
        Path process = temp.resolve("process");
        Files.createSymbolicLink(
                Files.createDirectories(process.resolve("fd")).resolve("7"),
                folder.run().resolve(StartNotice.FILE));

        assertThat(DataFolder.lockedBy(process).map(DataFolder::root)).contains(folder.root());
    }
}
