package io.quorlite.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.host.config.Sizes;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the exit codes and messages for invalid {@code run} command lines. */
class RunOptionsTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            5 | run --listen-client 0.0.0.0:2379 | Refused: --listen-client 0.0.0.0:2379 is not a loopback address
            5 | run --listen-client [::]:2379 | is not a loopback address
            5 | run --name n1 --initial-cluster n1=10.0.0.1:2380,n2=10.0.0.2:2380 | Refused: --listen-peer 10.0.0.1:2380
            2 | run --listen-client nonsense | --listen-client: not a host:port address: 'nonsense'
            2 | run --listen-client 127.0.0.1:99999 | --listen-client: invalid peer address
            2 | run --listen-client https://127.0.0.1:2379 | serves only plaintext, on loopback addresses
            2 | run --name n1 --initial-cluster n2=127.0.0.1:2380,n3=127.0.0.1:2381 | --name n1 is not in --initial-cluster
            2 | run --name n1 --initial-cluster n1=127.0.0.1:2380,n2=127.0.0.1:2380 | the same name or the same address
            2 | run --name n1 --initial-cluster n1 | 'n1' is not name=host:port
            2 | run --election-timeout 10 | --election-timeout: must be 50 to 50000 milliseconds
            2 | run --watch-progress-notify-interval 99ms | --watch-progress-notify-interval: must be 100ms to 1d, not 99ms
            2 | run --watch-progress-notify-interval 2d | --watch-progress-notify-interval: must be 100ms to 1d
            2 | run --sql-statement-timeout 600 | --sql-statement-timeout: must be 1s to 365d, not 600
            2 | run --sql-statement-timeout 366d | --sql-statement-timeout: must be 1s to 365d
            2 | run --cors ui.example.org | --cors: must be an origin such as https://ui.example.org, or *, not 'ui.example.org'
            2 | run --max-request-bytes 11MiB | --max-request-bytes: must be 64KiB to 10MiB, not 11MiB
            2 | run --max-txn-ops 0 | --max-txn-ops: must be at least 1
            2 | run --auto-compaction-mode often | --auto-compaction-mode: must be periodic or revision, not 'often'
            2 | run --auto-compaction-retention 400d | --auto-compaction-retention: must be 1s to 366d
            2 | run --auth-token jwt,sign-method=RS256 | --auth-token: RS256 needs a private key to sign tokens, or a public key
            2 | run --auth-token jwt,sign-method=HS256,priv-key=none.pem | the key file none.pem cannot be read
            2 | run --quota-backend-bytes=8589934592 | that is an etcd setting; in Quorlite, use --quota SIZE
            2 | run --heartbeat-interval 100 | that is an etcd setting; in Quorlite, the heartbeat interval is one fifth of --election-timeout
            2 | run --quota much | --quota: 'much' is not a size such as 8GiB
            2 | run --quota 0 | --quota: '0' is out of range
            2 | run --snapshot-entries 1 | --snapshot-entries: must be at least 10
            2 | run --log-tail-entries -1 | --log-tail-entries: must not be negative
            2 | run --lisen-client 127.0.0.1:1 | Unknown options
            2 | rn | Unmatched argument
            """)
    void rejectsInvalidCommandLine(int exitCode, String line, String words) {
        StringWriter err = new StringWriter();
        String[] arguments = (line + " --data-dir " + folder.resolve("data")).split(" ");

        int code = CommandLines.execute(Map.of(), parser -> parser.setErr(new PrintWriter(err)), arguments);

        assertThat(code).isEqualTo(exitCode);

        assertThat(err.toString()).contains(words);
        assertThat(Files.exists(folder.resolve("data"))).as("nothing was made").isFalse();
    }

    @Test
    void parsesSizesWithUnits() {
        assertThat(Sizes.parse("--quota", "8GiB")).isEqualTo(8L << 30);
        assertThat(Sizes.parse("--quota", "512 MiB")).isEqualTo(512L << 20);
        assertThat(Sizes.parse("--quota", "1048576")).isEqualTo(1 << 20);
    }

    @Test
    void showsHelpForRunCommand() {
        StringWriter out = new StringWriter();

        int code = CommandLines.execute(Map.of(), parser -> parser.setOut(new PrintWriter(out)), "help", "run");

        assertThat(code).isZero();

        assertThat(out.toString()).contains("--initial-cluster", "--data-dir", "--listen-client");
    }
}
