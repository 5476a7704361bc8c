package io.quorlite.benchmarks.soak.samples;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Measures the machine's own baseline latency as an experimental control: four times a second it times two syncs of a
 * small file and five handoffs between two threads. If request latency rises together with this baseline, Quorlite is
 * not the cause. Thread-safe.
 */
final class MachineControl implements AutoCloseable {
    private static final long PERIOD_MILLIS = 250;
    private static final int HANDOFFS = 5;
    private static final int SYNCS = 2;
    private static final int BYTES = 4096;
    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final long HIGHEST_MICROS = TimeUnit.MINUTES.toMicros(1);

    private final FileChannel file;
    private final ExecutorService partner = Executors.newSingleThreadExecutor();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Recorder all = new Recorder(HIGHEST_MICROS, 2);
    private final Recorder syncs = new Recorder(HIGHEST_MICROS, 2);

    /**
     * Starts measuring the machine's baseline latency for disk syncs and thread handoffs.
     *
     * @param path a scratch file on the disk that the nodes use
     */
    MachineControl(Path path) throws IOException {
        this.file = FileChannel.open(
                path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        timer.scheduleWithFixedDelay(this::measure, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void measure() {
        try {
            long start = System.nanoTime();
            for (int i = 0; i < HANDOFFS; i++) {
                partner.submit(() -> {}).get();
            }
            long handedOver = System.nanoTime();
            for (int i = 0; i < SYNCS; i++) {
                file.write(ByteBuffer.allocate(BYTES), file.position() % FILE_BYTES_MAX);
                file.force(false);
            }
            long end = System.nanoTime();
            all.recordValue(Math.min(HIGHEST_MICROS, (end - start) / 1_000));
            syncs.recordValue(Math.min(HIGHEST_MICROS, (end - handedOver) / 1_000));
        } catch (IOException | ExecutionException e) {
            throw new IllegalStateException("cannot measure the machine's baseline latency", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Adds the median baseline latency and the median sync time since the previous call to {@code machine}, in
     * milliseconds.
     */
    void read(Map<Quantity, Double> machine) {
        Map.of(Quantity.CONTROL, all, Quantity.SYNCS, syncs).forEach((quantity, recorder) -> {
            Histogram micros = recorder.getIntervalHistogram();
            if (micros.getTotalCount() > 0) {
                machine.put(quantity, micros.getValueAtPercentile(50) / 1e3);
            }
        });
    }

    @Override
    public void close() throws IOException {
        timer.shutdownNow();
        partner.shutdownNow();
        file.close();
    }
}
