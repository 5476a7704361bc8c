package io.quorlite.datastore;

/**
 * How an SQL database stands on a member.
 *
 * @param bytes what its file takes
 * @param lagEntries how many entries of the log the member has come to, and this database has yet to do
 * @param needsCopy whether it is damaged there, lacks something or differs: until it has another member's copy it serves nobody
 * @param lacksRoom whether that member has paused the database, because its disk is full or after an error that the member logs
 */
public record DatabaseStatus(String name, long bytes, long lagEntries, boolean needsCopy, boolean lacksRoom) {}
