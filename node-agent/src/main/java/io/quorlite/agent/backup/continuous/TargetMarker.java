package io.quorlite.agent.backup.continuous;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import io.quorlite.agent.backup.format.Envelope;
import io.quorlite.agent.backup.targets.BackupTarget;
import io.quorlite.backup.DamagedBackupException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.Base64;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The object that reserves a target for one cluster's continuous backup. It is written once. A restore does not depend on it.
 *
 * @param cluster the cluster's ID, in hexadecimal
 * @param history the ID of the cluster's Raft log; see {@link UploadState#history}
 * @param id a random ID of this target, which tells it from another directory at the same path
 * @param check an empty envelope in Base64, which shows whether a passphrase is the right one
 */
record TargetMarker(int format, String cluster, String history, String id, boolean encrypted, String check) {
    static final String NAME = "continuous.json";

    /** The object with the name of the newest segment. It reveals the loss of the newest segments, and a cluster that went back in time. */
    static final String HEAD = "head";

    /** The object with the cluster's CA. */
    static final String CA = "cluster-ca";

    private static final int FORMAT = 1;
    private static final int BYTES_MAX = 4096;
    private static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().setPrettyPrinting().create();

    static TargetMarker create(String cluster, String history, Envelope envelope) throws IOException {
        ByteArrayOutputStream check = new ByteArrayOutputStream();
        envelope.wrap(check, NAME).close();
        return new TargetMarker(
                FORMAT,
                cluster,
                history,
                UUID.randomUUID().toString(),
                envelope.encrypts(),
                Base64.getEncoder().encodeToString(check.toByteArray()));
    }

    /** Reads a target's marker, or returns null if the target has none. */
    @SuppressWarnings("ConstantValue") // Gson leaves missing fields null
    static @Nullable TargetMarker read(BackupTarget target) throws IOException {
        String text = readText(target, NAME);
        if (text == null) {
            return null;
        }
        TargetMarker marker;
        try {
            marker = GSON.fromJson(text, TargetMarker.class);
        } catch (JsonParseException e) {
            marker = null;
        }
        if (marker != null && marker.format > FORMAT) {
            throw new DamagedBackupException(target.location(NAME) + " has format " + marker.format
                    + ", which needs a newer version of Quorlite");
        }
        if (marker == null
                || marker.cluster == null
                || marker.history == null
                || marker.id == null
                || marker.check == null) {
            throw new DamagedBackupException(target.location(NAME) + " is corrupt");
        }
        return marker;
    }

    /** Returns the newest segment according to the object {@link #HEAD}, or null if that object is missing or unreadable. */
    static @Nullable ChainLink readHead(BackupTarget target) throws IOException {
        String text = readText(target, HEAD);
        return text == null ? null : ChainLink.parse(text.strip());
    }

    private static @Nullable String readText(BackupTarget target, String name) throws IOException {
        try (InputStream in = target.open(name)) {
            // an editor may have added a byte order mark
            return new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8).replace("\uFEFF", "");
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    byte[] encode() {
        return (GSON.toJson(this) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Throws the exceptions of {@link Envelope#unwrap} unless {@code envelope} has the passphrase with which the backup was started. */
    void requireKey(Envelope envelope) throws IOException {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(check);
        } catch (IllegalArgumentException e) {
            throw new DamagedBackupException(NAME + " is corrupt");
        }
        try (InputStream in = envelope.unwrap(new ByteArrayInputStream(bytes), NAME)) {
            var unused = in.readAllBytes();
        }
    }
}
