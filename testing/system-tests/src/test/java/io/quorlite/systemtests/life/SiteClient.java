package io.quorlite.systemtests.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.node.internal.data.backup.continuous.ContinuousStatus;
import io.quorlite.node.internal.runtime.Node;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/** A client that writes, reads and polls the status, and retries as during an election. */
record SiteClient(Site site, WriteLedger ledger, StoredWrites stored) {
    static final Duration LIMIT = Duration.ofMinutes(1);

    /** Writes, and returns the value. A host that is starting has until the deadline. */
    String write(SiteHost host) throws Exception {
        AtomicReference<String> value = new AtomicReference<>();
        await("a write on " + host.name, LIMIT, () -> {
            Node node = host.node();
            if (node != null) {
                value.set(ledger.write(node.store()));
            }
            return node != null;
        });
        return Objects.requireNonNull(value.get());
    }

    /** Writes, and waits until the continuous backup has the write, or else a scheduled backup. */
    void writeAndBackUp(SiteHost host) throws Exception {
        String value = write(host);
        await("a backup of " + value, LIMIT.multipliedBy(2), () -> isBackedUp(host, value));
    }

    boolean isBackedUp(SiteHost host, String value) throws Exception {
        return site.continuous
                ? SiteOperator.isUploaded(node(host))
                : stored.inBackupFiles(name -> true).contains(value);
    }

    Set<String> served(SiteHost host) throws Exception {
        Set<String> served = new TreeSet<>();
        await("a read on " + host.name, LIMIT, () -> {
            served.addAll(WriteLedger.servedBy(node(host).store()));
            return true;
        });
        return served;
    }

    void await(String what, Duration limit, Callable<Boolean> condition) throws Exception {
        assertThat(eventually(limit, condition)).as(what).isTrue();
    }

    /** Polls a condition, and retries the requests that fail. */
    boolean eventually(Duration limit, Callable<Boolean> condition) throws Exception {
        for (long start = System.nanoTime(); System.nanoTime() - start < limit.toNanos(); Thread.sleep(100)) {
            try {
                if (condition.call()) {
                    return true;
                }
            } catch (ExecutionException | SQLException | DatastoreException e) {
                site.note("retrying after " + e);
            }
        }
        return false;
    }

    ContinuousStatus backup() {
        return Objects.requireNonNull(
                ContinuousStatus.of(node(site.first()).store().system(), Instant.now()));
    }

    /** Returns the warning about other timelines, or an empty string. */
    String fork() {
        return site.continuous ? Objects.requireNonNullElse(backup().fork(), "") : "";
    }

    boolean statusWarns(String code) {
        return node(site.first()).cluster().warnings().stream()
                .anyMatch(one -> one.code().equals(code));
    }

    static Node node(SiteHost host) {
        return Objects.requireNonNull(host.node(), host.name + " has stopped");
    }
}
