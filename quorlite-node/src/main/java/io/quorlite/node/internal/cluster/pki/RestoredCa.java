package io.quorlite.node.internal.cluster.pki;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.quorlite.datastore.SystemRecords;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Passes an {@link ExportedCa} from the command {@code restore} to the restored node's first start, through the file
 * {@code pki/restored-ca.json}. The private keys in the file are encrypted with a new key-encryption key, as they are
 * in the cluster metadata.
 */
public final class RestoredCa {
    private static final String FILE = "restored-ca.json";

    /**
     * The content of the file.
     *
     * @param clusterId the ID of the restored cluster, so that a file left by a failed restore affects no other cluster
     * @param records the system records to commit, by name
     */
    private record Staged(String clusterId, Map<String, String> records) {}

    private RestoredCa() {}

    /**
     * Writes the file and the key-encryption key.
     *
     * @param clusterId the ID of the restored cluster, as 16 hexadecimal digits
     */
    public static void stage(ExportedCa ca, PkiDirectory directory, String clusterId, Instant now) throws IOException {
        KeyEncryptionKey kek = KeyEncryptionKey.generate();
        Map<String, String> records = new LinkedHashMap<>();
        ca.records(kek, now)
                .forEach((name, value) ->
                        records.put(name, new String(RecordJson.write(value).unsafeArray(), StandardCharsets.UTF_8)));
        directory.store(kek);
        DurableFile.replace(file(directory), new Gson().toJson(new Staged(clusterId, records)), DurableFile.OWNER_ONLY);
    }

    /**
     * Commits the staged records, if there are any, and deletes the file. Call before {@link NodeSecurity#initialise},
     * which then finds the CA instead of creating one. Safe to call again after a crash.
     */
    public static void commit(PkiDirectory directory, SystemRecords records, long clusterId) throws IOException {
        Path file = file(directory);
        if (!Files.exists(file)) {
            return;
        }
        Staged staged = read(file);
        if (LeafIdentity.hex(clusterId).equals(staged.clusterId()) && !directory.hasNode()) {
            List<SystemTxn.Change> changes = staged.records().entrySet().stream()
                    .map(entry -> new SystemTxn.Change(entry.getKey(), Bytes.utf8(entry.getValue())))
                    .toList();
            DatastoreWaits.commitAll(records, changes, "storing the CA from the backup");
        }
        DurableFile.delete(file);
    }

    private static Staged read(Path file) throws IOException {
        String corrupt = file + " is corrupt; restore the backup again";
        try {
            Staged staged = new Gson().fromJson(Files.readString(file), Staged.class);
            if (staged == null || staged.records() == null) {
                throw new IOException(corrupt);
            }
            return staged;
        } catch (JsonParseException e) {
            throw new IOException(corrupt, e);
        }
    }

    private static Path file(PkiDirectory directory) {
        return directory.path().resolve(FILE);
    }
}
