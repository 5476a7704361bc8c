package io.quorlite.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorlite.datastore.Datastore;
import io.quorlite.locks.FencedLock;
import io.quorlite.locks.Locks;
import io.quorlite.node.QuorliteNode;
import io.quorlite.testing.FreePorts;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.MapPropertySource;

@RealTime
@Timeout(300)
@Full
@JdkSensitive
class StarterTest {
    private final Deque<AnnotationConfigApplicationContext> started = new ConcurrentLinkedDeque<>();
    private final Map<String, List<Integer>> ports = new HashMap<>();

    @TempDir
    Path folder;

    @ImportAutoConfiguration({QuorliteAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class})
    static class Application {
        @Bean
        Consumer<QuorliteNode.Builder> functions() {
            return node -> node.sqlFunction("answer", 0, true, arguments -> 42);
        }
    }

    private AnnotationConfigApplicationContext start(String name, String key, String value) throws IOException {
        ports.putIfAbsent(name, FreePorts.draw(2));
        List<Integer> own = Objects.requireNonNull(ports.get(name));
        var context = new AnnotationConfigApplicationContext();
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "test",
                        Map.of(
                                "quorlite.directory",
                                folder.resolve(name).toString(),
                                "quorlite.name",
                                name,
                                "quorlite.settings.listen.peer",
                                "127.0.0.1:" + own.get(0),
                                "quorlite.settings.listen.admin",
                                "127.0.0.1:" + own.get(1),
                                "quorlite.settings.storage.sqlQuotaBytes",
                                "100MiB",
                                "quorlite." + key,
                                value)));
        context.register(Application.class);
        context.refresh();
        started.push(context);
        return context;
    }

    @AfterEach
    void close() {
        started.forEach(AnnotationConfigApplicationContext::close);
    }

    @Test
    void providesBeansThatFollowTheQuorum() throws Exception {
        var first = start("a", "init", "true");
        String token = first.getBean(QuorliteNode.class).createJoinToken(Duration.ofMinutes(10), 1);
        var second = start("b", "join-token", token);
        Datastore store = second.getBean(QuorliteNode.class).store();
        try (Connection sql = second.getBean(DataSource.class).getConnection();
                ResultSet row = sql.createStatement().executeQuery("SELECT answer()");
                FencedLock lock = second.getBean(Locks.class).lock("job", Duration.ofSeconds(60))) {
            assertThat(row.next() ? row.getInt(1) : 0).isEqualTo(42);
            var registry = new SimpleMeterRegistry();
            second.getBean(MeterBinder.class).bindTo(registry);
            assertThat(registry.get("quorlite.keys").gauge().value()).isEqualTo(1);
        }
        assertThat(store.databases().quotaBytes()).isEqualTo(100 << 20);
        HealthIndicator health = second.getBean(HealthIndicator.class);
        Polling.await("UP", () -> health.health().getStatus().equals(Status.UP));

        first.getBean(QuorliteNode.class).store().close(); // unlike the node, the store keeps its vote
        assertThat(health.health().getStatus()).isEqualTo(Status.DOWN);
        close();
        assertThatThrownBy(() -> start("b", "ready-timeout", "100ms")).hasRootCauseInstanceOf(TimeoutException.class);

        FutureTask<Datastore> waiting = new FutureTask<>(
                () -> start("a", "init", "false").getBean(QuorliteNode.class).store());
        new Thread(waiting).start();
        var availability = start("b", "init", "false").getBean(ApplicationAvailability.class);
        assertThat(availability.getLastChangeEvent(LivenessState.class)).isNull();
        waiting.get()
                .memberOrders()
                .remove(store.status().replication().memberId())
                .join();
        Polling.await("a broken application", () -> availability.getLastChangeEvent(LivenessState.class) != null);
    }
}
