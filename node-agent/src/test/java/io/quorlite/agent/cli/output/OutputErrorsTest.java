package io.quorlite.agent.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RealTime
class OutputErrorsTest {
    @TempDir
    Path folder;

    /** A pipe's reader, such as {@code head}, may close it early. A file has no such reader. */
    @Test
    void onlyPipeCountsAsClosedByReader() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();

        assertThat(OutputErrors.isPipeOrSocket(pipe)).isTrue();
        assertThat(OutputErrors.isPipeOrSocket(folder)).isFalse();
        assertThat(OutputErrors.isPipeOrSocket(Path.of("/dev/null"))).isFalse();
    }

    @Test
    void reportsFullDiskAsNoSpace() {
        assertThat(OutputErrors.toException("No space left on device").kind()).isEqualTo(ErrorKind.NO_SPACE);
        assertThat(OutputErrors.toException("Input/output error").kind()).isEqualTo(ErrorKind.INTERNAL_ERROR);
    }
}
