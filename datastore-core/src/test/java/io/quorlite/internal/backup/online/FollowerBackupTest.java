package io.quorlite.internal.backup.online;

import static io.quorlite.datastore.LoopbackCluster.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.GrowingCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests backups on followers and joining members, which apply writes later than the leader. */
@Timeout(120)
@RealTime
@SafetyVerdict
class FollowerBackupTest {
    private static final int WRITES = 20;

    @TempDir
    Path temp;

    private GrowingCluster cluster;

    @BeforeEach
    void make() {
        cluster = new GrowingCluster(temp, config -> {});
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    @Full
    void followerBackupContainsAllAcknowledgedWrites() throws Exception {
        MemberStore leader = cluster.start("n1");
        MemberStore follower = cluster.addVoter("n2", 2);
        for (int i = 0; i < WRITES; i++) {
            long revision = put(leader, "a", "1");

            assertThat(follower.backup(temp.resolve("backup" + i)).revision()).isEqualTo(revision);
        }
    }

    @Test
    void joiningMemberWithoutDataRejectsBackup() throws Exception {
        put(cluster.start("n1"), "a", "1");
        MemberStore newcomer = cluster.invite("n2", 2);

        assertThatThrownBy(() -> newcomer.backup(temp.resolve("backup")))
                .isInstanceOf(DatastoreException.class)
                .hasMessageContaining("has not received the cluster's data yet");

        assertThat(temp.resolve("backup")).doesNotExist();
    }
}
