package io.quorlite.node.internal.cluster.token;

import java.security.SecureRandom;

/** A token's public ID: 30 bits, displayed as six characters such as {@code k3x9q2}. */
public record TokenId(int value) {
    // omits i, l, o and u, which are easily misread
    private static final String ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz";
    private static final int DIGITS = 6;
    private static final int BITS_PER_DIGIT = 5;

    public TokenId {
        if (value < 0 || value >> (DIGITS * BITS_PER_DIGIT) != 0) {
            throw new IllegalArgumentException("a token ID must fit in 30 bits: " + value);
        }
    }

    static TokenId generate(SecureRandom random) {
        return new TokenId(random.nextInt(1 << (DIGITS * BITS_PER_DIGIT)));
    }

    /**
     * Parses the form that {@link #toString} returns.
     *
     * @throws IllegalArgumentException if {@code text} is not a token ID
     */
    public static TokenId parse(String text) {
        int value = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = ALPHABET.indexOf(text.charAt(i));
            if (digit < 0 || text.length() != DIGITS) {
                throw notAnId(text);
            }
            value = value << BITS_PER_DIGIT | digit;
        }
        if (text.isEmpty()) {
            throw notAnId(text);
        }
        return new TokenId(value);
    }

    private static IllegalArgumentException notAnId(String text) {
        return new IllegalArgumentException(
                "invalid token ID '" + text + "': expected six letters or digits, for example k3x9q2");
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(DIGITS);
        for (int digit = DIGITS - 1; digit >= 0; digit--) {
            text.append(ALPHABET.charAt(value >> (digit * BITS_PER_DIGIT) & 31));
        }
        return text.toString();
    }
}
