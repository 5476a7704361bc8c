package io.quorlite.internal.mvcc;

import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The keys that a transaction may depend on or change, in any of its branches. */
public final class TxnFootprint {
    private TxnFootprint() {}

    /** A range whose rows decide a transaction's effect, with or without their values. */
    public record Input(KeyRange range, boolean values) {}

    /** Returns the rows that every replica reads to apply {@code txn}. The key index decides all other conditions. */
    public static List<Input> inputs(Txn txn) {
        List<Input> inputs = new ArrayList<>(0);
        addInputs(txn, inputs);
        return inputs;
    }

    private static void addInputs(Txn txn, List<Input> inputs) {
        for (Compare compare : txn.compares()) {
            boolean values = compare.target() == Compare.Target.VALUE;
            if (values || !compare.range().single()) {
                inputs.add(new Input(compare.range(), values));
            }
        }
        addInputs(txn.success(), inputs);
        addInputs(txn.failure(), inputs);
    }

    private static void addInputs(List<Op> branch, List<Input> inputs) {
        for (Op op : branch) {
            if (op instanceof Op.Nested nested) {
                addInputs(nested.txn(), inputs);
            } else if (op instanceof Op.Put put && put.ignoreValue()) {
                inputs.add(new Input(KeyRange.single(put.key()), true));
            }
        }
    }

    /** Passes each range that {@code txn} may put or delete to {@code changed}. */
    public static void changes(Txn txn, Consumer<KeyRange> changed) {
        Stream.concat(txn.success().stream(), txn.failure().stream()).forEach(op -> {
            if (op instanceof Op.Nested nested) {
                changes(nested.txn(), changed);
            } else if (op instanceof Op.Put put) {
                changed.accept(KeyRange.single(put.key()));
            } else if (op instanceof Op.DeleteRange delete) {
                changed.accept(delete.keys());
            }
        });
    }
}
