/**
 * Test clusters for applications that embed the datastore: real members in one JVM, which a test can stop, kill or
 * partition.
 *
 * <pre>{@code
 * class GreetingsTest {
 *     @RegisterExtension
 *     final ClusterExtension cluster = ClusterExtension.ofThree();
 *
 *     @Test
 *     void aGreetingSurvivesTheLeader() {
 *         Bytes key = Bytes.utf8("greeting");
 *         cluster.follower().store().put(Op.Put.of(key, Bytes.utf8("hello"))).join();
 *
 *         cluster.leader().kill();
 *
 *         Op.Range greeting = Op.Range.of(KeyRange.single(key));
 *         assertEquals(
 *                 1,
 *                 cluster.leader()
 *                         .store()
 *                         .range(greeting, ReadLevel.LINEARIZABLE)
 *                         .join()
 *                         .count());
 *     }
 * }
 * }</pre>
 *
 * <p>{@link io.quorlite.testkit.TestCluster} provides the same cluster without JUnit.
 */
@NullMarked
package io.quorlite.testkit;

import org.jspecify.annotations.NullMarked;
