package io.quorlite.agent.etcd.flags;

import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The flags that the launcher has set. A getter validates a value when it converts it. Immutable. */
public final class FlagValues {
    private static final Pattern DURATION_PART = Pattern.compile("\\G(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|ms|s|m|h)");
    private static final Map<String, Long> NANOS = Map.of(
            "ns", 1L,
            "us", 1_000L,
            "µs", 1_000L,
            "ms", 1_000_000L,
            "s", 1_000_000_000L,
            "m", 60_000_000_000L,
            "h", 3_600_000_000_000L);

    private final Map<String, String> values;
    private final List<String> warnings;

    /** @param values the values by flag name, with booleans as {@code true} or {@code false} */
    FlagValues(Map<String, String> values, List<String> warnings) {
        this.values = Map.copyOf(values);
        this.warnings = List.copyOf(warnings);
    }

    /** Checks the values that etcd parses together with its command line: URLs, numbers and durations. */
    void requireSyntax() {
        for (EtcdFlag flag : EtcdFlag.values()) {
            if (flag.key().endsWith("-urls")) {
                var unused = urls(flag);
            } else if (flag.defaultValue().matches("\\d+[smh]")) {
                var unused = duration(flag);
            } else if (flag.defaultValue().matches("\\d+") && flag != EtcdFlag.AUTO_COMPACTION_RETENTION) {
                var unused = number(flag, Long.MIN_VALUE, Long.MAX_VALUE);
            }
        }
        var unused = choice(EtcdFlag.INITIAL_CLUSTER_STATE, "new", "existing");
    }

    /** Returns the warnings about flags, environment variables and configuration keys that were unknown or ignored. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns the flags that are set but have no effect in Quorlite, with their values. */
    public Map<UnsupportedFlag, String> unsupported() {
        Map<UnsupportedFlag, String> set = new LinkedHashMap<>();
        for (UnsupportedFlag flag : UnsupportedFlag.ALL) {
            String value = values.get(flag.key());
            if (value != null) {
                set.put(flag, value);
            }
        }
        return set;
    }

    /** Returns whether the launcher gave the flag a value that is not empty. */
    public boolean isSet(EtcdFlag flag) {
        return !values.getOrDefault(flag.key(), "").isEmpty();
    }

    /** Returns whether the flag's value differs from its default. */
    public boolean isChanged(EtcdFlag flag) {
        return !text(flag).equals(flag.defaultValue());
    }

    public String text(EtcdFlag flag) {
        return isSet(flag) ? values.getOrDefault(flag.key(), "") : flag.defaultValue();
    }

    public boolean isOn(EtcdFlag flag) {
        return text(flag).equals("true");
    }

    /** Returns the items of a list that is separated by commas. */
    public List<String> list(EtcdFlag flag) {
        return Arrays.stream(text(flag).split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns the file that the flag names, or null if it names none. */
    public @Nullable Path path(EtcdFlag flag) {
        return isSet(flag) ? Path.of(text(flag)) : null;
    }

    public String choice(EtcdFlag flag, String... choices) {
        if (!List.of(choices).contains(text(flag))) {
            throw invalid(flag, "use one of " + String.join(", ", choices));
        }
        return text(flag);
    }

    /** Returns an integer from {@code min} to {@code max}. A value beyond 63 bits counts as the largest long. */
    public long number(EtcdFlag flag, long min, long max) {
        try {
            long number = new BigInteger(text(flag).strip())
                    .min(BigInteger.valueOf(Long.MAX_VALUE))
                    .longValueExact();
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException | ArithmeticException e) {
            throw invalid(flag, "use an integer");
        }
        throw invalid(flag, max == Long.MAX_VALUE ? "use at least " + min : "use " + min + " to " + max);
    }

    /** Returns a duration in Go's syntax, such as {@code 1m30s}. */
    public Duration duration(EtcdFlag flag) {
        String text = text(flag);
        Matcher part = DURATION_PART.matcher(text);
        BigDecimal nanos = BigDecimal.ZERO;
        int end = 0;
        while (part.find()) {
            nanos = nanos.add(
                    new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(NANOS.getOrDefault(part.group(2), 1L))));
            end = part.end();
        }
        if (!text.equals("0") && (end < text.length() || nanos.toBigInteger().bitLength() >= Long.SIZE)) {
            throw invalid(flag, "use a duration such as 500ms, 5s or 1h30m");
        }
        return Duration.ofNanos(nanos.longValue());
    }

    /** Returns the URLs of a list, sorted as etcd sorts them. */
    public List<EtcdUrl> urls(EtcdFlag flag) {
        List<EtcdUrl> urls = new ArrayList<>();
        for (String text : list(flag).stream().sorted().toList()) {
            try {
                urls.add(EtcdUrl.parse(text));
            } catch (IllegalArgumentException e) {
                throw invalid(flag, String.valueOf(e.getMessage()));
            }
        }
        return urls;
    }

    public AgentException invalid(EtcdFlag flag, String advice) {
        return new AgentException(
                ErrorKind.USAGE, "invalid value \"" + text(flag) + "\" for flag " + flag + ": " + advice);
    }
}
