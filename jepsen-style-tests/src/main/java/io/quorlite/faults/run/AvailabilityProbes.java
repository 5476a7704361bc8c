package io.quorlite.faults.run;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.StatusRuntimeException;
import io.quorlite.faults.TaskGroup;
import io.quorlite.faults.checkers.workloads.Availability;
import io.quorlite.faults.cluster.FaultCluster;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.TxnCondition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends every node writes and status queries, and reports the outcomes to {@link Availability}. Thread-safe. */
final class AvailabilityProbes {
    private static final long WRITE_PAUSE_MILLIS = 250;
    private static final long STATUS_PAUSE_MILLIS = 2_000;
    private static final Duration WRITE_LIMIT = Duration.ofSeconds(2);
    private static final long STATUS_SECONDS_MAX = 6;

    /**
     * A write that goes through the Raft log and the admission checks, but whose condition never holds. It changes
     * nothing, so it need not be in the history.
     */
    private static final StoreRequest WRITE = new StoreRequest.Txn(
            List.of(TxnCondition.modRevision("probe", 1)), List.of(new StoreRequest.Put("probe", "")), List.of());

    private final FaultCluster cluster;
    private final Availability availability;

    AvailabilityProbes(FaultCluster cluster, Availability availability) {
        this.cluster = cluster;
        this.availability = availability;
    }

    void startIn(TaskGroup tasks) {
        for (int i = 0; i < cluster.size(); i++) {
            int node = i;
            tasks.start("probe-" + node, WRITE_PAUSE_MILLIS, () -> write(node));
            tasks.start("status-" + node, STATUS_PAUSE_MILLIS, () -> status(node));
        }
    }

    private void write(int node) {
        long sent = System.nanoTime();
        try {
            cluster.client(node).call(WRITE, WRITE_LIMIT);
            availability.served(node, Duration.ofNanos(System.nanoTime() - sent));
        } catch (StatusRuntimeException e) {
            // only successes count
        }
    }

    private void status(int node) {
        JsonObject status = query(cluster.node(node).dataDirectory().resolve("run/admin.sock"));
        if (status == null) {
            return;
        }
        Set<String> healthy = status.getAsJsonArray("members").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(member -> member.get("state").getAsString().equals("healthy"))
                .map(member -> member.get("name").getAsString())
                .collect(Collectors.toSet());
        availability.reported(
                node,
                IntStream.range(0, cluster.size())
                        .filter(member -> healthy.contains(FaultCluster.name(member)))
                        .boxed()
                        .collect(Collectors.toSet()),
                status.get("ha").getAsBoolean());
    }

    /** Returns the JSON that {@code node-agent status} shows, or null if the node does not respond in time. */
    static @Nullable JsonObject query(Path socket) {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            CompletableFuture.delayedExecutor(STATUS_SECONDS_MAX, TimeUnit.SECONDS)
                    .execute(() -> close(channel));
            channel.connect(UnixDomainSocketAddress.of(socket));
            channel.write(StandardCharsets.US_ASCII.encode(
                    "GET /v1/status HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"));
            String response = new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
            return response.startsWith("HTTP/1.1 200") && response.strip().endsWith("}")
                    ? JsonParser.parseString(response.substring(response.indexOf("\r\n\r\n")))
                            .getAsJsonObject()
                    : null;
        } catch (IOException e) {
            return null;
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
