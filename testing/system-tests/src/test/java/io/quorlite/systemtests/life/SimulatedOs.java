package io.quorlite.systemtests.life;

import static net.bytebuddy.matcher.ElementMatchers.any;
import static net.bytebuddy.matcher.ElementMatchers.isPublic;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesNoArguments;

import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.Node;
import io.quorlite.sofajraft.NodeManager;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.asm.AsmVisitorWrapper;
import net.bytebuddy.asm.MemberSubstitution;
import net.bytebuddy.implementation.bytecode.assign.Assigner;

/**
 * A Java agent that lets many nodes share one JVM. It turns a node's process into a thread, removes the calls that act
 * on the whole process, speeds up the backups, preallocates less, and reports each durable step. It changes no
 * decision.
 */
public final class SimulatedOs {
    /** The registry of Raft nodes for a copy's threads, because SOFAJRaft's own allows one node for each member. */
    private static final InheritableThreadLocal<Object> OWN_REGISTRY = new InheritableThreadLocal<>();

    private SimulatedOs() {}

    public static void premain(String arguments, Instrumentation jvm) {
        change(
                jvm,
                "agent.node.BackgroundProcess",
                Advice.to(Launch.class).on(named("start").and(takesNoArguments())));
        change(
                jvm,
                "agent.node.RunningNode",
                MemberSubstitution.relaxed()
                        .method(named("addShutdownHook"))
                        .stub()
                        .on(any()));
        skip(jvm, "agent.node.HeapSizer", "start");
        skip(jvm, "agent.node.SighupHandler", "on");
        skip(jvm, "agent.node.AgentHosting", "stop");
        skip(jvm, "agent.observe.logging.AgentLogging", "enableRotation");
        skip(jvm, "internal.storage.disk.SpaceReserve", "grow");
        change(jvm, "internal.raft.log.LogOptions", Advice.to(Smaller.class).on(named("preallocateBytes")));
        change(
                jvm,
                "node.internal.runtime.Node",
                Advice.to(Started.class).on(named("start").and(isPublic())));
        change(
                jvm,
                "internal.storage.files.DurableFile",
                Advice.to(Synced.class).on(named("syncDirectory")));
        change(
                jvm,
                "node.internal.data.backup.continuous.ContinuousSettings",
                Advice.to(Faster.class).on(namedOneOf("interval", "retention")));
        change(jvm, "sofajraft.NodeManager", Advice.to(Registry.class).on(named("getInstance")));
        change(
                jvm,
                "node.internal.data.backup.BackupTiming",
                Advice.to(Sooner.class).on(named("timeUntilDue")));
    }

    private static void skip(Instrumentation jvm, String type, String method) {
        change(jvm, type, Advice.to(Skip.class).on(named(method)));
    }

    private static void change(Instrumentation jvm, String type, AsmVisitorWrapper visitor) {
        new AgentBuilder.Default()
                .disableClassFormatChanges()
                .with(AgentBuilder.Listener.StreamWriting.toSystemError().withErrorsOnly())
                .type(named("io.quorlite." + type))
                .transform((builder, described, loader, module, domain) -> builder.visit(visitor))
                .installOn(jvm);
    }

    public static Process launch(Path directory) {
        return Objects.requireNonNull(Site.CURRENT.get()).hostOf(directory).start();
    }

    /** Takes an object, because a signature with the node's class would load that class before it is changed. */
    public static void started(Object node) {
        Objects.requireNonNull(NodeThread.CURRENT.get()).started((Node) node);
    }

    /** Lets the node that this thread starts run beside another run of the same member. */
    static void useOwnRegistry() throws ReflectiveOperationException {
        var constructor = NodeManager.class.getDeclaredConstructor();
        constructor.setAccessible(true);
        OWN_REGISTRY.set(constructor.newInstance());
    }

    public static Object registry(Object shared) {
        return Objects.requireNonNullElse(OWN_REGISTRY.get(), shared);
    }

    public static void synced(Path directory) throws IOException {
        Site site = Site.CURRENT.get();
        if (site != null && directory.startsWith(site.disks)) {
            site.durableStep(directory);
        }
    }

    static final class Skip {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter() {
            return true;
        }
    }

    static final class Launch {
        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter() {
            return true;
        }

        @Advice.OnMethodExit
        static void exit(
                @Advice.FieldValue("folder") DataFolder folder, @Advice.Return(readOnly = false) Process process) {
            process = launch(folder.root());
        }
    }

    static final class Started {
        @Advice.OnMethodExit
        static void exit(@Advice.Return Object node) {
            started(node);
        }
    }

    static final class Registry {
        @Advice.OnMethodExit
        static void exit(@Advice.Return(readOnly = false, typing = Assigner.Typing.DYNAMIC) Object shared) {
            shared = registry(shared);
        }
    }

    static final class Synced {
        @Advice.OnMethodExit
        static void exit(@Advice.Argument(0) Path directory) throws IOException {
            synced(directory);
        }
    }

    static final class Smaller {
        @Advice.OnMethodExit
        static void exit(@Advice.Return(readOnly = false) int bytes) {
            bytes /= 32;
        }
    }

    /** Keeps more than a second between scheduled backups, because their names have whole seconds. */
    static final class Sooner {
        @Advice.OnMethodEnter
        static void enter(@Advice.Argument(value = 0, readOnly = false) Duration every) {
            every = every.dividedBy(4);
        }
    }

    static final class Faster {
        @Advice.OnMethodExit
        static void exit(@Advice.Return(readOnly = false) Duration duration) {
            duration = duration.dividedBy(20);
        }
    }
}
