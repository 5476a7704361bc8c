package io.quorlite.faults.checkers.suite;

import io.quorlite.faults.checkers.Checker;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.checkers.linearizability.LinearizabilityChecker;
import io.quorlite.faults.checkers.linearizability.RegisterChecker;
import io.quorlite.faults.checkers.listappend.ListAppendChecker;
import io.quorlite.faults.checkers.revisions.LeaseBoundsChecker;
import io.quorlite.faults.checkers.revisions.RestoreChecker;
import io.quorlite.faults.checkers.revisions.RevisionReplayChecker;
import io.quorlite.faults.checkers.revisions.WatchRulesChecker;
import io.quorlite.faults.checkers.workloads.BankChecker;
import io.quorlite.faults.checkers.workloads.ElectionsChecker;
import io.quorlite.faults.checkers.workloads.HashAgreementChecker;
import io.quorlite.faults.checkers.workloads.LastReadsChecker;
import io.quorlite.faults.checkers.workloads.LogScan;
import io.quorlite.faults.checkers.workloads.MutualExclusionChecker;
import io.quorlite.faults.checkers.workloads.OrdersChecker;
import io.quorlite.faults.checkers.workloads.SetChecker;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.RecordedRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The checkers for a workload: the common checks of revisions, watches, leases and hashes, plus workload-specific ones.
 * A checker that throws gets the verdict UNKNOWN. Thread-safe.
 */
public final class CheckerSuite {
    /** The keys that the register workload uses. */
    public static final RecordedRange REGISTERS = RecordedRange.prefix("register/");

    /**
     * The parameters of a fault-injection run that the checkers need.
     *
     * @param nodes the number of members at the end of the run
     * @param accounts the account keys of the bank workload
     * @param bankTotal the sum of the accounts' balances
     * @param leaseBoundNanos how long a lease may outlive its TTL
     * @param searchNanosMax the timeout of the linearizability search
     */
    public record Settings(int nodes, Set<String> accounts, long bankTotal, long leaseBoundNanos, long searchNanosMax) {
        public Settings {
            accounts = Set.copyOf(accounts);
        }
    }

    private final List<Checker> checkers;

    private CheckerSuite(List<Checker> checkers) {
        this.checkers = List.copyOf(checkers);
    }

    public static CheckerSuite of(Workload workload, Settings settings) {
        if (workload == Workload.RESTORE) { // the other checkers need consecutive revisions
            return new CheckerSuite(
                    List.of(new RestoreChecker(), new HashAgreementChecker(settings.nodes()), new ElectionsChecker()));
        }
        List<Checker> checkers = new ArrayList<>(List.of(
                new RevisionReplayChecker(),
                new WatchRulesChecker(),
                new LeaseBoundsChecker(settings.leaseBoundNanos(), workload == Workload.LEASE),
                new HashAgreementChecker(settings.nodes()),
                new ElectionsChecker()));
        switch (workload) {
            case REGISTER, MEMBERSHIP, SQL_REGISTER, HOSTILE ->
                checkers.add(new RegisterChecker(
                        new LinearizabilityChecker("linearizability", System::nanoTime, settings.searchNanosMax()),
                        REGISTERS));
            case SET -> checkers.add(new SetChecker());
            case APPEND, SQL_APPEND -> checkers.add(new ListAppendChecker());
            case BANK, SQL_BANK -> checkers.add(new BankChecker(settings.accounts(), settings.bankTotal()));
            case LOCK -> checkers.add(new MutualExclusionChecker());
            case KUBERNETES, WATCH, LEASE, RESTORE -> {} // the common checkers cover these
        }
        if (workload.isSql()) {
            checkers.add(new LastReadsChecker(settings.nodes()));
            checkers.add(new OrdersChecker());
        }
        return new CheckerSuite(checkers);
    }

    public List<Verdict> check(History history) {
        List<Verdict> verdicts = new ArrayList<>();
        for (Checker checker : checkers) {
            try {
                verdicts.add(checker.check(history));
            } catch (RuntimeException e) {
                verdicts.add(Verdict.unknown(checker.name(), "the checker failed: " + e));
            }
        }
        return verdicts;
    }

    /**
     * Checks the history and scans the nodes' logs.
     *
     * @param logs the folder that contains the logs
     * @param expected patterns of log lines that the run's faults explain
     */
    public List<Verdict> check(History history, Path logs, List<Pattern> expected) {
        List<Verdict> verdicts = new ArrayList<>(check(history));
        try {
            verdicts.add(new LogScan(expected).check(logs));
        } catch (IOException e) {
            verdicts.add(Verdict.unknown(LogScan.NAME, "cannot read the nodes' logs: " + e));
        }
        return verdicts;
    }

    /** Returns whether there is at least one verdict and all verdicts pass. */
    public static boolean passed(List<Verdict> verdicts) {
        return !verdicts.isEmpty() && verdicts.stream().allMatch(Verdict::isValid);
    }
}
