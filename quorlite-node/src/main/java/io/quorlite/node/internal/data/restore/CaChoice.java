package io.quorlite.node.internal.data.restore;

import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.auth.AccessState;
import io.quorlite.node.internal.cluster.pki.ExportedCa;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.pki.RestoredCa;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the cluster that {@code restore} creates gets the backup's CA or a new one, and reports the result.
 */
public final class CaChoice {
    /** The message for a recovered cluster that has kept its CA. */
    public static final Advice CERTIFICATES_KEPT = Advice.of(
            "Clients can keep their certificates. An admin with a copy of an old node's certificate needs a new one: ",
            Step.of("certs issue", "NAME --role admin --dir DIR"));

    private final @Nullable ExportedCa kept;

    /** Why the backup's CA is not used; empty if it is used or the backup has none. */
    private final String whyUnused;

    /** Whether the restored node uses TLS. */
    private final boolean secured;

    private CaChoice(@Nullable ExportedCa kept, String whyUnused, boolean secured) {
        this.kept = kept;
        this.whyUnused = whyUnused;
        this.secured = secured;
    }

    /**
     * Chooses the CA.
     *
     * @param exported the CA in the backup, or null
     * @param source the backup as the user named it
     * @throws AgentException if the backup's CA should be used, but has expired or cannot be read
     */
    public static CaChoice of(byte @Nullable [] exported, boolean newCa, NodeSettings node, String source) {
        if (exported == null) {
            return new CaChoice(null, "", node.secured());
        }
        if (newCa || !node.secured()) {
            return new CaChoice(null, newCa ? "--new-ca was given" : "this node runs without TLS", node.secured());
        }
        try {
            return new CaChoice(ExportedCa.parse(exported, Instant.now()), "", true);
        } catch (CertificateException e) {
            throw new AgentException(
                    ErrorKind.IDENTITY,
                    "UNUSABLE_CA",
                    "Cannot use the CA in " + source + ": " + e.getMessage() + ".",
                    "Check this host's clock. To restore the data with a new CA, add --new-ca.");
        }
    }

    /**
     * Returns this choice with the revocations that {@code later} has.
     *
     * @param isNewer whether {@code later} is a later state of the cluster that exported the CA
     */
    CaChoice after(AccessState later, boolean isNewer) {
        if (kept == null) {
            return this;
        }
        return isNewer && kept.isRetiredIn(later.records())
                ? new CaChoice(null, "the cluster has replaced that CA since the backup", secured)
                : new CaChoice(kept.withRevocations(later.records()), "", secured);
    }

    /** Returns the names of the clients whose certificates stay valid. */
    List<String> holders() {
        return kept == null ? List.of() : kept.holders();
    }

    public boolean keepsCa() {
        return kept != null;
    }

    /** Stores the CA, if it is kept, in a data directory that has just been restored. */
    void stage(DataFolder restored) throws IOException {
        if (kept != null) {
            RestoredCa.stage(
                    kept, new PkiDirectory(restored.pki()), restored.clusterId().orElseThrow(), Instant.now());
        }
    }

    /** Returns the messages that tell the operator, in a dry run, whether the backup's CA would be kept. */
    public List<String> plan() {
        if (kept != null) {
            return List.of("Would keep the CA in the backup (" + kept.pin() + "), so clients could keep their"
                    + " certificates." + (kept.isRotating() ? " Its CA rotation would continue." : ""));
        }
        return whyUnused.isEmpty()
                ? List.of()
                : List.of("Would not use the CA in the backup, because " + whyUnused + ".");
    }

    /**
     * Returns the messages that tell the operator, after a restore, which CA the cluster has and which new certificate
     * files are needed.
     */
    public List<CharSequence> outcome() {
        if (kept != null) {
            return List.of(
                    Advice.of("The cluster kept the CA in the backup (" + kept.pin() + "). ", CERTIFICATES_KEPT),
                    "Clients also still trust the old cluster's nodes, so make sure that those nodes stay down."
                            + (kept.isRotating() ? " The CA rotation in the backup continues." : ""));
        }
        List<CharSequence> messages = new ArrayList<>();
        if (!whyUnused.isEmpty()) {
            messages.add("The CA in the backup was not used, because " + whyUnused + ".");
        }
        if (secured) {
            messages.add(Advice.of(
                    "The cluster has a new CA, so each client over TCP needs a new certificate: ",
                    Step.of("certs issue", "NAME --dir DIR")));
        }
        return messages;
    }
}
