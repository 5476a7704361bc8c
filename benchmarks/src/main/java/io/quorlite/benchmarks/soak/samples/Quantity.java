package io.quorlite.benchmarks.soak.samples;

/** A quantity that the soak test measures on each node or on the machine. */
public enum Quantity {
    RESIDENT("resident memory", "MB", Span.LIFE, 4, 0.02),
    ANONYMOUS("anonymous memory", "MB", Span.LIFE, 4, 0.02),
    HEAP("heap after a full collection", "MB", Span.LIFE, 2, 0.02),
    DESCRIPTORS("file descriptors", "", Span.LIFE, 3, 0.02),
    THREADS("threads", "", Span.LIFE, 2, 0.02),
    DATABASE("database on disk", "MB", Span.RUN, 2, 0.03),
    LOG("log on disk", "MB", Span.RUN, 40, 0.05),
    BACKUPS("backups on disk", "MB", Span.NONE, 0, 0),
    STAGING("staging on disk", "MB", Span.RUN, 1, 0.05),
    OTHER("other files on disk", "MB", Span.RUN, 1, 0.05),
    WRITE_P50("writes, p50", "ms", Span.LATENCY, 0.5, 0.1),
    WRITE_P99("writes, p99", "ms", Span.LATENCY, 3, 0.2),
    READ_P50("reads, p50", "ms", Span.LATENCY, 0.5, 0.1),
    READ_P99("reads, p99", "ms", Span.LATENCY, 3, 0.2),
    CPU("CPU", "%", Span.NONE, 0, 0),
    /** The mean time that a runnable thread waits for a CPU. */
    WAIT("mean wait for a CPU", "ms", Span.NONE, 0, 0),

    /**
     * The machine's baseline latency, measured without Quorlite: the time for two syncs and five thread handoffs, which
     * a write also has to wait for.
     */
    CONTROL("baseline: syncs and thread handoffs", "ms", Span.NONE, 0, 0),
    SYNCS("two syncs", "ms", Span.NONE, 0, 0),
    OTHERS_CPU("CPU, other processes", "%", Span.NONE, 0, 0),
    CPU_WAITING("CPU pressure", "%", Span.NONE, 0, 0);

    /** The time span over which a quantity is checked for growth. */
    public enum Span {
        /** Growth is checked over the node's longest period without a restart. */
        LIFE,
        /**
         * Growth is checked over the node's longest period without a restart, excluding times around other nodes'
         * restarts. The check fails only if the latency grows both in absolute terms and relative to the machine's
         * baseline latency.
         */
        LATENCY,
        /** Growth is checked over the whole run, because files survive restarts. */
        RUN,
        /** The quantity is not checked for growth; it is recorded only for information. */
        NONE
    }

    private final String title;
    private final String unit;
    private final Span span;
    private final double allowance;
    private final double share;

    Quantity(String title, String unit, Span span, double allowance, double share) {
        this.title = title;
        this.unit = unit;
        this.span = span;
        this.allowance = allowance;
        this.share = share;
    }

    public String title() {
        return title;
    }

    public String unit() {
        return unit;
    }

    public Span span() {
        return span;
    }

    /**
     * Returns how much the quantity may grow without counting as a leak. The evaluated time is split into thirds, and
     * the limit applies from one third to the next. It is a fixed amount or a fraction of the quantity's value
     * {@code level}, whichever is larger.
     */
    public double allowance(double level) {
        return Math.max(allowance, share * level);
    }
}
