package io.quorlite.systemtests.docs;

import static io.quorlite.testing.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.testing.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@link DataFile} is the only declaration of a data directory's entries. */
class DataFilesTest {
    /** The classes that write each marker, or read its content. Any other class asks the inspection. */
    private static final Map<DataFile, String> OWNERS = Map.ofEntries(
            Map.entry(
                    DataFile.IDENTITY,
                    "IdentityFile DataDirectory PreparedDirectory RaftFileCheck ServiceFile DirectoryOwner"),
            Map.entry(DataFile.FOUNDING, "DataDirectory"),
            Map.entry(DataFile.REMOVED, "DataDirectory FounderRestore"),
            Map.entry(DataFile.REBUILT_RAFT, "RaftRepair"),
            Map.entry(DataFile.RESTORING, "FounderRestore"),
            Map.entry(DataFile.REJOIN_TOKEN, "Rejoin"),
            Map.entry(DataFile.JOIN_TICKET, "JoinTicket Rejoin"),
            Map.entry(DataFile.CLUSTER_OVER, "ReplacedClusterGuard"),
            Map.entry(DataFile.EMBEDDED, "NodeLauncher"),
            Map.entry(DataFile.ETCD_COMMAND, "NodeLauncher"),
            Map.entry(DataFile.MOVE_JOURNAL, "InPlaceMove"));

    @Test
    void architectureListsExactlyTheDeclaredEntries() throws IOException {
        String page = Files.readString(ROOT.resolve("ARCHITECTURE.md"));
        int start = page.indexOf("<data dir>/");
        Stream<DataFile> listed = Pattern.compile("(?m)^  ((?:\\S+, )*\\S+)")
                .matcher(page.substring(start, page.indexOf("```", start)))
                .results()
                .flatMap(line -> Stream.of(line.group(1).split(", ")))
                .map(name -> DataFile.named(name.replaceFirst("/.*", ""))
                        .orElseThrow(() -> new AssertionError(name + " is not declared")));

        assertThat(listed).containsOnly(DataFile.values());
    }

    /** Reads the sources, because ArchUnit does not see string literals. */
    @Test
    void onlyTheInspectionAndTheOwnersUseTheMarkers() throws IOException {
        List<String> violations = new ArrayList<>();
        for (String module :
                List.of("datastore-core", "quorlite-node", "clients/quorlite-spring-boot-starter", "node-agent")) {
            for (Path file : Directories.files(ROOT.resolve(module).resolve("src/main/java"))) {
                String source = Files.readString(file);
                String name = String.valueOf(file.getFileName()).replace(".java", "");
                OWNERS.forEach((marker, owners) -> {
                    boolean owner = List.of((owners + " DirectorySurvey PendingStep").split(" "))
                            .contains(name);
                    if ((!owner && source.contains("DataFile." + marker))
                            || Stream.of("resolve(\"", "resolveSibling(\"", "FILE = \"", "MARKER = \"")
                                    .anyMatch(use -> source.contains(use + marker.fileName() + '"'))) {
                        violations.add(name + " uses " + marker.fileName());
                    }
                });
            }
        }
        assertThat(violations).isEmpty();
    }
}
