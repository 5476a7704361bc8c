package io.quorlite.agent.cli;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.support.load.TrainingWorkload;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.sqlite.util.LibraryLoaderUtil;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code warm-up}: a hidden command that the launcher script calls to build the JVM's CDS archive or AOT cache. It runs
 * a short sample workload, so that the JVM records the classes that are used.
 */
@Command(name = "warm-up", hidden = true)
final class WarmUpCommand extends AgentCommand {
    @Option(
            names = "--rehearse",
            paramLabel = "DIRECTORY",
            description = "Run nodes and commands briefly in this JVM, with their data in this directory.")
    @Nullable Path rehearse;

    @Option(
            names = "--commands",
            paramLabel = "DIRECTORY",
            description = "Warm up the CLI commands: run them in this JVM, and run nodes in separate processes, with"
                    + " their data in this directory.")
    @Nullable Path commands;

    @Option(
            names = "--nodes",
            paramLabel = "DIRECTORY",
            description = "Warm up the nodes: run them in this JVM, and run CLI commands in separate processes, with"
                    + " their data in this directory.")
    @Nullable Path nodes;

    @Option(
            names = "--calls",
            paramLabel = "PORT",
            description = "Send requests to the local node on this port. Repeat it for the nodes of a cluster.")
    List<Integer> calls = new ArrayList<>();

    @Option(
            names = "--rounds",
            description = "With --nodes or --calls: the number of times to read and update an object.")
    int rounds;

    @Option(names = "--pki", paramLabel = "DIRECTORY", description = "The directory with the certificates for --calls.")
    @Nullable Path pki;

    @Option(
            names = "--sqlite-library",
            paramLabel = "DIRECTORY",
            description = "The directory into which to extract SQLite's native library.")
    @Nullable Path sqliteLibrary;

    @Override
    public ExitCode execute() throws Exception {
        if (sqliteLibrary != null) {
            copySqliteLibrary(sqliteLibrary);
        }
        if (!calls.isEmpty() && rounds > 0) {
            TrainingWorkload.runRounds(calls, pki, rounds);
        } else if (!calls.isEmpty()) {
            TrainingWorkload.callOnce(calls.get(0));
        }
        boolean succeeded = (rehearse == null || new TrainingRun(rehearse, false, err()).run(0))
                && (nodes == null || new TrainingRun(nodes, true, err()).run(rounds))
                && (commands == null || new TrainingRun(commands, false, err()).runCommands());
        return succeeded ? ExitCode.OK : ExitCode.of(ErrorKind.INTERNAL_ERROR);
    }

    /**
     * Extracts SQLite's native library from the driver's JAR. Otherwise the driver would extract it at every start,
     * after spawning a process to detect the platform.
     */
    private static void copySqliteLibrary(Path directory) throws IOException {
        String name = LibraryLoaderUtil.getNativeLibName();
        String resource = LibraryLoaderUtil.getNativeLibResourcePath() + "/" + name;
        try (InputStream library = LibraryLoaderUtil.class.getResourceAsStream(resource)) {
            if (library == null) {
                throw new IOException("the SQLite driver does not contain the native library " + resource);
            }
            Path part = directory.resolve(name + ".part");
            Files.copy(library, part, StandardCopyOption.REPLACE_EXISTING);
            Files.move(part, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
