package io.quorlite.systemtests.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.internal.storage.files.DataFile;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.testing.FileDamage;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Corrupts the files that only the {@code etcd} command has, and salvages such a member. */
@Full
@RealTime
@SafetyVerdict
class EtcdFileDamageTest {
    private static final List<String> OWN =
            List.of("etcd-command", "etcd-flags", "member/snap/db", "fixtures/peer/cert.pem", "fixtures/peer/key.pem");

    @Test
    void memberServesAgain(@TempDir Path folder) throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        try (EtcdProcess member = new EtcdProcess(folder, "one")) {
            member.peerUrl = member.peerUrl.replace("http:", "https:");
            member.start("--peer-auto-tls").awaitReady();
            member.etcdctl("put key value");
            assertThat(FileDamage.kinds(member.directory).keySet())
                    .filteredOn(kind -> !isOfEveryNode(kind))
                    .containsExactlyInAnyOrderElementsOf(OWN);
            SplittableRandom random = new SplittableRandom(Seeds.first());
            for (FileDamage damage : FileDamage.values()) {
                member.kill();
                for (String file : Stream.concat(
                                OWN.stream(), Stream.of("identity", "raft/vote/vote", "raft/force-flag-allowed"))
                        .toList()) {
                    System.out.println(damage.applyTo(member.directory.resolve(file), random));
                }
                member.start("--peer-auto-tls").awaitReady();
                assertThat(member.etcdctl("get key")).contains("value");
            }

            member.stop();
            FileTrees.delete(member.directory.resolve("raft"));
            member.start("--peer-auto-tls");
            assertThat(member.awaitExit()).isOne();
            assertThat(member.output()).contains("recover salvage");
            assertThat(member.agent(0, "recover salvage --i-accept-data-loss")).contains("any writes after revision 2");
            member.start("--peer-auto-tls").awaitReady();
            assertThat(member.etcdctl("get key")).contains("value");
        }
    }

    private static boolean isOfEveryNode(String kind) {
        DataFile file = DataFile.named(kind.replaceFirst("/.*", ""))
                .orElseThrow(() -> new AssertionError(kind + " is not declared"));
        return file.scope() == DataFile.Scope.STORE
                || List.of(DataFile.RUN, DataFile.LOCK, DataFile.RESERVE, DataFile.CLUSTER_SETTINGS)
                        .contains(file);
    }
}
