package io.quorlite.benchmarks.backups;

import io.quorlite.internal.support.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the time and memory that the command and the node need to back up and restore stores of different sizes. */
@Command(
        name = "backup-cost",
        mixinStandardHelpOptions = true,
        description = "Measures the time and memory of 'restore' and 'backup create', in both backup formats,"
                + " for stores with the given numbers of 1 KiB keys.")
public final class BackupCost implements Callable<Integer> {
    @Option(names = "--root", required = true, hidden = true)
    private Path root = Path.of(".");

    @Option(names = "--work", required = true, hidden = true, description = "Sets the directory for data and logs.")
    private Path work = Path.of(".");

    @Option(
            names = "--keys",
            split = ",",
            defaultValue = "100000,1000000",
            description = "Sets the numbers of keys to measure with (default: ${DEFAULT-VALUE}).")
    private List<Integer> keys = List.of();

    @Option(
            names = "--address",
            defaultValue = "127.0.0.78",
            description = "Sets the node's local IP address, on which its default ports must be free (default:"
                    + " ${DEFAULT-VALUE}).")
    private String address = "";

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new BackupCost()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        System.out.println("| keys | | file | time | CPU | command, MB | node before, MB | node, MB |\n"
                + "| ---: | --- | ---: | ---: | ---: | ---: | ---: | ---: |");
        for (int count : keys) {
            measure(count);
        }
        return 0;
    }

    private void measure(int count) throws Exception {
        Agent agent = new Agent(root.resolve("node-agent/bin/node-agent"), work);
        Path node = work.resolve("n1");
        Path snapshot = work.resolve("etcd.db");
        Path backup = work.resolve("quorlite.db");
        FilledSnapshot.write(snapshot, count);
        restore(agent, node, count, "`restore` of etcd's snapshot", snapshot);
        Files.delete(snapshot);
        create(agent, node, count, "quorlite", backup);
        create(agent, node, count, "etcd", snapshot);
        Files.delete(snapshot);
        end(agent, node);
        restore(agent, node, count, "`restore` of a backup", backup);
        end(agent, node);
        Files.delete(backup);
    }

    private void restore(Agent agent, Path node, int count, String step, Path file)
            throws IOException, InterruptedException {
        Agent.Cost cost = agent.run(
                "restore",
                file.toString(),
                "--name",
                "n1",
                "--advertise",
                address,
                "--data-dir",
                node.toString(),
                "--timeout",
                "10m");
        print(count, step, file, cost, Agent.nodeCpuSeconds(node), "", agent.nodeMemory(node));
    }

    private static void create(Agent agent, Path node, int count, String format, Path file)
            throws IOException, InterruptedException {
        String before = agent.nodeMemory(node).toString();
        double cpuBefore = Agent.nodeCpuSeconds(node);
        Agent.Cost cost =
                agent.run("backup", "create", "--format", format, "-f", file.toString(), "--data-dir", node.toString());
        double cpu = Agent.nodeCpuSeconds(node) - cpuBefore;
        print(count, "`backup create --format " + format + "`", file, cost, cpu, before, agent.nodeMemory(node));
    }

    private static void print(
            int count, String step, Path file, Agent.Cost cost, double nodeCpu, String before, Memory node)
            throws IOException {
        System.out.printf(
                Locale.ROOT,
                "| %,d | %s | %,d MB | %.0f s | %.0f s | %s | %s | %s |%n",
                count,
                step,
                Files.size(file) / 1_000_000,
                cost.seconds(),
                cost.cpuSeconds() + nodeCpu,
                cost.memory(),
                before,
                node);
    }

    private static void end(Agent agent, Path node) throws IOException, InterruptedException {
        var unused = agent.run("stop", "--data-dir", node.toString());
        FileTrees.delete(node);
    }
}
