package io.quorlite.systemtests.kubernetes.judging;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The requested and acknowledged writes of each object, as its writer records them. Each object has one writer, which
 * continues only after its last request's outcome is known. Names of deleted objects are not reused. Thread-safe.
 */
public final class WriteLog {
    private final Map<String, List<ObjectVersion>> versions = new HashMap<>();
    private final Map<String, ObjectState> fates = new HashMap<>();

    /** The stage of an object's lifecycle. */
    public enum Stage {
        /** The object's creation has been requested. */
        BEGUN,
        WRITTEN,
        /** The object's deletion has been requested. */
        ENDING,
        DELETED
    }

    /**
     * The known state of an object.
     *
     * @param last the last acknowledged version; has revision 0 if there is none
     */
    public record ObjectState(Stage stage, ObjectVersion last) {}

    /** Records that an object is about to be created. Call it before sending the request. */
    public synchronized void begins(String name) {
        fates.put(name, new ObjectState(Stage.BEGUN, new ObjectVersion(name, 0, "")));
        versions.put(name, new ArrayList<>());
    }

    public synchronized void written(ObjectVersion version) {
        fates.put(version.name(), new ObjectState(Stage.WRITTEN, version));
        Objects.requireNonNull(versions.get(version.name())).add(version);
    }

    /** Records that an object is about to be deleted. Call it before sending the request. */
    public void ends(String name) {
        comesTo(name, Stage.ENDING);
    }

    public void deleted(String name) {
        comesTo(name, Stage.DELETED);
    }

    private synchronized void comesTo(String name, Stage stage) {
        fates.computeIfPresent(name, (same, fate) -> new ObjectState(stage, fate.last()));
    }

    /** Returns an object's acknowledged versions in order, or an empty list for an unknown object. */
    synchronized List<ObjectVersion> versionsOf(String name) {
        return List.copyOf(versions.getOrDefault(name, List.of()));
    }

    /** Returns the current state of each object, by name. */
    public synchronized Map<String, ObjectState> now() {
        return Map.copyOf(fates);
    }

    public synchronized int count() {
        return versions.values().stream().mapToInt(List::size).sum();
    }

    /** Returns the highest acknowledged revision, or 0 if there is none. */
    public synchronized long lastRevision() {
        return fates.values().stream()
                .mapToLong(fate -> fate.last().revision())
                .max()
                .orElse(0);
    }
}
