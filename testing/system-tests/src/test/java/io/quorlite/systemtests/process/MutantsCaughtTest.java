package io.quorlite.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.mutants.Mutants;
import io.quorlite.faults.run.MutantHunt;
import io.quorlite.systemtests.fixture.Launcher;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The harness detects the mutants that are quickest to catch. {@code bin/mutants} runs all of them. */
@Full
@RealTime
class MutantsCaughtTest {
    @TempDir
    Path folder;

    @Test
    void catchesServerThatSendsEventTwice() throws Exception {
        catchesMutant("event-told-twice", "watch-rules");
    }

    @Hunt
    @ParameterizedTest
    @CsvSource({"mod-revision-ignored, bank", "lease-keys-left, lease-bounds"})
    void catchesMutant(String name, String checker) throws Exception {
        MutantHunt.Catch found = new MutantHunt(Launcher.path(), folder).hunt(Mutants.named(name), 1);

        assertThat(found.checkers()).as(found.finding()).contains(checker);
    }
}
