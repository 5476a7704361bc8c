package io.quorlite.faults.history;

/**
 * A request of a process. A {@link StoreRequest} is one call of the etcd API. A {@link WorkloadRequest} is a
 * higher-level operation, which the worker records under a separate process from the calls that it consists of.
 */
public sealed interface RecordedRequest permits StoreRequest, WorkloadRequest {}
