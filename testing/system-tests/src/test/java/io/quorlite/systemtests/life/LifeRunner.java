package io.quorlite.systemtests.life;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.internal.support.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.util.Throwables;
import org.slf4j.LoggerFactory;

/** The main class of the simulation's JVM. It runs several lives at a time, because a life mostly waits. */
public final class LifeRunner {
    private LifeRunner() {}

    /**
     * Takes a directory and the seeds. Prints a line for each seed, and keeps the files of the failed ones. In the form
     * {@code SEED:STEP,STEP}, a seed keeps its steps although the simulation gains new ones.
     */
    public static void main(String[] arguments) throws Exception {
        logToJournals();
        ExecutorService threads = Executors.newFixedThreadPool(Integer.getInteger("life.threads", 6));
        List<Future<Boolean>> lives = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            List<String> words = List.of(arguments[i].split("[:,]", -1));
            long seed = Long.parseLong(words.get(0));
            List<Step> script = words.stream().skip(1).map(Step::valueOf).toList();
            int network = i % Site.NETWORKS;
            lives.add(threads.submit(() -> run(seed, script, Path.of(arguments[0], String.valueOf(seed)), network)));
        }
        int exitCode = 1;
        try {
            boolean passed = true;
            for (Future<Boolean> life : lives) {
                passed &= life.get();
            }
            exitCode = passed ? 0 : 1;
        } catch (ExecutionException e) {
            e.printStackTrace(System.out);
        }
        System.exit(exitCode);
    }

    private static boolean run(long seed, List<Step> script, Path directory, int network) throws IOException {
        ClusterLife life = new ClusterLife(seed, directory, network);
        try (life) {
            life.live(script);
        } catch (Exception | AssertionError e) {
            Files.writeString(directory.resolve("journal"), Throwables.getStackTrace(e), StandardOpenOption.APPEND);
            System.out.println("FAILED seed " + seed + " " + life.story + ": "
                    + e.toString().replace('\n', ' '));
            return false;
        }
        System.out.println("passed seed " + seed + " " + life.story);
        FileTrees.delete(directory);
        return true;
    }

    private static void logToJournals() {
        var appender = new UnsynchronizedAppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                String text = event.getFormattedMessage()
                        + (event.getThrowableProxy() == null
                                ? ""
                                : ": " + event.getThrowableProxy().getMessage());
                Site site = Site.CURRENT.get();
                if (site != null) {
                    site.note("  " + event.getLevel() + " [" + event.getThreadName() + "] " + text);
                    if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
                        site.warnings.add(text);
                    }
                }
                NodeThread run = NodeThread.CURRENT.get();
                if (run != null && event.getLevel().isGreaterOrEqual(Level.WARN)) {
                    run.output.append(text + "\n");
                }
            }
        };
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        Loggers.providerQueues(); // the appender must run on the thread that logs
        appender.start();
        root.detachAndStopAllAppenders();
        root.addAppender(appender);
        root.setLevel(Level.INFO);
    }
}
