package io.quorlite.faults.checkers.workloads;

import io.quorlite.faults.checkers.Checker;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.WorkloadRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A check of grow-only sets with linearizable reads. An element that was acknowledged or read must appear in every
 * later read. A read must not contain an element whose add failed or had not been invoked.
 */
public final class SetChecker implements Checker {
    @Override
    public String name() {
        return "set";
    }

    @Override
    public Verdict check(History history) {
        Findings findings = new Findings(name());
        Map<String, OneSet> sets = new TreeMap<>();
        for (Operation operation : history.operations()) {
            if (operation.request() instanceof WorkloadRequest.SetAdd add) {
                OneSet set = sets.computeIfAbsent(add.set(), OneSet::new);
                if (set.adds.put(add.element(), operation) != null) {
                    findings.undecided("cannot check an element that was added twice: " + add);
                }
            } else if (operation.isOk() && operation.request() instanceof WorkloadRequest.SetRead read) {
                sets.computeIfAbsent(read.set(), OneSet::new).reads.add(new Read(operation));
            }
        }
        sets.values().forEach(set -> set.check(findings));
        if (sets.isEmpty()) {
            findings.undecided("no set was used");
        }
        return findings.verdict(sets.values().stream()
                        .mapToInt(set -> set.adds.size())
                        .sum() + " elements, "
                + sets.values().stream().mapToInt(set -> set.reads.size()).sum() + " reads of " + sets.size()
                + " sets");
    }

    /**
     * A successful read of a set. {@code listed} has the elements as returned, and {@code elements} has them without
     * duplicates, for lookup.
     */
    private record Read(Operation operation, List<String> listed, SortedSet<String> elements) {
        Read(Operation operation) {
            this(operation, ((Response.SetElements) operation.answer()).elements());
        }

        private Read(Operation operation, List<String> listed) {
            this(operation, listed, new TreeSet<>(listed));
        }
    }

    private static final class OneSet {
        final String name;
        final Map<String, Operation> adds = new TreeMap<>();
        final List<Read> reads = new ArrayList<>();
        /** The history line from which each element is known to be in the set. */
        final Map<String, Integer> knownSince = new TreeMap<>();

        OneSet(String name) {
            this.name = name;
        }

        void check(Findings findings) {
            for (Read read : reads) {
                checkElements(read, findings);
            }
            adds.forEach((element, add) -> {
                if (add.isOk()) {
                    knownSince.merge(element, add.returnIndex(), Math::min);
                }
            });
            knownSince.forEach((element, since) -> checkKept(element, since, findings));
        }

        private void checkElements(Read read, Findings findings) {
            Operation operation = read.operation();
            if (read.elements().size() < read.listed().size()) {
                findings.add("set " + name + " contains an element twice: " + operation);
            }
            for (String element : read.elements()) {
                Operation add = adds.get(element);
                if (add == null) {
                    findings.add("set " + name + " contains " + element + ", which was never added: " + operation);
                } else if (add.isFail()) {
                    findings.add(
                            "set " + name + " contains " + element + ", although its add definitely failed: " + add);
                } else if (operation.returnIndex() < add.callIndex()) {
                    findings.add("set " + name + " contains " + element + " before it was added: " + operation);
                }
                knownSince.merge(element, operation.returnIndex(), Math::min);
            }
        }

        private void checkKept(String element, int since, Findings findings) {
            List<Operation> after = new ArrayList<>();
            List<Operation> missing = new ArrayList<>();
            for (Read read : reads) {
                if (read.operation().callIndex() > since) {
                    after.add(read.operation());
                    if (!read.elements().contains(element)) {
                        missing.add(read.operation());
                    }
                }
            }
            if (after.isEmpty()) {
                Operation add = adds.get(element);
                if (add != null && add.returnIndex() == since) {
                    // the element became known through its add, not through the last read
                    findings.undecided("set " + name + " was not read after " + element + " had been added");
                }
            } else if (missing.size() == after.size()) {
                findings.add("lost: " + element + " was in set " + name + " at line " + (since + 1)
                        + ", but is missing from all later reads");
            } else if (!missing.isEmpty()) {
                findings.add("stale: " + element + " was in set " + name + " at line " + (since + 1)
                        + ", but is missing from the read at line "
                        + (missing.get(0).callIndex() + 1) + " and from " + (missing.size() - 1) + " other reads");
            }
        }
    }
}
