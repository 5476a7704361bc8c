package io.quorlite.agent.cli.common;

import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.Terminal;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.node.lifecycle.StartErrors;
import io.quorlite.agent.observe.logging.AgentLogging;
import io.quorlite.common.internal.Advice;
import io.quorlite.node.internal.support.error.AgentException;
import java.io.PrintWriter;
import java.io.StringWriter;

/** Reports a command's failure in the requested output format. */
public final class ErrorReporter {
    private ErrorReporter() {}

    /**
     * Prints the failure and returns the exit code.
     *
     * @param joining whether the failed command is {@code join}, in which case this host has no node yet that suggested
     *     commands could address
     */
    public static int report(Exception failure, GlobalOptions options, boolean joining, PrintWriter err) {
        AgentException plain = StartErrors.translate(failure);
        AgentException error = new AgentException(
                plain.kind(),
                plain.code(),
                worded(plain.message(), options, joining),
                worded(plain.hint(), options, joining));
        if (options.output.isMachine()) {
            Output.error(err, error);
        } else if (AgentLogging.isStructured()) {
            // a running node's stderr is its JSON log, which must contain no plain text
            AgentLogging.logFatal(error, failure);
        } else {
            err.println(Terminal.printable(error.text().toString()));
            if (options.verbose.length > 0) {
                StringWriter stack = new StringWriter();
                failure.printStackTrace(new PrintWriter(stack));
                err.print(stack);
            }
        }
        err.flush();
        return ExitCode.of(error.kind()).number();
    }

    private static String worded(Advice message, GlobalOptions options, boolean joining) {
        return SuggestedCommands.worded(message, options, joining);
    }
}
