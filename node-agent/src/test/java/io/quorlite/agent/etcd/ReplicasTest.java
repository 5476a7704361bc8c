package io.quorlite.agent.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.cluster.replicas.Replicas;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicasTest {
    private static final String POD = "--name=db-10 --initial-advertise-peer-urls=http://db-10.db-10s:2380 ";

    @Test
    void derivesThePeersFromTheNameAndReadsTheFileAgain(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("replicas"), "3\n");
        Replicas replicas = EtcdReplicas.of(EtcdFlags.of(POD + "--quorlite-replicas=" + file))
                .orElseThrow();
        Files.writeString(file, "5");

        assertThat(replicas.count()).isEqualTo(5);
        assertThat(replicas.ordinal()).isEqualTo(10);
        assertThat(replicas.address(2)).isEqualTo(new PeerAddress("db-2.db-10s", 2380));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --quorlite-replicas=0                                                   | from 1 to 7
            --quorlite-replicas=8                                                   | from 1 to 7
            --quorlite-replicas=three                                               | does not exist
            --quorlite-replicas=3 --name=db                                         | such as etcd-0
            --quorlite-replicas=3 --name=db-1                                       | begins with the name
            --quorlite-replicas=3 --force-new-cluster                               | would split the cluster
            --quorlite-replicas=3 --initial-advertise-peer-urls=https://db-10.a:1   | --peer-trusted-ca-file
            """)
    void refusesFlagsThatDoNotFit(String flags, String message) {
        assertThatThrownBy(() -> EtcdReplicas.of(EtcdFlags.of(POD + flags))).hasMessageContaining(message);
    }
}
