package io.quorlite.node.internal.admin.routes;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.LeaseStatus;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.datastore.internal.StoreClient;
import io.quorlite.internal.health.PrefixQuotas;
import io.quorlite.internal.support.Futures;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.node.internal.admin.api.KeyWrite;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The routes with which a partial restore writes keys. Each write is a transaction of its own, because a Kubernetes API
 * server and its clients assume that no two changes of a resource share a revision. The writes of one request are
 * proposed in order, without waiting for each other. A request can be repeated: a key that already has the requested
 * state counts as written.
 */
public final class KeyRestoreRoutes {
    public static final String KEYS = "/v1/restore/keys";
    public static final String LEASES = "/v1/restore/leases";

    /** The limit on the writes, and on the lease IDs, in one request. */
    public static final int ITEMS_MAX = 1_000;

    /**
     * The size limit of a request. It admits the largest value that a node can be configured for, 10 MiB, in Base64.
     */
    private static final int REQUEST_BYTES_MAX = 16 << 20;

    private final MemberStore store;

    /**
     * The store client that writes the restored keys. It bypasses the prefix quotas, which would otherwise reorder the
     * writes or stop the restore halfway.
     */
    private final StoreClient writer;

    /** The request that writes keys. */
    public record Writes(List<KeyWrite> writes) {}

    /**
     * The writes that had no effect, by their index in the request.
     *
     * @param conflicts the writes whose key no longer had the expected revision
     * @param tooLarge the writes that exceed the node's limit for a request
     */
    public record Skipped(List<Integer> conflicts, List<Integer> tooLarge) {}

    /**
     * The TTLs with which leases were granted.
     *
     * @param ttlSeconds one entry for each requested ID; 0 if that lease does not exist
     */
    public record LeaseTtls(List<Long> ttlSeconds) {}

    private enum Result {
        WRITTEN,
        REVISION_DIFFERS,
        TOO_LARGE
    }

    /** A decoded {@link KeyWrite}. {@code put} is null for a deletion. */
    private record Write(Bytes key, long modRevision, Op.@Nullable Put put) {}

    private KeyRestoreRoutes(MemberStore store) {
        this.store = store;
        this.writer = store.client(PrefixQuotas.EXEMPT);
    }

    static void add(Routes routes, MemberStore store, Path staging) {
        KeyRestoreRoutes keys = new KeyRestoreRoutes(store);
        routes.addUpload("POST", KEYS, staging, (request, file) -> keys.write(file))
                .add("GET", LEASES, keys::leases);
    }

    private LeaseTtls leases(AdminRequest request) throws InterruptedException {
        List<String> ids = request.query().getOrDefault("id", List.of());
        requireCount(ids.size());
        List<CompletableFuture<LeaseStatus>> lookups = new ArrayList<>();
        for (String id : ids) {
            try {
                lookups.add(store.leaseTimeToLive(Long.parseLong(id), false));
            } catch (NumberFormatException e) {
                throw malformed("the lease ID '" + id + "' is not an integer");
            }
        }
        List<Long> ttls = new ArrayList<>();
        for (CompletableFuture<LeaseStatus> lookup : lookups) {
            ttls.add(Math.max(
                    0, DatastoreWaits.awaitResult(lookup, "reading a lease").grantedTtlSeconds()));
        }
        return new LeaseTtls(ttls);
    }

    private Skipped write(Path file) throws IOException, InterruptedException {
        Map<Long, Long> leases = new LinkedHashMap<>();
        List<Write> writes = decode(file, leases);
        grantMissing(leases);
        List<CompletableFuture<Result>> proposed =
                writes.stream().map(this::propose).toList();
        Skipped skipped = new Skipped(new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < writes.size(); i++) {
            Write write = writes.get(i);
            Result result = DatastoreWaits.awaitResult(proposed.get(i), "writing keys");
            if (result == Result.TOO_LARGE) {
                result = writeWithoutComparison(write);
            }
            if (result == Result.TOO_LARGE) {
                skipped.tooLarge().add(i);
            } else if (result == Result.REVISION_DIFFERS && !isDone(write)) {
                skipped.conflicts().add(i);
            }
        }
        return skipped;
    }

    /** Validates the whole request before anything is written, and adds the TTL of each lease to {@code leases}. */
    private static List<Write> decode(Path file, Map<Long, Long> leases) throws IOException {
        if (Files.size(file) > REQUEST_BYTES_MAX) {
            throw malformed("it has " + Files.size(file) + " bytes, and the limit is " + REQUEST_BYTES_MAX);
        }
        String json = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        List<Write> writes = new ArrayList<>();
        for (KeyWrite write : parse(json).writes()) {
            if (write.key() == null || write.key().isEmpty()) {
                throw malformed("a write has no key");
            }
            Bytes key = KeyText.parse(write.key());
            if (KeyWrite.DELETE.equals(write.change())) {
                writes.add(new Write(key, write.modRevision(), null));
                continue;
            }
            if (!KeyWrite.PUT.equals(write.change()) || write.value() == null) {
                throw malformed("a write must be a delete, or a put with a value");
            }
            if (write.lease() != 0) {
                if (write.leaseTtlSeconds() < 1) {
                    throw malformed("a write with a lease needs leaseTtlSeconds");
                }
                leases.put(write.lease(), write.leaseTtlSeconds());
            }
            try {
                Bytes value = Bytes.wrap(Base64.getDecoder().decode(write.value()));
                writes.add(new Write(key, write.modRevision(), Op.Put.of(key, value, write.lease())));
            } catch (IllegalArgumentException e) {
                throw malformed("a value is not Base64");
            }
        }
        return writes;
    }

    /** Counts the writes while it parses them, because a write of three bytes takes about fifty bytes of heap. */
    @SuppressWarnings("deprecation") // setLenient exists in every Gson version that an application may select
    static Writes parse(String json) {
        List<KeyWrite> writes = null;
        try (JsonReader reader = new JsonReader(new StringReader(json))) {
            reader.setLenient(true); // as in Json.read
            reader.beginObject();
            while (reader.hasNext()) {
                if (!reader.nextName().equals("writes") || reader.peek() != JsonToken.BEGIN_ARRAY) {
                    reader.skipValue();
                    continue;
                }
                reader.beginArray();
                writes = new ArrayList<>();
                while (reader.hasNext()) {
                    if (writes.size() == ITEMS_MAX) {
                        throw malformed("it has more than " + ITEMS_MAX + " writes");
                    }
                    if (reader.peek() != JsonToken.BEGIN_OBJECT) {
                        throw malformed("a write is not a JSON object");
                    }
                    writes.add(Json.read(reader, KeyWrite.class));
                }
                reader.endArray();
            }
            reader.endObject();
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw malformed("it has more than one JSON value");
            }
        } catch (IOException | IllegalStateException e) {
            throw malformed("it is not a valid JSON object");
        }
        if (writes == null) {
            throw malformed("the array writes is missing");
        }
        return new Writes(writes);
    }

    /** Grants each missing lease with its original ID, so that a repeated restore finds its keys unchanged. */
    private void grantMissing(Map<Long, Long> leases) throws InterruptedException {
        List<CompletableFuture<Boolean>> grants = new ArrayList<>();
        leases.forEach((id, ttlSeconds) -> grants.add(orIf(
                store.grantLease(id, ttlSeconds).thenApply(lease -> true),
                DatastoreException.Kind.LEASE_EXISTS,
                false)));
        for (CompletableFuture<Boolean> grant : grants) {
            var unused = DatastoreWaits.awaitResult(grant, "granting a lease");
        }
    }

    private CompletableFuture<Result> propose(Write write) {
        Op op = write.put() != null ? write.put() : new Op.DeleteRange(KeyRange.single(write.key()), false);
        Txn txn = new Txn(List.of(Compare.modRevision(write.key(), write.modRevision())), List.of(op), List.of());
        return orIf(
                writer.txn(txn, ReadLevel.LINEARIZABLE)
                        .thenApply(result -> result.succeeded() ? Result.WRITTEN : Result.REVISION_DIFFERS),
                DatastoreException.Kind.REQUEST_TOO_LARGE,
                Result.TOO_LARGE);
    }

    /**
     * Writes a value with a plain put, because a transaction with a compare, which repeats the key, would exceed the
     * request size limit. The key's revision is checked before the put instead. If another client wrote in between,
     * that client's write is restored.
     */
    private Result writeWithoutComparison(Write write) throws InterruptedException {
        Op.Put put = write.put();
        if (put == null) {
            return Result.TOO_LARGE;
        }
        KeyValue before = read(write.key());
        if ((before == null ? 0 : before.modRevision()) != write.modRevision()) {
            return Result.REVISION_DIFFERS;
        }
        CompletableFuture<Result> written = writer.put(
                        new Op.Put(put.key(), put.value(), put.lease(), true, false, false))
                .thenCompose(result -> {
                    KeyValue displaced = result.prevKv();
                    if ((displaced == null ? 0 : displaced.modRevision()) == write.modRevision()) {
                        return CompletableFuture.completedFuture(Result.WRITTEN);
                    }
                    Op back = displaced == null
                            ? new Op.DeleteRange(KeyRange.single(put.key()), false)
                            : Op.Put.of(put.key(), displaced.value(), displaced.lease());
                    return writer.txn(Txn.of(back), ReadLevel.LINEARIZABLE).thenApply(done -> Result.REVISION_DIFFERS);
                });
        return DatastoreWaits.awaitResult(
                orIf(written, DatastoreException.Kind.REQUEST_TOO_LARGE, Result.TOO_LARGE), "writing a large key");
    }

    /** Returns whether the key already has the requested state, as it does after an attempt with an unknown outcome. */
    private boolean isDone(Write write) throws InterruptedException {
        KeyValue current = read(write.key());
        Op.Put put = write.put();
        return put == null
                ? current == null
                : current != null
                        && current.lease() == put.lease()
                        && current.value().equals(put.value());
    }

    private @Nullable KeyValue read(Bytes key) throws InterruptedException {
        List<KeyValue> found = DatastoreWaits.awaitResult(
                        store.range(Op.Range.of(KeyRange.single(key)), ReadLevel.LINEARIZABLE), "reading a key")
                .kvs();
        return found.isEmpty() ? null : found.get(0);
    }

    /** Returns a future that completes with {@code otherwise} if {@code future} fails with the given kind. */
    private static <T> CompletableFuture<T> orIf(
            CompletableFuture<T> future, DatastoreException.Kind kind, T otherwise) {
        return future.exceptionallyCompose(
                failure -> Futures.unwrap(failure) instanceof DatastoreException e && e.kind() == kind
                        ? CompletableFuture.completedFuture(otherwise)
                        : CompletableFuture.failedFuture(failure));
    }

    private static void requireCount(int count) {
        if (count > ITEMS_MAX) {
            throw malformed("it has " + count + " items, and the limit is " + ITEMS_MAX);
        }
    }

    private static AgentException malformed(String problem) {
        return new AgentException(ErrorKind.USAGE, "MALFORMED", "The request was rejected: " + problem + ".", "");
    }
}
