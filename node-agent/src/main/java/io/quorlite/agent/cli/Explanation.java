package io.quorlite.agent.cli;

import io.quorlite.agent.node.AgentLogging;
import io.quorlite.agent.refusal.Diagnosis;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import java.io.PrintWriter;
import java.io.StringWriter;

/** Reports a command's failure in the requested output format. */
final class Explanation {
    private Explanation() {}

    /**
     * Prints the failure and returns the exit code.
     *
     * @param newcomer whether this host is joining and has no node to query yet
     */
    static int of(Exception failure, GlobalOptions options, boolean newcomer, PrintWriter err) {
        Refusal plain = Diagnosis.refusal(failure);
        Refusal refusal = new Refusal(
                plain.exitCode(),
                plain.code(),
                NodeNamed.in(String.valueOf(plain.getMessage()), options, newcomer),
                NodeNamed.in(plain.hint(), options, newcomer));
        if (options.output.isMachine()) {
            err.println(ErrorJson.of(refusal));
        } else if (AgentLogging.isStructured()) { // a running node's stderr is its JSON log
            AgentLogging.lastWord(refusal, failure);
        } else {
            err.println(refusal.text());
            if (options.verbose.length > 0) {
                StringWriter stack = new StringWriter();
                failure.printStackTrace(new PrintWriter(stack));
                err.print(stack);
            }
        }
        err.flush();
        return refusal.exitCode() == ExitCode.OK ? 1 : refusal.exitCode().number();
    }
}
