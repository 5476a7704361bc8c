package io.quorlite.agent.data.migration;

/**
 * Totals of the keys that an import or export is to copy from its source.
 *
 * @param revision the source's revision when it was read
 * @param leased the number of keys attached to a lease
 * @param tooLarge the keys that exceed the target's size limit, with their sizes
 * @param indexBytes the heap, in bytes, that a Quorlite member's in-memory key index needs for these keys
 */
public record Contents(long revision, long keys, long bytes, long leased, KeySample tooLarge, long indexBytes) {}
