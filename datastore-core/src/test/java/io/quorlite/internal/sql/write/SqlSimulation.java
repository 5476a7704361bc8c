package io.quorlite.internal.sql.write;

import io.quorlite.internal.command.CommandCodec;
import io.quorlite.internal.command.Proposal;
import io.quorlite.internal.command.RequestId;
import io.quorlite.internal.command.SqlEntry;
import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.simulation.Simulation;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * A seeded, single-threaded simulation of three members with one database. Each member builds commit groups whether or
 * not it is the leader, applies the log at its own pace, and is restarted. The log entries are real; the simulation
 * controls only the order of events.
 */
final class SqlSimulation {
    private static final int MEMBERS = 3;

    private final Simulation random;
    private final MemoryGroup group;
    private final List<SimulatedSqlMember> members = new ArrayList<>();
    private long sequence;

    SqlSimulation(Path directory, long seed) throws IOException {
        random = new Simulation(seed);
        group = new MemoryGroup(LongStream.rangeClosed(1, MEMBERS)
                .mapToObj(id -> new Member(id, "m" + id, new PeerAddress("127.0.0.1", 0), false))
                .toList());
        for (long id = 1; id <= MEMBERS; id++) {
            members.add(new SimulatedSqlMember(group, id, directory.resolve("member-" + id + ".db"), random));
        }
    }

    void createSchema() throws IOException, SqlFailure, SQLException {
        members.get(0).makeSchema(this::entry);
        members.forEach(SimulatedSqlMember::catchUp);
    }

    /** Runs the given number of random steps, then lets all members apply the whole log. */
    void run(int steps) throws IOException, SQLException {
        for (int i = 0; i < steps; i++) {
            step(random.pick(members));
        }
        members.forEach(SimulatedSqlMember::discardGroup);
        members.forEach(SimulatedSqlMember::catchUp);
    }

    private void step(SimulatedSqlMember member) throws IOException, SQLException {
        switch ((int) random.between(0, 19)) {
            case 0 -> group.elect(member.id());
            case 1 -> member.restart();
            case 2 -> member.discardGroup();
            case 3, 4, 5, 6 -> member.catchUp();
            default -> {
                if (random.chance(0.8)) {
                    member.catchUp();
                }
                member.buildGroup(this::entry);
            }
        }
    }

    /** Encodes all chunks of a commit group as one log entry. */
    private byte[] entry(List<SqlEntry> commands) {
        return CommandCodec.encode(
                commands.stream()
                        .map(command -> new Proposal(new RequestId(1, ++sequence), command))
                        .toList(),
                100);
    }

    List<SimulatedSqlMember> members() {
        return members;
    }

    /** Returns the kinds of apply result that occurred on any member. */
    Set<SimulatedSqlMember.ApplyResult> applyResults() {
        Set<SimulatedSqlMember.ApplyResult> met = EnumSet.noneOf(SimulatedSqlMember.ApplyResult.class);
        members.forEach(member -> met.addAll(member.applyResults().keySet()));
        return met;
    }

    void close() {
        members.forEach(SimulatedSqlMember::stop);
    }
}
