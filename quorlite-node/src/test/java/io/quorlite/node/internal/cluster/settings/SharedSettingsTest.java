package io.quorlite.node.internal.cluster.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SharedSettingsTest {
    private static final SettingKey TARGET = SettingKey.BACKUP_CONTINUOUS_TARGET;
    private static final SettingKey RETENTION = SettingKey.BACKUP_CONTINUOUS_RETENTION;
    private static final SettingKey PASSPHRASE = SettingKey.BACKUP_PASSPHRASE_FILE;

    private final Map<String, SharedSettings> seen = new HashMap<>();
    private SharedSettings cluster = SharedSettings.NONE;

    private static Configuration config(Map<SettingKey, String> values) {
        return Configuration.load(values, Map.of(), Path.of("/dev/null"));
    }

    /** Reports a node's configuration, and returns the configuration that the node then uses. */
    private Configuration report(String node, Map<SettingKey, String> values, SettingKey... set) {
        SharedSettings own = SharedSettings.ownOf(config(values), Path.of("/data"));
        cluster = cluster.after(seen.put(node, own), own, Set.of(set), false);
        return cluster.applyTo(config(values));
    }

    @Test
    void joiningNodeGetsTheSettingsAndCannotShortenTheRetention() {
        report("n1", Map.of(TARGET, "changes", RETENTION, "30d", PASSPHRASE, "/etc/p"));

        Configuration joined = report("n2", Map.of());
        assertThat(List.of(joined.text(TARGET), joined.text(RETENTION), joined.text(PASSPHRASE)))
                .containsExactly("/data/changes", "30d", "/etc/p");
        assertThat(report("n3", Map.of(TARGET, "/mnt/changes", RETENTION, "1d")).text(RETENTION))
                .isEqualTo("30d");
        assertThat(cluster.text(RETENTION)).isEqualTo("30d");
    }

    @Test
    void upgradedNodesKeepTheirOwnPathsAndTheLongestRetentionWins() {
        report("n1", Map.of(TARGET, "/mnt/a", PASSPHRASE, "/etc/p"));

        Configuration second = report("n2", Map.of(TARGET, "/mnt/b", PASSPHRASE, "/etc/q", RETENTION, "90d"));
        assertThat(List.of(second.text(TARGET), second.text(PASSPHRASE))).containsExactly("/mnt/b", "/etc/q");
        assertThat(report("n1", Map.of(TARGET, "/mnt/a", PASSPHRASE, "/etc/p")).text(RETENTION))
                .isEqualTo("90d");
    }

    @Test
    void changeOnAnyNodeReachesNodesWithOlderValuesAndSurvivesTheirRestart() {
        Map<SettingKey, String> first = Map.of(TARGET, "s3://bucket/old", RETENTION, "30d");
        report("n1", first);
        report("n2", Map.of());

        report("n2", Map.of(TARGET, "s3://bucket/new"), RETENTION);
        Configuration restarted = report("n1", first);
        assertThat(List.of(restarted.text(TARGET), restarted.text(RETENTION))).containsExactly("s3://bucket/new", "7d");

        report("n1", Map.of(RETENTION, "30d"));
        assertThat(cluster.text(TARGET)).as("after a stale value was removed").isEqualTo("s3://bucket/new");
        assertThat(report("n3", Map.of(), TARGET).text(TARGET)).isEmpty();
        assertThat(report("n2", Map.of(TARGET, "s3://bucket/new")).text(TARGET)).isEmpty();
    }

    @Test
    void pathThatIsCorrectedOnAJoinedNodeStaysThereAndPasswordsAreNeverShared() {
        report(
                "n1",
                Map.of(
                        TARGET,
                        "s3://bucket/a",
                        PASSPHRASE,
                        "/etc/p",
                        SettingKey.BACKUP_S3_PROXY,
                        "http://user:secret@proxy:3128"));
        report("n2", Map.of());

        assertThat(report("n2", Map.of(PASSPHRASE, "/srv/p"), PASSPHRASE).text(PASSPHRASE))
                .isEqualTo("/srv/p");
        assertThat(cluster.text(PASSPHRASE)).isEqualTo("/etc/p");
        assertThat(cluster + " " + seen).doesNotContain("secret");
    }

    @Test
    void upgradeSpreadsNoSettingThatWasPerNode() {
        cluster = new SharedSettings(Map.of(TARGET.path(), "/t"), Set.of());
        seen.put("n1", cluster); // as release 0.4 reports
        report(
                "n1",
                Map.of(
                        TARGET,
                        "/t",
                        SettingKey.BACKUP_KEEP,
                        "2",
                        SettingKey.BACKUP_DIRECTORY,
                        "/mnt/n1",
                        SettingKey.COMPACTION_RETENTION,
                        "1h"));

        assertThat(cluster.values()).containsOnlyKeys(TARGET.path());
    }

    @Test
    void passphraseIsSharedWithoutAContinuousBackup() {
        report("n1", Map.of(PASSPHRASE, "/etc/p"), PASSPHRASE);

        assertThat(cluster.applyToScheduled(config(Map.of())).text(PASSPHRASE)).isEqualTo("/etc/p");
    }

    @Test
    void noNodeMixesTheModeAndTheRetentionOfTwoConfigurations() {
        SettingKey mode = SettingKey.COMPACTION_MODE;
        SettingKey retention = SettingKey.COMPACTION_RETENTION;
        List<Map<SettingKey, String>> choices = List.of(
                Map.of(),
                Map.of(retention, "8"),
                Map.of(mode, "revision"),
                Map.of(mode, "revision", retention, "9000"));
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed * 7919L);
            seen.clear();
            cluster = SharedSettings.NONE.after(
                    null, SharedSettings.ownOf(config(choices.get(seed % 4)), Path.of("/data")), Set.of(), true);
            for (int step = 0; step < 8; step++) {
                Configuration used = report("n" + random.nextInt(3), choices.get(random.nextInt(4)));
                assertThat(used.text(mode) + " " + used.text(retention))
                        .as("seed %d", seed)
                        .isIn("periodic 0", "periodic 8", "revision 0", "revision 9000");
            }
        }
    }
}
