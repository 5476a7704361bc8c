package io.quorlite.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.backup.Backup;
import io.quorlite.system.SystemRecord;
import io.quorlite.testing.Seeds;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class BackupLineageTest {
    private final List<Backup> backups = new ArrayList<>();

    /** A state of the cluster, with the model's knowledge of the backups that it descends from. */
    private record State(BackupLineage lineage, Set<Backup> ancestors) {
        static final State FIRST = new State(BackupLineage.of(Optional.empty()), Set.of());
    }

    private BackupLineage backUp(BackupLineage cluster) {
        String id = "id" + backups.size();
        backups.add(backup(cluster.ofBackup(id)));
        return BackupLineage.of(Optional.of(new SystemRecord(BackupLineage.RECORD, cluster.recordAfter(id), 1)));
    }

    /** All backups have the same revision and time, which prove nothing. */
    private static Backup backup(String lineage) {
        return new Backup(1, "c", "n1", 5, -1, 0, "1", Instant.EPOCH, List.of(), List.of(), lineage);
    }

    @Test
    void agreesWithTheTrueTreeOfCopiesAndRollbacks() {
        for (long seed : Seeds.take(100)) {
            Random random = new Random(seed);
            backups.clear();
            List<State> states = new ArrayList<>(List.of(State.FIRST));
            for (int i = 0; i < 30; i++) {
                State from = states.get(random.nextInt(4) == 0 ? random.nextInt(states.size()) : states.size() - 1);
                BackupLineage lineage = backUp(from.lineage);
                Set<Backup> ancestors = new HashSet<>(from.ancestors);
                ancestors.add(backups.get(i));
                states.add(new State(lineage, ancestors));
            }
            List<Backup> stored =
                    backups.stream().filter(any -> random.nextBoolean()).toList();

            for (State state : states) {
                Predicate<Backup> isAncestor = BackupLineage.ancestorsOf(List.of(state.lineage), stored);
                for (Backup backup : stored) {
                    boolean truth = state.ancestors.contains(backup);
                    assertThat(isAncestor.test(backup)).as("seed %d", seed).isEqualTo(truth);
                    assertThat(state.lineage.hasDivergedFrom(backup))
                            .as("seed %d", seed)
                            .isEqualTo(!truth);
                }
            }
        }
    }

    @Test
    void backupOlderThanAllKnownIdsIsProvenOnlyByTheBackupsInBetween() {
        BackupLineage cluster = State.FIRST.lineage;
        for (int i = 0; i <= BackupLineage.CLUSTER_IDS_MAX; i++) {
            cluster = backUp(cluster);
        }
        Backup oldest = backups.get(0);

        assertThat(BackupLineage.ancestorsOf(List.of(cluster), List.of(oldest))).rejects(oldest);
        assertThat(BackupLineage.ancestorsOf(List.of(cluster), List.of(oldest, backups.get(200))))
                .accepts(oldest);
        assertThat(cluster.hasDivergedFrom(oldest)).isFalse();
        assertThat(cluster.hasDivergedFrom(backup(cluster.ofBackup("fork")))).isTrue();
    }

    @Test
    void backupWithoutALineageIsNeitherAnAncestorNorDiverged() {
        Backup unrecorded = backup("");
        BackupLineage cluster = backUp(State.FIRST.lineage);

        assertThat(BackupLineage.ancestorsOf(List.of(cluster, BackupLineage.of(unrecorded)), List.of(unrecorded)))
                .rejects(unrecorded);
        assertThat(cluster.hasDivergedFrom(unrecorded)).isFalse();
    }
}
