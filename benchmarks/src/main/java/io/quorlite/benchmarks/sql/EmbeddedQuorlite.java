package io.quorlite.benchmarks.sql;

import io.quorlite.benchmarks.servers.Scratch;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.QuorliteDataSource;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A Quorlite cluster embedded in this process, as in an application. The members replicate over loopback TCP. */
final class EmbeddedQuorlite implements RunningDatabase {
    private static final long LEADER_SECONDS_MAX = 60;

    private final Path directory;
    private final List<MemberStore> members = new ArrayList<>();

    EmbeddedQuorlite(Path directory, int nodes) throws IOException {
        this.directory = directory;
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            ports.add(Scratch.freePort());
        }
        try {
            for (int i = 0; i < nodes; i++) {
                members.add(MemberStore.open(config(i, ports)));
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private DatastoreConfig config(int member, List<Integer> ports) {
        DatastoreConfig.Builder config =
                DatastoreConfig.builder(directory.resolve("e" + member)).name("e" + member);
        for (int i = 0; i < ports.size(); i++) {
            config.peer("e" + i, new PeerAddress("127.0.0.1", ports.get(i)));
        }
        return config.build();
    }

    @Override
    public SystemUnderTest system() {
        return SystemUnderTest.OURS;
    }

    @Override
    public BenchmarkConnection open(ClientPlacement place, int client) throws SQLException, InterruptedException {
        int leader = awaitLeader();
        int member = (place == ClientPlacement.ALL ? client : place == ClientPlacement.LEADER ? leader : leader + 1)
                % members.size();
        QuorliteDataSource database = members.get(member).databases().dataSource(NAME);
        return new JdbcClient(
                (place == ClientPlacement.STALE ? database.reading(ReadLevel.STALE) : database).getConnection());
    }

    private int awaitLeader() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LEADER_SECONDS_MAX);
        while (System.nanoTime() < deadline) {
            for (int i = 0; i < members.size(); i++) {
                if (members.get(i).status().replication().isLeader()) {
                    return i;
                }
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
        throw new IllegalStateException("no leader within " + LEADER_SECONDS_MAX + " s");
    }

    @Override
    public void close() {
        members.forEach(MemberStore::close);
        members.clear();
        Scratch.remove(directory);
    }
}
