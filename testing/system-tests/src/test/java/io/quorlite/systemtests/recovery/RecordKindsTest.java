package io.quorlite.systemtests.recovery;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.system.RecordKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that {@link RecordKind} declares the record names in the sources, including those that are rarely stored. */
class RecordKindsTest {
    private static final Pattern CONSTANT = Pattern.compile("static final String (\\w+) =\\s+\"([a-z][a-z/-]*)\";");

    @Test
    void everyRecordNameInTheSourcesHasAKind() throws IOException {
        List<String> names = new ArrayList<>();
        for (String module : List.of("datastore-core", "etcd-grpc-shim", "quorlite-node", "node-agent")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module + "/src/main/java"))) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    String source = Files.readString(file);
                    boolean usesRecords = source.contains("import io.quorlite.system.");
                    CONSTANT.matcher(source)
                            .results()
                            .filter(constant -> constant.group(1).matches("(?!SNAPSHOT).*RECORD.*")
                                    || (usesRecords && constant.group(2).contains("/")))
                            .forEach(constant -> names.add(constant.group(2)));
                }
            }
        }

        assertThat(names)
                .hasSizeGreaterThan(30)
                .allMatch(name -> RecordKind.of(name) != null, "declared in RecordKind");
    }
}
