package io.quorlite.agent.data.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.kubernetes.KubernetesLayout;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeTallyTest {
    private final ChangeTally tally = new ChangeTally(new KubernetesLayout(List.of("/registry/tenant/")));

    @Test
    void groupsByResourceThenByFirstSegment() {
        for (String key : List.of("plain", "/app/a/b", "/app/c", "/registry/minions/n", "/registry/tenant/pods/a/b")) {
            tally.add(Bytes.utf8(key), ChangeSummary.Kind.CHANGED);
        }

        ChangeSummary summary = tally.summary(0);

        assertThat(summary.groups().stream().map(group -> summary.label(group) + " " + group.changed()))
                .containsExactly("nodes in /registry/ 1", "pods in /registry/tenant/ 1", "/app/* 2", "(other keys) 1");
    }

    @Test
    void limitsGroupsWithoutLosingCountsAndListsEventsLast() {
        for (int i = 0; i < 1_000; i++) {
            tally.add(Bytes.utf8("/registry/events/a/" + i), ChangeSummary.Kind.DELETED);
            tally.add(Bytes.utf8("/registry/r" + i + "/a"), ChangeSummary.Kind.CREATED);
            tally.add(Bytes.utf8("/p" + i + "/a"), ChangeSummary.Kind.CREATED);
        }
        tally.add(Bytes.utf8("/registry/secrets/a/\u001b[2J"), ChangeSummary.Kind.DELETED);

        ChangeSummary summary = tally.summary(0);

        assertThat(summary.groups()).hasSize(ChangeTally.RESOURCES_MAX + ChangeTally.OTHER_PREFIXES_MAX + 1);
        assertThat(summary.total()).isEqualTo(3_001);
        assertThat(summary.deletedKeys()).hasSize(20).first().isEqualTo("/registry/secrets/a/\\x1b[2J");
    }
}
