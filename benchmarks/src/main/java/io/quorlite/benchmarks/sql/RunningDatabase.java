package io.quorlite.benchmarks.sql;

/** A running database under test that clients can connect to. */
interface RunningDatabase extends AutoCloseable {
    String NAME = "bench";

    SystemUnderTest system();

    /**
     * Opens a client connection.
     *
     * @param client the client's 0-based index
     */
    BenchmarkConnection open(ClientPlacement place, int client) throws Exception;

    @Override
    void close();
}
