package io.quorlite.faults.checkers.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.HistoryLine;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.WorkloadRequest;
import io.quorlite.faults.history.WorkloadRequest.Probe;
import io.quorlite.faults.simulation.Script;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OrdersCheckerTest {
    private static final WorkloadRequest INSERT = new WorkloadRequest.OrderInsert("a");
    private static final Response UNIQUE_ERROR = new Response.OrderFound(null);
    private static final Response MISSING = new Response.OrderMissing();

    private final Script script = new Script();

    @Test
    void acceptsEitherResultWhileTheInsertIsInFlight() {
        int insert = script.begin(INSERT);
        int slow = script.begin(probe(Probe.SELECT));
        script.call(probe(Probe.BATCH), MISSING);
        script.call(probe(Probe.INSERT), UNIQUE_ERROR);
        script.ok(slow, MISSING).ok(insert, key(1));

        assertThat(finish(Map.of("a", 1L)).isValid()).isTrue();
    }

    @Test
    void acceptsInsertOfUnknownOutcomeThatCommitsLate() {
        script.unknown(script.begin(INSERT));
        script.call(probe(Probe.SELECT), MISSING);

        assertThat(finish(Map.of("a", 1L)).isValid()).isTrue();
    }

    @Test
    void acceptsInsertOfUnknownOutcomeThatNeverCommits() {
        script.unknown(script.begin(INSERT));
        script.call(probe(Probe.SELECT), MISSING);

        assertThat(finish(Map.of()).isValid()).isTrue();
    }

    @Test
    void rejectsUniqueErrorFromCommitThatNeverHappens() {
        int insert = script.begin(INSERT);
        script.call(probe(Probe.INSERT), UNIQUE_ERROR).unknown(insert);

        assertInvalid(finish(Map.of()), "which was never committed");
    }

    @Test
    void rejectsReturnedRowOfFailedInsert() {
        int insert = script.begin(INSERT);
        script.call(probe(Probe.RETURNING), key(1)).fail(insert);

        assertInvalid(finish(Map.of()), "although its insert failed");
    }

    @ParameterizedTest
    @EnumSource(names = {"SELECT", "RETURNING", "BATCH"})
    void rejectsStaleReadAfterAcknowledgedInsert(Probe probe) {
        script.call(INSERT, key(1)).call(probe(probe), MISSING);

        assertInvalid(finish(Map.of("a", 1L)), "a stale read missed order a");
    }

    @Test
    void rejectsStaleReadAfterAnotherClientFoundTheOrder() {
        script.unknown(script.begin(INSERT));
        script.call(probe(Probe.INSERT), UNIQUE_ERROR).call(probe(Probe.SELECT), MISSING);

        assertInvalid(finish(Map.of("a", 1L)), "a stale read missed order a");
    }

    @Test
    void rejectsGeneratedKeyThatDiffersFromTheCommittedRow() {
        script.call(INSERT, key(1));

        assertInvalid(finish(Map.of("a", 2L)), "had the key 1 and then the key 2");
    }

    @Test
    void rejectsReturnedKeyThatDiffersFromTheCommittedRow() {
        int insert = script.begin(INSERT);
        script.call(probe(Probe.RETURNING), key(1)).unknown(insert);

        assertInvalid(finish(Map.of("a", 2L)), "had the key 1 and then the key 2");
    }

    @Test
    void rejectsLostOrder() {
        script.call(INSERT, key(1));

        assertInvalid(finish(Map.of()), "the acknowledged order a was lost");
    }

    @Test
    void rejectsOrderThatOnlyProbeInserted() {
        assertInvalid(finish(Map.of("a", 1L)), "before any insert began");
    }

    @Test
    void isInconclusiveWithoutProbe() {
        script.call(INSERT, key(1));

        assertThat(finish(Map.of("a", 1L)).kind()).isEqualTo(Verdict.Kind.UNKNOWN);
    }

    @Test
    void isInconclusiveWithoutReadAfterTheLastSighting() {
        finish(Map.of());
        script.call(INSERT, key(1)).call(probe(Probe.SELECT), key(1));

        assertThat(new OrdersChecker().check(script.history()).kind()).isEqualTo(Verdict.Kind.UNKNOWN);
    }

    @Test
    void readOfOrdersIsNotTheWorkloadsFinalRead() {
        script.phase(HistoryLine.Phase.FINAL_READS);
        finish(Map.of());

        assertThat(new LastReadsChecker(1).check(script.history()).kind()).isEqualTo(Verdict.Kind.UNKNOWN);
    }

    private static WorkloadRequest probe(Probe probe) {
        return new WorkloadRequest.OrderProbe("a", probe);
    }

    private static Response key(long key) {
        return new Response.OrderFound(key);
    }

    private Verdict finish(Map<String, Long> committed) {
        script.call(new WorkloadRequest.OrdersRead(), new Response.Orders(new TreeMap<>(committed)));
        return new OrdersChecker().check(script.history());
    }

    private static void assertInvalid(Verdict verdict, String finding) {
        assertThat(verdict.kind()).isEqualTo(Verdict.Kind.INVALID);
        assertThat(verdict.findings()).singleElement().asString().contains(finding);
    }
}
