package io.quorlite.server.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.jdbc.session.internal.grpc.MemberRole;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Counts the round trips in which the remote driver reads a result from a real store. */
@Timeout(120)
@RealTime
@Full
class ScanRoundTripsTest {
    private static String numbers(int rows, String value) {
        return "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < %d) SELECT i, %s FROM n"
                .formatted(rows, value);
    }

    private static int roundTrips(CountingMember member, Statement statement, String sql, int rowCount)
            throws SQLException {
        int before = member.roundTrips.get();
        try (ResultSet rows = statement.executeQuery(sql)) {
            assertThat(rows.getFetchSize()).isEqualTo(statement.getFetchSize());
            int read = 0;
            while (rows.next()) {
                assertThat(rows.getInt(1)).isEqualTo(++read);
            }
            assertThat(read).isEqualTo(rowCount);
        }
        return member.roundTrips.get() - before;
    }

    @Test
    void pagesAreSizedByBytesUnlessFetchSizeIsSet(@TempDir Path temp) throws Exception {
        try (MemberStore store = MemberStore.open(DatastoreConfig.builder(temp).build());
                CountingMember member = new CountingMember(MemberRole.LEADER, store.databases()::source);
                Connection connection =
                        DriverManager.getConnection("jdbc:quorlite://" + member.address() + "/app?create=true");
                Statement statement = connection.createStatement()) {
            String small = numbers(1_000, "'owner of account ' || i");
            assertThat(roundTrips(member, statement, small, 1_000)).isOne();

            // 4 MB of heap on the member, and half of that on the wire, so each page fits one reply.
            String large = numbers(2_000, "hex(zeroblob(500))");
            assertThat(roundTrips(member, statement, large, 2_000)).isEqualTo(4);

            // The first page has 256 rows, and the second has the rest.
            assertThat(roundTrips(member, statement, small + "; SELECT 1", 1_000))
                    .isEqualTo(2);

            statement.setFetchSize(100);
            assertThat(roundTrips(member, statement, small, 1_000)).isEqualTo(10);

            int before = member.roundTrips.get();
            try (ResultSet rows = statement.executeQuery(small)) {
                rows.setFetchSize(0);
                int read = 0;
                while (rows.next()) {
                    read++;
                }
                assertThat(read).isEqualTo(1_000);
            }
            assertThat(member.roundTrips).hasValue(before + 2);
        }
    }
}
