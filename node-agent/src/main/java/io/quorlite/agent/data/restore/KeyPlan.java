package io.quorlite.agent.data.restore;

import io.quorlite.agent.data.keys.FileKeys;
import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.agent.data.keys.ScratchSpace;
import io.quorlite.internal.lease.Lease;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.node.internal.support.kubernetes.ApiServerPrefixes;
import io.quorlite.node.internal.support.kubernetes.KubernetesKey;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The writes that bring a selection of keys back to an earlier state. Not thread-safe. */
public final class KeyPlan implements AutoCloseable {
    private final KeyDiff diff;
    private final RestoreTarget target;
    private final List<Bytes> scannedPrefixes = new ArrayList<>();
    private final List<String> etcdPrefixes = new ArrayList<>();
    private final SortedSet<String> terminatingInBackup = new TreeSet<>();
    private final SortedSet<String> terminatingNow = new TreeSet<>();
    private @Nullable ChangeSummary summary;

    /** Creates an empty plan. Call one of the {@code compare} methods next. */
    public KeyPlan(RestoreTarget target, ScratchSpace scratch) throws SQLException {
        this.diff = new KeyDiff(scratch);
        this.target = target;
    }

    /**
     * Compares the selected keys of a backup with those of the cluster.
     *
     * @param given the selection; if it names no API server, the backup must contain at most one
     * @param deletes whether to delete the selected keys that the backup does not have
     * @param step called for each version of a key that is read
     * @throws AgentException if a prefix or namespace matches nothing in the backup
     */
    public void compare(FileKeys backup, KeySelection given, boolean deletes, Runnable step)
            throws IOException, SQLException {
        KeySelection selection = given.namespaces().isEmpty()
                        || !given.etcdPrefixes().isEmpty()
                ? given
                : new KeySelection(
                        given.prefixes(), given.namespaces(), List.of(onlyApiServer(backup, step)), given.keys());
        scannedPrefixes.addAll(selection.scannedPrefixes());
        etcdPrefixes.addAll(selection.etcdPrefixes());
        if (!selection.isEmpty()) {
            backup.latest(kv -> {
                step.run();
                if (selection.contains(kv.key())) {
                    diff.add(diff.wanted(), kv);
                    noteTerminating(selection, kv, terminatingInBackup);
                }
            });
            requireMatches(selection);
            for (Lease lease : backup.leases()) {
                diff.wanted().addLease(lease.id(), lease.ttlSeconds());
            }
        }
        compareCurrent(deletes, kv -> {
            step.run();
            if (!selection.contains(kv.key())) {
                return false;
            }
            noteTerminating(selection, kv, terminatingNow);
            return true;
        });
    }

    /** Compares the keys in the undo file of a partial restore with the cluster's values. Ignores all other keys. */
    public void compare(UndoFile undo, Runnable step) throws IOException, SQLException {
        scannedPrefixes.addAll(undo.scannedPrefixes());
        etcdPrefixes.addAll(undo.etcdPrefixes());
        undo.copyKeysTo(diff);
        // delete each key that the undo file lists without a value: it did not exist before the partial restore
        compareCurrent(true, kv -> {
            step.run();
            return undo.contains(kv.key());
        });
    }

    private void compareCurrent(boolean deletes, Predicate<KeyValue> selected) throws IOException, SQLException {
        for (Bytes prefix : scannedPrefixes) {
            diff.compare(prefix, target.read(prefix).filter(selected), deletes);
        }
        summary = diff.summary(etcdPrefixes);
    }

    private static String onlyApiServer(FileKeys backup, Runnable step) throws IOException {
        ApiServerPrefixes prefixes = new ApiServerPrefixes();
        backup.latest(kv -> {
            step.run();
            prefixes.add(kv.key());
        });
        List<String> found = prefixes.found();
        if (found.size() > 1) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    "SEVERAL_API_SERVERS",
                    "The backup contains the objects of " + found.size() + " Kubernetes clusters, under "
                            + ChangeTally.shortened(String.join(", ", found)) + ". Nothing was changed.",
                    "Select one with --etcd-prefix.");
        }
        return found.isEmpty() ? KubernetesKey.DEFAULT_PREFIX : found.get(0);
    }

    private void noteTerminating(KeySelection selection, KeyValue kv, Set<String> terminating) {
        String namespace = selection.namespaceOf(kv.key());
        if (namespace == null) {
            return;
        }
        String key = KeyText.of(kv.key());
        if (etcdPrefixes.stream().anyMatch(prefix -> key.equals(prefix + "namespaces/" + namespace))) {
            if (ObjectMetadata.of(kv.value()).terminating()) {
                terminating.add(namespace);
            } else {
                terminating.remove(namespace); // this newer version of the Namespace is not being deleted
            }
        }
    }

    /** Rejects a selection that is probably mistyped. Restoring it would only delete keys. */
    private void requireMatches(KeySelection selection) {
        boolean anyKey = selection.keys().isEmpty();
        for (Bytes key : selection.keys()) {
            anyKey = anyKey || anyWanted(key, key::equals);
        }
        if (!anyKey) {
            throw noMatch("none of the keys that --only-key names", "");
        }
        for (Bytes prefix : selection.prefixes()) {
            if (!anyWanted(prefix, key -> true)) {
                throw noMatch("no key with the prefix " + KeyText.of(prefix), "");
            }
        }
        for (String namespace : selection.namespaces()) {
            boolean found = false;
            for (String prefix : etcdPrefixes) {
                found = found || anyWanted(KeyText.parse(prefix), key -> namespace.equals(selection.namespaceOf(key)));
            }
            if (!found) {
                throw noMatch(
                        "no namespace " + namespace + " under " + String.join(", ", etcdPrefixes),
                        " If the API server has another --etcd-prefix, pass that option here too.");
            }
        }
    }

    private boolean anyWanted(Bytes prefix, Predicate<Bytes> condition) {
        try (KeyReader matches = diff.wanted().read(prefix, 0).filter(kv -> condition.test(kv.key()))) {
            return matches.next() != null;
        }
    }

    private static AgentException noMatch(String missing, String hint) {
        return new AgentException(
                ErrorKind.USAGE,
                "NOT_IN_BACKUP",
                "The backup has " + missing + ". Nothing was changed.",
                "Check the spelling, or use an earlier backup." + hint);
    }

    public ChangeSummary summary() {
        return Objects.requireNonNull(summary, "the keys have not been compared");
    }

    /**
     * Returns the selected namespaces that were being deleted when the backup was made. Namespaces whose stored value
     * is encrypted are omitted.
     */
    public Set<String> terminatingInBackup() {
        return terminatingInBackup;
    }

    /**
     * Returns the selected namespaces that are being deleted in the cluster. Namespaces whose stored value is encrypted
     * are omitted.
     */
    public Set<String> terminatingNow() {
        return terminatingNow;
    }

    /** Saves the current state of each key that {@link #write} changes. */
    public void saveTo(UndoWriter undo) throws SQLException, IOException, InterruptedException {
        undo.addPrefixes(scannedPrefixes, etcdPrefixes);
        diff.forEachChange((id, key, kind) -> undo.addKey(
                key, kind == ChangeSummary.Kind.CREATED ? null : diff.change(id).current()));
        undo.addLeases(target);
    }

    /**
     * Writes the changes to the cluster. Can be called once.
     *
     * @param progress receives the number of changes that the node has handled
     */
    public KeyWriter.Outcome write(LongConsumer progress) throws SQLException, IOException, InterruptedException {
        try (KeyWriter writer = new KeyWriter(target, progress)) {
            WriteOrder.forEach(diff, diff.kubernetesKeys(etcdPrefixes), change -> {
                long lease = change.wanted() == null ? 0 : change.wanted().lease();
                writer.add(
                        change, lease == 0 ? 0 : diff.wanted().leaseTtl(lease).orElse(0));
            });
            return writer.finish();
        }
    }

    @Override
    public void close() {
        diff.close();
    }
}
