package io.quorlite.node.internal.data.backup.format;

import io.quorlite.internal.backup.PackedHeader;
import io.quorlite.internal.backup.Passphrase;
import org.jspecify.annotations.Nullable;

/**
 * The format in which a backup is stored.
 *
 * @param compress whether to compress an unencrypted backup; an encrypted backup is always compressed
 * @param passphrase null for no encryption
 * @param clusterCa the exported CA to store with the backup, or null; needs a passphrase
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record Packing(boolean compress, @Nullable Passphrase passphrase, byte @Nullable [] clusterCa) {
    // Not a compact constructor, whose array parameter would lose its @Nullable in the class file.
    public Packing(boolean compress, @Nullable Passphrase passphrase, byte @Nullable [] clusterCa) {
        if (clusterCa != null && passphrase == null) {
            throw new IllegalArgumentException("only an encrypted backup can include the cluster's CA");
        }
        if (clusterCa != null && (clusterCa.length == 0 || clusterCa.length > PackedHeader.CA_BYTES_MAX)) {
            throw new IllegalArgumentException("the cluster's CA has " + clusterCa.length
                    + " bytes, but a backup can include 1 to " + PackedHeader.CA_BYTES_MAX);
        }
        this.compress = compress;
        this.passphrase = passphrase;
        this.clusterCa = clusterCa;
    }

    /** Returns whether the backup is neither compressed nor encrypted. */
    public boolean isPlain() {
        return !compress && passphrase == null;
    }

    /** Returns the end of a generated file name, including {@code .db}. Readers recognize a format by content. */
    public String suffix() {
        return passphrase != null ? ".db.enc" : compress ? ".db.zst" : ".db";
    }
}
