package io.quorlite.agent.observe.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.testing.Full;
import io.quorlite.testing.Prometheus;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RealTime
class ExportedFileTest {
    private static final List<String> RESOURCES = List.of("quorlite-rules.yml", "quorlite-dashboard.json");

    @TempDir
    Path folder;

    @Test
    void replacesGeneratedFilesUnlessEdited() throws IOException {
        for (String name : RESOURCES) {
            ExportedFile file = ExportedFile.ofResource(name);
            file.requireReplaceable(folder);
            Path written = file.write(folder);
            assertThat(written).content().doesNotContain("(0000000000000000)");
            new ExportedFile(name, "another version").requireReplaceable(folder);

            Files.writeString(written, " ", StandardOpenOption.APPEND);

            assertThatThrownBy(() -> file.requireReplaceable(folder))
                    .isInstanceOf(AgentException.class)
                    .hasMessageContaining(written.toString());
        }
    }

    @Test
    void refusesToReplaceForeignFiles() throws IOException {
        ExportedFile file = ExportedFile.ofResource(RESOURCES.get(0));
        Path there = Files.writeString(folder.resolve(file.name()), "groups: []\n");
        assertThatThrownBy(() -> file.requireReplaceable(folder)).isInstanceOf(AgentException.class);

        Files.delete(there);
        Files.createDirectory(there);
        assertThatThrownBy(() -> file.requireReplaceable(folder)).isInstanceOf(AgentException.class);
    }

    @Test
    void dashboardIsValidJson() throws IOException {
        Map<?, ?> dashboard =
                Json.read(ExportedFile.ofResource(RESOURCES.get(1)).content(), Map.class);

        assertThat(dashboard.get("uid")).isEqualTo("quorlite");
        assertThat((List<?>) dashboard.get("panels")).isNotEmpty();
    }

    /** The resource {@code rules-test.yml} specifies which alerts must and must not fire. */
    @Test
    @Full
    void alertRulesFireOnlyWhenExpected() throws Exception {
        Optional<Path> promtool = Prometheus.program("promtool");
        assumeTrue(promtool.isPresent(), Prometheus.MISSING);
        ExportedFile.ofResource(RESOURCES.get(0)).write(folder);
        try (InputStream cases = Objects.requireNonNull(getClass().getResourceAsStream("rules-test.yml"))) {
            Files.copy(cases, folder.resolve("rules-test.yml"));
        }

        Process test = new ProcessBuilder(promtool.orElseThrow().toString(), "test", "rules", "rules-test.yml")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String said = String.join("\n", test.inputReader().lines().toList());

        assertThat(test.waitFor()).as(said).isZero();
    }
}
