package io.quorlite.internal.kvstore.file;

import io.quorlite.internal.kvstore.table.StorePosition;

/**
 * The metadata of a consistent copy of the key-value database file, such as a snapshot or backup.
 *
 * @param position the applied index and revisions that the copy contains
 * @param bytes the file size
 */
public record CopiedDatabase(StorePosition position, long bytes) {}
