package io.quorlite.node.internal.cluster.join;

import io.quorlite.datastore.internal.VersionView;
import io.quorlite.members.Release;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.cluster.pki.CertificateRequests;
import io.quorlite.node.internal.cluster.pki.KeyEncryptionKeys;
import io.quorlite.node.internal.cluster.pki.LeafCertificates;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.cluster.pki.MemoryRecords;
import io.quorlite.node.internal.cluster.pki.NodeSecurity;
import io.quorlite.node.internal.cluster.pki.PkiDirectory;
import io.quorlite.node.internal.cluster.pki.RenewalSettings;
import io.quorlite.node.internal.cluster.pki.TestClock;
import io.quorlite.node.internal.cluster.pki.TestPki;
import io.quorlite.node.internal.cluster.token.JoinToken;
import io.quorlite.replication.PeerAddress;
import io.quorlite.system.SystemTxn;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/** An in-memory single-node cluster (n1) that admits joining nodes. */
final class JoinFixture implements ClusterState {
    static final long N1 = 0x11;
    static final long DATABASE_BYTES = 100L << 20;

    final TestClock now = new TestClock();
    final MemoryRecords records = new MemoryRecords();
    final MemoryMembers members = new MemoryMembers().voter(N1, "n1", "10.0.0.11:2380");
    final NodeSecurity security;
    final VersionView version = new VersionView(records, new Release(1, 4));
    final Admissions admissions;
    volatile long leaderId = N1;

    JoinFixture(Path folder) throws Exception {
        security = NodeSecurity.open(new PkiDirectory(folder), now);
        security.initialise(
                records,
                null,
                LeafIdentity.node(TestPki.CLUSTER, N1, "n1"),
                RenewalSettings.of(List.of("127.0.0.1", "::1")));
        admissions = new Admissions(
                records,
                members,
                this,
                new KeyEncryptionKeys(security.directory(), records),
                version,
                new Admissions.Settings(TestPki.CLUSTER, "1.4.0", Duration.ofDays(365)),
                now);
    }

    @Override
    public long memberId() {
        return N1;
    }

    @Override
    public long leaderId() {
        return leaderId;
    }

    @Override
    public long databaseBytes() {
        return DATABASE_BYTES;
    }

    /** Sets the cluster version through its system record. */
    void version(String cluster) {
        records.commit(SystemTxn.put("version/cluster", Bytes.utf8(cluster))).join();
        version.changed();
    }

    JoinToken token() {
        return token(JoinTokens.CreateRequest.DEFAULT);
    }

    JoinToken token(JoinTokens.CreateRequest wish) {
        return admissions.tokens().create(wish, List.of(new PeerAddress("127.0.0.1", 2382)));
    }

    /** Creates a joining node that meets all preconditions. */
    JoiningNode joiningNode(String name, String address) {
        return new JoiningNode(name, address);
    }

    final class JoiningNode {
        final KeyPair keys = LeafCertificates.newKeys();
        final String name;
        final String address;
        String version = "1.4.0";
        long clockAheadMillis;
        boolean arbiter;
        long diskFreeBytes = DATABASE_BYTES * 2;

        private JoiningNode(String name, String address) {
            this.name = name;
            this.address = address;
        }

        JoinRequest request(JoinToken token) {
            try {
                return new JoinRequest(
                        token.id().toString(),
                        token.secret().text(),
                        Base64.getEncoder().encodeToString(CertificateRequests.create(keys, name)),
                        name,
                        address,
                        List.of("n2.example"),
                        List.of("https://" + address.replace(":2380", ":2379")),
                        version,
                        "rack-b",
                        3,
                        now.instant().toEpochMilli() + clockAheadMillis,
                        diskFreeBytes,
                        60,
                        arbiter);
            } catch (CertificateException e) {
                throw new AssertionError(e);
            }
        }

        JoinGrant join(JoinToken token) {
            return admissions.admit(request(token), "10.0.0.12");
        }
    }
}
