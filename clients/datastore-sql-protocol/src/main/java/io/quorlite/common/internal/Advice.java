package io.quorlite.common.internal;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A message with the steps that it suggests. The text shows each step in its default wording. Concatenation with
 * {@code +} drops the steps, so join messages with {@link #of}.
 */
public record Advice(String text, List<Step> steps) implements CharSequence, Serializable {
    /** An exception whose message suggests steps. */
    public interface Carrier {
        List<Step> steps();
    }

    /** Keeps only the steps that the text shows. */
    public Advice {
        if (!steps.isEmpty()) {
            Map<String, Step> byLine = byLine(steps);
            steps = lines(byLine, text)
                    .results()
                    .map(line -> byLine.get(line.group()))
                    .distinct()
                    .toList();
        }
    }

    /** Concatenates the parts, and keeps the steps among them. An exception stands for its message. */
    public static Advice of(@Nullable Object... parts) {
        StringBuilder text = new StringBuilder();
        List<Step> steps = new ArrayList<>();
        for (Object part : parts) {
            text.append(part instanceof Throwable failure ? failure.getMessage() : part);
            if (part instanceof Step step) {
                steps.add(step);
            } else if (part instanceof Advice advice) {
                steps.addAll(advice.steps);
            } else if (part instanceof Carrier carrier) {
                steps.addAll(carrier.steps());
            }
        }
        return new Advice(text.toString(), steps);
    }

    /** Returns a message's steps for JSON, or null if it has none. */
    public static @Nullable List<Step> stepsOf(@Nullable Object message) {
        List<Step> steps = of(message).steps;
        return steps.isEmpty() ? null : steps;
    }

    /** Returns a message from JSON, which omits an empty text. The previous release sends its steps only as text. */
    public static Advice received(@Nullable String text, @Nullable List<Step> steps) {
        return text == null ? of() : steps == null ? stored(text) : new Advice(text, steps);
    }

    /** Returns a message that was kept as plain text. Each step in it must have the default wording. */
    public static Advice stored(String text) {
        return new Advice(text, text.contains(Step.PROGRAM) ? Step.shownIn(text) : List.of());
    }

    /** Returns the message with an edited text, and with the steps that remain in it. */
    public Advice map(UnaryOperator<String> edit) {
        return new Advice(edit.apply(text), steps);
    }

    /** Returns the text with each step in the given wording. */
    public String worded(Function<Step, String> wording) {
        if (steps.isEmpty()) {
            return text;
        }
        Map<String, Step> byLine = byLine(steps);
        return lines(byLine, text)
                .replaceAll(line -> Matcher.quoteReplacement(wording.apply(byLine.get(line.group()))));
    }

    /** The reverse order puts a command with arguments before the same command without them. */
    private static Map<String, Step> byLine(List<Step> steps) {
        Map<String, Step> byLine = new TreeMap<>(Comparator.reverseOrder());
        steps.forEach(step -> byLine.put(step.toString(), step));
        return byLine;
    }

    private static Matcher lines(Map<String, Step> byLine, String text) {
        return Pattern.compile(byLine.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|")))
                .matcher(text);
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public char charAt(int index) {
        return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.subSequence(start, end);
    }

    @Override
    public String toString() {
        return text;
    }
}
