package io.quorlite.faults.mutants;

import java.lang.instrument.Instrumentation;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.matcher.ElementMatchers;
import net.bytebuddy.utility.JavaModule;
import org.jspecify.annotations.Nullable;

/** The Java agent that injects a mutant's bug into a node. Its argument is the mutant's name. */
public final class MutantAgent {
    /**
     * The prefix of the log line for each class that this Java agent modified to inject a bug. The class name follows
     * the prefix.
     */
    public static final String CHANGED = "mutant: changed ";

    /**
     * The prefix of the log line for a class that this Java agent could not modify. The test harness fails a run whose
     * logs contain such a line, because the bug was not injected.
     */
    public static final String FAILED = "mutant: FAILED ";

    private MutantAgent() {}

    public static void premain(String name, Instrumentation instrumentation) {
        AgentBuilder agent = new AgentBuilder.Default()
                .with(AgentBuilder.InitializationStrategy.NoOp.INSTANCE)
                .with(AgentBuilder.TypeStrategy.Default.REDEFINE)
                .with(new LoggingListener());
        for (Rewrite rewrite : Mutants.named(name).rewrites()) {
            agent = agent.type(ElementMatchers.named(rewrite.type()))
                    .transform((builder, type, loader, module, domain) -> rewrite.apply(builder, type));
        }
        agent.installOn(instrumentation);
    }

    /** A Byte Buddy listener that logs each modified class and each error. */
    @SuppressWarnings("SystemOut") // standard output is the starting node's log
    private static final class LoggingListener extends AgentBuilder.Listener.Adapter {
        @Override
        public void onTransformation(
                TypeDescription type,
                @Nullable ClassLoader loader,
                @Nullable JavaModule module,
                boolean loaded,
                DynamicType dynamicType) {
            System.out.println(CHANGED + type.getName());
        }

        @Override
        public void onError(
                String typeName,
                @Nullable ClassLoader loader,
                @Nullable JavaModule module,
                boolean loaded,
                Throwable error) {
            System.out.println(FAILED + typeName + " " + error);
        }
    }
}
