package io.quorlite.agent.copy;

/**
 * What a source has to be copied.
 *
 * @param revision of the source when it was read
 * @param leased how many of the keys end by themselves
 * @param tooLarge those that the target does not take, with their sizes
 * @param indexBytes the heap that the keys take in a Quorlite member
 */
public record Contents(long revision, long keys, long bytes, long leased, Names tooLarge, long indexBytes) {}
