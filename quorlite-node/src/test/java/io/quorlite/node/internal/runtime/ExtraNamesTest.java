package io.quorlite.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExtraNamesTest {
    @TempDir
    Path folder;

    private List<String> names(String text) {
        return ExtraNames.of(
                Configuration.load(Map.of(SettingKey.TLS_SAN, text), Map.of(), folder.resolve("config.yaml")));
    }

    @Test
    void makesNamesCanonicalAndDistinct() {
        assertThat(names(" Etcd.Example.org., etcd.example.org,[2001:DB8:0::1],192.0.2.10,"))
                .containsExactly("etcd.example.org", "2001:db8::1", "192.0.2.10");
    }

    @ParameterizedTest
    @CsvSource({
        "*.example.org, wildcard",
        "0.0.0.0, listen address",
        "::, listen address",
        "etcd:2379, without a scheme or port",
        "https://etcd, without a scheme or port",
        "192.0.2.300, neither",
        "10.0.0.0/8, neither",
        "a_b.example.org, neither",
        "., neither"
    })
    void rejectsWhatNoClientCanVerify(String name, String message) {
        assertThatThrownBy(() -> names("ok," + name))
                .isInstanceOf(AgentException.class)
                .hasMessageContainingAll("--tls-san", "'" + name + "'", message);
    }

    @Test
    void limitsTheNumberOfNames() {
        String thirty = IntStream.range(0, 30).mapToObj(i -> "h" + i).collect(Collectors.joining(","));
        assertThat(names(thirty)).hasSize(30);
        assertThatThrownBy(() -> names(thirty + ",more")).hasMessageContaining("31 names; the limit is 30");
    }
}
