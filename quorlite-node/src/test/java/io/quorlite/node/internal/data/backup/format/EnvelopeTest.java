package io.quorlite.node.internal.data.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.Passphrase;
import io.quorlite.internal.backup.WrongPassphraseException;
import io.quorlite.testing.JdkSensitive;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@JdkSensitive
class EnvelopeTest {
    private static final String NAME = "segments/17";
    private static final byte[] TEXT = "a secret value, ".repeat(20).getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void returnsContentOfAnySize(boolean encrypted) throws IOException {
        Envelope envelope = envelope(encrypted);
        List<Integer> sizes = new ArrayList<>(List.of(0, 1, 131_072, 1_000_000));
        for (int size = 65_440; size < 65_540; size++) { // around the end of the first ciphertext segment
            sizes.add(size);
        }
        for (int size : sizes) {
            byte[] content = random(size);
            assertThat(Arrays.equals(unwrap(envelope, wrap(envelope, content)), content))
                    .as("%d bytes", size)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void compresses(boolean encrypted) throws IOException {
        assertThat(wrap(envelope(encrypted), new byte[1_000_000]).length).isLessThan(1_000);
    }

    @Test
    void encryptsEachStreamDifferently() throws IOException {
        Envelope envelope = envelope(true);
        assertThat(wrap(envelope, TEXT)).isNotEqualTo(wrap(envelope, TEXT));
        assertThat(new String(wrap(envelope, TEXT), StandardCharsets.ISO_8859_1))
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rejectsEveryTruncationExtensionAndFlippedBit(boolean encrypted) throws IOException {
        Envelope envelope = envelope(encrypted);
        byte[] stored = wrap(envelope, TEXT);
        for (int at = 0; at < stored.length; at++) {
            assertCorrupt(envelope, Arrays.copyOf(stored, at));
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] altered = stored.clone();
                altered[at] ^= (byte) (1 << bit);
                assertCorrupt(envelope, altered);
            }
        }
        assertCorrupt(envelope, Arrays.copyOf(stored, stored.length + 1));
        byte[] twice = Arrays.copyOf(stored, 2 * stored.length);
        System.arraycopy(stored, 0, twice, stored.length, stored.length);
        assertCorrupt(envelope, twice);
    }

    @Test
    void rejectsTruncationAtSegmentBoundary() throws IOException {
        Envelope envelope = envelope(true);
        byte[] stored = wrap(envelope, random(200_000));
        int header = EnvelopeHeader.UNENCRYPTED.bytes().length;
        for (int length = header + 65_535; length <= header + 65_537; length++) {
            assertCorrupt(envelope, Arrays.copyOf(stored, length));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rejectsAnotherContext(boolean encrypted) throws IOException {
        Envelope envelope = envelope(encrypted);
        try (InputStream in = envelope.unwrap(new ByteArrayInputStream(wrap(envelope, TEXT)), "segments/18")) {
            assertThatThrownBy(in::readAllBytes).isInstanceOf(DamagedBackupException.class);
            assertThatThrownBy(in::read).isInstanceOf(DamagedBackupException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void passesOnErrorsOfTheSource(boolean encrypted) throws IOException {
        Envelope envelope = envelope(encrypted);
        byte[] stored = wrap(envelope, random(200_000));
        IOException reset = new IOException("connection reset");
        for (int length : new int[] {0, 20, 49, 60, 100_000, stored.length}) {
            InputStream failing =
                    new SequenceInputStream(new ByteArrayInputStream(stored, 0, length), new BlockInputStream() {
                        @Override
                        int readBlock(byte[] bytes, int offset, int count) throws IOException {
                            throw reset;
                        }
                    });
            assertThatThrownBy(() -> {
                        try (InputStream in = envelope.unwrap(failing, NAME)) {
                            in.readAllBytes();
                        }
                    })
                    .isSameAs(reset);
        }
    }

    @Test
    void distinguishesWrongMissingAndUnexpectedPassphrase() throws IOException {
        byte[] encrypted = wrap(envelope(true), TEXT);
        assertThatThrownBy(() -> unwrap(new Envelope(cipher("another passphrase")), encrypted))
                .isInstanceOf(WrongPassphraseException.class);
        assertThatThrownBy(() -> unwrap(envelope(false), encrypted)).isInstanceOf(PassphraseRequiredException.class);
        assertThatThrownBy(() -> unwrap(envelope(true), wrap(envelope(false), TEXT)))
                .isInstanceOf(NotEncryptedException.class);
    }

    @Test
    void derivesEachKeyOnceAndEvictsTheLeastRecentlyUsed() throws IOException {
        EnvelopeCipher writer = cipher("the right passphrase");
        EnvelopeCipher reader = cipher("the right passphrase");
        for (int i = 0; i < 3; i++) {
            unwrap(new Envelope(reader), wrap(new Envelope(writer), TEXT));
        }
        assertThat(writer.derivations()).isEqualTo(1);
        assertThat(reader.derivations()).isEqualTo(1);

        for (int i = 0; i < EnvelopeCipher.CACHED_KEYS_MAX; i++) {
            unwrap(new Envelope(reader), wrap(envelope(true), TEXT));
        }
        unwrap(new Envelope(reader), wrap(new Envelope(writer), TEXT));
        assertThat(reader.derivations()).isEqualTo(EnvelopeCipher.CACHED_KEYS_MAX + 2);
    }

    @Test
    void writesWithTheFirstKeyThatItHasRead() throws IOException {
        EnvelopeCipher first = cipher("the right passphrase");
        EnvelopeCipher second = cipher("the right passphrase");
        byte[] foreign = wrap(new Envelope(cipher("another passphrase")), TEXT);
        assertThatThrownBy(() -> unwrap(new Envelope(second), foreign)).isInstanceOf(WrongPassphraseException.class);
        unwrap(new Envelope(second), wrap(new Envelope(first), TEXT));

        assertThat(unwrap(new Envelope(first), wrap(new Envelope(second), TEXT)))
                .isEqualTo(TEXT);
        assertThat(first.derivations()).isEqualTo(1);
        assertThat(second.derivations()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closesTheUnderlyingStreamOnce(boolean encrypted) throws IOException {
        List<String> closed = new ArrayList<>();
        ByteArrayOutputStream stored = new ByteArrayOutputStream() {
            @Override
            public void close() {
                closed.add("out");
            }
        };
        Envelope envelope = envelope(encrypted);
        OutputStream out = envelope.wrap(stored, NAME);
        out.close();
        out.close();
        envelope.unwrap(
                        new ByteArrayInputStream(stored.toByteArray()) {
                            @Override
                            public void close() {
                                closed.add("in");
                            }
                        },
                        NAME)
                .close();
        assertThat(closed).containsExactly("out", "in");
    }

    private Envelope envelope(boolean encrypted) throws IOException {
        return encrypted ? new Envelope(cipher("the right passphrase")) : Envelope.of(null);
    }

    private EnvelopeCipher cipher(String passphrase) throws IOException {
        return new EnvelopeCipher(Passphrase.in(Files.writeString(directory.resolve("pass"), passphrase)), 1);
    }

    private static void assertCorrupt(Envelope envelope, byte[] stored) {
        assertThatThrownBy(() -> unwrap(envelope, stored)).isInstanceOf(DamagedBackupException.class);
    }

    private static byte[] wrap(Envelope envelope, byte[] content) throws IOException {
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        try (OutputStream out = envelope.wrap(stored, NAME)) {
            out.write(content);
        }
        return stored.toByteArray();
    }

    private static byte[] unwrap(Envelope envelope, byte[] stored) throws IOException {
        try (InputStream in = envelope.unwrap(new ByteArrayInputStream(stored), NAME)) {
            return in.readAllBytes();
        }
    }

    private static byte[] random(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
