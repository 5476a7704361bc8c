package io.quorlite.faults.checkers.workloads;

import io.quorlite.faults.checkers.Checker;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.WorkloadRequest;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** A check that transfers conserve money: every read returns all accounts, and their initial total. */
public final class BankChecker implements Checker {
    private final SortedSet<String> accounts;
    private final long total;

    public BankChecker(Set<String> accounts, long total) {
        this.accounts = new TreeSet<>(accounts);
        this.total = total;
    }

    @Override
    public String name() {
        return "bank";
    }

    @Override
    public Verdict check(History history) {
        Findings findings = new Findings(name());
        List<Operation> reads = history.operations().stream()
                .filter(operation -> operation.isOk() && operation.request() instanceof WorkloadRequest.BankRead)
                .toList();
        for (Operation read : reads) {
            Response.Balances answer = (Response.Balances) read.answer();
            long sum = answer.balances().values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            if (!answer.balances().keySet().equals(accounts)) {
                findings.add("a read did not return exactly the bank's accounts: " + read);
            } else if (sum != total) {
                findings.add("the total balance is " + sum + " instead of " + total + ": " + read);
            }
        }
        if (reads.isEmpty()) {
            findings.undecided("no read of the accounts succeeded");
        }
        return findings.verdict(reads.size() + " reads of " + accounts.size() + " accounts");
    }
}
