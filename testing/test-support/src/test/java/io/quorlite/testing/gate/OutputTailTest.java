package io.quorlite.testing.gate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class OutputTailTest {
    @Test
    void keepsMostRecentBytesUntilDrained() throws IOException {
        OutputTail tail = new OutputTail(4);

        tail.write("abcdefghij".getBytes(UTF_8));
        assertThat(tail.drain()).isEqualTo("[6 earlier bytes omitted]\nghij");

        tail.write("kl".getBytes(UTF_8));
        assertThat(tail.drain()).isEqualTo("kl");
    }
}
