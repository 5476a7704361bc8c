package io.quorlite.agent;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.agent.cli.RunLineParser;

/** The entry point of the {@code node-agent} process. */
public final class Main {
    private Main() {}

    /** Runs the command that {@code arguments} name and exits with its {@link io.quorlite.agent.error.ExitCode}. */
    public static void main(String[] arguments) {
        System.exit(RunLineParser.execute(System.getenv(), arguments).orElseGet(() -> CommandLines.execute(arguments)));
    }
}
