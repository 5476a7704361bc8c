package io.quorlite.internal.raft.jraft;

import io.quorlite.internal.raft.transport.AddressBook;
import io.quorlite.testing.Polling;
import java.util.ArrayList;
import java.util.List;

/** A real SOFAJRaft cluster in this JVM, with real sockets and in-memory stores. */
final class EngineGroup implements AutoCloseable {
    final List<EngineMember> members = new ArrayList<>();

    EngineGroup(int electionTimeoutMillis, Long... ids) {
        AddressBook book = new AddressBook();
        for (long id : ids) {
            members.add(new EngineMember(id, book, List.of(ids), electionTimeoutMillis));
        }
    }

    EngineGroup start() throws Exception {
        for (EngineMember member : members) {
            member.start();
        }
        return this;
    }

    EngineMember leader() throws InterruptedException {
        Polling.await("there is a leader", () -> members.stream().anyMatch(EngineGroup::leads));
        return members.stream().filter(EngineGroup::leads).findFirst().orElseThrow();
    }

    static boolean leads(EngineMember member) {
        return member.isRunning() && member.node().isLeader(false);
    }

    EngineMember follower() throws InterruptedException {
        EngineMember leader = leader();
        return members.stream().filter(member -> member != leader).findFirst().orElseThrow();
    }

    @Override
    public void close() {
        members.forEach(EngineMember::close);
    }
}
