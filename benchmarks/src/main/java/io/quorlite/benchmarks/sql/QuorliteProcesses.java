package io.quorlite.benchmarks.sql;

import io.quorlite.benchmarks.load.LeaderFinder;
import io.quorlite.benchmarks.servers.ServerGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A Quorlite cluster of separate processes, with clients that connect over the network. */
final class QuorliteProcesses implements RunningDatabase {
    private static final long LEADER_SECONDS_MAX = 60;

    private final ServerGroup group;
    private final LeaderFinder leadership;

    QuorliteProcesses(Path launcher, Path directory, int nodes) throws IOException {
        this.group = new ServerGroup(ServerGroup.Kind.QUORLITE, launcher, directory, nodes, List.of());
        group.start();
        this.leadership = new LeaderFinder(group.clientPorts());
    }

    List<Integer> ports() {
        return group.clientPorts();
    }

    @Override
    public SystemUnderTest system() {
        return SystemUnderTest.OURS;
    }

    @Override
    public BenchmarkConnection open(ClientPlacement place, int client) throws SQLException, InterruptedException {
        return switch (place) {
            case LEADER -> open(leader(), "");
            case FOLLOWER -> open(leader() + 1, "");
            case STALE -> open(leader(), "&readLevel=stale");
            case ALL -> open(IntStream.range(client, client + ports().size()), "");
        };
    }

    /** Returns the 0-based index of the leader. */
    int leader() throws InterruptedException {
        return leadership.await(LEADER_SECONDS_MAX);
    }

    /**
     * Connects to one member.
     *
     * @param member the 0-based index, taken modulo the number of members
     * @param options further URL options, each of which starts with {@code &}
     */
    BenchmarkConnection open(int member, String options) throws SQLException {
        return open(IntStream.of(member), options);
    }

    private BenchmarkConnection open(IntStream members, String options) throws SQLException {
        String addresses = members.mapToObj(member -> "127.0.0.1:" + ports().get(member % ports().size()))
                .collect(Collectors.joining(","));
        return new JdbcClient(
                DriverManager.getConnection("jdbc:quorlite://" + addresses + "/" + NAME + "?create=true" + options));
    }

    @Override
    public void close() {
        leadership.close();
        group.close();
    }
}
