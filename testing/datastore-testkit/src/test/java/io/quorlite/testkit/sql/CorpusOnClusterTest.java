package io.quorlite.testkit.sql;

import io.quorlite.jdbc.session.CorpusContract;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import io.quorlite.testkit.TestMember;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the SQL corpus on a real cluster. The statements go through a follower, and all members must end up with the
 * same tables.
 */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class CorpusOnClusterTest extends CorpusContract {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    private static int databases;

    @Override
    protected List<SessionSource> members() {
        String name = "corpus" + ++databases;
        TestMember first = cluster.follower();
        List<TestMember> members = new ArrayList<>(cluster.members());
        members.remove(first);
        members.add(0, first);
        return members.stream()
                .map(member -> member.store().databases().source(name))
                .toList();
    }
}
