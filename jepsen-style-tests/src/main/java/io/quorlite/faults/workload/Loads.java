package io.quorlite.faults.workload;

import io.quorlite.faults.checkers.suite.Workload;
import io.quorlite.faults.cluster.FaultCluster;

/** Creates the {@link Load} of a workload. */
public final class Loads {
    private Loads() {}

    /** Returns the load of any workload, including one that runs commands on the nodes of {@code cluster}. */
    public static Load of(Workload workload, FaultCluster cluster) {
        return workload == Workload.RESTORE ? new RestoreLoad(cluster) : of(workload);
    }

    /** Returns the load of a workload that needs only client connections. */
    public static Load of(Workload workload) {
        return switch (workload) {
            case REGISTER, MEMBERSHIP ->
                new RegisterLoad((worker, request) -> worker.call(request).response());
            case HOSTILE -> new HostileLoad(of(Workload.REGISTER));
            case RESTORE ->
                throw new IllegalArgumentException("the restore workload needs a cluster on which to run commands");
            case SET -> new SetLoad();
            case APPEND -> new AppendLoad();
            case BANK -> new BankLoad();
            case KUBERNETES -> new KubernetesLoad();
            case WATCH -> new WatchLoad();
            case LEASE -> new LeaseLoad();
            case LOCK -> new LockLoad();
            case SQL_APPEND -> new WithKeys(new WithOrders(new SqlAppendLoad()));
            case SQL_BANK -> new WithKeys(new WithOrders(new SqlBankLoad()));
            case SQL_REGISTER -> new WithKeys(new WithOrders(new RegisterLoad(new SqlRegisters())));
        };
    }
}
