package io.quorlite.node.internal.cluster.settings;

import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.records.RecordJson;
import io.quorlite.system.SystemRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's settings with all members' reports. A node keeps a copy in its data directory, because commands need
 * the settings while the node is down, and a killed node's database may lack the newest records.
 *
 * @param nodes null in the file of release 0.4
 */
record KnownSettings(
        Map<String, String> values,
        Set<String> decided,
        @Nullable List<SharedSettings> nodes) {
    static final KnownSettings NONE = of(List.of());

    static KnownSettings of(List<SystemRecord> records) {
        SharedSettings cluster = SharedSettings.of(records.stream()
                .filter(one -> one.name().equals(SharedSettings.RECORD))
                .findFirst());
        return new KnownSettings(
                cluster.values(),
                cluster.decided(),
                records.stream()
                        .filter(one -> one.name().startsWith(SharedSettings.SEEN_RECORDS))
                        .map(one -> SharedSettings.of(Optional.of(one)))
                        .toList());
    }

    /** Reads a node's copy. A missing or unreadable copy counts as no settings. */
    @SuppressWarnings("ConstantValue") // Gson leaves missing fields null
    static KnownSettings read(DataFolder folder) {
        try {
            Bytes content = Bytes.wrap(Files.readAllBytes(folder.backupSettings()));
            return RecordJson.readIfPossible(
                            Optional.of(new SystemRecord(SharedSettings.RECORD, content, 1)), KnownSettings.class)
                    .filter(read -> read.values != null && read.decided != null)
                    .orElse(NONE);
        } catch (IOException e) {
            return NONE;
        }
    }

    void write(DataFolder folder) throws IOException {
        DurableFile.replace(folder.backupSettings(), RecordJson.write(this).unsafeArray());
    }

    SharedSettings cluster() {
        return new SharedSettings(values, decided);
    }

    /** Returns the reports that name their node, sorted by that name. The reports of release 0.4 have no name. */
    @SuppressWarnings("ConstantValue") // Gson leaves missing fields null
    List<SharedSettings> reports() {
        return Stream.ofNullable(nodes)
                .flatMap(List::stream)
                .filter(report -> report != null && report.values() != null && report.has(SettingKey.NAME))
                .sorted(Comparator.comparing(report -> report.text(SettingKey.NAME)))
                .toList();
    }
}
