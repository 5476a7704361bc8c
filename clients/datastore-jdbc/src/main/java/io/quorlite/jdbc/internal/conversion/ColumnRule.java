package io.quorlite.jdbc.internal.conversion;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The user's statement of what a column means, written as {@code MEANING[:OPTION]...}. */
public record ColumnRule(Meaning meaning, Set<Modifier> modifiers) {
    private static final List<Set<Modifier>> ALTERNATIVES = List.of(
            EnumSet.of(Modifier.UTC_TEXT, Modifier.LOCAL_TEXT, Modifier.MIXED_TEXT),
            EnumSet.of(Modifier.EARLIER, Modifier.LATER),
            EnumSet.of(Modifier.MILLISECONDS, Modifier.SECONDS, Modifier.JULIAN));

    /** The kind of value that a column holds. */
    public enum Meaning {
        INSTANT,
        LOCAL_DATETIME,
        DATE,
        TIME,
        /** The column stays unchanged. */
        KEEP
    }

    /** An option that settles what the values leave open. */
    public enum Modifier {
        /** Text without an offset is in UTC. */
        UTC_TEXT,
        /** Text without an offset is in the writer's zone. */
        LOCAL_TEXT,
        /** The text of SQLite's functions is in UTC, and the driver's text is in the writer's zone. */
        MIXED_TEXT,
        /** A local time at a daylight-saving transition is the earlier of the two possible instants. */
        EARLIER,
        LATER,
        MILLISECONDS,
        SECONDS,
        JULIAN,
        /** A date loses its time of day, and a time loses its date. */
        TRUNCATE,
        /** A value that cannot be interpreted stays unchanged. */
        KEEP_INVALID
    }

    static ColumnRule of(Meaning meaning, Modifier... modifiers) {
        return new ColumnRule(meaning, Set.of(modifiers));
    }

    /** @throws IllegalArgumentException if a word is unknown, or two options contradict each other */
    public static ColumnRule parse(String text) {
        String[] words = text.strip().split(":", -1);
        Set<Modifier> modifiers = EnumSet.noneOf(Modifier.class);
        Meaning meaning = named(Meaning.values(), "meaning", words[0]);
        for (int i = 1; i < words.length; i++) {
            modifiers.add(named(Modifier.values(), "option", words[i]));
        }
        for (Set<Modifier> alternatives : ALTERNATIVES) {
            if (alternatives.stream().filter(modifiers::contains).count() > 1) {
                throw new IllegalArgumentException("give only one of " + words(alternatives.toArray(Modifier[]::new)));
            }
        }
        return new ColumnRule(meaning, modifiers);
    }

    private static <T extends Enum<T>> T named(T[] choices, String kind, String word) {
        return Arrays.stream(choices)
                .filter(choice -> word(choice).equalsIgnoreCase(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the " + kind + " must be one of " + words(choices) + ", not \"" + word + "\""));
    }

    private static String words(Enum<?>[] constants) {
        return Arrays.stream(constants).map(ColumnRule::word).collect(Collectors.joining(", "));
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean has(Modifier modifier) {
        return modifiers.contains(modifier);
    }

    @Override
    public String toString() {
        return word(meaning)
                + modifiers.stream().sorted().map(each -> ":" + word(each)).collect(Collectors.joining());
    }
}
