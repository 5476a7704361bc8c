package io.quorlite.benchmarks.soak.judge;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The trend of a series, given by its level in each third of its time span. Thirds distinguish a leak from other
 * growth: a leak grows from the first third to the second, and again to the last. A one-time jump shows in only one of
 * these two comparisons, and a series that levels off does not grow in the second.
 *
 * @param noise the standard deviation from the trend of the series' levels in short time windows
 * @param hours the time span evaluated
 */
public record Trend(double first, double middle, double last, double noise, double hours) {
    /**
     * The number of equal time windows into which a series is split. Each third of the series has an odd number of
     * them, so that its median is the level of an actual window and not an average across a sudden step.
     */
    private static final int WINDOWS = 15;

    private static final int SAMPLES_MIN = 2 * WINDOWS;

    /**
     * The quantile that approximates the level after a compaction, for a series that rises and falls with compactions.
     */
    private static final double FLOOR = 0.1;

    /**
     * Converts the median absolute deviation of consecutive differences to the standard deviation of normally
     * distributed values.
     */
    private static final double DEVIATION = 1.4826 / Math.sqrt(2);

    /** Growth counts as a leak only if it exceeds the series' noise (standard deviation) by this factor. */
    private static final double NOISE_FACTOR = 3;

    /**
     * Returns the trend of a series that fluctuates around a level. Each third of the time span is represented by the
     * median of the medians of its five windows. Empty if there are too few values.
     */
    static Optional<Trend> ofLevels(Series series) {
        if (series.size() < SAMPLES_MIN) {
            return Optional.empty();
        }
        double[] windows = series.split(WINDOWS, 0.5);
        double[] thirds = IntStream.range(0, 3)
                .mapToDouble(third -> Series.quantile(
                        Arrays.copyOfRange(windows, third * WINDOWS / 3, (third + 1) * WINDOWS / 3), 0.5))
                .toArray();
        return of(thirds, noise(windows), series.hours());
    }

    /**
     * Returns the trend of a sawtooth series, such as a file size between compactions. The series' time span is split
     * into thirds, and each third is represented by a low quantile of its values. Empty if there are too few values.
     */
    static Optional<Trend> ofFloors(Series series) {
        return series.size() < SAMPLES_MIN ? Optional.empty() : of(series.split(3, FLOOR), 0, series.hours());
    }

    private static Optional<Trend> of(double[] thirds, double noise, double hours) {
        IntPredicate isThere = i -> Double.isFinite(thirds[i]);
        return IntStream.range(0, 3).allMatch(isThere)
                ? Optional.of(new Trend(thirds[0], thirds[1], thirds[2], noise, hours))
                : Optional.empty();
    }

    private static double noise(double[] windows) {
        double[] steps = IntStream.range(1, windows.length)
                .mapToDouble(i -> windows[i] - windows[i - 1])
                .toArray();
        double trend = Series.quantile(steps, 0.5);
        double[] off = Arrays.stream(steps).map(step -> Math.abs(step - trend)).toArray();
        return DEVIATION * Series.quantile(off, 0.5);
    }

    /**
     * Returns whether the series grows from the first third of its time span to the second and again to the last, each
     * time by more than {@code allowance} and more than three times the noise.
     *
     * @param allowance the permitted growth from one third to the next
     */
    public boolean keepsGrowing(double allowance) {
        double limit = Math.max(allowance, NOISE_FACTOR * noise);
        return middle - first > limit && last - middle > limit;
    }

    public double perHour() {
        return (last - first) / (hours * 2 / 3);
    }
}
