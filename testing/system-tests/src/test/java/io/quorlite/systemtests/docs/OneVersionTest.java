package io.quorlite.systemtests.docs;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * All modules, pages and examples must name the project's current version, including those that Maven does not check.
 */
class OneVersionTest {
    private static final Pattern MODULE = Pattern.compile("<module>([^<.]+)</module>");
    private static final Pattern OWN = Pattern.compile("<artifactId>quorlite-parent</artifactId>\\s*<version>([^<]+)<");

    /** Matches a Quorlite dependency's version in Maven or Gradle syntax. */
    private static final Pattern NAMED = Pattern.compile("(?:<groupId>io\\.quorlite</groupId>\\s*"
            + "<artifactId>[^<]+</artifactId>\\s*<version>|io\\.quorlite:[a-z-]+:)(\\d[\\w.-]*)");

    @Test
    void pomsAndDocsNameProjectVersion() throws IOException {
        String project = Files.readString(ROOT.resolve("pom.xml"));
        Matcher own = OWN.matcher(project);
        assertThat(own.find()).isTrue();

        List<Path> files = new ArrayList<>(List.of(
                ROOT.resolve("README.md"),
                Path.of("src/test/resources/io/quorlite/systemtests/docs/greeter/pom.xml")
                        .toAbsolutePath()));
        MODULE.matcher(project).results().forEach(module -> files.add(ROOT.resolve(module.group(1) + "/pom.xml")));
        try (Stream<Path> pages = Files.walk(ROOT.resolve("docs"))) {
            pages.filter(page -> page.toString().endsWith(".md")).forEach(files::add);
        }

        int named = 0;
        List<String> others = new ArrayList<>();
        for (Path file : files) {
            for (Matcher match = NAMED.matcher(Files.readString(file)); match.find(); named++) {
                if (!match.group(1).equals(own.group(1))) {
                    others.add(ROOT.relativize(file) + ": " + match.group());
                }
            }
        }
        assertThat(named).isGreaterThan(10);
        assertThat(others).isEmpty();
    }
}
