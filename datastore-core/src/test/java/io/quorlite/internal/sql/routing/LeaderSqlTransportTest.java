package io.quorlite.internal.sql.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.raft.memory.MemoryReplication;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.internal.remote.RemoteSession;
import io.quorlite.testing.Full;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Full
class LeaderSqlTransportTest {
    @TempDir
    Path temp;

    @Test
    void commitOnClosedMemberFailsWithKnownOutcome() throws Exception {
        MemoryReplication replication = MemoryReplication.single();
        MemberStore store = DatastoreAccess.open(
                DatastoreConfig.builder(temp).build(), (config, identity, directory) -> replication);
        LoopbackCluster.get(store.databases().create("app"));
        String id = Long.toHexString(
                Objects.requireNonNull(DatastoreAccess.database(store, "app")).id());
        try (Session session = new RemoteSession(
                new LeaderSqlTransport(
                        replication, DatastoreAccess.node(store).log().failover(), 1, Duration.ofSeconds(5)),
                id,
                false)) {
            session.execute(Request.of("CREATE TABLE t(a)"));
            session.begin(Transaction.DEFERRED);
            session.execute(Request.of("INSERT INTO t VALUES (1)"));
            store.close();

            SessionException told = catchThrowableOfType(SessionException.class, session::commit);
            assertThat(told.is(Condition.CONFLICT)).as(told.getMessage()).isTrue();
        }
    }
}
