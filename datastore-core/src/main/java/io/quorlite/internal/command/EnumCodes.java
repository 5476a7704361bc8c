package io.quorlite.internal.command;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.Op;
import java.util.List;

/**
 * Maps the constants of an enum to the numeric codes that represent them in Raft log entries. A code is an index into a
 * list in this class, not an ordinal, so the enum may be reordered. The lists may only be appended to.
 */
final class EnumCodes<E extends Enum<E>> {
    static final EnumCodes<Op.SortOrder> ORDERS =
            new EnumCodes<>(List.of(Op.SortOrder.NONE, Op.SortOrder.ASCEND, Op.SortOrder.DESCEND));
    static final EnumCodes<Op.SortTarget> SORT_TARGETS = new EnumCodes<>(List.of(
            Op.SortTarget.KEY,
            Op.SortTarget.VERSION,
            Op.SortTarget.CREATE_REVISION,
            Op.SortTarget.MOD_REVISION,
            Op.SortTarget.VALUE));
    static final EnumCodes<Compare.Target> COMPARE_TARGETS = new EnumCodes<>(List.of(
            Compare.Target.VERSION,
            Compare.Target.CREATE_REVISION,
            Compare.Target.MOD_REVISION,
            Compare.Target.VALUE,
            Compare.Target.LEASE));
    static final EnumCodes<Compare.Relation> RELATIONS = new EnumCodes<>(List.of(
            Compare.Relation.EQUAL, Compare.Relation.GREATER, Compare.Relation.LESS, Compare.Relation.NOT_EQUAL));

    private final List<E> constants;

    private EnumCodes(List<E> constants) {
        this.constants = constants;
    }

    int codeOf(E constant) {
        return constants.indexOf(constant);
    }

    E constantOf(int code, ByteReader in) {
        if (code >= constants.size()) {
            throw in.malformed("unknown " + constants.get(0).getDeclaringClass().getSimpleName() + " " + code);
        }
        return constants.get(code);
    }
}
