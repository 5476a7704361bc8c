package io.quorlite.benchmarks.rows;

/** The unit of a benchmark result, and whether higher is better. */
public enum Unit {
    PER_SECOND("/s", true),
    EVENTS_PER_SECOND("events/s", true),
    MILLIS("ms", false),
    MEGABYTES("MB", false),
    /** CPU milliseconds per second; 10 is 1 % of a core. */
    CPU_MILLIS_PER_SECOND("CPU ms/s", false),
    KILOBYTES_PER_SECOND("KB/s", false),
    SYNCS_PER_SECOND("syncs/s", false),
    MEGABYTES_PER_DAY("MB/day", false),
    PER_DAY("/day", false),
    /** The increase in latency, in percent, while another activity such as a long SQL statement runs. */
    PERCENT_MORE("% more", false),
    /** The throughput lost, in percent, while another activity such as a compaction runs. */
    PERCENT_LOST("% lost", false),
    /**
     * The throughput that remains with many keys or with authentication, as a percentage of the throughput with few
     * keys or without authentication.
     */
    PERCENT_LEFT("% left", true);

    private final String symbol;
    private final boolean moreIsBetter;

    Unit(String sign, boolean moreIsBetter) {
        this.symbol = sign;
        this.moreIsBetter = moreIsBetter;
    }

    public String symbol() {
        return symbol;
    }

    public boolean moreIsBetter() {
        return moreIsBetter;
    }
}
