package io.quorlite.internal.sql.routing;

import static io.quorlite.datastore.LoopbackCluster.get;
import static io.quorlite.testing.Polling.await;

import io.quorlite.datastore.DatastoreAccess;
import io.quorlite.datastore.LoopbackCluster;
import io.quorlite.datastore.internal.MemberDatabases;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.session.Session;
import io.quorlite.jdbc.session.SessionContract;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an SQL session on a follower behaves like one on the leader. */
@Full
@Timeout(180)
@RealTime
@SafetyVerdict
class FollowerSessionTest extends SessionContract {
    @TempDir
    private static Path temp;

    private static LoopbackCluster cluster;
    private static int count;

    @BeforeAll
    static void start() throws Exception {
        cluster = new LoopbackCluster(temp, settings -> {}).startAll();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Override
    protected SessionSource database() throws Exception {
        String name = "test" + ++count;
        MemberStore store = cluster.member(cluster.follower());
        MemberDatabases databases = store.databases();
        get(databases.create(name));
        await("the database", () -> DatastoreAccess.database(store, name) != null);
        return new SessionSource() {
            @Override
            public Session open() throws SessionException {
                return databases.source(name, false).open();
            }

            @Override
            public String url() {
                return "jdbc:quorlite:embedded:test/" + name;
            }
        };
    }
}
