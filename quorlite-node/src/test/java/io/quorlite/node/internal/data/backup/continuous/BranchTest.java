package io.quorlite.node.internal.data.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The object names here are a stored format, so they must not change. */
class BranchTest {
    @TempDir
    Path directory;

    private void store(String... names) throws IOException {
        for (String name : names) {
            Files.createDirectories(directory.resolve(name).getParent());
            Files.writeString(directory.resolve(name), "\n");
        }
    }

    private List<Integer> candidates() throws IOException {
        try (BackupTarget target = BackupTargets.open(directory)) {
            return Branch.candidates(Branch.allIn(target)).stream()
                    .map(Branch::number)
                    .toList();
        }
    }

    @Test
    void coverageIsInheritedAndEndsAtItsIndex() throws IOException {
        String base = "bases/000000000000000020-20270102T150000.000Z-r3";
        store(base, "timelines/2/" + base, "timelines/2/covers/1-20", "timelines/2/covers/0-0");
        assertThat(candidates()).containsExactly(2);

        store("timelines/3/" + base, "timelines/3/covers/2-0", "timelines/3/covers/0-0");
        assertThat(candidates()).containsExactly(2, 3);

        store("timelines/4/" + base, "timelines/4/covers/2-20", "timelines/4/covers/3-20", "timelines/4/covers/0-0");
        try (BackupTarget target = BackupTargets.open(directory)) {
            List<Branch> all = Branch.allIn(target);
            assertThat(all.get(3).rivalry(all)).isNull();
        }

        store("segments/000000000000000021-000000000000000022-20270102T150000.000Z-r3");
        assertThat(candidates()).containsExactly(1, 4);
    }

    @Test
    void malformedDecisionCoversNothing() {
        assertThat(Predecessors.parse("h.t1-20.t2-7").covers()).isEqualTo(Map.of(1, 20L, 2, 7L));
        for (String text : List.of("h.", "h.none", "h.t1", "h.t1-", "h.T1-20")) {
            assertThat(Predecessors.parse(text).covers()).as(text).isEmpty();
        }
    }
}
