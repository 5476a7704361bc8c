package io.quorlite.node.internal.host.config;

/**
 * A setting's value and origin.
 *
 * @param text the value; multiple values are separated by commas
 * @param origin the source for display: an option, a variable, a file or {@code default}
 */
public record Setting(String text, String origin) {}
