package io.quorlite.benchmarks.sql;

/** A running database under test that clients can connect to. */
interface Served extends AutoCloseable {
    String NAME = "bench";

    Contestant contestant();

    /**
     * Opens a client connection.
     *
     * @param client the client's 0-based index
     */
    SqlClient open(Place place, int client) throws Exception;

    @Override
    void close();
}
