package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.host.service.InstalledService;
import io.quorlite.agent.host.service.InstalledService.InitSystem;
import io.quorlite.agent.host.service.ServiceFile;
import io.quorlite.agent.host.service.ServiceProgram;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code install} and {@code uninstall}: manage the node's systemd or OpenRC service. */
public final class ServiceCommands {
    private ServiceCommands() {}

    record Installed(String name, String path, String content, List<List<String>> commands, boolean installed) {}

    record Uninstalled(String name, boolean removed) {}

    @Command(name = "install")
    public static final class Install extends AgentCommand {
        @Option(
                names = "--dry-run",
                description = "Show the service file and the commands that would be run; change nothing.")
        boolean dryRun;

        @Option(
                names = "--init-system",
                paramLabel = "KIND",
                description = "The init system: systemd or openrc (default: detected from this host).")
        @Nullable InitSystem initSystem;

        @Option(
                names = "--user",
                paramLabel = "NAME",
                description =
                        "The user that the service runs as (default: the data directory's owner, otherwise node-agent).")
        @Nullable String user;

        @Option(
                names = "--program",
                paramLabel = "FILE",
                description = "The executable that the service starts, such as a symlink to the newest version"
                        + " (default: this executable).")
        @Nullable Path program;

        @Override
        public ExitCode execute() throws Exception {
            DirectoryStart.requireAgent(folder());
            DataFolder folder = folder();
            InitSystem kind = initSystem == null ? InstalledService.initSystem() : initSystem;
            if (kind == InitSystem.NONE) {
                throw new AgentException(
                        ErrorKind.USAGE,
                        "NO_INIT_SYSTEM",
                        "This host runs neither systemd nor OpenRC.",
                        Advice.of(
                                "Configure your process supervisor to run: ",
                                Step.of("run").in(folder.root()),
                                "; or preview the service file: ",
                                Step.of("install", "--dry-run --init-system systemd")));
            }
            ServiceProgram own = ServiceProgram.ofThisProcess();
            ServiceProgram started = program == null ? own : own.named(program);
            ServiceFile file = kind == InitSystem.SYSTEMD
                    ? ServiceFile.systemd(folder, started, account(folder))
                    : ServiceFile.openRc(folder, started, account(folder));
            started.volatilePath(folder)
                    .ifPresent(
                            path -> err().println(
                                            "Note: " + path
                                                    + " will not survive a reboot, but the service needs it. Move it to a persistent directory."));
            if (!dryRun) {
                file.install(folder, account(folder));
            }
            if (global.output.isMachine()) {
                printResult(
                        "Service",
                        new Installed(file.name(), file.path().toString(), file.content(), file.enable(), !dryRun));
                return ExitCode.OK;
            }
            if (dryRun) {
                out().println("# " + file.path());
                out().print(file.content());
                file.enable().forEach(command -> out().println("# then: " + String.join(" ", command)));
                return ExitCode.OK;
            }
            out().println("installed " + file.path() + "; the service starts at boot. Start it now: "
                    + suggest("start"));
            return ExitCode.OK;
        }

        private String account(DataFolder folder) throws Exception {
            if (user != null) {
                return user;
            }
            Path root = folder.root();
            return Files.exists(root) ? Files.getOwner(root).getName() : "node-agent";
        }
    }

    @Command(name = "uninstall")
    public static final class Uninstall extends AgentCommand {
        @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
        boolean dryRun;

        @Override
        public ExitCode execute() throws Exception {
            Optional<InstalledService> service = InstalledService.of(folder());
            boolean removed = service.isPresent() && !dryRun;
            if (removed) {
                service.get().uninstall();
            }
            if (global.output.isMachine()) {
                printResult(
                        "Service",
                        new Uninstalled(service.map(InstalledService::name).orElse(""), removed));
                return ExitCode.OK;
            }
            if (service.isEmpty()) {
                out().println("no service is installed for " + folder().root());
                return ExitCode.OK;
            }
            if (dryRun) {
                service.get().disable().forEach(command -> out().println(String.join(" ", command)));
                if (!service.get().packaged()) {
                    out().println("rm " + service.get().file());
                }
            } else {

                out().println("uninstalled " + service.get().name() + "; the data remains in " + folder().root());
            }
            return ExitCode.OK;
        }
    }
}
