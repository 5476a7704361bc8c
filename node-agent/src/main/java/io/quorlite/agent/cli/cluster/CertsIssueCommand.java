package io.quorlite.agent.cli.cluster;

import io.quorlite.agent.admin.operations.CertificateIssuance;
import io.quorlite.agent.admin.operations.CertificateIssuance.Outcome;
import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.cluster.pki.CertificateRole;
import io.quorlite.node.internal.cluster.pki.ExternalDirectory;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code certs issue}: creates or renews a client, metrics-only or admin certificate in a directory of its own. */
@Command(name = "issue")
final class CertsIssueCommand extends AgentCommand {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            description =
                    "The holder's name. With authentication enabled, a client acts as the etcd user of this name.")
    @Nullable String name;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            required = true,
            description = "The directory for the three files, which is created if it does not exist.")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    Path directory;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "client for keys and SQL, metrics for metrics and health checks only, or admin for"
                    + " everything (default: client).")
    @Nullable String role;

    @Option(
            names = "--lifetime",
            paramLabel = "TIME",
            description = "How long the certificate is valid (default: 365d, or the previous lifetime with --renew).")
    @Nullable String lifetime;

    @Option(
            names = "--renew",
            description = "Replace the certificate in DIR by one with the same name and role, and a new key.")
    boolean renew;

    @Option(
            names = "--if-due",
            description = "With --renew: change nothing unless the certificate expires soon or the CAs have changed.")
    boolean ifDue;

    @Option(names = "--force", description = "Replace the certificate in DIR, even a revoked one or another cluster's.")
    boolean force;

    @Override
    public ExitCode execute() throws IOException, CertificateException {
        if (renew && (name != null || role != null || force)) {
            throw usage("--renew keeps the name and role of the certificate in --dir; omit NAME, --role and --force");
        }
        if (ifDue && !renew) {
            throw usage("--if-due requires --renew");
        }
        Duration validity = lifetime == null ? null : DurationText.parse("--lifetime", lifetime, "d");
        Path target = directory.toAbsolutePath().normalize();
        print(renew ? renew(target, validity) : issue(target, validity));
        return ExitCode.OK;
    }

    private Outcome issue(Path target, @Nullable Duration validity) throws IOException, CertificateException {
        if (name == null) {
            throw usage("give the NAME of the certificate's holder, such as kube-apiserver, or use --renew");
        }
        LeafIdentity.requireName("NAME", name);
        ExternalDirectory files = new ExternalDirectory(
                target, role == null ? CertificateRole.CLIENT : CertificateRole.ofExternal("--role", role));
        CertificateIssuance issuance = issuance(files);
        if (!force && !files.isEmpty()) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    "FILE_EXISTS",
                    target + " already contains certificate files, which were not overwritten.",
                    "Renew them with --renew instead of NAME, replace them with --force, or choose another --dir.");
        }
        return issuance.issue(name, validity);
    }

    private Outcome renew(Path target, @Nullable Duration validity) throws IOException, CertificateException {
        CertificateRole found = ExternalDirectory.roleIn(target)
                .orElseThrow(() -> usage("--renew: found no client.crt, metrics.crt or admin.crt in " + target
                        + "; check the path and your permissions"));
        return issuance(new ExternalDirectory(target, found)).renew(validity, ifDue);
    }

    private CertificateIssuance issuance(ExternalDirectory files) throws IOException {
        return new CertificateIssuance(AdminClients.open(this), files, timeout(LIMIT));
    }

    private static AgentException usage(String message) {
        return new AgentException(ErrorKind.USAGE, message);
    }

    private void print(Outcome outcome) {
        if (global.output.isMachine()) {
            printResult("IssuedCertificate", outcome);
            return;
        }
        outcome.warnings().forEach(text -> err().println("WARNING: " + hint(text)));
        err().flush();
        if (global.output == OutputForm.QUIET) {
            return;
        }
        String what = "the " + outcome.role() + " certificate of " + outcome.name();
        if (!outcome.changed()) {
            out().println(what + " is not due for renewal; it is valid until " + outcome.notAfter());
            return;
        }
        out().println((renew ? "renewed " : "issued ") + what + ", valid until " + outcome.notAfter());
        out().println("  CA           " + outcome.caFile());
        out().println("  certificate  " + outcome.certificateFile());
        out().println("  key          " + outcome.keyFile());
        out().println(
                        renew
                                ? "Restart the clients that do not reload these files."
                                : "Renew it before then: " + suggest("certs issue") + " --renew --dir "
                                        + Step.quoted(directory.toString()));
    }
}
