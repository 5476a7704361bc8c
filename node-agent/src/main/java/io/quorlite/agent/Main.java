package io.quorlite.agent;

import io.quorlite.agent.cli.CommandLines;
import io.quorlite.agent.etcd.EtcdCommand;
import io.quorlite.internal.support.LogQueue;
import java.util.List;

/** The entry point of the {@code node-agent} process. */
public final class Main {
    private Main() {}

    /** Runs the command that {@code arguments} name and exits with its {@link io.quorlite.agent.node.ExitCode}. */
    public static void main(String[] arguments) {
        if (arguments.length > 0 && arguments[0].equals("etcd")) {
            List<String> flags = List.of(arguments).subList(1, arguments.length);
            EtcdCommand.nameProcess();
            exit(EtcdCommand.execute(flags, System.getenv(), System.out, System.err));
        } else {
            exit(CommandLines.execute(arguments));
        }
    }

    /**
     * Ends the process. After a success, this method only returns, unless another thread would keep the JVM alive.
     * {@link System#exit} opens every jar to search for a logger, which takes a sixth of a short command's time.
     */
    private static void exit(int code) {
        LogQueue.flush();
        if (code != 0
                || Thread.getAllStackTraces().keySet().stream()
                        .anyMatch(thread -> !thread.isDaemon() && !thread.equals(Thread.currentThread()))) {
            System.exit(code);
        }
    }
}
