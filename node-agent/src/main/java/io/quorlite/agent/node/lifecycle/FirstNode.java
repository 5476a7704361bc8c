package io.quorlite.agent.node.lifecycle;

import io.quorlite.agent.node.BackgroundProcess;
import io.quorlite.common.internal.Pem;
import io.quorlite.node.internal.admin.api.NodeStatus;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.TextFile;
import io.quorlite.node.internal.runtime.ProvidedCa;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.NodeSetup;
import io.quorlite.node.internal.setup.StartAction;
import io.quorlite.node.internal.setup.StartIntent;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Creates the first node of a new cluster. Data from a plaintext node in the same directory is kept. */
public final class FirstNode {
    private final DataFolder folder;

    /** Checks the directory. Throws if it already has a node, or its data belongs to another user */
    public FirstNode(DataFolder folder) throws IOException {
        this.folder = folder;
        if (DirectoryStart.prepare(folder, StartIntent.INIT) == StartAction.ADOPT) {
            if (new BackgroundProcess(folder).process().isPresent()) {
                throw new AgentException(
                        ErrorKind.CONFLICT,
                        "A plaintext node is running in " + folder.root() + ". Stop it first; init keeps its data.");
            }
            // check first, so that init creates no files that the data directory's owner cannot open
            new NodeStart(folder).requireOwner();
        }
    }

    /**
     * Writes the node's files, starts the node and waits until it serves requests. A failure other than a timeout
     * removes the new files.
     *
     * @param caCertificate the user's own CA, with {@code caKey}; both are null if the node is to create a CA
     */
    public NodeStatus create(NodeSetup setup, @Nullable Path caCertificate, @Nullable Path caKey, Duration timeout)
            throws IOException, InterruptedException {
        PkiDirectory pki = new PkiDirectory(folder.pki());
        boolean hadCertificates = pki.hasNode() || pki.hasKeyEncryptionKey();
        try {
            if (caCertificate != null || caKey != null) {
                importCa(caCertificate, caKey);
            }
            setup.write();
            return new NodeStart(folder).begin().awaitReady(true, timeout);
        } catch (IOException | RuntimeException e) {
            boolean stillStarting =
                    e instanceof AgentException error && error.code().equals("TIMEOUT");
            if (!stillStarting) {
                rollBack(hadCertificates);
            }
            throw e;
        }
    }

    /**
     * Removes the files that a failed {@code init} created, so that it can be retried with or without
     * {@code --ca-cert}.
     *
     * @param hadCertificates whether the node had certificates or keys before this {@code init}; if so, they are kept
     */
    private void rollBack(boolean hadCertificates) throws IOException {
        ProvidedCa.delete(folder);
        if (!hadCertificates) {
            new PkiDirectory(folder.pki()).clear();
        }
        Files.deleteIfExists(folder.config());
    }

    private void importCa(@Nullable Path caCertificate, @Nullable Path caKey) throws IOException {
        if (caCertificate == null || caKey == null) {
            throw new AgentException(ErrorKind.USAGE, "--ca-cert and --ca-key must be specified together");
        }
        try {
            ProvidedCa.store(folder, TextFile.read(caCertificate), TextFile.read(caKey));
        } catch (CertificateException e) {
            throw new AgentException(
                    ErrorKind.IDENTITY, "the CA in " + caCertificate + " cannot be used: " + e.getMessage());
        }
    }

    public X509Certificate caCertificate() throws IOException {
        try {
            return Pem.certificates(Files.readString(folder.pki().resolve("ca.crt")))
                    .get(0);
        } catch (CertificateException e) {
            throw new IOException("cannot read the cluster's CA certificate", e);
        }
    }
}
