package io.quorlite.benchmarks.sql;

import static io.quorlite.benchmarks.sql.ClientPlacement.ALL;
import static io.quorlite.benchmarks.sql.ClientPlacement.FOLLOWER;
import static io.quorlite.benchmarks.sql.ClientPlacement.LEADER;
import static io.quorlite.benchmarks.sql.ClientPlacement.STALE;
import static io.quorlite.benchmarks.sql.SystemUnderTest.DQLITE;
import static io.quorlite.benchmarks.sql.SystemUnderTest.SQLITE;

import java.util.List;
import java.util.Set;

/**
 * An SQL benchmark workload that runs on warmed-up databases and yields one row of the results table.
 *
 * @param embedded whether Quorlite's members run in this process
 * @param others the other systems that run the workload. Plain SQLite always uses one client, because more would only
 *     wait for each other
 */
record SqlWorkload(
        String name,
        boolean embedded,
        int clients,
        ClientPlacement place,
        Set<SystemUnderTest> others,
        List<Goal> goals,
        SqlWork work) {
    private static final String IN_PROCESS = ", in the process";

    private static final Set<SystemUnderTest> BOTH = Set.of(SQLITE, DQLITE);

    /** Returns all workloads, in table order. */
    static List<SqlWorkload> all() {
        Set<SystemUnderTest> remote = Set.of(DQLITE);
        return List.of(
                network("insert, 1 writer at the leader", 1, LEADER, BOTH, times(2), SqlWork::insert),
                network("insert, 1 writer at a follower", 1, FOLLOWER, BOTH, keeps(1.41), SqlWork::insert),
                network("insert, 16 writers", 16, ALL, BOTH, keeps(14.52), SqlWork::insert),
                network("insert, 128 writers", 128, ALL, BOTH, keeps(44.56), SqlWork::insert),
                network("three statements, 1 writer at the leader", 1, LEADER, BOTH, keeps(1.23), SqlWork::transfer),
                network("three statements, 1 writer at a follower", 1, FOLLOWER, BOTH, keeps(0.91), SqlWork::transfer),
                network("three statements, 16 writers", 16, ALL, BOTH, keeps(7.16), SqlWork::transfer),
                network("three statements, 128 writers", 128, ALL, BOTH, keeps(11.58), SqlWork::transfer),
                network("query after a write, 16 writers", 16, ALL, BOTH, times(1), SqlWork::queryAfterWrite),
                network("interactive transaction, 16 clients", 16, ALL, BOTH, keeps(2.37), SqlWork::interactive),
                network("point read, 1 client", 1, LEADER, remote, keeps(0.21), SqlWork::read),
                network("point read, 16 clients", 16, ALL, remote, keeps(0.31), SqlWork::read),
                network("point read, stale, 1 client", 1, STALE, remote, times(0.8), SqlWork::read),
                network("scan of 1,000 rows, 1 client", 1, LEADER, remote, times(0.6), SqlWork::scan),
                process("insert, 16 writers", 16, ALL, 1.41, SqlWork::insert),
                process("insert, 128 writers", 128, ALL, 1.82, SqlWork::insert),
                process("three statements, 16 writers", 16, ALL, 0.54, SqlWork::transfer),
                process("three statements, 128 writers", 128, ALL, 0.74, SqlWork::transfer),
                process("point read", 1, LEADER, 0.02, SqlWork::read),
                process("point read, stale", 1, STALE, 1.75, SqlWork::read),
                process("100 point reads in a transaction", 1, LEADER, 0.25, SqlWork::readsInTransaction),
                process("scan of 1,000 rows", 1, LEADER, 0.52, SqlWork::scan),
                new SqlWorkload(
                        "functions on 10,000 rows" + IN_PROCESS,
                        true,
                        1,
                        LEADER,
                        Set.of(SQLITE),
                        List.of(Goal.times(1 / 1.2, SQLITE)),
                        SqlWork::functions));
    }

    private static Goal times(double ratio) {
        return Goal.times(ratio, DQLITE);
    }

    private static Goal keeps(double baseline) {
        return Goal.keeps(baseline, DQLITE);
    }

    private static SqlWorkload network(
            String name, int clients, ClientPlacement place, Set<SystemUnderTest> others, Goal goal, SqlWork work) {
        return new SqlWorkload(name, false, clients, place, others, List.of(goal), work);
    }

    /** @param baseline the ratio to SQLite that release 0.3 reached */
    private static SqlWorkload process(String name, int clients, ClientPlacement place, double baseline, SqlWork work) {
        return new SqlWorkload(
                name + IN_PROCESS, true, clients, place, Set.of(SQLITE), List.of(Goal.keeps(baseline, SQLITE)), work);
    }

    boolean has(SystemUnderTest contestant) {
        return contestant == SystemUnderTest.OURS || others.contains(contestant);
    }

    int clients(SystemUnderTest contestant) {
        return contestant == SQLITE ? 1 : clients;
    }
}
