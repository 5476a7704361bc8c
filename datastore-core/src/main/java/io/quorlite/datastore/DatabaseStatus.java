package io.quorlite.datastore;

/**
 * How an SQL database stands on a member.
 *
 * @param bytes what its file takes
 * @param lagEntries how many entries of the log the member has come to, and this database has yet to do
 * @param needsCopy whether it is damaged there, lacks something or differs: until it has another member's copy it serves nobody
 * @param lacksRoom whether that member's disk has no room for what others wrote in it: it serves nobody until there is more. Also
 *     true while the database is suspended after an error, which that member logs
 */
public record DatabaseStatus(String name, long bytes, long lagEntries, boolean needsCopy, boolean lacksRoom) {}
