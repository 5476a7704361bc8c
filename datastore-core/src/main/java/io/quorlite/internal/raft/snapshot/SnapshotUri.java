package io.quorlite.internal.raft.snapshot;

import io.quorlite.internal.raft.membership.MemberRegistry;
import io.quorlite.internal.raft.transport.MemberIds;
import io.quorlite.sofajraft.entity.RaftOutter.SnapshotMeta;
import java.util.HexFormat;

/**
 * The URI in a leader's InstallSnapshot request: the sender's ID, the snapshot's metadata ({@code record}), and an
 * encoded {@link MemberRegistry}.
 *
 * <pre>
 * quorlite:SOURCE:RECORD:MEMBERS    RECORD and MEMBERS in hexadecimal
 * </pre>
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called
public record SnapshotUri(long source, byte[] record, byte[] members) {
    private static final String SCHEME = "quorlite:";

    static SnapshotUri of(long source, SnapshotMeta record, byte[] members) {
        return new SnapshotUri(source, record.toByteArray(), members);
    }

    /**
     * Parses the URI of an InstallSnapshot request.
     *
     * @throws IllegalArgumentException if {@code uri} is malformed
     */
    static SnapshotUri parse(String uri) {
        String[] parts = uri.split(":", -1);
        if (!uri.startsWith(SCHEME) || parts.length < 4) {
            throw new IllegalArgumentException("malformed snapshot URI: '" + uri + "'");
        }
        return new SnapshotUri(
                MemberIds.parse(parts[1]),
                HexFormat.of().parseHex(parts[2]),
                HexFormat.of().parseHex(parts[3]));
    }

    @Override
    public String toString() {
        return SCHEME + MemberIds.text(source) + ":" + HexFormat.of().formatHex(record) + ":"
                + HexFormat.of().formatHex(members);
    }
}
