package io.quorlite.datastore;

/**
 * The status of one SQL database on one member.
 *
 * @param bytes the size of the database file and its WAL
 * @param lagEntries how many log entries the database lags behind the member's applied index
 * @param needsCopy whether this replica is corrupt, incomplete or diverged; it serves no requests until it has
 *     installed another member's snapshot. Also set while the members cannot agree on a database that an earlier
 *     release restored; that database rejects only writes
 * @param lacksRoom whether the member has paused the database. The cause is a full disk, a hung statement or an error,
 *     which the member logs. Also set while a cancelled query hangs, although the database then serves other clients
 */
public record DatabaseStatus(String name, long bytes, long lagEntries, boolean needsCopy, boolean lacksRoom) {}
