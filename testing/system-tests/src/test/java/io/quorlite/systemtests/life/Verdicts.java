package io.quorlite.systemtests.life;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/** The checks after each step. They compare the ledger with served data, stored bytes and messages. Not thread-safe. */
final class Verdicts {
    private static final Duration WARNING_LIMIT = Duration.ofSeconds(25);

    private final Site site;
    private final WriteLedger ledger;
    private final StoredWrites stored;
    private final SiteClient client;
    private final Set<Alarm> causeless = EnumSet.allOf(Alarm.class);
    private int warningsRead;

    Verdicts(SiteClient client) {
        this.client = client;
        site = client.site();
        ledger = client.ledger();
        stored = client.stored();
    }

    void allowAlarmsOf(Step step) {
        step.alarms().forEach(causeless::remove);
    }

    /** Judges a healthy site. {@code salvages} is the output of the salvages since the previous call. */
    void judge(String salvages) throws Exception {
        Set<String> served = client.served(site.first());
        for (SiteHost host : site.hosts) {
            assertThat(client.served(host)).as("the data of " + host.name).isEqualTo(served);
        }
        ledger.noteBackups();
        ledger.staged.removeAll(served);
        ledger.salvaged(salvages, served);
        List<String> warnings = List.copyOf(site.warnings);
        ledger.restored(String.join("\n", warnings.subList(warningsRead, warnings.size())), served);
        warningsRead = warnings.size();
        Set<String> hidden = new TreeSet<>(ledger.owed);
        hidden.removeAll(served);

        // The warning about scheduled backups comes after their pruning, so this check comes first.
        if (site.scheduled) {
            requireWarningOfScheduledBackups(hidden);
        }
        requireCopies(hidden);
        requireWarningOfTimelines(hidden);
        for (Alarm alarm : causeless) {
            assertThat(site.warnings.stream().filter(alarm::isIn).limit(1))
                    .as("false alarms of the kind " + alarm)
                    .isEmpty();
        }
    }

    private void requireCopies(Set<String> hidden) throws Exception {
        assertThat(remaining(hidden, Duration.ofSeconds(2), () -> {
                    Set<String> copies = stored.inTimelines();
                    copies.addAll(stored.inBackupFiles(name -> true));
                    return copies;
                }))
                .as("writes whose last copy was deleted")
                .isEmpty();
    }

    private void requireWarningOfTimelines(Set<String> hidden) throws Exception {
        Set<String> uploaded = new TreeSet<>(hidden);
        uploaded.retainAll(ledger.uploaded);
        assertThat(remaining(uploaded, WARNING_LIMIT, () -> {
                    String warning = client.fork();
                    return stored.inTimelinesOf(Alarm.FORK.isIn(warning) ? warning : "");
                }))
                .as("writes that are neither served nor named; the warning is '%s'", client.fork())
                .isEmpty();
    }

    private void requireWarningOfScheduledBackups(Set<String> hidden) throws Exception {
        long clusterId = SiteClient.node(site.first()).store().status().clusterId();
        String prefix = "scheduled-" + HexFormat.of().toHexDigits(clusterId).substring(0, 8);
        assertThat(remaining(hidden, SiteClient.LIMIT.multipliedBy(2), () -> {
                    Set<String> settled = new TreeSet<>(hidden);
                    settled.removeAll(stored.inBackupFiles(name -> name.startsWith(prefix)));
                    settled.addAll(stored.inBackupFiles(this::isNamedInWarning));
                    return settled;
                }))
                .as("writes in the cluster's scheduled backups that are neither served nor named")
                .isEmpty();
    }

    private boolean isNamedInWarning(String file) {
        return site.warnings.stream()
                .filter(Alarm.COPY_OR_ROLLBACK::isIn)
                .anyMatch(warning -> warning.contains(file) || warning.matches(".*\\.db and \\d+ more.*"));
    }

    /** Returns the writes that no poll of {@code found} has returned before the deadline. */
    private Set<String> remaining(Set<String> writes, Duration limit, Callable<Set<String>> found) throws Exception {
        Set<String> left = new TreeSet<>(writes);
        var unused = left.isEmpty()
                || client.eventually(limit, () -> {
                    left.removeAll(found.call());
                    return left.isEmpty();
                });
        return left;
    }
}
