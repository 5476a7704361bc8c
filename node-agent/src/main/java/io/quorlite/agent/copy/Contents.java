package io.quorlite.agent.copy;

/**
 * A summary of the source's keys that are to be copied.
 *
 * @param revision the source's revision when it was read
 * @param leased the number of keys attached to a lease
 * @param tooLarge the keys that exceed the target's size limit, with their sizes
 * @param indexBytes the heap that the keys' index needs in a Quorlite member
 */
public record Contents(long revision, long keys, long bytes, long leased, KeySample tooLarge, long indexBytes) {}
