package io.quorlite.agent.cli.backup;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.S3Options;
import io.quorlite.agent.cluster.recover.RecoverySurvey.Source;
import io.quorlite.backup.Backup;
import io.quorlite.common.internal.Step;
import io.quorlite.node.internal.cluster.pki.LeafIdentity;
import io.quorlite.node.internal.data.backup.BackupCatalog;
import io.quorlite.node.internal.data.backup.BackupSettings;
import io.quorlite.node.internal.data.backup.continuous.RestorableSpan;
import io.quorlite.node.internal.data.backup.targets.BackupTargets;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The backups that {@code recover} finds. An unreadable location is a problem to report, not a failure. */
final class BackupSurvey {
    private final AgentCommand command;
    private final Predicate<Backup> hasDiverged;
    private final List<Source> sources = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private boolean hasPassphrase;

    /**
     * Lists the locations of {@code backup list}, and the locations {@code named}.
     *
     * @param hasDiverged tests whether a file has a state that the local node does not descend from
     */
    BackupSurvey(AgentCommand command, List<String> named, S3Options s3, Predicate<Backup> hasDiverged) {
        this.command = command;
        this.hasDiverged = hasDiverged;
        Set<String> locations = new LinkedHashSet<>();
        named.forEach(location -> locations.add(S3Options.resolve(location)));
        try {
            hasPassphrase = BackupSettings.of(command.folder()).passphraseFile() != null;
            BackupListCommand.locationsOf(command.folder()).forEach(one -> locations.add(S3Options.resolve(one)));
        } catch (IOException | AgentException e) {
            problems.add("Cannot read the node's backup settings: " + ErrorTranslator.describe(e));
        }
        for (String location : locations) {
            try (BackupCatalog catalog = BackupCommand.catalog(command, location, s3)) {
                addContinuous(RestorableSpan.in(catalog.target()));
                catalog.readableEntries(problems::add).forEach(this::addFile);
            } catch (IOException | AgentException e) {
                problems.add("Cannot list " + location + ", which may have newer data: " + ErrorTranslator.describe(e));
            }
        }
        sources.sort(Comparator.comparing(Source::diverged)
                .thenComparing(Source::time)
                .reversed());
    }

    /** Returns the restorable backups, with the diverged ones first, and otherwise the latest time first. */
    List<Source> sources() {
        return List.copyOf(sources);
    }

    /** Returns a sentence for each location or backup that cannot be read, or that a restore would question. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    private void addContinuous(List<RestorableSpan> spans) {
        if (spans.isEmpty()) {
            return;
        }
        RestorableSpan newest = spans.get(spans.size() - 1);
        Map<Integer, RestorableSpan> ends = new TreeMap<>(Map.of(newest.timeline(), newest));
        if (newest.hasRival()) {
            spans.forEach(span -> ends.put(span.timeline(), span));
        }
        for (RestorableSpan end : ends.values()) {
            end.caveats().forEach(caveat -> problems.add(end.target() + ": " + caveat));
            sources.add(new Source(
                    end.target(),
                    true,
                    newest.hasRival() ? end.timeline() : 0,
                    end.clusterId(),
                    end.lastRevision(),
                    end.latest(),
                    false,
                    options(end.target(), end.encrypted())));
        }
    }

    private void addFile(BackupCatalog.Entry entry) {
        Backup backup = entry.backup();
        if (backup == null) {
            problems.add("Cannot use " + entry.location() + ": "
                    + (entry.problem() == null ? "only 'backup verify' shows its content" : entry.problem()));
            return;
        }
        sources.add(new Source(
                entry.location(),
                false,
                0,
                LeafIdentity.hex(backup.clusterId()),
                backup.revision(),
                backup.created(),
                hasDiverged.test(backup),
                options(entry.location(), entry.encrypted())));
    }

    private List<String> options(String location, boolean encrypted) {
        List<String> options = new ArrayList<>();
        if (encrypted && !hasPassphrase) {
            options.addAll(List.of("--passphrase-file", "FILE"));
        }
        if (BackupTargets.isS3(location)) {
            command.spec.commandLine().getParseResult().matchedOptions().stream()
                    .filter(option -> option.longestName().startsWith("--s3-"))
                    .forEach(
                            option -> options.add(Step.quoted(option.longestName() + "=" + option.<Object>getValue())));
        }
        return options;
    }
}
