package io.quorlite.benchmarks.sql;

import java.sql.SQLException;

/** An SQL operation that a benchmark client runs repeatedly. */
interface SqlWork {
    /**
     * Runs the operation once.
     *
     * @param number the operation's sequence number across all clients
     */
    void run(BenchmarkConnection client, long number) throws SQLException;

    /** The number of rows in the account table. */
    long ACCOUNTS = 10_000;

    /** The number of rows per scan. */
    long SCANNED = 1_000;

    /** The number of point reads per read-only transaction. */
    int READS = 100;

    /**
     * The step between the account ids of consecutive operations. It is coprime to the number of accounts, so that
     * every account is visited once before any repeats.
     */
    long STRIDE = 7_919;

    String NOTE =
            "a hundred characters, as an event or a line of an order may have them, so that pages fill as they do";

    static void makeTables(BenchmarkConnection client) throws SQLException {
        client.update("CREATE TABLE account (id INTEGER PRIMARY KEY, owner TEXT NOT NULL, balance INTEGER NOT NULL)");
        client.update("CREATE TABLE event (id INTEGER PRIMARY KEY, account INTEGER NOT NULL, note TEXT NOT NULL)");
        client.update(
                "WITH RECURSIVE number(n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM number WHERE n < ?)"
                        + " INSERT INTO account SELECT n, 'owner of account ' || n, 1000 FROM number",
                ACCOUNTS - 1);
    }

    private static long account(long number) {
        return number * STRIDE % ACCOUNTS;
    }

    static void insert(BenchmarkConnection client, long number) throws SQLException {
        client.update("INSERT INTO event (account, note) VALUES (?, ?)", account(number), NOTE);
    }

    /** Transfers money between two accounts and inserts an event row, in one transaction. */
    static void transfer(BenchmarkConnection client, long number) throws SQLException {
        client.begin();
        client.update("UPDATE account SET balance = balance - 1 WHERE id = ?", account(number));
        client.update("UPDATE account SET balance = balance + 1 WHERE id = ?", account(number + 1));
        insert(client, number);
        client.commit();
    }

    /**
     * Runs three statements like {@link #transfer}, but the second is a query. Such a transaction cannot follow others
     * in a commit group.
     */
    static void queryAfterWrite(BenchmarkConnection client, long number) throws SQLException {
        client.begin();
        client.update("UPDATE account SET balance = balance - 1 WHERE id = ?", account(number));
        read(client, number);
        insert(client, number);
        client.commit();
    }

    /** Runs a read-modify-write transaction in which the client computes the new value. */
    static void interactive(BenchmarkConnection client, long number) throws SQLException {
        client.begin();
        long balance = client.value("SELECT balance FROM account WHERE id = ?", account(number));
        client.update("UPDATE account SET balance = ? WHERE id = ?", balance + 1, account(number));
        client.commit();
    }

    static void read(BenchmarkConnection client, long number) throws SQLException {
        client.value("SELECT balance FROM account WHERE id = ?", account(number));
    }

    static void readsInTransaction(BenchmarkConnection client, long number) throws SQLException {
        client.begin();
        for (int i = 0; i < READS; i++) {
            read(client, number * READS + i);
        }
        client.commit();
    }

    /** Calls two date functions and two math functions for each account. */
    static void functions(BenchmarkConnection client, long number) throws SQLException {
        client.value(
                "SELECT sum(date(2460000 + id) > '2030') + sum(strftime('%w', 2460000 + id) = '0')"
                        + " + sum(sin(id) > 0) + sum(ln(id + ?) > 9) FROM account",
                account(number));
    }

    static void scan(BenchmarkConnection client, long number) throws SQLException {
        long first = number * SCANNED % ACCOUNTS;
        long found = client.rows(
                "SELECT balance, owner FROM account WHERE id >= ? AND id < ? ORDER BY id", first, first + SCANNED);
        if (found != SCANNED) {
            throw new SQLException("a scan found " + found + " rows, not " + SCANNED);
        }
    }
}
