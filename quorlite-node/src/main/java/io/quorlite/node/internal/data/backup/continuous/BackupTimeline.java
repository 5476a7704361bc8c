package io.quorlite.node.internal.data.backup.continuous;

import io.quorlite.backup.DamagedBackupException;
import io.quorlite.internal.backup.PackedHeader;
import io.quorlite.internal.backup.changes.ClockBreak;
import io.quorlite.node.internal.data.backup.format.Envelope;
import io.quorlite.node.internal.data.backup.targets.ArchivedObjectException;
import io.quorlite.node.internal.data.backup.targets.BackupTarget;
import io.quorlite.node.internal.data.backup.targets.BackupTarget.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects in a backup target that belong to one history (one Raft log) of a cluster. Timeline 1 is at the top of
 * the target, where release 0.3 put it, and timeline N in {@code timelines/N/}. No object is ever overwritten. Methods
 * take and return names without the timeline's folder. Thread-safe.
 */
record BackupTimeline(BackupTarget target, int number) {
    /**
     * The folder of head objects: small objects that are each named after the index of an uploaded log entry. They let
     * a restore detect that the newest segments are missing.
     */
    static final String HEADS = "heads/";

    /** The folder of small objects whose names describe a {@link ClockBreak}. */
    static final String CLOCKS = "clocks/";

    /** The name of the object that stores the first version of the cluster's CA that was uploaded to this timeline. */
    static final String CA = "cluster-ca";

    /** The folder with the cluster's later CAs, each named after a log index. */
    static final String LATER_CAS = "cluster-ca-since/";

    /** The folder of small objects that each name an older timeline whose cluster still ran after this one began. */
    private static final String OUTLIVED_BY = "outlived-by/";

    /** The object that marks a timeline in which one cluster's base backup supersedes another cluster's segment. */
    private static final String MIXED = "mixed";

    /** The folder of small objects that are each named after an older timeline and a log index; see {@link #covers}. */
    static final String COVERS = "covers/";

    /** The folder of small objects that are each named after a spent {@link BootstrapChoice}. */
    static final String BOOTSTRAPS = "bootstrap/";

    /**
     * The start of the name of a {@link RestoreClaim}. A command may run as root, so it stores the claim in an existing
     * folder, from which the node's user can delete the claim.
     */
    static final String CONTINUED = ChainLink.BASES + "continued-";

    /** The object in which release 0.3 keeps the name of the newest segment. */
    private static final String HEAD_OF_RELEASE_03 = "head";

    private static final String FOLDER = "timelines/";
    private static final Pattern FOLDER_NAME = Pattern.compile(FOLDER + "([1-9]\\d{0,5})/");
    private static final Pattern INDEXED =
            Pattern.compile("[a-z-]+/(\\d{18})(?:-(\\w+\\.\\w+)-(\\w+\\.\\w+)(-step)?)?");
    private static final Pattern COVERED = Pattern.compile(COVERS + "(\\d{1,6})-(\\d{1,18})");
    private static final int PAGE_OBJECTS = 50_000;
    private static final int TEXT_BYTES_MAX = 4096;

    /** Receives the objects of a listing in order, and returns whether the listing continues. */
    interface Visitor {
        boolean visit(StoredObject object) throws IOException;
    }

    /** Returns timeline 1, which may be empty, and the later timelines, oldest first. */
    static List<BackupTimeline> allIn(BackupTarget target) throws IOException {
        Stream<Integer> later = target.folders(FOLDER).stream()
                .map(FOLDER_NAME::matcher)
                .filter(Matcher::matches)
                .map(name -> Integer.valueOf(name.group(1)));
        return Stream.concat(Stream.of(1), later)
                .distinct()
                .sorted()
                .map(number -> new BackupTimeline(target, number))
                .toList();
    }

    /** Converts an object name that is relative to this timeline into the object's full name in the backup target. */
    String key(String name) {
        return number == 1 ? name : FOLDER + number + "/" + name;
    }

    String location(String name) {
        return target.location(key(name));
    }

    /** Opens the content of a base backup or a segment. */
    InputStream open(ChainLink link, Envelope envelope) throws IOException {
        return envelope.unwrap(target.open(key(link.name())), ChainLink.context(link.firstIndex()));
    }

    /** Returns the start of a small object, or null if the object does not exist. */
    @Nullable String readText(String name) throws IOException {
        try (InputStream in = target.open(key(name))) {
            // an editor may have added a byte order mark
            return new String(in.readNBytes(TEXT_BYTES_MAX), StandardCharsets.UTF_8).replace("\uFEFF", "");
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /**
     * Visits the objects in {@code folder} that are named after a log index of at least {@code index}. Lists them page
     * by page, so their number is not limited.
     */
    void scan(String folder, long index, Visitor visitor) throws IOException {
        int folderChars = key("").length();
        // '~' sorts after every other character in a name, so the listing skips all names that start with index - 1
        String after = index <= 0 ? "" : key(indexed(folder, index - 1)) + "~";
        for (int size = 1_000; ; size = PAGE_OBJECTS) {
            List<StoredObject> page = target.list(key(folder), after, size);
            for (StoredObject object : page) {
                if (!visitor.visit(
                        new StoredObject(object.name().substring(folderChars), object.bytes(), object.modified()))) {
                    return;
                }
            }
            if (page.size() < size) {
                return;
            }
            after = page.get(size - 1).name();
        }
    }

    /** Returns the base backups, oldest first. */
    List<ChainLink> bases() throws IOException {
        return links(ChainLink.BASES, 0, Long.MAX_VALUE);
    }

    /** Returns the segments whose first entry is in a range. */
    List<ChainLink> segments(long fromIndex, long toIndex) throws IOException {
        return links(ChainLink.SEGMENTS, fromIndex, toIndex);
    }

    private List<ChainLink> links(String folder, long fromIndex, long toIndex) throws IOException {
        List<ChainLink> links = new ArrayList<>();
        scan(folder, fromIndex, object -> {
            ChainLink link = ChainLink.parse(object.name());
            return link == null || (link.firstIndex() <= toIndex && links.add(link));
        });
        return links;
    }

    /**
     * Returns the base backups, and the segments from the one that continues {@code base} to the one with the entry
     * {@code toIndex}. Lists little more than those segments, however long the timeline is.
     */
    Chains chainsFrom(List<ChainLink> bases, ChainLink base, long toIndex) throws IOException {
        List<ChainLink> links = new ArrayList<>();
        long to = toIndex;
        // segments sort by their first entry, and the segment that continues the base backup may start before that
        // backup, so search backwards
        for (int earlier = bases.indexOf(base) - 1; to >= 0; earlier--) {
            long from = earlier < 0 ? 0 : bases.get(earlier).lastIndex() + 1;
            List<ChainLink> found = segments(from, to);
            links.addAll(found);
            to = !found.isEmpty() && found.get(0).firstIndex() <= base.lastIndex() + 1 ? -1 : from - 1;
        }
        links.addAll(bases);
        return new Chains(links);
    }

    /** Returns the base backups, and the segments that continue the newest one. Empty if there is no base backup. */
    Chains tail(List<ChainLink> bases) throws IOException {
        return bases.isEmpty() ? new Chains(bases) : chainsFrom(bases, bases.get(bases.size() - 1), Long.MAX_VALUE);
    }

    /**
     * Returns the base backups and the segments, with each sequence of consecutive segments represented as one segment.
     * That is enough to compute {@link Chains#spans}.
     */
    Chains outline() throws IOException {
        List<ChainLink> links = new ArrayList<>();
        scan(ChainLink.SEGMENTS, 0, object -> {
            ChainLink link = ChainLink.parse(object.name());
            ChainLink previous = links.isEmpty() ? null : links.get(links.size() - 1);
            if (link != null && (previous == null || link.firstIndex() > previous.lastIndex() + 1)) {
                links.add(link);
            } else if (link != null && previous != null && link.lastIndex() > previous.lastIndex()) {
                links.set(
                        links.size() - 1,
                        new ChainLink(previous.firstIndex(), link.lastIndex(), link.millis(), link.revision()));
            }
            return true;
        });
        links.addAll(bases());
        return new Chains(links);
    }

    /** Returns the newest base backup, or else the oldest segment, or null if the timeline has neither. */
    @Nullable ChainLink anyLink() throws IOException {
        List<ChainLink> links = bases();
        if (links.isEmpty()) {
            scan(ChainLink.SEGMENTS, 0, object -> {
                ChainLink link = ChainLink.parse(object.name());
                return link == null || !links.add(link);
            });
        }
        return links.isEmpty() ? null : links.get(links.size() - 1);
    }

    /**
     * Returns the highest log index that the timeline's head objects record as uploaded, or {@code index} if that is
     * higher.
     */
    long headAfter(long index) throws IOException {
        String text;
        try {
            text = readText(HEAD_OF_RELEASE_03);
        } catch (ArchivedObjectException e) {
            text = null; // the segment that it names is as old, and so is archived too
        }
        ChainLink old = text == null ? null : ChainLink.parse(text.strip());
        List<String> heads = names(HEADS, index + 1);
        return Math.max(
                heads.isEmpty() ? index : indexOf(heads.get(heads.size() - 1)), old == null ? 0 : old.lastIndex());
    }

    void putHead(long index) throws IOException {
        putNamed(indexed(HEADS, index));
    }

    boolean hasHead(long index) throws IOException {
        return target.find(key(indexed(HEADS, index))).isPresent();
    }

    /**
     * Returns the points at which the log's timestamps jump, because the leader's clock was set or another clock took
     * over. They are in log order.
     */
    List<ClockBreak> clockBreaks() throws IOException {
        List<ClockBreak> breaks = new ArrayList<>();
        for (String name : names(CLOCKS, 0)) {
            Matcher parts = INDEXED.matcher(name);
            try {
                if (parts.matches() && parts.group(2) != null) {
                    breaks.add(new ClockBreak(
                            indexOf(name), millis(parts.group(2)), millis(parts.group(3)), parts.group(4) != null));
                }
            } catch (DateTimeException e) {
                continue; // not an object of the backup
            }
        }
        return breaks;
    }

    /** Records that the entry {@code index} is a change that was committed at some time within its clock break. */
    void putUntimed(long index) throws IOException {
        putNamed(indexed(CLOCKS, index));
    }

    /** Returns the indexes that {@link #putUntimed} has recorded. */
    List<Long> untimed() throws IOException {
        return names(CLOCKS, 0).stream()
                .filter(name -> !name.contains("-"))
                .map(BackupTimeline::indexOf)
                .toList();
    }

    void putMixed() throws IOException {
        putNamed(MIXED);
    }

    boolean isMixed() throws IOException {
        return target.find(key(MIXED)).isPresent();
    }

    void putOutlivedBy(int older) throws IOException {
        putNamed(indexed(OUTLIVED_BY, older));
    }

    /** Returns the numbers of the older timelines whose clusters still had a quorum after this timeline began. */
    List<Integer> outlivedBy() throws IOException {
        return names(OUTLIVED_BY, 0).stream().map(name -> (int) indexOf(name)).toList();
    }

    /**
     * Returns, for some older timelines, the log index up to which this timeline either has their changes, or lacks
     * them by an operator's decision. Returns null if that is not recorded, as by release 0.5.
     */
    @Nullable Map<Integer, Long> covers() throws IOException {
        Map<Integer, Long> covers = new TreeMap<>();
        allNames(COVERS).stream()
                .map(COVERED::matcher)
                .filter(Matcher::matches)
                .forEach(name -> covers.merge(Integer.valueOf(name.group(1)), Long.valueOf(name.group(2)), Math::max));
        return covers.remove(0) == null ? null : covers;
    }

    /** Stores the result of {@link #covers}. An entry for timeline 0 marks the list as complete. */
    void putCovers(Map<Integer, Long> covers) throws IOException {
        for (Map.Entry<Integer, Long> older : covers.entrySet()) {
            putNamed(COVERS + older.getKey() + "-" + older.getValue());
        }
        putNamed(COVERS + "0-0");
    }

    /** Records that this timeline's cluster has run with a value of {@code backup.continuous.bootstrap}. */
    void putBootstrap(String value) throws IOException {
        if (BootstrapChoice.needsRecord(value) && !hasBootstrap(value)) {
            putNamed(BOOTSTRAPS + value);
        }
    }

    boolean hasBootstrap(String value) throws IOException {
        return target.find(key(BOOTSTRAPS + value)).isPresent();
    }

    /** Returns whether this timeline has been begun and has not been deleted. */
    boolean exists() throws IOException {
        return target.find(key(TargetMarker.NAME)).isPresent() || !bases().isEmpty();
    }

    /** Deletes the objects besides base backups, segments and clock breaks. The marker goes last. */
    void deleteRest() throws IOException {
        for (String folder : List.of(HEADS, LATER_CAS, OUTLIVED_BY)) {
            delete(names(folder, 0));
        }
        delete(allNames(COVERS));
        delete(allNames(BOOTSTRAPS));
        delete(allNames(ChainLink.BASES).stream()
                .filter(name -> name.startsWith(CONTINUED))
                .toList());
        delete(List.of(CA, HEAD_OF_RELEASE_03, MIXED));
        delete(List.of(TargetMarker.NAME));
    }

    void put(ClockBreak one) throws IOException {
        putNamed(indexed(CLOCKS, one.index()) + "-" + time(one.beforeMillis()) + "-" + time(one.afterMillis())
                + (one.stepped() ? "-step" : ""));
    }

    /**
     * Stores an object whose only information is its name. The content is a newline, because some servers mistake an
     * empty object for a folder.
     */
    private void putNamed(String name) throws IOException {
        var unused = target.putIfAbsent(key(name), new byte[] {'\n'});
    }

    /** Returns the newest exported CA, or null if the timeline has none. */
    byte @Nullable [] clusterCa(Envelope envelope) throws IOException {
        List<String> later = names(LATER_CAS, 0);
        try (InputStream in =
                envelope.unwrap(target.open(key(later.isEmpty() ? CA : later.get(later.size() - 1))), CA)) {
            byte[] ca = in.readNBytes(PackedHeader.CA_BYTES_MAX);
            if (in.read() >= 0) {
                throw new DamagedBackupException("its CA has more than " + PackedHeader.CA_BYTES_MAX + " bytes");
            }
            return ca;
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /** Returns the names of the objects in a folder that are named after a log index of at least {@code index}. */
    List<String> names(String folder, long index) throws IOException {
        List<String> names = new ArrayList<>();
        scan(folder, index, object -> !INDEXED.matcher(object.name()).matches() || names.add(object.name()));
        return names;
    }

    private List<String> allNames(String folder) throws IOException {
        List<String> names = new ArrayList<>();
        scan(folder, 0, object -> names.add(object.name()));
        return names;
    }

    void delete(List<String> names) throws IOException {
        target.delete(names.stream().map(this::key).toList());
    }

    static String indexed(String folder, long index) {
        return String.format(Locale.ROOT, "%s%018d", folder, index);
    }

    /** Returns the log index in an object name that {@link #names} has returned. */
    static long indexOf(String name) {
        int start = name.indexOf('/') + 1;
        return Long.parseLong(name.substring(start, start + 18));
    }

    private static String time(long millis) {
        return ChainLink.TIME.format(Instant.ofEpochMilli(millis));
    }

    private static long millis(String time) {
        return Instant.from(ChainLink.TIME.parse(time)).toEpochMilli();
    }
}
