package io.quorlite.etcd.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorlite.etcd.proto.rpc.LeaseGrantRequest;
import io.quorlite.etcd.reference.RealEtcd;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Regression cases for differences from etcd that {@link DifferentialTest} found and that have been fixed. */
@RealTime
@SafetyVerdict
@Full
class KnownDifferencesTest {
    @TempDir
    static Path folder;

    private static Pair pair;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(RealEtcd.binDirectory().isPresent(), RealEtcd.MISSING);
        pair = new Pair(folder);
    }

    @AfterAll
    static void stop() {
        if (pair != null) {
            pair.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                -3825519870696964687L,
                442422121058061882L,
                -8721118541094074104L,
                -8730130462838373042L,
                7927439274427896631L,
                4676491626964534682L,
                -9176746980124838793L,
                2616699738530482294L
            })
    void previouslyFailingSeedMatchesEtcd(long seed) throws Exception {
        Steps steps = new Steps(new Random(seed));
        List<Step> sequence = Stream.generate(steps::next).limit(30).toList();

        assertThat(pair.difference(sequence)).isEmpty();
    }

    /** Compacts at the revision of a transaction that wrote a key twice, and watches from that revision. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void compactionAtKeyWrittenTwiceMatchesEtcd(long seed) throws Exception {
        assertThat(pair.difference(new WrittenTwice(new Random(seed)).steps())).isEmpty();
    }

    @Test
    void requestsAtTheCompactedRevisionMatchEtcd() throws Exception {
        BoundarySteps boundary = new BoundarySteps(new Random(1));
        for (int i = 0; i < 8; i++) {
            assertThat(pair.difference(boundary.steps())).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void locksAndElectionsMatchEtcd(long seed) throws Exception {
        Random random = new Random(seed);
        List<Step> sequence = new ArrayList<>();
        LeaseGrantRequest lease =
                LeaseGrantRequest.newBuilder().setID(1 + seed % 4).setTTL(600).build();
        sequence.add(new Step.Call(revision -> lease));
        for (int i = 0; i < 4; i++) {
            sequence.addAll(new LockAndElectionSteps(random).steps());
        }

        assertThat(pair.difference(sequence)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void alarmsAndOperatorRequestsMatchEtcd(long seed) throws Exception {
        assertThat(pair.difference(new OperatorSteps(new Random(seed)).steps())).isEmpty();
    }
}
