package io.quorlite.server.internal.metrics;

import io.quorlite.datastore.internal.Durations;
import java.math.BigDecimal;
import java.util.List;

/**
 * A builder of the Prometheus text exposition format. A metric without samples is omitted. Not thread-safe.
 *
 * <p>Labels are passed as alternating names and values. Label values must have low cardinality, because each creates a
 * permanent time series.
 */
public final class MetricsText {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private static final int NANOS_DIGITS = 9;

    private final StringBuilder text = new StringBuilder();

    /** Starts a counter. */
    public Metric counter(String name, String help) {
        return new Metric(name, "counter", help);
    }

    /** Starts a gauge. */
    public Metric gauge(String name, String help) {
        return new Metric(name, "gauge", help);
    }

    /** Starts a histogram of durations. */
    public Metric histogram(String name, String help) {
        return new Metric(name, "histogram", help);
    }

    @Override
    public String toString() {
        return text.toString();
    }

    /** One metric. All its samples must be added before the next metric is started. */
    public final class Metric {
        private final String name;
        private final String type;
        private final String help;
        private boolean begun;

        private Metric(String name, String type, String help) {
            this.name = name;
            this.type = type;
            this.help = help;
        }

        public Metric add(long value, String... labels) {
            return add(Long.toString(value), labels);
        }

        public Metric add(boolean value, String... labels) {
            return add(value ? 1 : 0, labels);
        }

        /** Adds a time or duration, converted to seconds. */
        public Metric addSeconds(long nanos, String... labels) {
            return add(seconds(nanos), labels);
        }

        /** Adds the buckets, sum and count of a histogram. */
        public Metric add(Durations durations, String... labels) {
            begin();
            List<Long> bounds = durations.boundsNanos();
            long count = 0; // summed here, so that _count equals the +Inf bucket despite concurrent updates
            for (int bucket = 0; bucket <= bounds.size(); bucket++) {
                count += durations.count(bucket);
                String bound = bucket < bounds.size() ? seconds(bounds.get(bucket)) : "+Inf";
                sample("_bucket", Long.toString(count), labels, bound);
            }
            sample("_sum", seconds(durations.sumNanos()), labels, "");
            sample("_count", Long.toString(count), labels, "");
            return this;
        }

        private Metric add(String value, String... labels) {
            begin();
            sample("", value, labels, "");
            return this;
        }

        private void begin() {
            if (!begun) {
                begun = true;
                text.append("# HELP ").append(name).append(' ').append(help).append('\n');
                text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
            }
        }

        private void sample(String suffix, String value, String[] labels, String bound) {
            text.append(name).append(suffix);
            char separator = '{';
            for (int i = 0; i < labels.length; i += 2) {
                label(separator, labels[i], labels[i + 1]);
                separator = ',';
            }
            if (!bound.isEmpty()) {
                label(separator, "le", bound);
                separator = ',';
            }
            text.append(separator == ',' ? "} " : " ").append(value).append('\n');
        }

        private void label(char separator, String label, String value) {
            text.append(separator).append(label).append("=\"");
            for (int i = 0; i < value.length(); i++) {
                char c = value.charAt(i);
                switch (c) {
                    case '\\' -> text.append("\\\\");
                    case '"' -> text.append("\\\"");
                    case '\n' -> text.append("\\n");
                    default -> text.append(c);
                }
            }
            text.append('"');
        }
    }

    private static String seconds(long nanos) {
        return nanos == 0
                ? "0"
                : BigDecimal.valueOf(nanos, NANOS_DIGITS).stripTrailingZeros().toPlainString();
    }
}
