package io.quorlite.node.internal.cluster.token;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.datastore.internal.Role;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.replication.PeerAddress;
import io.quorlite.testing.fuzz.FuzzTarget;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The fuzz target for both forms of join tokens. An accepted token must also survive a round trip. */
class JoinTokenFuzzTest extends FuzzTarget {
    private enum Format {
        TEXT,
        /** The bytes of a compact token. The target corrects their length field and their checksum. */
        BYTES
    }

    @Override
    protected List<byte[]> startingInputs(Path scratch) {
        SpkiPin pin = new SpkiPin(Bytes.wrap(new byte[SpkiPin.LENGTH]));
        JoinToken token = new JoinToken(
                7,
                TokenId.parse("k3x9q2"),
                TokenSecret.of(new byte[TokenSecret.LENGTH]),
                List.of(pin),
                Role.STANDBY,
                Instant.parse("2026-11-21T12:00:00Z"),
                Stream.of("127.0.0.1", "::1", "localhost")
                        .map(host -> new PeerAddress(host, 2382))
                        .toList());
        List<byte[]> inputs = new ArrayList<>();
        inputs.add(input(Format.TEXT, token.text().getBytes(UTF_8)));
        inputs.add(input(Format.BYTES, Base64.getUrlDecoder().decode(TokenCodec.encode(token))));
        for (PeerAddress endpoint : token.endpoints()) {
            String plain = endpoint + "/" + token.id() + "." + token.secret().text() + "/" + pin;
            inputs.add(input(Format.TEXT, plain.getBytes(UTF_8)));
        }
        return inputs;
    }

    @Override
    protected boolean parse(byte[] input, Path scratch) {
        String text = format(input, Format.values()) == Format.TEXT
                ? new String(body(input), UTF_8)
                : withChecksum(body(input));
        JoinToken token;
        try {
            token = JoinToken.parse(text);
        } catch (MalformedTokenException e) {
            return rejected(e);
        }
        if (!JoinToken.parse(token.text()).equals(token)) {
            throw new AssertionError("the token changes in a round trip: " + text);
        }
        return true;
    }

    private static String withChecksum(byte[] bytes) {
        int end = bytes.length - Integer.BYTES;
        if (end > Short.BYTES) {
            ByteBuffer token = ByteBuffer.wrap(bytes).putShort(1, (short) bytes.length);
            CRC32C crc = new CRC32C();
            crc.update(bytes, 0, end);
            token.putInt(end, (int) crc.getValue());
        }
        return JoinToken.PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
