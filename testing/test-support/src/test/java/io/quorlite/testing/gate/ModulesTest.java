package io.quorlite.testing.gate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

class ModulesTest {
    /** In a module without {@link RerunFilter}, Surefire would rerun every failed test, including safety verdicts. */
    @Test
    void everyModuleWithTestsDependsOnTestSupport() throws IOException {
        assertThat(Repository.modules().stream().filter(module -> Files.isDirectory(module.resolve("src/test/java"))))
                .hasSizeGreaterThan(5)
                .allSatisfy(module -> assertThat(module.resolve("pom.xml"))
                        .content()
                        .contains("<artifactId>quorlite-test-support</artifactId>"));
    }
}
