package io.quorlite.node.internal.support.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KubernetesObjectTest {
    /** A config map as kube-apiserver 1.36 stored it. */
    private static final byte[] CONFIG_MAP = HexFormat.of()
            .parseHex(
                    "6b3873000a0f0a0276311209436f6e6669674d617012a5010a99010a04636d313012001a0464656d6f22002a243435333834333366"
                            + "2d343663632d343930382d383034362d64333863613631656462346532003800420808bac987d80610008a01520a0e6b7562"
                            + "6563746c2d63726561746512065570646174651a027631220808bac987d806100032084669656c647356313a1e0a1c7b2266"
                            + "3a64617461223a7b222e223a7b7d2c22663a61223a7b7d7d7d420012070a0161120231301a002200");

    @Test
    void decodesTypeAndMetadataFromProtobuf() {
        assertThat(KubernetesObject.json(CONFIG_MAP))
                .isEqualTo(
                        "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"cm10\",\"namespace\":\"demo\","
                                + "\"uid\":\"4538433f-46cc-4908-8046-d38ca61edb4e\",\"generation\":0,"
                                + "\"creationTimestamp\":\"2026-11-21T18:36:42Z\",\"managedFields\":[{\"manager\":\"kubectl-create\","
                                + "\"operation\":\"Update\",\"time\":\"2026-11-21T18:36:42Z\"}]}}");
    }

    /** Truncates and corrupts the value at every position. The result must be JSON or null. */
    @Test
    void corruptProtobufYieldsJsonOrNull() {
        for (int length = 0; length < CONFIG_MAP.length; length++) {
            byte[] changed = CONFIG_MAP.clone();
            changed[length] ^= 0x55;
            for (byte[] damaged : List.of(changed, Arrays.copyOf(CONFIG_MAP, length))) {
                String json = KubernetesObject.json(damaged);
                assertThat(json == null || JsonParser.parseString(json).isJsonObject())
                        .as("at %s", length)
                        .isTrue();
            }
        }
    }

    @Test
    void returnsJsonUnchangedAndNullForEncryptedValue() {
        String widget = "{\"kind\":\"Widget\",\"spec\":{\"size\":3}}";

        assertThat(KubernetesObject.json(widget.getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(widget);
        assertThat(KubernetesObject.json("k8s:enc:aescbc:v1:key1:".getBytes(StandardCharsets.UTF_8)))
                .isNull();
    }

    /** Any of these values would make SQLite's JSON functions abort the statement. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{",
                "{half",
                "{\"a\":1} and more",
                "{\"a\":01}",
                "{\"a\":\"\n\"}",
                "{\"a\":[1,]}",
                "{{ .Values.x }}"
            })
    void returnsNullForMalformedJson(String text) {
        assertThat(KubernetesObject.json(text.getBytes(StandardCharsets.UTF_8))).isNull();
    }

    /** In the inputs, a backslash followed by 0 stands for a NUL byte. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {"apiVersion":"apps/v1","kind":"Deployment","metadata":{}}    | apps/v1 Deployment
            {"metadata":{"kind":"No"},"kind":"Foo","apiVersion":"x.io/v2"} | x.io/v2 Foo
            {"kind":7,"apiVersion":                                        | ""
            {}                                                             | ""
            {"apiVersion":"v1","kind":"Pod\\u001b[2J"}                     | ""
            {"apiVersion":"v1 of 2","kind":"Pod"}                          | ""
            k8s:enc:secretbox:v1:key1:xyz                                  | encrypted by secretbox
            k8s:enc:                                                       | encrypted by
            k8s\\0                                                         | ""
            hello                                                          | ""
            """)
    void detectsApiVersionAndKindFromValue(String value, String form) {
        byte[] bytes = value.replace("\\0", "\0").getBytes(StandardCharsets.UTF_8);

        assertThat(KubernetesObject.type(bytes, bytes.length)).isEqualTo(form);
    }

    /** Truncates the value at every length, in a buffer that continues after it. */
    @Test
    void typeOfTruncatedProtobufIsCompleteOrEmpty() {
        byte[] whole = "k8s\0\n\r\n\2v1\22\7ServiceHandWhatFollows".getBytes(StandardCharsets.ISO_8859_1);

        assertThat(KubernetesObject.type(whole, whole.length)).isEqualTo("v1 Service");
        for (int length = 0; length < whole.length; length++) {
            String cut = KubernetesObject.type(whole, length);
            assertThat(cut).isEqualTo(KubernetesObject.type(Arrays.copyOf(whole, length), length));
            assertThat(cut).isIn("", "v1 Service");
        }
    }
}
