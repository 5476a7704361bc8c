package io.quorlite.internal.sql.storage;

import io.quorlite.internal.raft.memory.MemoryGroup;
import io.quorlite.internal.sql.session.TransactionRunner;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.replication.Member;
import io.quorlite.replication.PeerAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.LongStream;

/** A three-member cluster with one database and an in-memory log. */
final class InMemoryCluster implements AutoCloseable {
    private final List<InMemoryMember> members = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /**
     * Starts the members, and waits until the first one accepts writes. The first member to start becomes the leader.
     */
    InMemoryCluster(Path directory) throws Exception {
        MemoryGroup group = new MemoryGroup(LongStream.rangeClosed(1, 3)
                .mapToObj(id -> new Member(id, "m" + id, new PeerAddress("127.0.0.1", 0), false))
                .toList());
        for (long id = 1; id <= 3; id++) {
            members.add(new InMemoryMember(group, id, directory.resolve(id + ".db")));
        }
        try (TransactionRunner first = members.get(0).session()) {
            InMemoryMember.awaitLeading(first);
        }
    }

    /** Returns a session source for each member, with the leader's first. */
    List<SessionSource> sources() {
        return members.stream().map(this::source).toList();
    }

    private SessionSource source(InMemoryMember member) {
        return new SessionSource() {
            @Override
            public Session open() throws SessionException {
                return member.client(timer);
            }

            @Override
            public String url() {
                return "jdbc:quorlite:embedded:m/one";
            }
        };
    }

    @Override
    public void close() {
        members.forEach(InMemoryMember::close);
        timer.shutdownNow();
    }
}
