package io.quorlite.systemtests.monitoring;

import com.google.gson.Gson;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The Prometheus queries of etcd's public alert rules and Grafana dashboard. The expressions are those of
 * {@code contrib/mixin} in https://github.com/etcd-io/etcd (Apache License 2.0, The etcd Authors).
 */
final class EtcdMixin {
    private static final String JOB = "{JOB}";
    private static final String FAILED =
            "grpc_code=~\"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded\"";

    private static final String LEADER_CHANGES = "max without (instance) (etcd_server_leader_changes_seen_total{JOB})";
    private static final String FAILED_PERCENT = "100 * sum(rate(grpc_server_handled_total{JOB, " + FAILED
            + "}[5m])) without (grpc_type, grpc_code) / sum(rate(grpc_server_handled_total{JOB}[5m])) without (grpc_type, grpc_code)";
    private static final String LOG_SYNCS =
            "histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{JOB}[5m]))";
    private static final String SENT_FAILURES = "rate(etcd_network_peer_sent_failures_total{JOB}[120s])";

    /**
     * An alert rule.
     *
     * @param query a subexpression that returns data even for a healthy cluster
     * @param rule the whole expression
     */
    private record Alert(String name, String query, String rule) {
        /** Creates an alert that compares a query with a threshold. */
        static Alert beyond(String name, String query, String limit) {
            return new Alert(name, query, "(" + query + ") " + limit);
        }
    }

    private static final List<Alert> ALERTS = List.of(
            new Alert(
                    "etcdMembersDown",
                    "sum without (instance) (up{JOB} == bool 0)",
                    "max without (endpoint) (sum without (instance) (up{JOB} == bool 0) or count without (To)"
                            + " (sum without (instance) (" + SENT_FAILURES + ") > 0.01)) > 0"),
            new Alert(
                    "etcdInsufficientMembers",
                    "sum(up{JOB} == bool 1) without (instance)",
                    "sum(up{JOB} == bool 1) without (instance) < ((count(up{JOB}) without (instance) + 1) / 2)"),
            Alert.beyond("etcdNoLeader", "etcd_server_has_leader{JOB}", "== 0"),
            new Alert(
                    "etcdHighNumberOfLeaderChanges",
                    LEADER_CHANGES,
                    "increase((" + LEADER_CHANGES
                            + " or 0*absent(etcd_server_leader_changes_seen_total{JOB}))[15m:1m]) >= 4"),
            Alert.beyond("etcdHighNumberOfFailedGRPCRequests", FAILED_PERCENT, "> 1"),
            Alert.beyond(
                    "etcdGRPCRequestsSlow",
                    "histogram_quantile(0.99, sum(rate(grpc_server_handling_seconds_bucket{JOB, grpc_method!=\"Defragment\","
                            + " grpc_type=\"unary\"}[5m])) without (grpc_type))",
                    "> 0.15"),
            Alert.beyond(
                    "etcdMemberCommunicationSlow",
                    "histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket{JOB}[5m]))",
                    "> 0.15"),
            Alert.beyond(
                    "etcdHighNumberOfFailedProposals", "rate(etcd_server_proposals_failed_total{JOB}[15m])", "> 5"),
            Alert.beyond("etcdHighFsyncDurations", LOG_SYNCS, "> 0.5"),
            Alert.beyond(
                    "etcdHighCommitDurations",
                    "histogram_quantile(0.99, rate(etcd_disk_backend_commit_duration_seconds_bucket{JOB}[5m]))",
                    "> 0.25"),
            Alert.beyond(
                    "etcdDatabaseQuotaLowSpace",
                    "(last_over_time(etcd_mvcc_db_total_size_in_bytes{JOB}[5m])"
                            + " / last_over_time(etcd_server_quota_backend_bytes{JOB}[5m])) * 100",
                    "> 95"),
            Alert.beyond(
                    "etcdExcessiveDatabaseGrowth",
                    "predict_linear(etcd_mvcc_db_total_size_in_bytes{JOB}[4h], 4*60*60)",
                    "> etcd_server_quota_backend_bytes{JOB}"),
            Alert.beyond(
                    "etcdDatabaseHighFragmentationRatio",
                    "last_over_time(etcd_mvcc_db_total_size_in_use_in_bytes{JOB}[5m])"
                            + " / last_over_time(etcd_mvcc_db_total_size_in_bytes{JOB}[5m])",
                    "< 0.5 and etcd_mvcc_db_total_size_in_use_in_bytes{JOB} > 104857600"));

    /**
     * A query of all gRPC series, to check that method and code labels are spelled as in etcd. It excludes the health
     * service's {@code List}, which Quorlite does not serve.
     */
    private static final String CALLS =
            "count by (__name__, grpc_service, grpc_method, grpc_type, grpc_code) ({JOB, __name__=~\"grpc_server_.*_total\", grpc_method!=\"List\"})";

    private static final List<String> PANELS = List.of(
            CALLS,
            "sum(etcd_server_has_leader{JOB})",
            "sum(rate(grpc_server_started_total{JOB, grpc_type=\"unary\"}[1m]))",
            "sum(rate(grpc_server_handled_total{JOB, grpc_type=\"unary\", " + FAILED + "}[1m]))",
            openStreams("Watch"),
            openStreams("Lease"),
            "etcd_mvcc_db_total_size_in_bytes{JOB}",
            "histogram_quantile(0.99, sum(rate(etcd_disk_wal_fsync_duration_seconds_bucket{JOB}[1m])) by (instance, le))",
            "histogram_quantile(0.99, sum(rate(etcd_disk_backend_commit_duration_seconds_bucket{JOB}[1m])) by (instance, le))",
            "process_resident_memory_bytes{JOB}",
            "rate(etcd_network_client_grpc_received_bytes_total{JOB}[1m])",
            "rate(etcd_network_client_grpc_sent_bytes_total{JOB}[1m])",
            "sum(rate(etcd_network_peer_received_bytes_total{JOB}[1m])) by (instance)",
            "sum(rate(etcd_network_peer_sent_bytes_total{JOB}[1m])) by (instance)",
            "changes(etcd_server_leader_changes_seen_total{JOB}[1d])",
            "histogram_quantile(0.99, sum by (instance, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{JOB}[1m])))",
            "sum(rate(etcd_server_proposals_failed_total{JOB}[1m]))",
            "sum(etcd_server_proposals_pending{JOB})",
            "sum(rate(etcd_server_proposals_committed_total{JOB}[1m]))",
            "sum(rate(etcd_server_proposals_applied_total{JOB}[1m]))");

    private EtcdMixin() {}

    private static String openStreams(String service) {
        String streams = "{JOB, grpc_service=\"etcdserverpb." + service + "\", grpc_type=\"bidi_stream\"}";
        return "sum(grpc_server_started_total" + streams + ") - sum(grpc_server_handled_total" + streams + ")";
    }

    /** Returns the queries for one job that must return data for a healthy cluster. */
    static List<String> queries(String job) {
        return Stream.concat(ALERTS.stream().map(Alert::query), PANELS.stream())
                .map(query -> of("job=\"" + job + "\"", query))
                .toList();
    }

    /** Returns the query for one job that returns data after a member was unreachable. */
    static String sentFailures(String job) {
        return of("job=\"" + job + "\"", SENT_FAILURES);
    }

    private static String of(String selector, String query) {
        return query.replace(JOB, "{" + selector + "}").replace("{JOB, ", "{" + selector + ", ");
    }

    /**
     * Returns a rule file that, like etcd's, matches all jobs with "etcd" in their name. It is JSON, which is valid
     * YAML.
     */
    static String rules() {
        List<Map<String, String>> rules = ALERTS.stream()
                .map(alert ->
                        Map.of("alert", alert.name(), "expr", of("job=~\".*etcd.*\"", alert.rule()), "for", "20m"))
                .toList();
        return new Gson().toJson(Map.of("groups", List.of(Map.of("name", "etcd", "rules", rules))));
    }
}
