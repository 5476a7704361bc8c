package io.quorlite.agent.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.agent.cluster.upgrade.UpgradeState.Step;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.progress.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a version change on a mock host, with a failure or a killed command at each step. */
class VersionSwitchTest {
    private static final NodeBinary OLD = program("0.1.0");
    private static final NodeBinary NEW = program("0.2.0");
    private static final ProgressListener SILENT = new ProgressListener() {
        @Override
        public void done(String phase, String label, String text) {}

        @Override
        public void inProgress(String phase, String text, long done, long total) {}
    };

    @TempDir
    Path temp;

    private static NodeBinary program(String version) {
        return new NodeBinary(
                version, List.of("/opt/" + version + "/bin/node-agent"), List.of("run"), Map.of(), "/", null);
    }

    /** Simulates killing the upgrade command. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private static final class Host implements NodeHost {
        @Nullable NodeBinary running = OLD;

        final Set<String> broken = new TreeSet<>();
        final Set<String> missing = new TreeSet<>();
        String data = "now";

        @Nullable String kept;

        boolean logReaches = true;
        boolean newDamages; // whether the new version corrupts the data for the old version
        int effects;
        int killedAt = -1;

        /** Performs an effect, simulating a kill just before or just after it if that is the chosen point. */
        private void effect(Runnable what) {
            if (effects++ == killedAt) {
                throw new Killed();
            }
            what.run();
            if (effects++ == killedAt) {
                throw new Killed();
            }
        }

        @Override
        public Optional<NodeBinary> running() {
            return Optional.ofNullable(running);
        }

        @Override
        public void stop() {
            effect(() -> running = null);
        }

        @Override
        public void saveDatabaseCopy() {
            assertThat(running).isNull();
            effect(() -> kept = data);
        }

        @Override
        public boolean restoreDatabaseCopy() {
            assertThat(running).isNull();
            effect(() -> data = logReaches ? String.valueOf(kept) : data);
            return logReaches;
        }

        @Override
        public void deleteDatabaseCopy() {
            effect(() -> kept = null);
        }

        @Override
        public void start(NodeBinary program) throws IOException {
            if (missing.contains(program.version())) {
                throw new IOException("cannot run " + program.command().get(0));
            }
            effect(() -> {
                running = null;
                if (newDamages && program.equals(NEW)) {
                    data = "damaged";
                }
                if (broken.contains(program.version()) || broken.contains(program.version() + " on " + data)) {
                    throw new AgentException(ErrorKind.CORRUPTION, "START_FAILED", "It cannot read its data.", "");
                }
                running = program;
            });
        }
    }

    private final Host host = new Host();

    private UpgradeStateFile file(String name) {
        return new UpgradeStateFile(new DataFolder(temp.resolve(name)));
    }

    private void run(UpgradeStateFile file, UpgradeState change) throws Exception {
        new VersionSwitch(host, file, SILENT).run(change);
    }

    private AgentException refused(UpgradeStateFile file, UpgradeState change) {
        return catchThrowableOfType(AgentException.class, () -> run(file, change));
    }

    @Test
    void resumesUpgradeAfterKillAtAnyStep() throws Exception {
        assertThat(killAtEveryStep(host -> {})).isGreaterThan(6).isLessThan(100);
    }

    @Test
    void revertsFailedUpgradeAfterKillAtAnyStep() throws Exception {
        assertThat(killAtEveryStep(host -> host.broken.add(NEW.version())))
                .isGreaterThan(8)
                .isLessThan(100);
    }

    private interface Fault {
        void make(Host host);
    }

    /**
     * Kills the command at each possible point, resumes it and checks the result. Returns the number of points tested.
     */
    private int killAtEveryStep(Fault trouble) throws Exception {
        for (int place = 0; ; place++) {
            Host host = new Host();
            trouble.make(host);
            boolean works = host.broken.isEmpty();
            host.killedAt = place;
            UpgradeStateFile file = file("at-" + place);
            Throwable end = catchThrowable(() -> new VersionSwitch(host, file, SILENT).run(UpgradeState.to(OLD, NEW)));
            boolean died = end instanceof Killed;
            if (died) {
                UpgradeState left = file.read().orElseThrow();
                assertThat(left.isInProgress()).isTrue();
                end = catchThrowable(() -> new VersionSwitch(host, file, SILENT).run(left));
            }
            assertThat(host.running).as("killed at " + place).isEqualTo(works ? NEW : OLD);
            assertThat(host.data).isEqualTo("now");
            assertThat(host.kept).as("of no use any more").isNull();
            assertThat(file.read().orElseThrow().step()).isEqualTo(works ? Step.DONE : Step.TAKEN_BACK);
            if (works) {
                assertThat(end).isNull();
            } else {
                assertThat(end)
                        .isInstanceOfSatisfying(AgentException.class, refusal -> {
                            assertThat(refusal.kind()).isEqualTo(ErrorKind.CORRUPTION);
                            assertThat(refusal.code()).isEqualTo("TAKEN_BACK");
                        })
                        .hasMessageContaining("is serving again with version 0.1.0")
                        .hasMessageContaining("It cannot read its data.");
            }
            if (!died) {
                return place;
            }
        }
    }

    @Test
    void restoresDatabaseCopyIfOldVersionCannotStart() {
        host.broken.addAll(List.of("0.2.0", "0.1.0 on damaged"));
        host.newDamages = true;

        AgentException refusal = refused(file("n1"), UpgradeState.to(OLD, NEW));

        assertThat(refusal.code()).isEqualTo("TAKEN_BACK");
        assertThat(host.running).isEqualTo(OLD);
        assertThat(host.data).isEqualTo("now");
    }

    @Test
    void reportsNodeDownIfNeitherVersionStarts() throws Exception {
        host.broken.addAll(List.of("0.1.0", "0.2.0"));
        host.logReaches = false;
        UpgradeStateFile file = file("n1");

        AgentException refusal = refused(file, UpgradeState.to(OLD, NEW));

        assertThat(refusal.code()).isEqualTo("NODE_DOWN");
        assertThat(refusal.hint()).contains("node-agent join --reset");
        assertThat(host.data).isEqualTo("now");

        host.broken.clear(); // the operator fixes the problem and runs the command again
        assertThat(refused(file, file.read().orElseThrow()).code()).isEqualTo("TAKEN_BACK");
        assertThat(host.running).isEqualTo(OLD);
    }

    @Test
    void treatsMissingExecutableAsFailedStart() {
        host.missing.add("0.2.0");
        AgentException back = refused(file("n1"), UpgradeState.to(OLD, NEW));
        assertThat(back.code()).isEqualTo("TAKEN_BACK");
        assertThat(back).hasMessageContaining("cannot run /opt/0.2.0/bin/node-agent");
        assertThat(host.running).isEqualTo(OLD);

        host.missing.add("0.1.0");
        assertThat(refused(file("n2"), UpgradeState.to(OLD, NEW)).code()).isEqualTo("NODE_DOWN");
    }

    @Test
    void copiesDatabaseAgainIfNodeServedAfterInterruption() throws Exception {
        host.killedAt = 4; // after the stop and the database copy
        UpgradeStateFile file = file("n1");
        assertThat(catchThrowable(() -> run(file, UpgradeState.to(OLD, NEW)))).isInstanceOf(Killed.class);
        UpgradeState left = file.read().orElseThrow();
        assertThat(left.wanted()).isEqualTo(NEW);

        host.running = OLD;
        host.data = "later";
        host.broken.addAll(List.of("0.2.0", "0.1.0 on damaged"));
        host.newDamages = true;

        assertThat(refused(file, left.restarted()).code()).isEqualTo("TAKEN_BACK");
        assertThat(host.data).isEqualTo("later");
    }

    @Test
    void rollbackKeepsCurrentData() throws Exception {
        UpgradeStateFile file = file("n1");
        run(file, UpgradeState.to(OLD, NEW));
        host.data = "later";

        run(file, file.read().orElseThrow().rollback());

        assertThat(host.running).isEqualTo(OLD);
        assertThat(host.data).isEqualTo("later");
        assertThat(host.kept).isNull();
        assertThat(file.read().orElseThrow().goesBack()).isTrue();
    }
}
