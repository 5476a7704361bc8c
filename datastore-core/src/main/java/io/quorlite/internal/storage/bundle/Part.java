package io.quorlite.internal.storage.bundle;

/**
 * One of the files that a {@link Bundle} appends to its base file.
 *
 * @param crc the CRC-32C of the content
 */
public record Part(String name, long length, int crc) {}
