package io.quorlite.node.internal.data.backup.targets;

import io.quorlite.node.internal.support.error.ErrorKind;

/**
 * Thrown if an object exists, but is in an S3 archive storage class, as after a lifecycle rule's transition. The object
 * is neither missing nor corrupt: a reader may do without it, but must assume nothing about its content.
 */
public final class ArchivedObjectException extends TargetException {
    /** The reason and the remedy, as a clause about an object that the message has already named. */
    public static final String PROBLEM = "it is in an archive storage class; make it readable with S3's RestoreObject";

    private static final long serialVersionUID = 1;

    private final String location;

    /** @param location the object's URL, with its version if that is not the current one */
    ArchivedObjectException(String location) {
        super(ErrorKind.CONFLICT, "cannot read " + location + ": " + PROBLEM);
        this.location = location;
    }

    public String location() {
        return location;
    }
}
