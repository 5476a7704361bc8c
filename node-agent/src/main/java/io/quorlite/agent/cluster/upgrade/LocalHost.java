package io.quorlite.agent.cluster.upgrade;

import io.quorlite.agent.host.service.InstalledService;
import io.quorlite.agent.host.service.ServiceProgram;
import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.directory.StoppedDirectory;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.Version;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Stops and starts the node on this host during an upgrade or rollback: through its system service if one is installed,
 * otherwise as a background process.
 */
final class LocalHost implements NodeHost {
    private static final Duration STOP_MAX = Duration.ofSeconds(60);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    /**
     * How long to wait for a running node to become ready before it counts as not serving. The node may have just
     * started or lost its leader.
     */
    private static final Duration LEADERLESS_MAX = Duration.ofSeconds(10);

    private final DataFolder folder;
    private final Duration startMax;
    private final ProgressListener progress;
    private final BackgroundProcess background;
    private final Path databaseCopy;

    /**
     * Creates the controller for the node in {@code folder}.
     *
     * @param startMax the maximum time for a started node to become ready
     */
    LocalHost(DataFolder folder, Duration startMax, ProgressListener progress) {
        this.folder = folder;
        this.startMax = startMax;
        this.progress = progress;
        this.background = new BackgroundProcess(folder);
        this.databaseCopy = folder.upgrade().resolve("database");
    }

    /**
     * Checks that this process could start the node again after stopping it.
     *
     * @throws AgentException if that requires another user, or if the node runs under a system service that node-agent
     *     did not install
     */
    void requireRestartable() throws IOException {
        Optional<InstalledService> service = InstalledService.of(folder);
        if (service.isEmpty()) {
            requireNoSupervisor();
            background.requireOwner();
        } else if (!System.getProperty("user.name").equals("root")) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "NOT_ROOT",
                    "This node runs as the system service " + service.get().name()
                            + ", and switching the service to another version requires root.",
                    "Run the command again as root.");
        }
    }

    private void requireNoSupervisor() throws IOException {
        Optional<ProcessHandle> process = background.process();
        Optional<String> supervisor = process.isEmpty()
                ? Optional.empty()
                : Supervisor.of(process.get().pid(), folder.log());
        if (supervisor.isPresent()) {
            throw new AgentException(
                    ErrorKind.REFUSED_UNSAFE,
                    "SUPERVISED",
                    Advice.of(
                            "This node is managed by " + supervisor.get() + ", a service that was not created by '",
                            Step.of("install"),
                            "'."),
                    Advice.of(
                            "Change that service to run "
                                    + BackgroundProcess.launcher().get(0)
                                    + ", then restart it while all nodes are healthy. To check their health: ",
                            Step.of("status")));
        }
    }

    @Override
    public Optional<NodeBinary> running() throws IOException {
        Optional<ProcessHandle> process = background.process();
        if (process.isEmpty()) {
            return Optional.empty();
        }
        String version =
                AdminClient.local(folder).nodeStatus(CALL_TIMEOUT).identity().version();
        NodeBinary binary = NodeBinary.of(process.get().pid(), version);
        Optional<InstalledService> service = InstalledService.of(folder);
        return Optional.of(
                service.isEmpty() ? binary : binary.startedBy(service.get().definition(binary.command())));
    }

    /** Returns the binary that the node runs, or empty if the node is not running or not ready to serve clients. */
    Optional<NodeBinary> serving() throws IOException, InterruptedException {
        if (background.process().isEmpty()) {
            return Optional.empty();
        }
        try {
            var unused = background.awaitReady(null, true, LEADERLESS_MAX, this::seen);
        } catch (AgentException error) {
            return Optional.empty();
        }
        return running();
    }

    /**
     * Returns the upgrade target: the binary that runs this command, combined with the arguments and environment of
     * {@code before}, the binary that the node runs now.
     */
    NodeBinary thisBinary(NodeBinary before) throws IOException {
        NodeBinary own = before.replacedBy(BackgroundProcess.launcher(), Version.current(), System.getenv());
        Optional<InstalledService> service = InstalledService.of(folder);
        return service.isEmpty() ? own : own.startedBy(service.get().definition(ServiceProgram.ofThisProcess()));
    }

    @Override
    public void stop() throws IOException, InterruptedException {
        Optional<InstalledService> service = InstalledService.of(folder);
        if (service.isPresent()) {
            service.get().stop(); // also cancels a pending automatic restart
        }
        for (Optional<ProcessHandle> process : List.of(background.process(), StartedProcess.read(startedFile()))) {
            if (process.isPresent() && !stopGracefully(process.get())) {
                process.get().destroyForcibly(); // as safe as a power loss: no acknowledged write is lost
                process.get().onExit().join();
                progress.done(
                        "killed",
                        "process " + process.get().pid() + ", which had not exited after " + STOP_MAX.toSeconds()
                                + " s");
            }
        }
    }

    private boolean stopGracefully(ProcessHandle process) throws InterruptedException {
        return background.stop(
                process,
                STOP_MAX,
                () -> progress.inProgress("upgrade", "waiting for the node to transfer its roles and exit"));
    }

    private Path startedFile() {
        return folder.upgrade().resolve("process");
    }

    @Override
    public void saveDatabaseCopy() throws IOException {
        deleteDatabaseCopy();
        DurableFile.makePrivateDirectory(databaseCopy);
        try (StoppedDirectory stopped = StoppedDirectory.open(folder.root())) {
            stopped.saveRollbackCopy(databaseCopy);
        }
    }

    @Override
    public boolean restoreDatabaseCopy() throws IOException {
        try (StoppedDirectory stopped = StoppedDirectory.open(folder.root())) {
            return Files.isDirectory(databaseCopy) && stopped.restoreRollbackCopy(databaseCopy);
        }
    }

    @Override
    public void deleteDatabaseCopy() throws IOException {
        if (Files.isDirectory(databaseCopy)) {
            FileTrees.delete(databaseCopy);
        }
    }

    @Override
    public void start(NodeBinary binary) throws IOException, InterruptedException {
        Optional<InstalledService> installed = InstalledService.of(folder);
        if (!runs(binary)) {
            stop();
            if (installed.isPresent()) {
                installed.get().define(Objects.requireNonNullElse(binary.service(), ""));
                installed.get().start();
            } else {
                Process process =
                        background.start(binary.commandLine(), binary::setEnvironment, Path.of(binary.directory()));
                StartedProcess.write(startedFile(), process.toHandle());
                var unused = background.awaitReady(process, true, startMax, this::seen);
                return;
            }
        }
        if (installed.isPresent()) {
            InstalledService service = installed.get();
            var unused = background.awaitReady(
                    () -> service.startFailure()
                            .map(ended ->
                                    BackgroundProcess.startFailure(ended.exitValue(), ended.words(), service.log())),
                    service.log(),
                    true,
                    startMax,
                    this::seen);
        } else {
            var unused = background.awaitReady(null, true, startMax, this::seen);
        }
    }

    private boolean runs(NodeBinary binary) throws IOException {
        try {
            return running().filter(binary::isSameAs).isPresent();
        } catch (AgentException e) {
            return false; // a process is running but does not respond
        }
    }

    private void seen(NodeStatus status) {
        if (!status.ready()) {
            progress.inProgress(
                    "upgrade",
                    "waiting for the node to become ready: "
                            + (status.leaderId() == null ? "it has no leader" : "it is catching up"));
        }
    }
}
