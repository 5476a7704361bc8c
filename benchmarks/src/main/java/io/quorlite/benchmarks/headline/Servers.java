package io.quorlite.benchmarks.headline;

import java.io.IOException;

/** Processes that a benchmark runs. Closing stops them and deletes their files, also after a failed start. */
interface Servers extends AutoCloseable {
    void start() throws IOException, InterruptedException;

    @Override
    void close() throws IOException, InterruptedException;
}
