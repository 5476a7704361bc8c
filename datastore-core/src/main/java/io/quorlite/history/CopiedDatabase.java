package io.quorlite.history;

/**
 * Describes a consistent copy of a database, as read from the copy's own metadata.
 *
 * @param position the applied index and revisions that the copy contains
 * @param bytes the file size
 */
public record CopiedDatabase(StorePosition position, long bytes) {}
