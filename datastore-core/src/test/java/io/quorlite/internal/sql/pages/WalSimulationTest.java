package io.quorlite.internal.sql.pages;

import static net.bytebuddy.matcher.ElementMatchers.isDeclaredBy;
import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.simulation.SeedLoop;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.testing.Effort;
import io.quorlite.testing.Full;
import io.quorlite.testing.Hunt;
import io.quorlite.testing.Seeds;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.function.UnaryOperator;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.MemberSubstitution;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.implementation.FixedValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs {@link WalSimulation} on the real code, and on mutants that it must catch. Add any failing seed here as a
 * regression case.
 */
@Timeout(300)
class WalSimulationTest {
    private static final int TRANSACTIONS = 100;
    private static final int MUTANT_TRANSACTIONS = 300;
    private static final double MINUTES = 0.1;
    private static final String PACKAGE = WalSimulation.class.getPackageName() + ".";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {512, 1_024, 2_048, 4_096, 8_192, 16_384, 32_768, 65_536})
    @Full
    void membersStayIdenticalAndOnlyCommittedStatesAreVisible(int pageBytes) throws Exception {
        WalSimulation.run(directory, pageBytes, Seeds.first() + pageBytes, Effort.of(TRANSACTIONS));
    }

    @Hunt
    @Test
    void membersStayIdenticalWithFreshSeeds() throws Exception {
        SeedLoop.run(
                "wal",
                MINUTES,
                seed -> WalSimulation.run(
                        Files.createDirectory(directory.resolve("seed-" + seed)),
                        512 << Math.floorMod(seed, 8),
                        seed,
                        TRANSACTIONS));
    }

    /** Each mutant lacks the calls of one method from another. The removed calls return 0. */
    @ParameterizedTest
    @CsvSource({
        "WalWriter, add, WalChecksum, add, the state after a crash",
        "WalWriter, add, WalIndex, add, ''",
        "WalIndex, add, WalIndex, firstSlot, ''",
        "PageUpdate, commit, DatabaseHeader, stamp, CommitGroupPosition",
        "PageStore, capture, WalIndex, publish, snapshot",
        "PageStore, hideSqliteCommits, WalIndex, backfilled, SQLite restarted the WAL"
    })
    @Full
    void simulationCatchesMissingCall(String type, String method, String calledType, String called, String symptom)
            throws Exception {
        assertCaught(
                symptom,
                type,
                builder -> builder.visit(MemberSubstitution.relaxed()
                        .method(named(called).and(isDeclaredBy(nameEndsWith("." + calledType))))
                        .stub()
                        .on(named(method))));
    }

    /** With the real salt, crash recovery finds a transaction that the log never committed. */
    @Test
    void simulationCatchesRecoverableHiddenCommit() throws Exception {
        assertCaught(
                "the state after a crash",
                "WalState",
                builder -> builder.method(named("withInvertedSalt")).intercept(FixedValue.self()));
    }

    private void assertCaught(String symptom, String type, UnaryOperator<DynamicType.Builder<?>> mutation)
            throws Exception {
        ClassFileLocator files = ClassFileLocator.ForClassLoader.of(getClass().getClassLoader());
        byte[] mutant = mutation.apply(new ByteBuddy().redefine(Class.forName(PACKAGE + type), files))
                .make()
                .getBytes();
        ClassLoader loader = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (!name.startsWith(PACKAGE) || findLoadedClass(name) != null) {
                    return super.loadClass(name, resolve);
                }
                try {
                    byte[] bytes = name.equals(PACKAGE + type)
                            ? mutant
                            : files.locate(name).resolve();
                    return defineClass(name, bytes, 0, bytes.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        };
        Method run = loader.loadClass(WalSimulation.class.getName())
                .getMethod("run", Path.class, int.class, long.class, int.class, boolean.class);

        assertThatThrownBy(() -> run.invoke(null, directory, 4_096, 1L, MUTANT_TRANSACTIONS, false))
                .cause()
                .isInstanceOfAny(
                        AssertionError.class, SQLException.class, IOException.class, CorruptDatabaseException.class)
                .hasMessageContaining(symptom);
    }
}
