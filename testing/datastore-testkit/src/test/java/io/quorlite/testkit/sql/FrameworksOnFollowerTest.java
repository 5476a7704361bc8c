package io.quorlite.testkit.sql;

import io.quorlite.jdbc.frameworks.FlywayTest;
import io.quorlite.jdbc.frameworks.HibernateTest;
import io.quorlite.jdbc.frameworks.HikariTest;
import io.quorlite.jdbc.frameworks.JdbiTest;
import io.quorlite.jdbc.frameworks.LiquibaseTest;
import io.quorlite.jdbc.frameworks.SpringTest;
import io.quorlite.jdbc.session.SessionSource;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the six framework tests through a follower, with the same expectations as on plain SQLite. */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class FrameworksOnFollowerTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    private static int databases;

    private static SessionSource database() {
        return cluster.follower().store().databases().source("ordinary" + ++databases);
    }

    @Nested
    class WithHikari extends HikariTest {
        @Override
        protected SessionSource database(Path temp) {
            return FrameworksOnFollowerTest.database();
        }
    }

    @Nested
    class WithJdbi extends JdbiTest {
        @Override
        protected SessionSource database(Path temp) {
            return FrameworksOnFollowerTest.database();
        }
    }

    @Nested
    class WithSpring extends SpringTest {
        @Override
        protected SessionSource database(Path temp) {
            return FrameworksOnFollowerTest.database();
        }
    }

    @Nested
    class WithHibernate extends HibernateTest {
        @Override
        protected SessionSource database(Path temp) {
            return FrameworksOnFollowerTest.database();
        }
    }

    @Nested
    class WithFlyway extends FlywayTest {
        @Override
        protected SessionSource database(Path temp) {
            return FrameworksOnFollowerTest.database();
        }
    }

    @Nested
    class WithLiquibase extends LiquibaseTest {
        @Override
        protected SessionSource database(Path temp) {
            return FrameworksOnFollowerTest.database();
        }
    }
}
