package io.quorlite.systemtests.life;

import io.quorlite.node.internal.data.backup.format.Envelope;
import io.quorlite.testing.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds writes in the bytes of backups and databases. Each write is a unique word, so the search does not depend on the
 * product's metadata or on its choice of a timeline. A search can miss a write that pruning moves meanwhile.
 */
record StoredWrites(Site site) {
    private static final Pattern WORD = Pattern.compile("life-(value|row)-\\d{4}");

    Map<String, Set<String>> byTimeline() throws IOException {
        Map<String, Set<String>> all = new TreeMap<>(Map.of("1", inTimeline("1")));
        for (Path timeline : numbered(site.target.resolve("timelines"))) {
            String number = timeline.getFileName().toString();
            all.put(number, inTimeline(number));
        }
        return all;
    }

    Set<String> inTimelines() throws IOException {
        Set<String> writes = new TreeSet<>();
        byTimeline().values().forEach(writes::addAll);
        return writes;
    }

    /** Returns the writes in the timelines that {@code message} offers, which exclude the cluster's own. */
    Set<String> inTimelinesOf(String message) throws IOException {
        Set<String> writes = new TreeSet<>();
        for (String number : Pattern.compile("(?<!has |that |after )timeline (\\d+)")
                .matcher(message)
                .results()
                .map(one -> one.group(1))
                .distinct()
                .toList()) {
            writes.addAll(inTimeline(number));
        }
        return writes;
    }

    /** Returns the writes in a timeline's objects, or none if the timeline has no base backup. */
    Set<String> inTimeline(String number) throws IOException {
        return inTimeline(number, 0);
    }

    /**
     * Returns the writes in a timeline's newest base backup and after it. Earlier objects may have a write of another
     * cluster, which began its own timeline when it noticed the conflict.
     */
    Set<String> inLatestState(String number) throws IOException {
        return inTimeline(
                number,
                numbered(folder(number).resolve("bases")).stream()
                        .mapToLong(StoredWrites::lastIndex)
                        .max()
                        .orElse(0));
    }

    private static long lastIndex(Path object) {
        return Long.parseLong(object.getFileName().toString().replaceAll("(?:\\d+-)?(\\d+)-\\d+T.*", "$1"));
    }

    private Set<String> inTimeline(String number, long fromIndex) throws IOException {
        Path folder = folder(number);
        Set<String> writes = new TreeSet<>();
        for (String kind :
                numbered(folder.resolve("bases")).isEmpty() ? List.<String>of() : List.of("segments/", "bases/")) {
            for (Path object : numbered(folder.resolve(kind))) {
                if (lastIndex(object) < fromIndex) {
                    continue;
                }
                String context = kind
                        + (kind.equals("bases/")
                                ? ""
                                : object.getFileName().toString().substring(0, 19));
                try (InputStream in = Envelope.of(null).unwrap(Files.newInputStream(object), context)) {
                    writes.addAll(words(in.readAllBytes()));
                } catch (NoSuchFileException pruned) {
                    continue; // a later base backup has the writes
                }
            }
        }
        return writes;
    }

    /** Returns the writes in the scheduled and manual backup files whose names are accepted. */
    Set<String> inBackupFiles(Predicate<String> names) throws IOException {
        return inFiles(site.backups, name -> name.endsWith(".db") && names.test(name));
    }

    /**
     * Returns the writes that a host has applied. Unlike the writes in its log alone, they are known to be committed.
     */
    Set<String> appliedOn(SiteHost host) throws IOException {
        return inFiles(host.data.resolve("db"), name -> !name.startsWith("before-"));
    }

    private static Set<String> inFiles(Path directory, Predicate<String> names) throws IOException {
        Set<String> writes = new TreeSet<>();
        for (Path file : Files.isDirectory(directory) ? Directories.files(directory) : List.<Path>of()) {
            try {
                if (names.test(file.getFileName().toString())) {
                    writes.addAll(words(Files.readAllBytes(file)));
                }
            } catch (NoSuchFileException deleted) {
                continue;
            }
        }
        return writes;
    }

    private static List<String> words(byte[] bytes) {
        return WORD.matcher(new String(bytes, StandardCharsets.ISO_8859_1))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    void loseLastSegment(String number) throws IOException {
        List<Path> segments = numbered(folder(number).resolve("segments"));
        if (!segments.isEmpty()) {
            Files.delete(Collections.max(segments));
        }
    }

    private Path folder(String number) {
        return number.equals("1")
                ? site.target
                : site.target.resolve("timelines").resolve(number);
    }

    private static List<Path> numbered(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.getFileName().toString().matches("\\d+|\\d.*-r\\d+"))
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }
}
