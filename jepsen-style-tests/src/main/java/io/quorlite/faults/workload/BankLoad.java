package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.RecordedRange;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.TxnCondition;
import io.quorlite.faults.history.WorkloadRequest;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Transactional transfers between accounts, and atomic reads of all accounts. Balances may be negative. */
public final class BankLoad implements Load {
    private static final int ACCOUNTS = 8;
    private static final long EACH = 100;
    private static final String PREFIX = "bank/";

    /** The sum of all account balances, which transfers must not change. */
    public static final long TOTAL = ACCOUNTS * EACH;

    public static SortedSet<String> accounts() {
        SortedSet<String> accounts = new TreeSet<>();
        for (int i = 0; i < ACCOUNTS; i++) {
            accounts.add(account(i));
        }
        return accounts;
    }

    private static String account(int number) {
        return PREFIX + "account-" + number;
    }

    @Override
    public void setUp(Worker worker) throws InterruptedException {
        List<StoreRequest> puts = accounts().stream()
                .<StoreRequest>map(account -> new StoreRequest.Put(account, Long.toString(EACH)))
                .toList();
        StoreRequest.Txn open = new StoreRequest.Txn(List.of(TxnCondition.modRevision(account(0), 0)), puts, List.of());
        Worker.Result result = worker.call(open);
        while (!result.isOk()) {
            result = worker.call(open);
        }
    }

    @Override
    public void step(Worker worker) throws InterruptedException {
        if (worker.random().nextInt(3) == 0) {
            read(worker);
        } else {
            int from = worker.random().nextInt(ACCOUNTS);
            int to = (from + 1 + worker.random().nextInt(ACCOUNTS - 1)) % ACCOUNTS;
            transfer(worker, account(from), account(to), 1 + worker.random().nextInt(10));
        }
    }

    @Override
    public void finalReads(Worker worker) throws InterruptedException {
        read(worker);
    }

    private static void read(Worker worker) throws InterruptedException {
        worker.begin(new WorkloadRequest.BankRead());
        Worker.Result read = worker.call(new StoreRequest.Range(RecordedRange.prefix(PREFIX)));
        if (!read.isOk()) {
            worker.completeFrom(read);
            return;
        }
        SortedMap<String, Long> balances = new TreeMap<>();
        read.range().kvs().forEach(kv -> balances.put(kv.key(), Long.valueOf(kv.value())));
        worker.succeed(new Response.Balances(balances));
    }

    private static void transfer(Worker worker, String from, String to, long amount) throws InterruptedException {
        worker.begin(new WorkloadRequest.BankTransfer(from, to, amount));
        Worker.Result read = worker.call(new StoreRequest.Txn(
                List.of(),
                List.of(
                        new StoreRequest.Range(RecordedRange.single(from)),
                        new StoreRequest.Range(RecordedRange.single(to))),
                List.of()));
        Map<String, RecordedKeyValue> found = new TreeMap<>();
        if (read.isOk()) {
            for (Response part : read.txn().responses()) {
                ((Response.RangeResult) part).kvs().forEach(kv -> found.put(kv.key(), kv));
            }
        }
        RecordedKeyValue payer = found.get(from);
        RecordedKeyValue payee = found.get(to);
        if (payer == null || payee == null) {
            worker.fail("cannot read the accounts: " + read.failure());
            return;
        }
        Worker.Result write = worker.call(new StoreRequest.Txn(
                List.of(
                        TxnCondition.modRevision(from, payer.modRevision()),
                        TxnCondition.modRevision(to, payee.modRevision())),
                List.of(
                        new StoreRequest.Put(from, Long.toString(Long.parseLong(payer.value()) - amount)),
                        new StoreRequest.Put(to, Long.toString(Long.parseLong(payee.value()) + amount))),
                List.of()));
        if (!write.isOk()) {
            worker.completeFrom(write);
        } else if (write.txn().succeeded()) {
            worker.succeed(new Response.Done());
        } else {
            worker.fail("an account was modified concurrently");
        }
    }
}
