package io.quorlite.node.internal.host.config;

import static java.util.Map.entry;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import java.util.Map;
import java.util.Optional;

/** Hints for users who pass etcd's settings: the equivalent setting, or why none is needed. */
public final class EtcdSettings {
    private static final String CERTIFICATES =
            "init and join issue a node's certificates; see docs/operations/certificates.md";
    private static final String GROWING = "add nodes with add-node and join";
    private static final String LOG = "use --log-level and --log-format; a background node logs to node.log";
    private static final String ALWAYS = "this feature is always enabled";

    private static final Map<String, CharSequence> COUNTERPARTS = Map.ofEntries(
            entry("listen-client-urls", "use --listen-client HOST:PORT"),
            entry("listen-client-http-urls", "HTTP and gRPC share one port; use --listen-client HOST:PORT"),
            entry("listen-peer-urls", "use --listen-peer HOST:PORT"),
            entry("listen-metrics-urls", "use --listen-metrics HOST:PORT"),
            entry("advertise-client-urls", "use --advertise HOST"),
            entry("initial-advertise-peer-urls", "use --advertise HOST"),
            entry("initial-cluster-state", GROWING),
            entry("initial-election-tick-advance", "it is not needed; the first election takes one --election-timeout"),
            entry("heartbeat-interval", "the heartbeat interval is one fifth of --election-timeout"),
            entry("snapshot-count", "use --snapshot-entries N"),
            entry("snapshot-catchup-entries", "use --log-tail-entries N"),
            entry("quota-backend-bytes", "use --quota SIZE"),
            entry("max-snapshots", "--snapshot-entries and --log-tail-entries control Raft log retention"),
            entry("max-wals", "--snapshot-entries and --log-tail-entries control Raft log retention"),
            entry(
                    "max-concurrent-streams",
                    "the limit is derived from the heap size, NODE_AGENT_HEAP; see docs/reference/limits.md"),
            entry("max-learners", "use --standbys N"),
            entry("wal-dir", "the Raft log is always stored in the data directory, --data-dir"),
            entry("unsafe-no-fsync", "fsync cannot be disabled; every acknowledged write is durable"),
            entry("force-new-cluster", Advice.of("use: ", Step.of("recover force-single"))),
            entry("strict-reconfig-check", ALWAYS),
            entry("pre-vote", ALWAYS),
            entry("enable-grpc-gateway", ALWAYS),
            entry("auth-token-ttl", "a simple token expires after five idle minutes; for JWT, set ttl in --auth-token"),
            entry("bcrypt-cost", "the cost is fixed at etcd's default, 10"),
            entry(
                    "host-whitelist",
                    "a port without TLS accepts localhost, its own name and IP addresses, and --cors allows origins"),
            entry("config-file", "use --config FILE"),
            entry("logger", LOG),
            entry("log-outputs", LOG),
            entry("enable-log-rotation", LOG),
            entry("log-rotation-config-json", LOG),
            entry("enable-distributed-tracing", "set tracing.endpoint; see docs/operations/logs.md"),
            entry("cert-file", CERTIFICATES),
            entry("key-file", CERTIFICATES),
            entry("trusted-ca-file", CERTIFICATES),
            entry("client-cert-auth", CERTIFICATES),
            entry("auto-tls", CERTIFICATES),
            entry("peer-cert-file", CERTIFICATES),
            entry("peer-key-file", CERTIFICATES),
            entry("peer-trusted-ca-file", CERTIFICATES),
            entry("peer-client-cert-auth", CERTIFICATES),
            entry("peer-auto-tls", CERTIFICATES),
            entry("discovery", GROWING),
            entry("discovery-srv", GROWING),
            entry("discovery-token", GROWING));

    private EtcdSettings() {}

    /**
     * If {@code name} is an etcd setting that node-agent does not have, returns a hint on what to use instead;
     * otherwise returns empty.
     *
     * @param name a command-line option, optionally with its value, or a configuration key
     */
    public static Optional<CharSequence> counterpart(String name) {
        String bare = name.split("=", 2)[0].replaceFirst("^-+", "").replaceFirst("^experimental-", "");
        return Optional.ofNullable(COUNTERPARTS.get(bare))
                .map(known -> "that is an etcd setting; in Quorlite, " + known);
    }
}
