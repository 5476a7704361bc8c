package io.quorlite.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class CompareBenchmarkTest {
    @ParameterizedTest
    @CsvSource({
        "--scenario edge --keys 9000, --keys does not apply",
        "--kine kine, --kine does not apply",
        "--kube-apiserver server, --kube-apiserver does not apply",
        "--scenario kine --kine kine --etcd etcd, --etcd does not apply",
        "--scenario edge --members 1, --members does not apply",
        "--value-bytes 100, --value-bytes does not apply",
        "--scenario join --minutes 5, --minutes does not apply",
        "--scenario join --members 0, use 1 or more",
        "--scenario wear --minutes 7, multiple of 5",
        "--etcd etcd --without-etcd, --etcd does not apply",
        "--scenario wear --kube-apiserver ./missing, install the program",
        "--scenario kine, add --kine PATH",
        "--scenario apiserver --kube-apiserver ./missing, install the program"
    })
    void rejectsWrongOptionsBeforeStartingAnything(String options, String message, @TempDir Path root) {
        List<String> arguments = new ArrayList<>(List.of("--root", root.toString()));
        arguments.addAll(List.of(options.split(" ")));
        StringWriter err = new StringWriter();

        int exitCode = new CommandLine(new CompareBenchmark())
                .setErr(new PrintWriter(err))
                .execute(arguments.toArray(String[]::new));

        assertThat(exitCode).isEqualTo(2);
        assertThat(err.toString()).contains(message);
        assertThat(root).isEmptyDirectory();
    }
}
