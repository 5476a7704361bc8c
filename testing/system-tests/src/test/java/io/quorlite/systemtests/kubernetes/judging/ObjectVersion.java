package io.quorlite.systemtests.kubernetes.judging;

/**
 * An object's state at one revision.
 *
 * @param revision its resource version, which is the store's revision
 */
public record ObjectVersion(String name, long revision, String content) {
    @Override
    public String toString() {
        return name + " at " + revision + " with " + content;
    }
}
