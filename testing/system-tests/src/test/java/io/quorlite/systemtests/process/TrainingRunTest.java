package io.quorlite.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.CommandResult;
import io.quorlite.faults.RunningCommand;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The training run that creates the launcher's CDS archive. A failure in it would otherwise go unnoticed and only slow
 * down startup.
 */
@Full
@RealTime
class TrainingRunTest {
    private static final long COMMAND_SECONDS = 180;

    @TempDir
    Path folder;

    @Test
    void trainingRunCompletesWithoutTheUsersSettings() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        Map<String, String> environment = Map.of("NODE_AGENT_BACKUP_CONTINUOUS_TARGET", backups.toString());

        CommandResult rehearsal = RunningCommand.start(
                        Launcher.path(), folder, environment, "warm-up", "--rehearse", folder.toString())
                .await(COMMAND_SECONDS);

        assertThat(rehearsal.exitCode()).as(rehearsal.all()).isZero();
        assertThat(rehearsal.all()).contains("changes the role of newcomer to voter", "node alone is stopping");
        assertThat(backups).isEmptyDirectory();
    }

    /** Building the archive runs the same training with more rounds, and fails if the training fails. */
    @Hunt
    @Test
    void nodeOnlyTrainingRunCompletes() throws Exception {
        CommandResult rehearsal =
                CommandResult.run(Launcher.path(), folder, "warm-up", "--nodes", folder.toString(), "--rounds", "300");

        assertThat(rehearsal.exitCode()).as(rehearsal.all()).isZero();
        assertThat(rehearsal.all()).contains("changes the role of third to voter", "node alone is stopping");
    }
}
