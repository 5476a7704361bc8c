package io.quorlite.datastore.internal;

/**
 * The hash of the key history up to {@code hashRevision}. It is equal on all members that have reached that revision
 * and have the same {@code compactRevision}.
 */
public record HashResult(int hash, long hashRevision, long compactRevision, long currentRevision) {}
