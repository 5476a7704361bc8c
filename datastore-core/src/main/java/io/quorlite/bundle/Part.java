package io.quorlite.bundle;

/**
 * A file appended to the first file of a bundle.
 *
 * @param crc the CRC-32C of the content
 */
public record Part(String name, long length, int crc) {}
