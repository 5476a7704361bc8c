package io.quorlite.systemtests.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.faults.CommandResult;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.systemtests.fixture.GoldenJson;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows etcd's runbooks on a directory that was taken over from the real etcd, and goes back to etcd. */
@Full
@RealTime
@SafetyVerdict
class EtcdRunbookTest {
    @TempDir
    Path folder;

    private static String value(EtcdProcess member) throws Exception {
        return member.etcdctl("get key --print-value-only").strip();
    }

    private CommandResult check(EtcdProcess member, String... flags) throws Exception {
        List<String> line = member.asRealEtcd(false).command(flags);
        return CommandResult.run(
                member.program, folder, line.subList(1, line.size()).toArray(String[]::new));
    }

    @Test
    void oldDataReturnsOnlyOnRequest() throws Exception {
        assumeTrue(RealEtcd.hasSnapshotTool(), RealEtcd.MISSING);
        String snapshot = folder.resolve("snapshot.db").toString();
        try (EtcdProcess member = new EtcdProcess(folder, "m1")) {
            member.environment.put("ETCD_INITIAL_CLUSTER", "m1=" + member.peerUrl);
            member.asRealEtcd(true).start().awaitReady();
            member.etcdctl("put key before");
            member.etcdctl("snapshot save " + snapshot);
            assertThat(check(member, "--quorlite-check").expect(0, "the check").out())
                    .contains("can be taken over");
            assertThat(check(member, "--quorlite-check", "--proxy=on")
                            .expect(1, "the check")
                            .out())
                    .contains("FAILED  flags");
            member.stop();

            member.asRealEtcd(false).start().awaitReady();
            member.etcdctl("put key after");
            Files.move(member.directory.resolve("member"), folder.resolve("member.bak"));
            member.awaitOutput("To wipe this member");
            member.kill(); // leaves the write in the Raft log only

            member.asRealEtcd(true).start();
            assertThat(member.awaitExit()).isNotZero();
            assertThat(member.output()).contains("invalid database");

            String etcdutl = "--etcdutl=" + member.program.resolveSibling("etcdutl");
            member.agent(0, "recover to-etcd --yes --data=current " + etcdutl);
            member.start().awaitReady();
            assertThat(value(member)).isEqualTo("after");
            member.stop();

            member.asRealEtcd(false).start().awaitReady();
            member.stop();
            Path restored = folder.resolve("restored");
            RealEtcd.run(
                    "etcdutl",
                    ("snapshot restore " + snapshot + " --data-dir=" + restored + " --name=m1 --initial-cluster=m1="
                                    + member.peerUrl + " --initial-advertise-peer-urls=" + member.peerUrl)
                            .split(" "));
            FileTrees.delete(member.directory.resolve("member"));
            Files.move(restored.resolve("member"), member.directory.resolve("member"));
            member.start().awaitReady();
            assertThat(value(member)).isEqualTo("before");

            member.etcdctl("put key discarded");
            member.stop();
            GoldenJson golden = new GoldenJson("to-etcd.txt", folder);
            String back = "recover to-etcd --yes --data=takeover -o json";
            golden.add(back, member.agent(0, back));
            member.asRealEtcd(true).start().awaitReady();
            assertThat(value(member)).isEqualTo("before");
            golden.verify();
        }
    }
}
