package io.quorlite.agent.cli.observe;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.NewFile;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.observe.inspection.BundleCollector;
import io.quorlite.agent.observe.inspection.SupportBundle;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.Sizes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code inspect}: writes a support bundle, an archive of a node's status, settings and logs for bug reports. */
@Command(name = "inspect")
public final class InspectCommand extends AgentCommand {
    private static final Duration CALL = Duration.ofSeconds(15);

    private static final DateTimeFormatter FILE_NAME_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "The destination: a new file or a directory (default: a new timestamped file in the"
                    + " current directory).")
    Path file = Path.of("");

    /** @param missing why each file could not be collected, by name */
    record Result(String file, List<String> contains, Map<String, String> missing) {}

    @Override
    public ExitCode execute() throws Exception {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        String name = "node-agent-" + FILE_NAME_FORMAT.format(now);
        Path target = NewFile.at(file, name + ".tar.gz");
        boolean here = global.endpoint == null || global.dataDirectory != null;
        if (here) {
            requireNode();
        }
        SupportBundle bundle =
                BundleCollector.collect(() -> AdminClients.open(this), here ? folder() : null, timeout(CALL));
        write(bundle, target, name, now);
        say(bundle, target);
        return ExitCode.OK;
    }

    private void requireNode() {
        DataFolder folder = folder();
        folder.requireAccess();
        if (!Files.isDirectory(folder.root())) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "No node found in " + folder.root() + ". Specify its data directory with --data-dir DIR");
        }
    }

    private static void write(SupportBundle bundle, Path target, String folder, Instant time) throws IOException {
        try {
            Files.createFile(
                    target, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException e) {
            throw NewFile.exists(target);
        }
        try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.WRITE)) {
            bundle.writeTo(out, folder, time);
        } catch (IOException e) {
            Files.deleteIfExists(target);
            throw e;
        }
    }

    private void say(SupportBundle bundle, Path target) throws IOException {
        Set<String> files = bundle.files().keySet();
        if (global.output.isMachine()) {
            printResult(
                    "SupportBundle",
                    new Result(target.toString(), files.stream().sorted().toList(), bundle.missing()));
        } else if (global.output == OutputForm.QUIET) {
            out().println(target);
        } else {
            new ProgressLines(this).done("written", target + "  (" + Sizes.format(Files.size(target)) + ")");
            bundle.missing().values().stream()
                    .distinct()
                    .forEach(why -> out().println("The bundle is incomplete: " + why));
            out().println("The bundle contains node names, addresses and paths, but no keys, tokens or stored values.");
        }
    }
}
