package io.quorlite.systemtests.docs;

import io.quorlite.faults.Waiting;
import io.quorlite.systemtests.fixture.PrivateShell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the commands of documentation pages, and compares their output with the pages. Not thread-safe. */
final class PageReader {
    private static final Duration READY = Duration.ofMinutes(1);

    /** The build command, which is skipped because this test is part of the build. */
    private static final String BUILD = "./mvnw verify";

    /** Matches an etcdctl put through a node's Unix socket, which is reachable from any network namespace. */
    private static final Pattern PUT = Pattern.compile("etcdctl --endpoints=unix://\\$PWD/(\\S+) put (\\S+) (\\S+)");

    private final PrivateShell shell;
    private final Path folder;
    private final boolean hasEtcd;
    private final List<String> differences = new ArrayList<>();
    private String token = "";

    /**
     * Creates a reader.
     *
     * @param folder the shell's working directory, which contains the nodes' data
     */
    PageReader(PrivateShell shell, Path folder, boolean hasEtcd) {
        this.shell = shell;
        this.folder = folder;
        this.hasEtcd = hasEtcd;
    }

    /** Returns the outputs that differed from the pages. */
    List<String> differences() {
        return differences;
    }

    /** Runs all commands of {@code page}, and returns their number. */
    int follow(Path page) throws IOException, InterruptedException {
        return follow(Example.of(page));
    }

    /** Runs the commands under the second-level heading {@code section}, and returns their number. */
    int follow(Path page, String section) throws IOException, InterruptedException {
        return follow(Example.of(page).stream()
                .filter(example -> example.section().equals(section))
                .toList());
    }

    private int follow(List<Example> examples) throws IOException, InterruptedException {
        for (Example example : examples) {
            follow(example);
        }
        return examples.size();
    }

    private void follow(Example example) throws IOException, InterruptedException {
        String command = example.command();
        if (command.equals(BUILD)) {
            return;
        }
        if (command.startsWith("etcd") && !hasEtcd) {
            writeWithoutEtcd(command);
            return;
        }
        if (command.endsWith(" run")) {
            int node = shell.begin(command);
            Waiting.until(command, READY, () -> example.isPrinted(shell.printed(node)));
            return;
        }
        PrivateShell.Ended ended = shell.run(command.replaceAll("nat1_\\S*…", token));
        List<String> printed = ended.printed();
        // If the page shows no output, the command only has to succeed.
        if (example.output().isEmpty() ? ended.exitCode() != 0 : !example.isPrinted(printed)) {
            differences.add("$ " + command + "\nprints\n" + String.join("\n", printed) + "\nand not\n"
                    + String.join("\n", example.output()));
        }
        printed.stream()
                .filter(line -> line.contains("nat1_"))
                .forEach(line -> token = line.replaceAll(".*(nat1_\\S+).*", "$1"));
    }

    /** Performs an etcdctl put without etcdctl, because later examples count its key. */
    private void writeWithoutEtcd(String command) {
        Matcher put = PUT.matcher(command);
        if (put.matches()) {
            SocketClient.put(
                    folder.resolve(put.group(1)), put.group(2), put.group(3).replaceAll("^'|'$", ""));
        }
    }
}
