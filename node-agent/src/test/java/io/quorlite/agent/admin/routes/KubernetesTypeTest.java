package io.quorlite.agent.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubernetesTypeTest {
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

        assertThat(KubernetesType.of(bytes, bytes.length).text()).isEqualTo(form);
    }

    /** Truncates the value at every length, in a buffer that continues after it. */
    @org.junit.jupiter.api.Test
    void handlesTruncatedProtobuf() {
        byte[] whole = "k8s\0\n\r\n\2v1\22\7ServiceHandWhatFollows".getBytes(StandardCharsets.ISO_8859_1);

        assertThat(KubernetesType.of(whole, whole.length)).isEqualTo(new KubernetesType("v1", "Service"));
        for (int length = 0; length < whole.length; length++) {
            KubernetesType cut = KubernetesType.of(whole, length);
            assertThat(cut).isEqualTo(KubernetesType.of(Arrays.copyOf(whole, length), length));
            assertThat(cut.kind()).isIn("", "Service");
        }
    }
}
