package io.quorlite.faults.history;

/**
 * A client request in a history. A {@link StoreRequest} is one call of the etcd API. A {@link WorkloadRequest} is a
 * higher-level operation, such as a bank transfer. It is recorded under a different process number than the etcd calls
 * that it consists of.
 */
public sealed interface RecordedRequest permits StoreRequest, WorkloadRequest {}
