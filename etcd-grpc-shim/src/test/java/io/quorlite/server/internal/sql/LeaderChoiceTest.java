package io.quorlite.server.internal.sql;

import static io.quorlite.jdbc.session.internal.grpc.MemberRole.FOLLOWER;
import static io.quorlite.jdbc.session.internal.grpc.MemberRole.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.PlainSessionSource;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.internal.grpc.MemberRole;
import io.quorlite.jdbc.session.internal.remote.SessionHost;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which of a URL's members the remote driver connects to. */
@Timeout(120)
@RealTime
class LeaderChoiceTest {
    @TempDir
    private Path temp;

    private final List<CountingMember> members = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (CountingMember member : members) {
            member.close();
        }
    }

    private CountingMember start(MemberRole role) throws IOException {
        return start(role, (name, create) -> new PlainSessionSource(temp.resolve(name)));
    }

    private CountingMember start(MemberRole role, SessionHost.Databases databases) throws IOException {
        CountingMember member = new CountingMember(role, databases);
        members.add(member);
        return member;
    }

    private Connection connect(String options) throws SQLException {
        String addresses = members.stream().map(CountingMember::address).collect(Collectors.joining(","));
        return DriverManager.getConnection("jdbc:quorlite://" + addresses + "/app?connectTimeout=100&" + options);
    }

    @ParameterizedTest
    @CsvSource({
        // roles in the URL's order, options, index of the chosen member, number of members contacted
        "LEADER FOLLOWER FOLLOWER,   '',                                0, 1",
        "FOLLOWER LEADER FOLLOWER,   '',                                1, 2",
        "FOLLOWER FOLLOWER LEADER,   readLevel=session,                 2, 3",
        "FOLLOWER FOLLOWER FOLLOWER, '',                                0, 3",
        "FOLLOWER,                   '',                                0, 1",
        "FOLLOWER LEADER,            readLevel=stale,                   0, 1",
        "FOLLOWER LEADER,            readLevel=STALE,                   0, 1",
        "FOLLOWER LEADER,            preferLeader=false,                0, 1",
        "FOLLOWER LEADER,            readLevel=stale&preferLeader=true, 1, 2"
    })
    void opensSessionOnOneMemberAndEndsTheOtherStreams(String roles, String options, int chosen, int contacted)
            throws Exception {
        for (String role : roles.split(" ", -1)) {
            start(MemberRole.valueOf(role));
        }

        try (Connection connection = connect(options)) {
            assertThat(connection.isClosed()).isFalse();
            for (int i = 0; i < members.size(); i++) {
                CountingMember member = members.get(i);
                assertThat(member.streams).hasValue(i < contacted ? 1 : 0);
                assertThat(member.roundTrips).hasValue(i == chosen ? 1 : 0);
                if (i < contacted && i != chosen) {
                    assertThat(member.endedStreams.tryAcquire(60, TimeUnit.SECONDS))
                            .isTrue();
                }
            }
        }
    }

    @Test
    void usesFollowerIfLeaderRejectsTheSession() throws Exception {
        CountingMember follower = start(FOLLOWER);
        start(LEADER, (name, create) -> {
            throw new SessionException(Condition.UNREACHABLE, "too many sessions");
        });

        try (Connection connection = connect("")) {
            assertThat(connection.isValid(0)).isTrue();
            assertThat(follower.sessions()).isOne();
        }
    }

    @Test
    void usesNextMemberIfFollowerRejectsTheSession() throws Exception {
        start(FOLLOWER, (name, create) -> {
            throw new SessionException(Condition.UNREACHABLE, "too many sessions");
        });
        CountingMember second = start(LEADER);

        try (Connection connection = connect("")) {
            assertThat(connection.isValid(0)).isTrue();
            assertThat(second.sessions()).isOne();
        }
    }

    @Test
    @Full
    void searchContinuesAfterUnresponsiveHost() throws Exception {
        CountingMember follower = start(FOLLOWER);
        CountingMember leader = start(LEADER);
        try (ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Connection connection =
                        DriverManager.getConnection("jdbc:quorlite://%s,127.0.0.1:%d,%s/app?connectTimeout=15"
                                .formatted(follower.address(), unresponsive.getLocalPort(), leader.address()))) {
            assertThat(connection.isValid(0)).isTrue();
            assertThat(leader.sessions()).isOne();
        }
    }

    @Test
    void openConnectionKeepsItsSessionAfterLeaderChange() throws Exception {
        CountingMember first = start(FOLLOWER);
        CountingMember second = start(LEADER);
        try (Connection connection = connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TEMP TABLE scratch(a)");
            first.role = LEADER;
            second.role = FOLLOWER;

            statement.execute("INSERT INTO scratch VALUES (1)");
            try (ResultSet row = statement.executeQuery("SELECT last_insert_rowid()")) {
                assertThat(row.next()).isTrue();
                assertThat(row.getLong(1)).isOne();
            }
            assertThat(first.roundTrips).hasValue(0);

            try (Connection next = connect("")) {
                assertThat(next.isValid(0)).isTrue();
                assertThat(first.sessions()).isOne();
            }
        }
    }
}
