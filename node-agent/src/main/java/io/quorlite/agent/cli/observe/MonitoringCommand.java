package io.quorlite.agent.cli.observe;

import io.quorlite.agent.admin.operations.CertificateIssuance;
import io.quorlite.agent.admin.operations.CertificateIssuance.Outcome;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.ClientCertificate;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.common.ProgressLines;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.observe.monitoring.ExportedFile;
import io.quorlite.agent.observe.monitoring.ScrapeConfiguration;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Pem;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.MemberStatus;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.EtcdCaller;
import io.quorlite.node.internal.cluster.pki.ExternalDirectory;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.server.internal.access.CallerRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code monitoring}: generates configuration files for Prometheus and Grafana. */
@Command(name = "monitoring", subcommands = MonitoringCommand.Export.class)
public final class MonitoringCommand extends GroupCommand {
    @Command(name = "export")
    static final class Export extends AgentCommand {
        private static final Duration CALL = Duration.ofSeconds(10);
        private static final String HOLDER = "prometheus";
        private static final String HTTP = "http://";
        private static final String HTTPS = "https://";
        private static final String SCRAPE = "prometheus.yml";
        private static final String RULES = "quorlite-rules.yml";
        private static final String DASHBOARD = "quorlite-dashboard.json";

        @Option(
                names = "--dir",
                paramLabel = "DIR",
                required = true,
                description = "The output directory, which is created if it does not exist.")
        @SuppressWarnings("NullAway.Init") // injected by picocli
        Path directory;

        @Option(
                names = "--cluster",
                paramLabel = "NAME",
                description = "The cluster's name in Prometheus and Grafana (default: the short cluster ID).")
        @Nullable String cluster;

        @Option(names = "--force", description = "Also replace files that this command did not write.")
        boolean force;

        @Override
        public ExitCode execute() throws IOException, CertificateException {
            AdminClient node = AdminClients.open(this);
            ClusterStatus status = node.clusterStatus(timeout(CALL));
            Path target = directory.toAbsolutePath().normalize();
            ExternalDirectory own = new ExternalDirectory(target.resolve("tls"), CertificateRole.METRICS);
            ScrapeConfiguration scrape = scrape(status, own);
            List<ExportedFile> files = List.of(
                    new ExportedFile(SCRAPE, scrape.text(RULES)),
                    ExportedFile.ofResource(RULES),
                    ExportedFile.ofResource(DASHBOARD));
            if (!force) {
                for (ExportedFile file : files) {
                    file.requireReplaceable(target);
                }
            }
            Outcome certificate =
                    scrape.tls() != null && scrape.tls().key().equals(own.keyFile()) ? provide(node, own) : null;
            DurableFile.createDirectories(target);
            List<Path> written = new ArrayList<>();
            for (ExportedFile file : files) {
                written.add(file.write(target));
            }
            say(scrape, written, certificate, hasAdminPorts(status));
            return ExitCode.OK;
        }

        /**
         * Issues the client certificate with which Prometheus scrapes the nodes, or renews an existing certificate that
         * is due for renewal.
         */
        private Outcome provide(AdminClient node, ExternalDirectory own) throws IOException, CertificateException {
            CertificateIssuance issuance = new CertificateIssuance(node, own, timeout(CALL));
            if (own.isEmpty()) {
                return issuance.issue(HOLDER, null);
            }
            try {
                return issuance.renew(null, true);
            } catch (AgentException e) {
                if (!Set.of("REVOKED", "NOT_RENEWABLE").contains(e.code())) {
                    throw e;
                }
                if (force) {
                    return issuance.issue(HOLDER, null);
                }
                throw new AgentException(
                        e.kind(),
                        e.code(),
                        Advice.of(e),
                        "Choose another --dir, or issue a new certificate with --force.");
            }
        }

        /**
         * Chooses Prometheus's TLS files: those in {@code own}, unless {@code --cert} is given without
         * {@code --endpoint}. In that case this command does not need {@code --cert}, so the option is meant for
         * Prometheus.
         */
        private ScrapeConfiguration.Tls tls(ExternalDirectory own) {
            if (global.certificate == null || global.endpoint != null) {
                return new ScrapeConfiguration.Tls(own.caFile(), own.certificateFile(), own.keyFile(), true);
            }
            return givenTls();
        }

        /** Returns Prometheus's TLS files for nodes whose certificates come from the operator's CA. */
        private ScrapeConfiguration.Tls tlsOfOperatorsCa() {
            if (global.caCertificate == null || global.certificate == null || global.key == null) {
                throw new AgentException(
                        ErrorKind.USAGE,
                        "NO_CLUSTER_CA",
                        "Cannot issue a certificate for Prometheus: the nodes serve https, but the cluster has no CA of"
                                + " its own.",
                        "Name Prometheus's files with --cacert, --cert and --key.");
            }
            return givenTls();
        }

        private ScrapeConfiguration.Tls givenTls() {
            ClientCertificate.Files given = ClientCertificate.files(global, folder());
            return new ScrapeConfiguration.Tls(
                    absolute(given.authority()),
                    absolute(given.certificate()),
                    absolute(given.key()),
                    isMetricsOnly(given.certificate()));
        }

        private static boolean isMetricsOnly(Path certificate) {
            try {
                return CallerRole.METRICS
                        == EtcdCaller.roleOf(Pem.certificateBlocks(Files.readString(certificate))
                                .get(0));
            } catch (IOException | CertificateException e) {
                return false; // the path may exist only on Prometheus's host
            }
        }

        private ScrapeConfiguration scrape(ClusterStatus status, ExternalDirectory own) {
            boolean secured = hasAdminPorts(status);
            boolean https = status.members().stream()
                    .anyMatch(member -> clientAddress(member, HTTPS).findAny().isPresent()
                            && clientAddress(member, HTTP).findAny().isEmpty());
            List<ScrapeConfiguration.Target> targets = status.members().stream()
                    .flatMap(member -> address(member, secured, https)
                            .map(address -> new ScrapeConfiguration.Target(address, member.name())))
                    .toList();
            if (targets.isEmpty()) {
                throw new AgentException(
                        ErrorKind.UNREACHABLE, "No node has published its address yet. Retry in a moment.");
            }
            return new ScrapeConfiguration(
                    cluster == null ? LeafIdentity.shortId(status.clusterId()) : cluster,
                    targets,
                    secured ? tls(own) : https ? tlsOfOperatorsCa() : null);
        }

        private static boolean hasAdminPorts(ClusterStatus status) {
            return status.members().stream().anyMatch(member -> member.adminAddress() != null);
        }

        /**
         * Returns the address from which Prometheus scrapes a member, or an empty stream if it is unknown. In a cluster
         * with its own CA, this is the admin port, which serves both etcd-compatible and Quorlite metrics. Other
         * clusters have no admin port, so the client port is used.
         */
        private static Stream<String> address(MemberStatus member, boolean secured, boolean https) {
            return secured ? Stream.ofNullable(member.adminAddress()) : clientAddress(member, https ? HTTPS : HTTP);
        }

        /** Returns the host and port of the member's first client URL that begins with {@code scheme}, if any. */
        private static Stream<String> clientAddress(MemberStatus member, String scheme) {
            return member.clientUrls().stream()
                    .filter(url -> url.startsWith(scheme))
                    .limit(1)
                    .map(url -> url.substring(scheme.length()));
        }

        private static Path absolute(Path file) {
            return file.toAbsolutePath().normalize();
        }

        record Result(String job, List<String> files) {}

        private void say(
                ScrapeConfiguration scrape, List<Path> written, @Nullable Outcome certificate, boolean adminPorts) {
            if (global.output.isMachine()) {
                printResult(
                        "Monitoring",
                        new Result(
                                scrape.job(),
                                written.stream().map(Path::toString).toList()));
                return;
            }
            if (global.output == OutputForm.QUIET) {
                written.forEach(out()::println);
                return;
            }
            ProgressLines lines = new ProgressLines(this);
            int nodes = scrape.targets().size();
            lines.done(
                    "scrape " + nodes + (nodes == 1 ? " node" : " nodes"),
                    written.get(0).toString());
            lines.done("alert rules", written.get(1).toString());
            lines.done("dashboard", written.get(2) + "  (Grafana: Dashboards, New, Import)");
            if (certificate != null) {
                lines.done(
                        "certificate",
                        certificate.certificateFile() + "  (valid until " + certificate.notAfter() + ")");
                certificate.warnings().forEach(text -> out().println("WARNING: " + hint(text)));
            }
            out().println("Try it: prometheus --config.file="
                    + Step.quoted(written.get(0).toString()));
            if (scrape.tls() != null) {
                out().println("The Prometheus user must be able to read "
                        + scrape.tls().key() + ". " + scrape.tls().access());
            }
            if (!adminPorts) {
                out().println("These nodes have no admin port and expose only the etcd-compatible metrics, so rules"
                        + " and panels for Quorlite's own metrics will have no data, unless you scrape a"
                        + " --listen-metrics port instead.");
            }
        }
    }
}
