package io.quorlite.agent.data.restore;

import io.quorlite.agent.data.keys.KeyReader;
import io.quorlite.agent.data.keys.NodeKeys;
import io.quorlite.internal.support.SideTask;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.admin.api.KeyWrite;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.KeyRestoreRoutes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.http.AdminResponse;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.node.internal.support.http.KeyText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The keys of the running cluster, through one node's admin API. Calls are retried while the cluster is busy or has no
 * leader. Thread-safe.
 */
public final class RestoreTarget {
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(60);
    private static final long PAUSE_MILLIS = 100;

    /**
     * The error codes after which a call is retried. They include the error of a lease that expired between its grant
     * and the put.
     */
    private static final Set<String> TRANSIENT = Set.of(
            "NO_LEADER",
            "LEADER_CHANGED",
            "TIMEOUT",
            "OUTCOME_UNKNOWN",
            "OVERLOADED",
            "BUSY",
            "UPLOAD_UNDER_WAY",
            "LEASE_NOT_FOUND",
            AdminClient.NO_ANSWER);

    private final AdminClient node;
    private final Duration timeout;

    /** @param timeout the timeout of each call */
    public RestoreTarget(AdminClient node, Duration timeout) {
        this.node = node;
        this.timeout = timeout;
    }

    /** Throws if the node is not running, or if its version cannot restore a part of a backup. */
    public void requireSupported() {
        var unused = node.get(KeyRestoreRoutes.LEASES, KeyRestoreRoutes.LeaseTtls.class, timeout);
    }

    public long clusterId() {
        return Long.parseUnsignedLong(node.nodeStatus(timeout).clusterId(), 16);
    }

    /**
     * Reads the current keys with a prefix. The keys need not be from one revision, because the restore later writes
     * each key only if it has not changed since this read.
     */
    KeyReader read(Bytes prefix) {
        return new NodeKeys(node, KeyText.of(prefix), timeout).read(0);
    }

    /** Returns the granted TTL of each lease in seconds, or 0 for a lease that does not exist. */
    List<Long> leaseTtls(List<Long> ids) throws InterruptedException {
        String query = ids.stream().map(id -> "id=" + id).collect(Collectors.joining("&", "?", ""));
        return withRetries(() -> node.get(KeyRestoreRoutes.LEASES + query, KeyRestoreRoutes.LeaseTtls.class, timeout))
                .ttlSeconds();
    }

    /** Encodes a request that writes keys, and returns the work of sending it. */
    SideTask.Work<KeyRestoreRoutes.Skipped, InterruptedException> prepareWrite(List<KeyWrite> writes) {
        byte[] body = Json.write(new KeyRestoreRoutes.Writes(writes)).getBytes(StandardCharsets.UTF_8);
        AdminResponse.Sender sender = new AdminResponse.Sender() {
            @Override
            public long length() {
                return body.length;
            }

            @Override
            public void send(OutputStream out) throws IOException {
                out.write(body);
            }
        };
        return () -> Json.read(
                withRetries(() -> node.upload("POST", KeyRestoreRoutes.KEYS, sender, timeout)),
                KeyRestoreRoutes.Skipped.class);
    }

    private static <T> T withRetries(Supplier<T> call) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + RETRY_TIMEOUT.toNanos();
        while (true) {
            try {
                return call.get();
            } catch (AgentException e) {
                if (!TRANSIENT.contains(e.code()) || System.nanoTime() - deadlineNanos > 0) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }
}
