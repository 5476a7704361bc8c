package io.quorlite.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorlite.datastore.ReadLevel;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@RealTime
@SafetyVerdict
class GreetingsTest {
    @RegisterExtension
    final ClusterExtension cluster = ClusterExtension.ofThree();

    @Test
    void aGreetingSurvivesTheLeader() {
        Bytes key = Bytes.utf8("greeting");
        cluster.follower().store().put(Op.Put.of(key, Bytes.utf8("hello"))).join();

        cluster.leader().kill();

        Op.Range greeting = Op.Range.of(KeyRange.single(key));
        assertEquals(
                1,
                cluster.leader()
                        .store()
                        .range(greeting, ReadLevel.LINEARIZABLE)
                        .join()
                        .count());
    }
}
