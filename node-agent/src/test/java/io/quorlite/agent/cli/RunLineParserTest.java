package io.quorlite.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.cli.lifecycle.NodeRun;
import io.quorlite.agent.cli.lifecycle.RunCommand;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class RunLineParserTest {
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "NODE_AGENT_DATA_DIR", "/elsewhere",
            "NODE_AGENT_INITIAL_CLUSTER_TOKEN", "t",
            "NODE_AGENT_NAME", "n9",
            "NODE_AGENT_HEAP", "64m");

    /** The two parsers accept the same command lines and must agree. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "run",
                "run --data-dir /var/lib/node-agent",
                "run --data-dir=d1 --config=c.yaml --log-level debug",
                "run --name n1 --data-dir d1 --listen-client 127.0.0.11:2379 --initial-cluster n1=127.0.0.11:2380,n2=127.0.0.12:2380",
                "run --initial-cluster n1=127.0.0.1:1 --initial-cluster-token other --auth-token jwt,sign-method=RS256,priv-key=k"
            })
    void parsesSameAsPicocli(String line) {
        for (Map<String, String> environment : List.of(Map.<String, String>of(), ENVIRONMENT)) {
            NodeRun plain = Objects.requireNonNull(RunLineParser.read(environment, line.split(" ")));

            CommandLine parser = CommandLines.create(environment);
            parser.parseArgs(line.split(" "));
            RunCommand command =
                    Objects.requireNonNull(parser.getSubcommands().get("run")).getCommand();
            assertThat(plain).isEqualTo(command.nodeRun());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "status",
                "run --help",
                "run -v --name n1",
                "run --name",
                "run --name=",
                "run --name n1 --name n2",
                "run --name --data-dir d1",
                "run --lisen-client 127.0.0.1:1",
                "run --output json",
                "run n1",
                "run @file x"
            })
    void leavesOtherLinesToPicocli(String line) {
        assertThat(RunLineParser.read(Map.of(), line.split(" "))).isNull();
    }

    @Test
    void defersToPicocliIfEnvironmentSetsGlobalOption() {
        assertThat(RunLineParser.read(Map.of("NODE_AGENT_OUTPUT", "json"), "run"))
                .isNull();
    }
}
