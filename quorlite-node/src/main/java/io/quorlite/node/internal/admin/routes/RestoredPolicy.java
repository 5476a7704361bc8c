package io.quorlite.node.internal.admin.routes;

import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.auth.AccessState;
import io.quorlite.internal.system.RecordKind;
import io.quorlite.internal.system.RecordKind.Carry;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.cluster.settings.ClusterSettings;
import io.quorlite.node.internal.cluster.settings.Inventory;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import io.quorlite.system.SystemRecord;
import io.quorlite.system.SystemTxn;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives a running cluster the policy and settings that come with another cluster's data. Blocks. Thread-safe. */
public record RestoredPolicy(MemberStore store, ClusterSettings settings) {
    static final String PATH = RestoreRoute.PATH + "/policy";

    /**
     * @param records the values in Base64, by name
     * @param position null from a node of release 0.6 or older
     */
    record PolicyRecords(
            Map<String, String> records, @Nullable Position position) {}

    record Position(String clusterId, long revision, long index) {}

    /** @param access null if the node runs release 0.6 or older, which takes the users from every backup */
    public record Current(Inventory inventory, @Nullable AccessState access) {}

    /** Requests a running cluster's inventory and access. */
    public static Current request(AdminClient node, Duration timeout) {

        PolicyRecords response = node.get(PATH, PolicyRecords.class, timeout);
        List<SystemRecord> records = response.records().entrySet().stream()
                .map(one -> new SystemRecord(
                        one.getKey(), Bytes.wrap(Base64.getDecoder().decode(one.getValue())), 1))
                .toList();
        Position at = response.position;
        return new Current(
                Inventory.of(records),
                at == null
                        ? null
                        : new AccessState(Long.parseUnsignedLong(at.clusterId, 16), at.revision, at.index, records));
    }

    PolicyRecords current() throws InterruptedException {
        AccessState access = access();
        Stream<SystemRecord> users = access.records().stream()
                .filter(record -> RecordKind.of(record.name()) == RecordKind.AUTH
                        || RecordKind.of(record.name()) == RecordKind.ACCESS_HISTORY);
        return new PolicyRecords(
                Stream.concat(records().stream(), users)
                        .collect(Collectors.toMap(
                                SystemRecord::name,
                                one -> Base64.getEncoder()
                                        .encodeToString(one.value().unsafeArray()))),
                new Position(Long.toHexString(access.clusterId()), access.revision(), access.index()));
    }

    AccessState access() throws InterruptedException {
        DatastoreWaits.awaitResult(store.system().sync(), "reading the cluster's users and tokens");
        var status = store.status();
        return new AccessState(
                status.clusterId(),
                status.revision(),
                status.appliedIndex(),
                store.system().list(""));
    }

    private List<SystemRecord> records() throws InterruptedException {
        DatastoreWaits.awaitResult(store.system().sync(), "reading the cluster's policy");
        return RecordKind.select(store.system().list(""), Carry.POLICY, Carry.SETTINGS);
    }

    /**
     * Adds the items that the cluster lacks. These are ordinary writes after the restore, because the members of all
     * releases must load a backup identically.
     *
     * @param continues the history that the continuous backup is to replace; empty for none
     * @param tokens whether to add the backup's SQL tokens, of whose revocation the cluster cannot know
     */
    void adopt(Inventory backup, String continues, boolean tokens) throws InterruptedException {
        try {
            // the members may still be loading the backup
            var unused = DatastoreWaits.waitUntil(
                    () -> store.system()
                            .sync()
                            .handle((done, failure) -> failure == null)
                            .join(),
                    Duration.ofMinutes(10));
            List<SystemTxn.Change> changes = new ArrayList<>();
            Map<SettingKey, String> values = new EnumMap<>(SettingKey.class);
            for (Inventory.Item item : backup.missingIn(Inventory.of(records()), !continues.isEmpty(), tokens)) {
                if (item instanceof Inventory.Policy policy) {
                    changes.add(new SystemTxn.Change(policy.name(), policy.value()));
                } else if (item instanceof Inventory.Value value) {
                    values.put(value.key(), value.text());
                }
            }
            if (!continues.isEmpty()) {
                values.put(SettingKey.BACKUP_CONTINUOUS_CONTINUES, continues);
            }
            DatastoreWaits.commitAll(store.system(), changes, "adding the backup's policy");
            settings.adopt(values);
        } catch (IOException | AgentException e) {
            throw new AgentException(
                    ErrorKind.TIMEOUT,
                    "POLICY_NOT_RESTORED",
                    "The data was restored, but the backup's quotas, tokens and settings may be missing: "
                            + e.getMessage(),
                    "Run the same command again.");
        }
    }
}
