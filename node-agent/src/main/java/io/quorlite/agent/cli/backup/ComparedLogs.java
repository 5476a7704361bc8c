package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cluster.recover.LogEnd;
import io.quorlite.agent.cluster.recover.StoppedReplica;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.TextFile;
import io.quorlite.node.internal.support.http.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that name the Raft logs of other stopped members. */
final class ComparedLogs {
    @Option(names = "--compare", paramLabel = "DIR", description = "The data directory of another stopped member.")
    List<Path> directories = new ArrayList<>();

    @Option(
            names = "--position",
            paramLabel = "FILE",
            description = "A file with the output of 'recover inspect -o json' from another host.")
    List<Path> positions = new ArrayList<>();

    List<LogEnd> read() throws IOException {
        List<LogEnd> logs = new ArrayList<>();
        for (Path directory : directories) {
            logs.add(StoppedReplica.in(new DataFolder(directory)).end());
        }
        for (Path file : positions) {
            logs.add(Json.read(TextFile.read(file), LogEnd.class));
        }
        return logs;
    }

    /** Returns the options as the words of a suggested command. */
    List<String> words() {
        List<String> words = new ArrayList<>();
        directories.forEach(one -> words.addAll(List.of("--compare", Step.quoted(one.toString()))));
        positions.forEach(one -> words.addAll(List.of("--position", Step.quoted(one.toString()))));
        return words;
    }
}
