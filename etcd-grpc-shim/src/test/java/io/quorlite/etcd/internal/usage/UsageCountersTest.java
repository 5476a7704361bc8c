package io.quorlite.etcd.internal.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.server.internal.flow.ClientName;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UsageCountersTest {
    private final AtomicLong nanos = new AtomicLong();
    private final UsageCounters counters = new UsageCounters(nanos::get);

    private void request(String user, KeyRange keys) {
        UsageCounters.Tables tables = counters.lock();
        tables.addClient(ClientName.of(null, null).withUser(user), 1, 10, 100, 0);
        tables.addRange(keys, 1, 10, 100);
        tables.unlock();
    }

    private static KeyRange key(String key) {
        return KeyRange.single(Bytes.utf8(key));
    }

    @Test
    void ratesAreMeansOverTheWindowAndOldTrafficExpires() {
        for (int tick = 0; tick < 5; tick++) {
            for (int i = 0; i < 6; i++) {
                request("ann", key("/a/" + i));
            }
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
            counters.tick();
        }
        assertThat(counters.rates().users()).isEqualTo(Map.of(Bytes.utf8("ann"), new Traffic(3, 30, 300, 0)));
        assertThat(counters.rates().total()).isEqualTo(new Traffic(3, 30, 300, 0));

        for (int tick = 0; tick < 5; tick++) {
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
            counters.tick();
        }
        assertThat(counters.rates().users()).isEmpty();
        assertThat(counters.rates().directories()).isEmpty();
    }

    @Test
    void rangeCountsInTheDirectoryThatContainsAllOfIt() {
        Bytes pods = Bytes.utf8("/registry/pods/");
        Map<KeyRange, String> expected = Map.of(
                key("/registry/pods/shop/web"), "/registry/pods/shop/",
                KeyRange.prefix(pods), "/registry/pods/",
                KeyRange.between(Bytes.utf8("/registry/pods/shop/web\0"), Bytes.utf8("/registry/pods0")),
                        "/registry/pods/",
                KeyRange.between(Bytes.utf8("/a/b/c"), Bytes.utf8("/a/x/y")), "/a/",
                KeyRange.between(pods, pods), "/registry/pods/",
                KeyRange.between(pods, Bytes.utf8("/reg")), "/",
                KeyRange.fromKey(pods), "",
                key("plain"), "");

        expected.forEach((range, directory) -> {
            UsageCounters fresh = new UsageCounters(nanos::get);
            UsageCounters.Tables tables = fresh.lock();
            tables.addRange(range, 1, 0, 0);
            tables.unlock();
            assertThat(fresh.rates().directories()).as("%s", range).containsOnlyKeys(Bytes.utf8(directory));
        });
    }

    @Test
    void busyNameThatAppearsLateGetsARowAmongManyOthers() {
        for (int i = 0; i < 60_000; i++) {
            request("user" + i % 5_000, key("/app/sessions/" + i + "/state"));
            if (i >= 50_000 && i % 5 == 0) {
                request("hog", key("/app/jobs/queue/next"));
            }
        }
        UsageCounters.Rates rates = counters.rates();

        assertThat(rates.users()).hasSizeLessThanOrEqualTo(UsageCounters.USERS_MAX);
        assertThat(rates.users().getOrDefault(Bytes.utf8("hog"), Traffic.NONE).requests())
                .isBetween(1_900.0, 2_000.0);
        assertThat(rates.total().requests()).isEqualTo(62_000);
        assertThat(rates.directories()).hasSizeLessThan(2 * UsageCounters.DIRECTORIES_MAX);
        assertThat(rates.directories().values().stream()
                        .mapToDouble(Traffic::requests)
                        .sum())
                .as("evicted directories count in their ancestor")
                .isEqualTo(62_000);
        assertThat(rates.directories()
                        .getOrDefault(Bytes.utf8("/app/sessions/"), Traffic.NONE)
                        .requests())
                .isGreaterThan(59_000);
    }

    @Test
    void longNamesAreCutOff() {
        request("u".repeat(100_000), key("/" + "k".repeat(100_000) + "/x"));

        assertThat(counters.rates().users()).containsOnlyKeys(Bytes.utf8("u".repeat(UsageCounters.NAME_BYTES_MAX)));
        assertThat(counters.rates().directories()).containsOnlyKeys(Bytes.utf8("/"));
    }

    @Test
    void losesNoCountWithMoreThreadsThanStripes() throws Exception {
        List<Thread> threads = Stream.generate(() -> new Thread(() -> {
                    for (int i = 0; i < 5_000; i++) {
                        request("ann", key("/a/b"));
                    }
                }))
                .limit(12)
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            counters.rates();
            thread.join();
        }

        assertThat(counters.rates().users())
                .isEqualTo(Map.of(Bytes.utf8("ann"), new Traffic(60_000, 600_000, 6_000_000, 0)));
    }
}
