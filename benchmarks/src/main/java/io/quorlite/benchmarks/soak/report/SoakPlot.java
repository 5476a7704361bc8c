package io.quorlite.benchmarks.soak.report;

import io.quorlite.benchmarks.soak.samples.Quantity;
import io.quorlite.benchmarks.soak.samples.Recording;
import io.quorlite.benchmarks.soak.samples.Restart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Plots the nodes' resource use and latency over a run as one SVG with small panels, for light and dark themes. Not
 * thread-safe.
 */
public final class SoakPlot {
    private static final int COLUMNS = 2;
    private static final int WIDTH = 400;
    private static final int HEIGHT = 130;
    private static final int LEFT = 44;
    private static final int TOP = 28;
    private static final int GAP = 46;
    private static final int HEAD = 34;
    private static final int POINTS = 150;

    /**
     * The quantile at which latency plots are clipped, because spikes during restarts would flatten the rest of the
     * run.
     */
    private static final double SHOWN = 0.9;

    private static final List<Quantity> PANELS = List.of(
            Quantity.RESIDENT,
            Quantity.HEAP,
            Quantity.DESCRIPTORS,
            Quantity.THREADS,
            Quantity.DATABASE,
            Quantity.LOG,
            Quantity.WRITE_P50,
            Quantity.READ_P50,
            Quantity.WRITE_P99,
            Quantity.CONTROL);

    private static final String STYLE = """
            text{font:12px system-ui,sans-serif;fill:#57606a}.b{fill:#fff}.t{font-weight:600;fill:#1f2328}.r{text-anchor:end}
            .m{text-anchor:middle}path{fill:none;stroke-width:1.6;stroke-linejoin:round}.g{stroke:#d0d7de}
            .n0{stroke:#1f6fd1}.n1{stroke:#c2570c}.n2{stroke:#0a8a6a}.m0{stroke:#57606a}
            @media(prefers-color-scheme:dark){text{fill:#9198a1}.b{fill:#0d1117}.t{fill:#f0f6fc}.g{stroke:#3d444d}
            .n0{stroke:#6aa9ff}.n1{stroke:#f59a4a}.n2{stroke:#3fcfa5}.m0{stroke:#9198a1}}
            """;

    private final Recording recording;
    private final double[] seconds;
    private final double end;
    private final StringBuilder svg = new StringBuilder();

    private SoakPlot(Recording recording) {
        this.recording = recording;
        this.seconds = recording.seconds();
        this.end = Math.max(1, seconds.length == 0 ? 1 : seconds[seconds.length - 1]);
    }

    public static String of(Recording recording) {
        return new SoakPlot(recording).draw();
    }

    private String draw() {
        int rows = (PANELS.size() + COLUMNS - 1) / COLUMNS;
        int width = COLUMNS * (LEFT + WIDTH) + 20;
        int height = HEAD + rows * (TOP + HEIGHT) + (rows - 1) * (GAP - TOP) + 30;
        add(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" role=\"img\"><title>%s</title><style>%s</style>",
                width, height, "Resource use of the three nodes over time", STYLE.replace("\n", ""));
        add("<rect class=\"b\" width=\"%d\" height=\"%d\"/>", width, height);
        legend();
        for (int i = 0; i < PANELS.size(); i++) {
            int x = LEFT + i % COLUMNS * (LEFT + WIDTH);
            int y = HEAD + TOP + i / COLUMNS * (HEIGHT + GAP);
            panel(PANELS.get(i), x, y);
        }
        return svg.append("</svg>\n").toString();
    }

    private void legend() {
        int x = LEFT;
        for (int node = 0; node < recording.nodes().size(); node++) {
            add("<path class=\"n%d\" d=\"M%d 18h18\"/><text x=\"%d\" y=\"22\">%s</text>", node, x, x + 24, name(node));
            x += 70;
        }
        add("<text x=\"%d\" y=\"22\">| restarted  × killed   time in minutes</text>", x + 10);
    }

    private String name(int node) {
        return recording.nodes().get(node).replace("&", "&amp;").replace("<", "&lt;");
    }

    private void panel(Quantity quantity, int x, int y) {
        List<double[]> lines = new ArrayList<>();
        boolean ofMachine = quantity == Quantity.CONTROL;
        for (int node = 0; node < (ofMachine ? 1 : recording.nodes().size()); node++) {
            lines.add(downsampled(ofMachine ? recording.ofMachine(quantity) : recording.ofNode(node, quantity)));
        }
        double[] values = lines.stream()
                .flatMapToDouble(Arrays::stream)
                .filter(Double::isFinite)
                .sorted()
                .toArray();
        double share = quantity.span() == Quantity.Span.LATENCY ? SHOWN : 1;
        double highest = values.length == 0 ? 1 : values[(int) (share * (values.length - 1))];
        double top = round(highest);
        add("<text class=\"t\" x=\"%d\" y=\"%d\">%s</text>", x, y - 8, title(quantity));
        add("<path class=\"g\" d=\"M%d %dh%dM%d %dh%d\"/>", x, y, WIDTH, x, y + HEIGHT, WIDTH);
        add("<text class=\"r\" x=\"%d\" y=\"%d\">%s</text>", x - 6, y + 4, number(top));
        add("<text class=\"r\" x=\"%d\" y=\"%d\">0</text>", x - 6, y + HEIGHT + 4);
        for (int tick = 0; tick <= 4; tick++) {
            add(
                    "<text class=\"m\" x=\"%d\" y=\"%d\">%s</text>",
                    x + WIDTH * tick / 4, y + HEIGHT + 16, minutes(end / 60 * tick / 4));
        }
        for (int i = 0; i < lines.size(); i++) {
            line(lines.get(i), (ofMachine ? "m" : "n") + i, top, x, y);
        }
        if (!ofMachine) {
            recording.marks().forEach(mark -> mark(mark, x, y));
        }
    }

    private static String title(Quantity quantity) {
        return quantity.title() + (quantity.unit().isEmpty() ? "" : ", " + quantity.unit());
    }

    private void mark(Restart mark, int x, int y) {
        double at = x + WIDTH * mark.from() / end;
        int bottom = y + HEIGHT;
        String shape = mark.killed() ? "m-4 -10l8 8m0 -8l-8 8" : "v-10";
        add("<path class=\"n%d\" d=\"M%.1f %d%s\"/>", mark.node(), at, bottom, shape);
    }

    private void line(double[] values, String colour, double top, int x, int y) {
        StringBuilder path = new StringBuilder();
        boolean drawing = false;
        for (int i = 0; i < values.length; i++) {
            if (Double.isFinite(values[i])) {
                double across = x + WIDTH * (i + 0.5) / values.length;
                double up = y + HEIGHT * (1 - Math.min(1, values[i] / top));
                path.append(String.format(Locale.ROOT, "%s%.1f %.1f", drawing ? "L" : "M", across, up));
            }
            drawing = Double.isFinite(values[i]);
        }
        add("<path class=\"%s\" d=\"%s\"/>", colour, path);
    }

    /** Downsamples the values to the median of each of at most {@code POINTS} time spans. */
    private double[] downsampled(double[] values) {
        List<List<Double>> spans = new ArrayList<>();
        int points = Math.min(POINTS, Math.max(1, values.length));
        for (int i = 0; i < points; i++) {
            spans.add(new ArrayList<>());
        }
        for (int i = 0; i < values.length; i++) {
            if (Double.isFinite(values[i])) {
                spans.get((int) Math.min(points - 1, seconds[i] / end * points)).add(values[i]);
            }
        }
        return spans.stream()
                .mapToDouble(span ->
                        span.stream().sorted().skip(span.size() / 2).findFirst().orElse(Double.NaN))
                .toArray();
    }

    /** Rounds up to a round number for the axis, such as 1, 1.5, 2 or 3 times a power of ten. */
    private static double round(double highest) {
        double unit = Math.pow(10, Math.floor(Math.log10(Math.max(1e-3, highest))));
        for (double steps : new double[] {1, 1.5, 2, 3, 4, 5, 6, 8}) {
            if (highest <= steps * unit) {
                return steps * unit;
            }
        }
        return 10 * unit;
    }

    private static String minutes(double value) {
        return number(value < 2 ? value : Math.rint(value));
    }

    private static String number(double value) {
        return value == Math.rint(value)
                ? String.format(Locale.ROOT, "%.0f", value)
                : String.format(Locale.ROOT, "%.1f", value);
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values));
    }
}
