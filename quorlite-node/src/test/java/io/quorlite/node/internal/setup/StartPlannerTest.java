package io.quorlite.node.internal.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.Peers;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Plans for every entry point on real directories. The rules are stated in terms of files, independently of the
 * inspection.
 */
class StartPlannerTest {
    private static final List<String> DATA = List.of("raft/identity", "raft/snapshot", "db/quorlite.db");
    private static final List<String> WRITTEN_BY_A_RUN = List.of("reserve", "peers", "removed", "etcd-command");
    private static final List<String> NO_TRACE = List.of("config.yaml", "embedded", "member/snap/db");
    private static final List<String> ALL = Stream.of(
                    DATA,
                    WRITTEN_BY_A_RUN,
                    NO_TRACE,
                    List.of("identity", "pki/node.crt", "pki/join.key", "joining", "rejoin", "restoring", ".moving"))
            .flatMap(List::stream)
            .toList();
    private static final Set<StartIntent> REPLACING =
            Set.of(StartIntent.RESET, StartIntent.RESTORE, StartIntent.JOIN_RESET);

    @TempDir
    Path root;

    private void create(String name) throws IOException {
        Files.createDirectories(root.resolve(name).resolveSibling(""));
        Files.writeString(
                root.resolve(name),
                switch (name) {
                    case "peers" ->
                        Json.write(new Peers("1", List.of(new Peers.Peer("2", "n2", "127.0.0.1:1", "127.0.0.1:2"))));
                    case "VERSION" -> "quorlite 2\n";
                    case ".moving" -> "in\n.restoring\n.restoring\n";
                    default -> "";
                });
    }

    private StartPlan plan(StartIntent intent) throws IOException {
        return StartPlanner.plan(DirectorySurvey.of(new DataFolder(root)), intent, 0);
    }

    @Test
    @Full
    void everyCombinationOfFilesHasASafePlan() throws IOException {
        create("pki/ca.crt");
        Set<String> files = new HashSet<>();
        Set<StartPlan> seen = new HashSet<>();
        for (int step = 1; step < 1 << ALL.size(); step++) { // a Gray code changes one file at a time
            String changed = ALL.get(Integer.numberOfTrailingZeros(step));
            if (files.remove(changed)) {
                Files.delete(root.resolve(changed));
            } else {
                files.add(changed);
                create(changed);
            }
            DirectorySurvey survey = DirectorySurvey.of(new DataFolder(root));
            for (StartIntent intent : StartIntent.values()) {
                StartPlan plan = StartPlanner.plan(survey, intent, 0);
                seen.add(plan);
                if (!isSafe(files, intent, plan)) {
                    throw new AssertionError(intent + " plans " + plan + " for " + files);
                }
            }
        }
        assertThat(seen).contains(StartAction.values());
    }

    private static boolean isSafe(Set<String> files, StartIntent intent, StartPlan plan) {
        if (files.contains(".moving") || files.contains("restoring")) {
            return plan instanceof PendingStep;
        }
        if (!(plan instanceof StartAction action)) {
            return plan instanceof StartRefusal && intent != StartIntent.RESET;
        }
        String launcher = files.contains("etcd-command") ? "ETCD" : files.contains("embedded") ? "EMBEDDED" : "";
        if (!intent.name().startsWith(launcher) && !REPLACING.contains(intent)) {
            return false;
        }
        boolean data = !Collections.disjoint(files, DATA);
        boolean identified = files.contains("identity") || files.contains("raft/identity");
        boolean admitted = files.contains("joining") && files.contains("pki/node.crt");
        return switch (action) {
            case FOUND, JOIN_OR_FOUND, NOTHING -> NO_TRACE.containsAll(files);
            case OPEN, ADOPT ->
                !files.contains("rejoin")
                        && (data
                                ? identified
                                : Collections.disjoint(files, WRITTEN_BY_A_RUN) && (identified || admitted));
            case RESTORE -> !data && !files.contains("peers") && !files.contains("removed");
            case JOIN_OR_RESTORE -> !data;
            case JOIN -> !data || files.contains("joining") || files.contains("pki/join.key");
            case REJOIN ->
                files.contains("rejoin")
                        || (files.contains("peers") && !files.contains("removed") && !(data && identified));
            case REPLACE -> REPLACING.contains(intent);
            case LAUNCH -> intent == StartIntent.START;
        };
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # An unused directory, also after a failed first start
            lock node.log memory                                         | INIT             | FOUND
            lock                                                         | START            | NO_NODE
            config.yaml                                                  | RUN_SECURED      | FOUND
            config.yaml embedded                                         | EMBEDDED_REPLICA | JOIN_OR_FOUND
            etcd-flags fixtures/peer/key.pem member/snap/db              | ETCD_NEW         | JOIN_OR_FOUND
            # A crash during the first start, or during a rejoin of release 0.5
            identity founding                                            | RUN_ALONE        | OPEN
            config.yaml config.last-good joining pki/node.crt pki/ca.crt | RUN_SECURED      | OPEN
            config.yaml config.last-good rejoin                          | RUN_SECURED      | REJOIN
            # Unattended recoveries
            raft/identity db/quorlite.db reserve                         | RUN_ALONE        | OPEN
            VERSION                                                      | RUN_ALONE        | RESTORE
            identity backup-settings                                     | RUN_ALONE        | RESTORE
            etcd-command                                                 | ETCD_NEW         | JOIN_OR_RESTORE
            etcd-command removed                                         | ETCD_REPLICA     | JOIN_OR_RESTORE
            config.yaml embedded peers                                   | EMBEDDED_REPLICA | JOIN_OR_RESTORE
            config.yaml peers joining pki/node.crt pki/ca.crt            | RUN_SECURED      | REJOIN
            # Losses that need an operator
            config.yaml config.last-good                                 | RUN_SECURED      | DATA_LOST
            config.yaml peers cluster-over                               | RUN_SECURED      | DATA_LOST
            reserve                                                      | RUN_STATIC       | DATA_LOST
            db/quorlite.db                                               | RUN_ALONE        | IDENTITY_LOST
            reserve                                                      | RESTORE          | REPLACE
            config.yaml embedded identity db/quorlite.db                 | RUN_SECURED      | OF_APPLICATION
            """)
    void plans(String files, StartIntent intent, String expected) throws IOException {
        for (String name : files.split(" ", -1)) {
            create(name);
        }
        assertThat(plan(intent)).hasToString(expected);
    }

    @Test
    void restoreDiscardsAFoundersUnfinishedRestore() throws IOException {
        for (String name : List.of(".moving", "restoring", "identity", "db/quorlite.db")) {
            create(name);
        }
        assertThat(DirectoryStart.prepare(new DataFolder(root), StartIntent.RESTORE))
                .isEqualTo(StartAction.RESTORE);
        assertThat(root.toFile().list()).containsExactly("lock");
    }

    @Test
    void keepsTheDataThatRelease05RestoredBesideAFoundersMarker() throws IOException {
        for (String name : List.of("restoring", "identity", "db/quorlite.db")) {
            create(name);
        }
        Files.writeString(root.resolve("config.yaml"), "tls: {mode: auto}\n");
        assertThat(DirectoryStart.prepare(new DataFolder(root), StartIntent.RUN_SECURED))
                .isEqualTo(StartAction.OPEN);
        assertThat(root.resolve("db/quorlite.db")).exists();
    }

    @Test
    void keepsAStoreThatWasMountedOverAnUnfinishedRestore() throws IOException {
        for (String name : List.of("restoring", "raft/identity", "db/quorlite.db")) {
            create(name);
        }
        assertThat(DirectoryStart.prepare(new DataFolder(root), StartIntent.RUN_ALONE))
                .isEqualTo(StartAction.OPEN);
        assertThat(root.resolve("db/quorlite.db")).exists();
    }
}
