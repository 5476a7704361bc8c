package io.quorlite.internal.health;

import io.quorlite.internal.health.QuotaAccount.Growth;
import io.quorlite.internal.kvstore.index.PrefixTable;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Computes what a transaction may add to each prefix that has a quota. Deletions neither add nor free anything. Pure.
 */
final class QuotaDemand {
    private QuotaDemand() {}

    /**
     * Returns the growth for each quota under which {@code txn} puts a key, in whichever branch adds more.
     *
     * @param growthOf returns the growth of one put; called only for keys that have a quota
     */
    static Map<QuotaAccount, Growth> of(
            Txn txn, PrefixTable<QuotaAccount> accounts, Function<Op.Put, Growth> growthOf) {
        Map<QuotaAccount, Growth> demand = of(txn.success(), accounts, growthOf);
        of(txn.failure(), accounts, growthOf).forEach((account, growth) -> demand.merge(account, growth, Growth::max));
        return demand;
    }

    private static Map<QuotaAccount, Growth> of(
            List<Op> branch, PrefixTable<QuotaAccount> accounts, Function<Op.Put, Growth> growthOf) {
        Map<QuotaAccount, Growth> demand = new LinkedHashMap<>();
        for (Op op : branch) {
            if (op instanceof Op.Put put) {
                PrefixTable.Match<QuotaAccount> match = accounts.longest(put.key());
                Growth growth = match == null ? Growth.NONE : growthOf.apply(put);
                for (; match != null; match = match.outer()) {
                    demand.merge(match.value(), growth, Growth::plus);
                }
            } else if (op instanceof Op.Nested nested) {
                of(nested.txn(), accounts, growthOf)
                        .forEach((account, growth) -> demand.merge(account, growth, Growth::plus));
            }
        }
        return demand;
    }
}
