package io.quorlite.faults.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.run.Cell;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.pool.TypePool;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the mutants still match the server's code, so that a renamed method fails here and not in a long run. */
class MutantsTest {
    private static final int MUTANTS_MIN = 20;

    static List<Mutant> mutants() {
        return Mutants.all();
    }

    @Test
    void hasEnoughMutantsWithUniqueNames() {
        assertThat(Mutants.all()).hasSizeGreaterThanOrEqualTo(MUTANTS_MIN);
        assertThat(Mutants.all().stream().map(Mutant::name)).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void mutantNamesValidShortCell(Mutant mutant) {
        Cell cell = Cell.of(mutant.workload(), mutant.nemesis(), 3, mutant.seconds(), 1);

        assertThat(cell.seconds()).as("a bounded run").isLessThanOrEqualTo(60);
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void mutantChangesItsClassesAndPassesBytecodeVerification(Mutant mutant) throws Exception {
        Map<String, byte[]> changed = new HashMap<>();
        for (String type : mutant.types()) {
            changed.put(type, rewritten(mutant, type));
        }

        ClassLoader loader = new ServerLoader(changed);

        for (Map.Entry<String, byte[]> entry : changed.entrySet()) {
            Class<?> loaded = loader.loadClass(entry.getKey());
            assertThat(entry.getValue()).as(entry.getKey()).isNotEqualTo(original(entry.getKey()));
            assertThat(loaded.getClassLoader()).isSameAs(loader);
            // Listing the methods makes the JVM verify the class.
            assertThat(loaded.getDeclaredMethods()).isNotEmpty();
        }
    }

    /** This mutant calls the hub by reflection, which the compiler cannot check. */
    @Test
    void snapshotGapMutantAdvancesHubRevision() throws Exception {
        Mutant mutant = Mutants.all().stream()
                .filter(any -> any.name().equals("gap-after-copy"))
                .findFirst()
                .orElseThrow();
        String type = "io.quorlite.internal.watch.WatchHub";
        Class<?> hubs = new ServerLoader(Map.of(type, rewritten(mutant, type))).loadClass(type);
        Class<?> limits = hubs.getClassLoader().loadClass("io.quorlite.internal.watch.WatchLimits");
        Class<?> history = hubs.getClassLoader().loadClass("io.quorlite.internal.watch.WatchHistory");
        Object empty =
                Proxy.newProxyInstance(history.getClassLoader(), new Class<?>[] {history}, (self, method, given) -> 0L);
        Object hub = hubs.getConstructors()[0].newInstance(
                empty, (Executor) Runnable::run, limits.getField("DEFAULT").get(null), 5L);

        hubs.getMethod("reset", long.class).invoke(hub, 9L);

        assertThat(hubs.getMethod("revision").invoke(hub)).isEqualTo(9L);
    }

    private static byte[] original(String type) throws IOException {
        return ClassFileLocator.ForClassLoader.ofSystemLoader().locate(type).resolve();
    }

    /**
     * Reloads all Quorlite classes, some of them modified. Package-private access requires that they share one class
     * loader.
     */
    private static final class ServerLoader extends ClassLoader {
        private final Map<String, byte[]> changed;

        ServerLoader(Map<String, byte[]> changed) {
            super(MutantsTest.class.getClassLoader());
            this.changed = changed;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                Class<?> known = findLoadedClass(name);
                if (known != null || !name.startsWith("io.quorlite.")) {
                    return known != null ? known : super.loadClass(name, resolve);
                }
                try {
                    byte[] bytes = changed.containsKey(name) ? changed.get(name) : original(name);
                    return defineClass(name, bytes, 0, bytes.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        }
    }

    private static byte[] rewritten(Mutant mutant, String type) {
        TypeDescription described =
                TypePool.Default.ofSystemLoader().describe(type).resolve();
        DynamicType.Builder<?> builder =
                new ByteBuddy().redefine(described, ClassFileLocator.ForClassLoader.ofSystemLoader());
        for (Rewrite rewrite : mutant.rewrites()) {
            if (rewrite.type().equals(type)) {
                builder = rewrite.apply(builder, described);
            }
        }
        return builder.make().getBytes();
    }
}
