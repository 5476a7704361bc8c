package io.quorlite.benchmarks.failover;

import io.quorlite.benchmarks.servers.LauncherOption;
import io.quorlite.benchmarks.servers.ServerGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code leader-kill} benchmark: measures the pause and the failed writes after a loss of the leader, for
 * three-member Quorlite and etcd clusters with default timeouts.
 */
@Command(
        name = "leader-kill",
        mixinStandardHelpOptions = true,
        description = "Measures the pause and the failed writes after the leader stops, is killed or falls silent, for"
                + " Quorlite and etcd.")
public final class LeaderKill implements Callable<Integer> {
    private static final int MEMBERS = 3;

    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of(".");

    @Option(
            names = "--etcd",
            description = "Sets the etcd executable to measure (default: Debian's, which .ci/install-etcd unpacks).")
    private @Nullable Path etcd;

    @Mixin
    private final LauncherOption launcher = new LauncherOption();

    @Option(names = "--default-etcd", hidden = true)
    private @Nullable Path defaultEtcd;

    @Option(
            names = "--kills",
            defaultValue = "9",
            description = "Sets the rounds for each event and system (default: ${DEFAULT-VALUE}).")
    private int kills;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new LeaderKill()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        Path data = root.resolve(
                "benchmarks/target/leader-kill-" + ProcessHandle.current().pid());
        List<ServerGroup> groups = new ArrayList<>();
        groups.add(new ServerGroup(
                ServerGroup.Kind.QUORLITE, launcher.in(root), data.resolve("quorlite"), MEMBERS, List.of()));
        Path other = etcd != null ? etcd : defaultEtcd;
        if (other != null) {
            groups.add(new ServerGroup(ServerGroup.Kind.ETCD, other, data.resolve("etcd"), MEMBERS, List.of()));
        }
        new LeaderLoss(groups, kills).run();
        Files.deleteIfExists(data); // each group has deleted its own data
        return 0;
    }
}
