package io.quorlite.agent.cli.common;

import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.Console;
import java.util.Locale;

/** Asks for confirmation before an irreversible action. Without a terminal, {@code --yes} is required. */
public final class Confirmation {
    private Confirmation() {}

    /**
     * Prints a warning about a reversible action, and asks for confirmation if there is a terminal. Without a terminal
     * the action proceeds.
     */
    public static void warn(AgentCommand command, String warning, String question) {
        if (command.global.output.isMachine()) {
            return; // with JSON or YAML output, stderr carries only errors
        }
        command.err().println("WARNING: " + warning);
        command.err().flush();
        if (!command.global.yes && Terminal.isInteractive()) {
            ask(command, question);
        }
    }

    public static void ask(AgentCommand command, String question) {
        if (command.global.yes) {
            return;
        }
        Console console = System.console();
        if (console == null) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "NOT_CONFIRMED",
                    question + " Cannot ask for confirmation without a terminal; add --yes to confirm.",
                    "");
        }
        String answer = console.readLine("%s [y/N] ", question);
        if (answer == null || !answer.strip().toLowerCase(Locale.ROOT).startsWith("y")) {
            throw new AgentException(ErrorKind.INTERRUPTED, "NOT_CONFIRMED", "Cancelled. Nothing was changed.", "");
        }
    }
}
