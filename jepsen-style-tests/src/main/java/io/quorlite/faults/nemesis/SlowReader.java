package io.quorlite.faults.nemesis;

import io.quorlite.faults.TaskGroup;
import io.quorlite.faults.cluster.FaultCluster;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * A fault in which a client of every node fetches an SQL result slowly, while another client keeps rewriting the
 * database. The readers keep the WAL from being emptied, on disks that it would soon fill.
 */
final class SlowReader implements Fault {
    private static final int DATABASE_BYTES = 2 << 20;
    private static final long ROW_MILLIS = 100;

    private final FaultCluster cluster;
    private TaskGroup clients = new TaskGroup();
    private volatile boolean active;

    SlowReader(FaultCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String begin(Random random) throws InterruptedException {
        int writer = Targets.LEADER.choose(cluster, random).get(0);
        active = true;
        clients = new TaskGroup();
        clients.start("ballast", ROW_MILLIS, () -> {
            try (Connection connection = Ballast.connect(cluster, writer)) {
                Ballast.rewrite(connection, DATABASE_BYTES);
            } catch (SQLException e) {
                // another fault may have stopped the node
            }
        });
        for (int node = 0; node < cluster.size(); node++) {
            int reader = node;
            clients.start("slow-reader-" + node, ROW_MILLIS, () -> read(reader));
        }
        return "every node";
    }

    private void read(int node) throws InterruptedException {
        try (Connection connection = Ballast.connect(cluster, node);
                Statement statement = connection.createStatement()) {
            statement.setFetchSize(1);
            try (ResultSet rows = statement.executeQuery("SELECT data FROM ballast")) {
                while (active && rows.next()) {
                    TimeUnit.MILLISECONDS.sleep(ROW_MILLIS);
                }
            }
        } catch (SQLException e) {
            // the node has aborted the read, or the table does not exist yet
        }
    }

    @Override
    public List<Integer> impaired() {
        return List.of();
    }

    @Override
    public void end() throws InterruptedException {
        active = false;
        clients.stop();
    }

    @Override
    public long holdMillis(Random random) {
        return 60_000 + random.nextInt(30_000);
    }
}
