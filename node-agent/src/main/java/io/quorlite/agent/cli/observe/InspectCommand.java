package io.quorlite.agent.cli.observe;

import io.quorlite.agent.admin.api.SettingList;
import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.NewFile;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.host.config.Configuration;
import io.quorlite.agent.host.config.DataFolder;
import io.quorlite.agent.host.config.SettingKey;
import io.quorlite.agent.host.config.SettingText;
import io.quorlite.agent.host.config.Sizes;
import io.quorlite.agent.host.config.Version;
import io.quorlite.agent.host.service.InstalledService;
import io.quorlite.agent.host.sysinfo.HostChecks;
import io.quorlite.agent.observe.inspection.DirectoryFacts;
import io.quorlite.agent.observe.inspection.SupportBundle;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import io.quorlite.agent.support.http.Json;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code inspect}: writes a support bundle, an archive of a node's status, settings and logs for bug reports. */
@Command(name = "inspect")
public final class InspectCommand extends AgentCommand {
    private static final Duration CALL = Duration.ofSeconds(15);
    private static final int LOG_BYTES_MAX = 4 << 20;
    private static final int JOURNAL_LINES = 20_000;
    private static final DateTimeFormatter FILE_NAME_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private static final String CERTIFICATES = "certificates.json";

    /** Maps the name of a file in the support bundle to the admin API path that provides its content. */
    private static final Map<String, String> API_PATHS = new LinkedHashMap<>();

    static {
        API_PATHS.put("status.json", "/v1/status");
        API_PATHS.put("node.json", "/v1/node");
        API_PATHS.put("settings.json", "/v1/config");
        API_PATHS.put(CERTIFICATES, "/v1/certs");
        API_PATHS.put("activity.json", "/v1/activity?after=0");
        API_PATHS.put("metrics.txt", "/metrics");
        API_PATHS.put("threads.txt", "/v1/threads");
    }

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
        SupportBundle bundle = new SupportBundle();
        bundle.add("versions.txt", InspectCommand::versions);
        try {
            AdminClient node = AdminClients.open(this);
            node.call("GET", "/v1/node", null, timeout(CALL));
            addApiResponses(bundle, node, here && !Files.isDirectory(folder().pki()));
        } catch (AgentException e) {
            if (!here) {
                throw e; // for a remote node, the admin API is the only source of information
            }
            API_PATHS.keySet().forEach(file -> bundle.addMissing(file, e));
            bundle.add("settings-of-next-start.json", () -> settings(folder()));
        }
        if (here) {
            directory(bundle, folder());
        }
        write(bundle, target, name, now);
        say(bundle, target);
        return ExitCode.OK;
    }

    private void requireNode() {
        DataFolder folder = folder();
        folder.requireAccess();
        if (!Files.isDirectory(folder.root())) {
            throw new AgentException(
                    ExitCode.USAGE,
                    "No node found in " + folder.root() + ". Specify its data directory with --data-dir DIR");
        }
    }

    private static String versions() {
        StringBuilder text = new StringBuilder("node-agent " + Version.current() + "\n");
        for (String property : List.of("java.vm.name", "java.vm.version", "os.name", "os.version", "os.arch")) {
            text.append(property + " " + System.getProperty(property) + "\n");
        }
        return text.append("processors " + Runtime.getRuntime().availableProcessors() + "\n")
                .toString();
    }

    /**
     * Adds the node's admin API responses to the support bundle.
     *
     * @param plain whether the node runs without TLS and so has no certificates
     */
    private void addApiResponses(SupportBundle bundle, AdminClient node, boolean plain) throws InterruptedException {
        for (Map.Entry<String, String> fileAndPath : API_PATHS.entrySet()) {
            if (!plain || !fileAndPath.getKey().equals(CERTIFICATES)) {
                bundle.add(fileAndPath.getKey(), () -> node.call("GET", fileAndPath.getValue(), null, timeout(CALL)));
            }
        }
    }

    private static void directory(SupportBundle bundle, DataFolder folder) throws InterruptedException {
        DirectoryFacts facts = new DirectoryFacts(folder);
        bundle.add("host.json", () -> Json.write(new HostChecks(folder.root(), List.of(), true).run()));
        bundle.add("files.txt", facts::files);
        if (Files.isDirectory(folder.pki())) {
            bundle.add("certificates.txt", facts::certificates);
        }
        for (Path log :
                List.of(folder.log(), folder.log().resolveSibling(folder.log().getFileName() + ".1"))) {
            if (Files.exists(log)) {
                bundle.add(String.valueOf(log.getFileName()), () -> DirectoryFacts.tail(log, LOG_BYTES_MAX));
            }
        }
        bundle.add("service.log", () -> {
            Optional<InstalledService> service = InstalledService.of(folder);
            return service.isPresent()
                    ? service.get().journal(JOURNAL_LINES)
                    : "No service is installed for this directory.\n";
        });
    }

    private static String settings(DataFolder folder) {
        Configuration configuration = Configuration.load(Map.of(), System.getenv(), folder.config());
        return Json.write(Stream.of(SettingKey.values())
                .map(key -> SettingList.Entry.of(key, SettingText.shown(key, configuration.get(key))))
                .toList());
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
            Output.machine(
                    out(),
                    global.output,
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
