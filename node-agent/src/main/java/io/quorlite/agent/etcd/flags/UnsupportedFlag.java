package io.quorlite.agent.etcd.flags;

import java.util.ArrayList;
import java.util.List;

/**
 * A flag of etcd 3.5 to 3.7 that has no effect in Quorlite.
 *
 * @param key the name without dashes in front
 * @param reason why the flag has no effect; for a refused flag, also what to do
 */
public record UnsupportedFlag(String key, boolean isBoolean, Handling handling, String reason) {
    /** The response of the {@code etcd} command to the flag. */
    public enum Handling {
        /** Logs one line. */
        IGNORED,
        /** Logs a warning, unless the value turns the feature off. */
        IGNORED_WITH_WARNING,
        /** Fails, unless the value turns the feature off. */
        REFUSED,
        /** Fails if the member has no data yet, because the member would otherwise found a cluster of its own. */
        REFUSED_AT_BOOTSTRAP
    }

    private static final String OBSOLETE = "etcd ignores it too";

    static final List<UnsupportedFlag> ALL = table();

    /** Builds the table. A question mark after a name marks a flag that takes no value. */
    private static List<UnsupportedFlag> table() {
        List<UnsupportedFlag> all = new ArrayList<>();
        ignore(
                all,
                "it tunes etcd's storage engine",
                "backend-batch-interval backend-batch-limit backend-bbolt-freelist-type memory-mlock? max-snapshots"
                        + " max-wals bootstrap-defrag-threshold-megabytes compaction-batch-limit"
                        + " compaction-sleep-interval txn-mode-write-with-shared-buffer? stop-grpc-service-on-defrag?");
        ignore(
                all,
                OBSOLETE,
                "v? vv? force? snapshot? config? cluster-active-size? cluster-remove-delay? cluster-sync-interval?"
                        + " max-result-buffer? max-retry-attempts? retry-interval? peer-heartbeat-interval?"
                        + " peer-election-timeout? test.coverprofile? test.outputdir?");
        ignore(all, "every acknowledged write is synced to disk", "unsafe-no-fsync?");
        ignore(all, "the heartbeat interval is a tenth of --election-timeout", "heartbeat-interval");
        ignore(
                all,
                "it tunes etcd's Raft library or sockets",
                "initial-election-tick-advance? raft-read-timeout raft-write-timeout socket-reuse-port?"
                        + " socket-reuse-address?");
        ignore(all, "the check is always on", "pre-vote? strict-reconfig-check?");
        ignore(
                all,
                "members always verify their data and compare hashes",
                "initial-corrupt-check? corrupt-check-time compact-hash-check-enabled? compact-hash-check-time");
        ignore(
                all,
                "it switches features of etcd's implementation",
                "feature-gates enable-lease-checkpoint? enable-lease-checkpoint-persist? downgrade-check-time"
                        + " v2-deprecation wait-cluster-ready-timeout");
        ignore(all, "it configures etcd's own diagnostics", "enable-pprof? metrics logger warning-apply-duration");
        ignore(
                all,
                "Quorlite sends traces over OTLP/HTTP; set NODE_AGENT_TRACING_ENDPOINT",
                "enable-distributed-tracing? distributed-tracing-address distributed-tracing-service-name"
                        + " distributed-tracing-instance-id distributed-tracing-sampling-rate");
        ignore(all, "the JSON API needs no connection to its own server", "client-cert-file client-key-file");
        ignore(
                all,
                "it configures discovery or the v2 proxy, which are not in use",
                "discovery-dial-timeout discovery-request-timeout discovery-keepalive-time discovery-keepalive-timeout"
                        + " discovery-insecure-transport? discovery-insecure-skip-tls-verify? discovery-cert"
                        + " discovery-key discovery-cacert discovery-user discovery-password discovery-fallback"
                        + " discovery-proxy discovery-srv-name proxy-dial-timeout proxy-failure-wait proxy-read-timeout"
                        + " proxy-refresh-interval proxy-write-timeout");
        add(
                all,
                Handling.REFUSED_AT_BOOTSTRAP,
                "Quorlite has no discovery; list the members in --initial-cluster",
                "discovery discovery-srv discovery-token discovery-endpoints");
        add(all, Handling.REFUSED, "Quorlite does not serve the v2 API; remove the flag", "enable-v2v3 proxy");
        add(all, Handling.IGNORED_WITH_WARNING, "Quorlite does not serve the v2 API", "enable-v2?");
        return List.copyOf(all);
    }

    private static void ignore(List<UnsupportedFlag> all, String reason, String keys) {
        add(all, Handling.IGNORED, reason, keys);
    }

    private static void add(List<UnsupportedFlag> all, Handling handling, String reason, String keys) {
        for (String key : keys.split(" ", -1)) {
            all.add(new UnsupportedFlag(key.replace("?", ""), key.endsWith("?"), handling, reason));
        }
    }

    /** Returns whether etcd ignores the flag {@code key}. Such a flag takes any value after an equals sign, or none. */
    static boolean isObsolete(String key) {
        return ALL.stream().anyMatch(flag -> flag.key.equals(key) && flag.reason.equals(OBSOLETE));
    }

    /** Returns whether {@code value} leaves the flag's feature off. */
    public boolean isOff(String value) {
        return value.isEmpty() || value.equals("false") || value.equals("off");
    }

    @Override
    public String toString() {
        return "--" + key;
    }
}
