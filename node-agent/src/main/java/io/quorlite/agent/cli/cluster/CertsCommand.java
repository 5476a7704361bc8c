package io.quorlite.agent.cli.cluster;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.Confirmation;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.output.Output;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.admin.routes.CertificateOperations;
import io.quorlite.node.internal.admin.routes.CertificateOperations.AuthorityStatus;
import io.quorlite.node.internal.admin.routes.CertificateOperations.CertificateStatus;
import io.quorlite.node.internal.admin.routes.CertificateOperations.CertificatesStatus;
import io.quorlite.node.internal.admin.routes.CertificateOperations.Revocation;
import io.quorlite.node.internal.admin.routes.CertificateOperations.RotationRequest;
import io.quorlite.node.internal.admin.routes.CertificateOperations.RotationStatus;
import io.quorlite.node.internal.cluster.pki.ClusterCa;
import io.quorlite.node.internal.cluster.pki.SpkiPin;
import io.quorlite.node.internal.host.config.DurationText;
import io.quorlite.node.internal.support.http.Json;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code certs}: shows and manages the cluster's certificates. Nodes renew the certificates in their own directories
 * automatically.
 */
@Command(
        name = "certs",
        subcommands = {
            CertsCommand.Status.class,
            CertsIssueCommand.class,
            CertsCommand.Renew.class,
            CertsCommand.RotateCa.class,
            CertsCommand.Revoke.class
        })
public final class CertsCommand extends GroupCommand {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** The states in which a certificate from {@code certs issue} needs a renewal. */
    private static final Set<String> DUE = Set.of("expiring", "rotating", "untrusted", "expired");

    @Command(name = "status")
    static final class Status extends AgentCommand {
        @Override
        public ExitCode execute() {
            CertificatesStatus status =
                    AdminClients.open(this).get("/v1/certs", CertificatesStatus.class, timeout(LIMIT));
            if (global.output.isMachine()) {
                printResult("Certificates", status);
                return ExitCode.OK;
            }
            Instant now = Instant.now();
            status.authorities()
                    .forEach(ca -> out().println("CA " + ca.pin() + "\n   " + ca.subject() + "  expires in "
                            + left(ca.notAfter(), now)));
            TextTable table = new TextTable("NAME", "ROLE", "STORED ON", "SERIAL", "EXPIRES IN", "STATE");
            for (CertificateStatus one : status.certificates()) {
                table.row(
                        one.name(),
                        one.role(),
                        one.location() != null ? one.location() : one.keptOn() == null ? "?" : one.keptOn(),
                        one.serial()
                                .substring(
                                        0,
                                        Math.min(
                                                CertificateOperations.SERIAL_DIGITS_MIN,
                                                one.serial().length())),
                        left(one.notAfter(), now),
                        one.state());
            }
            out().print(table);
            RotationStatus rotation = status.rotation();
            if (rotation != null) {
                out().println(rotationText(this, rotation));
            }
            List<String> due = issued(status, DUE);
            if (!due.isEmpty()) {
                out().println(renewalText(due));
            }
            return ExitCode.OK;
        }

        private static String left(String end, Instant now) {
            Duration left = Duration.between(now, Instant.parse(end));
            return left.isNegative() ? "-" : DurationText.format(left);
        }
    }

    @Command(name = "renew")
    static final class Renew extends AgentCommand {
        @Override
        public ExitCode execute() {
            String reply = AdminClients.open(this).call("POST", "/v1/certs/renew", null, timeout(LIMIT));
            if (global.output.isMachine()) {
                Output.reply(out(), global.output, "CertificateRenewal", reply);
            } else if (global.output != OutputForm.QUIET) {
                out().println("renewed this node's certificates; open connections continue to use the old ones");
            }
            return ExitCode.OK;
        }
    }

    /** Describes the certificates from {@code certs issue} that are in one of the states. */
    private static List<String> issued(CertificatesStatus status, Set<String> states) {
        return status.certificates().stream()
                .filter(one -> one.location() != null && states.contains(one.state()))
                .map(one -> one.name() + " in " + one.location())
                .toList();
    }

    private static String renewalText(List<String> due) {
        return "Nodes do not renew these certificates. Run 'certs issue --renew --dir DIR' for each:\n  "
                + String.join("\n  ", due);
    }

    private static String rotationText(AgentCommand command, RotationStatus rotation) {
        String step = rotation.phase().equals("believe")
                ? "Step 1 of 2: all nodes trust both CAs and issue new client certificates"
                : "Step 2 of 2: all nodes get new certificates, then the old CA is dropped";
        String clients = ".\nClients over TCP need new certificates from 'certs issue', which "
                + (rotation.clientFilesReady() ? "can issue them now" : "cannot issue them yet")
                + (rotation.keepOldUntil() == null
                        ? ""
                        : ".\nUpdate and restart the clients by " + rotation.keepOldUntil()
                                + "; their old files work until then");
        return "CA " + SpkiPin.parse(rotation.from()).brief() + " is being replaced by "
                + SpkiPin.parse(rotation.to()).brief() + (rotation.undone() ? " (rollback)" : "") + ".\n" + step
                + (rotation.waitingFor().isEmpty() ? "" : ".\nWaiting for " + String.join(", ", rotation.waitingFor()))
                + clients + ".\nUndo: " + command.suggest("certs rotate-ca") + " --undo";
    }

    @Command(name = "rotate-ca")
    static final class RotateCa extends AgentCommand {
        @Option(names = "--undo", description = "Roll back to the previous CA.")
        boolean undo;

        @Option(
                names = "--keep-old",
                defaultValue = "1h",
                paramLabel = "TIME",
                description = "How long clients keep working with their old CA file and certificate (default:"
                        + " ${DEFAULT-VALUE}).")
        String keepOld = "1h";

        @Override
        public ExitCode execute() {
            long seconds = DurationText.parse("--keep-old", keepOld, "s").toSeconds();
            if (!undo) {
                CertificatesStatus before =
                        AdminClients.open(this).get("/v1/certs", CertificatesStatus.class, timeout(LIMIT));
                if (before.rotation() == null) {
                    confirmLossOfSuppliedCa(before);
                    warnOfIssuedCertificates(before, seconds);
                }
            }
            CertificatesStatus status = Json.read(
                    AdminClients.open(this)
                            .call(
                                    undo ? "DELETE" : "POST",
                                    "/v1/certs/rotation",
                                    undo ? null : new RotationRequest(seconds),
                                    timeout(LIMIT)),
                    CertificatesStatus.class);
            if (global.output.isMachine()) {
                printResult("Certificates", status);
            } else if (status.rotation() != null) {
                out().println(rotationText(this, status.rotation()));
                List<String> due = issued(status, DUE);
                if (!due.isEmpty()) {
                    out().println(renewalText(due));
                }
                out().println("Check the progress: " + suggest("certs status"));
            }
            return ExitCode.OK;
        }

        private void confirmLossOfSuppliedCa(CertificatesStatus before) {
            for (AuthorityStatus ca : before.authorities()) {
                if (!ClusterCa.isGenerated(ca.subject())) {
                    Confirmation.ask(
                            this,
                            "The cluster uses your own CA, " + ca.subject() + ". A rotation creates a self-signed CA,"
                                    + " and the cluster cannot return to yours afterwards. Replace your CA?");
                }
            }
        }

        private void warnOfIssuedCertificates(CertificatesStatus before, long keepOldSeconds) {
            List<String> affected = issued(before, Set.of("valid", "expiring"));
            if (!affected.isEmpty()) {
                Confirmation.warn(
                        this,
                        "these certificates stop working "
                                + (keepOldSeconds == 0
                                        ? "at once, until"
                                        : "in " + DurationText.format(Duration.ofSeconds(keepOldSeconds))
                                                + " (--keep-old), unless")
                                + " you renew them: " + String.join(", ", affected),
                        "Start the CA rotation?");
            }
        }
    }

    @Command(name = "revoke")
    static final class Revoke extends AgentCommand {
        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description =
                        "The name or ID of a node, the name of a client or admin, or the serial number of one certificate as 'certs status' shows it.")
        String name = "";

        @Option(names = "--force", description = "Proceed even if the cluster may lose quorum.")
        boolean force;

        @Override
        public ExitCode execute() {
            Confirmation.ask(
                    this,
                    name.matches("\\p{XDigit}{12,}")
                                    && name.length() != 16 // 16 hex digits are a node ID, not a serial number
                            ? "Revoke the certificate " + name + "?"
                            : "Revoke all certificates of " + name + "?");
            String reply = AdminClients.open(this)
                    .call(
                            "POST",
                            "/v1/certs/revoke/" + URLEncoder.encode(name, StandardCharsets.UTF_8)
                                    + (force ? "?force=true" : ""),
                            null,
                            timeout(LIMIT));
            if (global.output.isMachine()) {
                Output.reply(out(), global.output, "CertificateRevocation", reply);
            } else if (global.output != OutputForm.QUIET) {
                Revocation revoked = Json.read(reply, Revocation.class);
                out().println("revoked the " + (revoked.serial() == null ? "certificates" : "certificate " + name)
                        + " of " + revoked.revoked() + "; its connections will be closed within seconds");
                if (Boolean.TRUE.equals(revoked.member())) {
                    out().println("The node is still a cluster member. To remove it: " + suggest("remove-node", name));
                }
            }
            return ExitCode.OK;
        }
    }
}
