package io.quorlite.datastore;

/**
 * The result of {@link Datastore#defragment}.
 *
 * @param bytesBefore the size of the database files before
 * @param bytesAfter the size of the database files afterwards
 * @param complete false if the time limit was reached first; another call continues the work
 */
public record DefragmentResult(long bytesBefore, long bytesAfter, boolean complete) {}
