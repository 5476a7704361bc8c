package io.quorlite.testing.jitter;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.none;

import java.lang.instrument.Instrumentation;
import java.util.concurrent.ThreadLocalRandom;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;

/**
 * An agent that pauses threads at random after they wake another thread, are woken, or open or sync a file. A pause
 * lasts up to 128 ms, like the preemption of a thread on an overloaded machine, and stays below the election timeouts
 * of tests.
 */
public final class JitterAgent {
    private static final int CALLS_PER_PAUSE = 30;
    private static final int LONGEST_PAUSE_LOG2_MILLIS = 7;

    private JitterAgent() {}

    public static void premain(String arguments, Instrumentation instrumentation) {
        var unused = ThreadLocalRandom.current(); // initializes the class before instrumented code uses it
        AgentBuilder agent = new AgentBuilder.Default()
                .disableClassFormatChanges()
                .with(AgentBuilder.RedefinitionStrategy.RETRANSFORMATION)
                .with(AgentBuilder.Listener.StreamWriting.toSystemError().withErrorsOnly())
                .ignore(none());
        agent = pauseAfter(agent, "java.util.concurrent.locks.LockSupport", "park", "parkNanos", "unpark");
        agent = pauseAfter(agent, "java.util.concurrent.CompletableFuture", "complete", "completeExceptionally");
        agent = pauseAfter(agent, "sun.nio.ch.FileChannelImpl", "open", "force");
        agent.installOn(instrumentation);
    }

    private static AgentBuilder pauseAfter(AgentBuilder agent, String className, String... methods) {
        return agent.type(named(className))
                .transform((builder, type, loader, module, domain) ->
                        builder.visit(Advice.to(Pause.class).on(namedOneOf(methods))));
    }

    /**
     * The Byte Buddy advice that makes a thread sleep at random. It is inlined into JDK classes, so it may use only
     * constants and JDK classes.
     */
    static final class Pause {
        private Pause() {}

        @Advice.OnMethodExit
        static void sometimes() {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            if (random.nextInt(CALLS_PER_PAUSE) == 0) {
                try {
                    Thread.sleep(1L + random.nextInt(2 << random.nextInt(LONGEST_PAUSE_LOG2_MILLIS)));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }
}
