package io.quorlite.agent.observe.monitoring;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A complete Prometheus configuration that scrapes the nodes of one cluster. Generating it does no I/O.
 *
 * @param cluster the cluster's name, used as a label on all series and in the job name
 * @param tls null if the nodes do not use TLS
 */
public record ScrapeConfiguration(
        String cluster, List<Target> targets, @Nullable Tls tls) {
    /** Quotes YAML strings: any JSON string is also a valid YAML string. */
    private static final Gson QUOTING = new GsonBuilder().disableHtmlEscaping().create();

    /**
     * A node to scrape.
     *
     * @param address host and port
     * @param name the value of the {@code instance} label
     */
    public record Target(String address, String name) {}

    /** The CA certificate that Prometheus trusts, and its client certificate and key. */
    public record Tls(Path authority, Path certificate, Path key, boolean metricsOnly) {
        /**
         * Returns a message that tells the operator whether the client key grants admin access or only access to
         * metrics.
         */
        public String access() {
            return metricsOnly ? "The key can read only metrics." : "The key grants admin access to the cluster.";
        }
    }

    /**
     * Returns the name of the Prometheus scrape job. It contains {@code etcd}, because etcd's published alert rules and
     * dashboard select jobs by that word.
     */
    public String job() {
        return "etcd-" + cluster;
    }

    /**
     * Returns the configuration as YAML.
     *
     * @param rules the name of the rules file in the same directory
     */
    public String text(String rules) {
        StringBuilder text = new StringBuilder("# " + ExportedFile.MARK + "\n")
                .append("# To start a new Prometheus: prometheus --config.file=THIS_FILE\n")
                .append("# For an existing Prometheus: copy the scrape job and the rule_files entry into its"
                        + " configuration.\n")
                .append("global: {scrape_interval: 15s, evaluation_interval: 15s}\n")
                .append("rule_files: [" + quoted(rules) + "]\n")
                .append("scrape_configs:\n")
                .append("  - job_name: " + quoted(job()) + "\n");
        if (tls != null) {
            text.append("    scheme: https\n")
                    .append("    # The Prometheus user must be able to read these files. " + tls.access() + "\n")
                    .append("    tls_config:\n")
                    .append("      ca_file: " + quoted(tls.authority()) + "\n")
                    .append("      cert_file: " + quoted(tls.certificate()) + "\n")
                    .append("      key_file: " + quoted(tls.key()) + "\n");
        }
        text.append("    static_configs:\n");
        for (Target target : targets) {
            text.append("      - targets: [" + quoted(target.address()) + "]\n")
                    .append("        labels: {cluster: " + quoted(cluster) + ", instance: " + quoted(target.name())
                            + "}\n");
        }
        return text.toString();
    }

    private static String quoted(Object text) {
        return QUOTING.toJson(text.toString());
    }
}
