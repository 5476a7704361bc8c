package io.quorlite.internal.raft.transport;

/**
 * Formats member IDs as {@code m} plus sixteen hexadecimal digits. SOFAJRaft uses this text instead of an address to
 * identify a peer, so identity does not depend on the address.
 */
public final class MemberIds {
    private static final int TEXT_LENGTH = 17;

    private MemberIds() {}

    public static String text(long memberId) {
        String digits = Long.toHexString(memberId);
        return "m" + "0".repeat(TEXT_LENGTH - 1 - digits.length()) + digits;
    }

    /**
     * Parses the format of {@link #text}.
     *
     * @throws IllegalArgumentException if {@code text} is malformed
     */
    public static long parse(String text) {
        if (text.length() != TEXT_LENGTH || text.charAt(0) != 'm') {
            throw new IllegalArgumentException("not a member id: '" + text + "'");
        }
        try {
            return Long.parseUnsignedLong(text, 1, TEXT_LENGTH, 16);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("not a member id: '" + text + "'", e);
        }
    }
}
