package io.quorlite.agent.observe.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.agent.observe.monitoring.ScrapeConfiguration.Target;
import io.quorlite.agent.observe.monitoring.ScrapeConfiguration.Tls;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class ScrapeConfigurationTest {
    private static Object parsed(ScrapeConfiguration configuration) {
        Map<?, ?> whole =
                (Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromString(configuration.text("rules.yml"));
        assertThat(whole.get("rule_files")).isEqualTo(List.of("rules.yml"));
        return ((List<?>) Objects.requireNonNull(whole.get("scrape_configs"))).get(0);
    }

    @Test
    void scrapesAllNodesInOneJobWithEtcdPrefix() {
        Tls tls = new Tls(Path.of("/pki/ca.crt"), Path.of("/pki/admin.crt"), Path.of("/pki/admin.key"), false);
        ScrapeConfiguration configuration = new ScrapeConfiguration(
                "c1", List.of(new Target("h1:2382", "n1"), new Target("[::1]:2382", "n2")), tls);

        assertThat(parsed(configuration))
                .isEqualTo(Map.of(
                        "job_name",
                        "etcd-c1",
                        "scheme",
                        "https",
                        "tls_config",
                        Map.of("ca_file", "/pki/ca.crt", "cert_file", "/pki/admin.crt", "key_file", "/pki/admin.key"),
                        "static_configs",
                        List.of(
                                Map.of(
                                        "targets",
                                        List.of("h1:2382"),
                                        "labels",
                                        Map.of("cluster", "c1", "instance", "n1")),
                                Map.of(
                                        "targets",
                                        List.of("[::1]:2382"),
                                        "labels",
                                        Map.of("cluster", "c1", "instance", "n2")))));
    }

    @Test
    void quotesSpecialCharactersInNames() {
        String name = "n\"1': {a: b} # ${HOME}\n- job_name: x\u2028\u0007 é\\";
        ScrapeConfiguration configuration = new ScrapeConfiguration(name, List.of(new Target("h:1", name)), null);

        assertThat(parsed(configuration))
                .isEqualTo(Map.of(
                        "job_name",
                        "etcd-" + name,
                        "static_configs",
                        List.of(Map.of(
                                "targets", List.of("h:1"), "labels", Map.of("cluster", name, "instance", name)))));
    }
}
