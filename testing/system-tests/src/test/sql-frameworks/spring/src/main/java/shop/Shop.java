package shop;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.flyway.autoconfigure.FlywayMigrationStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Migrates the database at start-up, and then runs each line of standard input as a request, in the protocol of {@code ShopProcess}. */
@SpringBootApplication
@EnableJpaRepositories(considerNestedRepositories = true)
public class Shop {
    private static final BufferedReader INPUT =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    private static final int THREADS = 4;
    private static final int TRANSACTIONS_PER_THREAD = 10;
    private static final Duration PAUSE = Duration.ofMillis(150);

    @Entity(name = "account")
    static class Account {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        int id;

        String name = "";
        String email = "";
    }

    @Entity(name = "purchase")
    static class Purchase {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        int id;

        int accountId;
    }

    interface Accounts extends JpaRepository<Account, Integer> {
        void deleteByName(String name);
    }

    interface Purchases extends JpaRepository<Purchase, Integer> {}

    private final TransactionTemplate transactions;
    private final Accounts accounts;
    private final Purchases purchases;
    private final DataSource database;

    Shop(TransactionTemplate transactions, Accounts accounts, Purchases purchases, DataSource database) {
        this.database = database;
        this.transactions = transactions;
        this.accounts = accounts;
        this.purchases = purchases;
    }

    public static void main(String[] arguments) throws IOException {
        Shop shop = SpringApplication.run(Shop.class, arguments).getBean(Shop.class);
        for (String line = INPUT.readLine(); line != null; line = INPUT.readLine()) {
            String[] words = line.split(" ");
            try {
                shop.handle(words[0], words[1]);
                System.out.println("response: ok");
            } catch (RuntimeException e) {
                e.printStackTrace();
                System.out.println("response: failed");
            }
        }
    }

    /** With {@code --shop.barrier=true}, responds to one request and waits for another before migrating, so that a test can align several instances. */
    @Bean
    @ConditionalOnBooleanProperty("shop.barrier")
    static FlywayMigrationStrategy migrateAfterBarrier() {
        return flyway -> {
            try {
                INPUT.readLine();
                System.out.println("response: ok");
                INPUT.readLine();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            flyway.migrate();
            System.out.println("response: ok");
        };
    }

    private void handle(String verb, String name) {
        switch (verb) {
            case "add" -> add(name, Duration.ZERO);
            case "add-concurrently" -> addConcurrently(name);
            case "nested" -> addAroundRollback(name);
            case "count" -> countRows();
            case "delete" -> transactions.executeWithoutResult(status -> accounts.deleteByName(name));
            default -> throw new IllegalArgumentException("unknown request " + verb);
        }
    }

    /** Inserts an account, and after the pause two purchases with the account's generated key. Does not retry. */
    private void add(String name, Duration pause) {
        transactions.executeWithoutResult(status -> {
            Account account = new Account();
            account.name = name;
            account.email = name + "@example.com";
            int id = accounts.save(account).id;
            LockSupport.parkNanos(pause.toNanos());
            for (Purchase purchase : List.of(new Purchase(), new Purchase())) {
                purchase.accountId = id;
                purchases.save(purchase);
            }
        });
    }

    /** Uses JDBC's transaction manager, because JPA has no nested transactions. */
    private void addAroundRollback(String name) {
        JdbcTemplate sql = new JdbcTemplate(database);
        TransactionTemplate nested = new TransactionTemplate(new JdbcTransactionManager(database));
        nested.setPropagationBehavior(TransactionTemplate.PROPAGATION_NESTED);
        nested.executeWithoutResult(outer -> {
            sql.update("INSERT INTO account(id, name, email) VALUES (1, ?, '')", name);
            nested.executeWithoutResult(inner -> {
                sql.update("INSERT INTO account(name, email) VALUES ('undone', '')");
                inner.setRollbackOnly();
            });
            sql.update("INSERT INTO purchase(account_id) VALUES (1), (1)");
        });
    }

    private void countRows() {
        String sql = "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10000) SELECT i FROM n";
        List<Integer> rows = new JdbcTemplate(database).queryForList(sql, Integer.class);
        if (!rows.equals(IntStream.rangeClosed(1, 10_000).boxed().toList())) {
            throw new IllegalStateException("got " + rows.size() + " rows");
        }
    }

    private void addConcurrently(String name) {
        Runnable client = () -> IntStream.range(0, TRANSACTIONS_PER_THREAD).forEach(i -> add(name, PAUSE));
        CompletableFuture.allOf(IntStream.range(0, THREADS)
                        .mapToObj(i -> CompletableFuture.runAsync(client, task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
    }
}
