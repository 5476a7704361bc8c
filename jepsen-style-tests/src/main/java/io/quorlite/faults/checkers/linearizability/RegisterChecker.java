package io.quorlite.faults.checkers.linearizability;

import io.quorlite.faults.checkers.Checker;
import io.quorlite.faults.checkers.Findings;
import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.checkers.linearizability.RegisterModel.Output;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.Operation;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.RecordedRequest;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.TxnCondition;
import io.quorlite.faults.history.WorkloadRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A linearizability check of single keys that ignores revisions. It covers puts, deletes, linearizable reads, and
 * transactions that put a key if it has a given value or is absent. Any other write to a register makes the check
 * inconclusive.
 */
public final class RegisterChecker implements Checker {
    private final LinearizabilityChecker checker;
    private final RecordedRange keys;

    /**
     * Creates a checker.
     *
     * @param keys the keys that are used as registers; other keys are ignored
     */
    public RegisterChecker(LinearizabilityChecker checker, RecordedRange keys) {
        this.checker = checker;
        this.keys = keys;
    }

    @Override
    public String name() {
        return checker.name();
    }

    @Override
    public Verdict check(History history) {
        Findings inconclusive = new Findings(name());
        List<Call<RegisterModel.Input, Output>> calls = new ArrayList<>();
        history.operations().stream()
                .filter(operation -> !operation.isFail())
                .forEach(operation -> add(operation, calls, inconclusive));
        Verdict verdict = checker.check(new RegisterModel(), calls);
        return verdict.isValid() ? inconclusive.verdict(verdict.summary()) : verdict;
    }

    private void add(Operation operation, List<Call<RegisterModel.Input, Output>> calls, Findings inconclusive) {
        RecordedRequest request =
                operation.request() instanceof WorkloadRequest.InSql sql ? sql.request() : operation.request();
        if (request instanceof StoreRequest.Put put && keys.contains(put.key())) {
            if (put.lease() == 0) {
                calls.add(call(
                        operation, put.key(), new RegisterModel.Write(Optional.of(put.value())), Output.done(true)));
            } else {
                inconclusive.undecided("cannot check a register that is attached to a lease: " + operation);
            }
        } else if (request instanceof StoreRequest.DeleteRange delete
                && delete.range().isSingle()) {
            if (keys.contains(delete.range().key())) {
                calls.add(call(
                        operation, delete.range().key(), new RegisterModel.Write(Optional.empty()), Output.done(true)));
            }
        } else if (request instanceof StoreRequest.Range range && isRead(range)) {
            if (operation.isOk()) {
                calls.add(call(operation, range.range().key(), new RegisterModel.Read(), found(operation)));
            }
        } else if (request instanceof StoreRequest.Txn txn && mayWriteRegister(txn)) {
            RegisterModel.@Nullable Cas cas = asCas(txn);
            if (cas != null && keys.contains(txn.compares().get(0).range().key())) {
                boolean done = operation.response() instanceof Response.TxnResult result && result.succeeded();
                calls.add(call(operation, txn.compares().get(0).range().key(), cas, Output.done(done)));
            } else if (cas == null) {
                inconclusive.undecided(
                        "cannot check a transaction that is not a compare-and-set of one register: " + operation);
            }
        } else if (request instanceof StoreRequest.DeleteRange) {
            inconclusive.undecided("cannot check a delete of a key range: " + operation);
        }
    }

    private boolean mayWriteRegister(StoreRequest request) {
        if (request instanceof StoreRequest.Txn txn) {
            return Stream.concat(txn.success().stream(), txn.failure().stream()).anyMatch(this::mayWriteRegister);
        }
        return request instanceof StoreRequest.Put put
                ? keys.contains(put.key())
                : !(request instanceof StoreRequest.Range);
    }

    private boolean isRead(StoreRequest.Range range) {
        return range.range().isSingle()
                && keys.contains(range.range().key())
                && range.revision() == 0
                && !range.serializable()
                && !range.countOnly();
    }

    private static Output found(Operation operation) {
        Response.RangeResult result = (Response.RangeResult) operation.answer();
        return new Output(result.kvs().stream().map(kv -> kv.value()).findFirst(), true);
    }

    /** Returns the transaction as a compare-and-set of one key, or null if it has another form. */
    private static RegisterModel.@Nullable Cas asCas(StoreRequest.Txn txn) {
        if (txn.compares().size() != 1
                || txn.success().size() != 1
                || !(txn.success().get(0) instanceof StoreRequest.Put put)
                || !txn.failure().stream().allMatch(StoreRequest.Range.class::isInstance)) {
            return null;
        }
        TxnCondition compare = txn.compares().get(0);
        boolean ofThatKey = compare.range().equals(RecordedRange.single(put.key()))
                && compare.relation() == TxnCondition.Relation.EQUAL
                && put.lease() == 0;
        if (ofThatKey && compare.target() == TxnCondition.Target.VALUE) {
            return new RegisterModel.Cas(Optional.of(compare.text()), Optional.of(put.value()));
        } else if (ofThatKey && compare.target() != TxnCondition.Target.LEASE && compare.number() == 0) {
            return new RegisterModel.Cas(Optional.empty(), Optional.of(put.value()));
        }
        return null;
    }

    private static Call<RegisterModel.Input, Output> call(
            Operation operation, String key, RegisterModel.Input input, Output output) {
        return new Call<>(key, input, operation.isOk() ? output : null, operation.callIndex(), operation.returnIndex());
    }
}
