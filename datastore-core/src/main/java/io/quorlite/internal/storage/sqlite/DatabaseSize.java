package io.quorlite.internal.storage.sqlite;

/**
 * The size of a database.
 *
 * @param totalBytes the size of all pages, including free ones; excludes the WAL, whose size is limited
 * @param inUseBytes the size without free pages, which are reused before the file grows
 */
public record DatabaseSize(long totalBytes, long inUseBytes) {}
