package io.quorlite.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import io.quorlite.testing.SafetyVerdict;
import io.quorlite.testkit.ClusterExtension;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.sql.SQLException;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.community.dialect.SQLiteDialect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests Hibernate on three members whose leader is killed during a transaction. */
@Full
@Timeout(120)
@RealTime
@SafetyVerdict
class HibernateTest {
    @RegisterExtension
    static final ClusterExtension cluster = ClusterExtension.ofThree();

    @Entity
    @Table(name = "account")
    static class Account {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        @Version
        int version;

        @Column(unique = true, nullable = false, length = 50)
        String owner;

        long balance;
    }

    private static Account account(String owner, long balance) {
        Account account = new Account();
        account.owner = owner;
        account.balance = balance;
        return account;
    }

    @Test
    void transactionStaysAtomicWhenLeaderIsKilled() throws SQLException {
        LeaderKiller loss = new LeaderKiller(cluster);
        Configuration configuration = new Configuration().addAnnotatedClass(Account.class);
        configuration.getProperties().put("hibernate.connection.datasource", loss.database());
        configuration.getProperties().put("hibernate.dialect", SQLiteDialect.class.getName());
        configuration.getProperties().put("hibernate.hbm2ddl.auto", "update");
        try (SessionFactory factory = configuration.buildSessionFactory()) {
            factory.inTransaction(session -> {
                session.persist(account("ann", 100));
                session.persist(account("bob", 0));
            });
            Runnable transfer = () -> factory.inTransaction(session -> {
                session.find(Account.class, 1L).balance -= 30;
                session.flush();
                loss.killLeaderOnce();
                session.find(Account.class, 2L).balance += 30;
            });
            assertThat(LeaderKiller.state(catchThrowable(transfer::run))).isEqualTo("40001");
            transfer.run();
        }
        assertThat(loss.queryAllMembers("SELECT group_concat(owner || balance || '/' || version) FROM account"))
                .isEqualTo("ann70/1,bob30/1");
    }
}
