package io.quorlite.internal.sql.write;

/**
 * The way in which this member may convert a database that release 0.5 or earlier restored, according to the members'
 * vote on the database's checksum.
 *
 * @param checksum the checksum that the pages must have; 0 unless the permit {@link #isGranted}
 * @param obstacle the error message for a write; empty if the permit is granted
 */
public record ConversionPermit(Kind kind, long checksum, String obstacle) {
    public static final ConversionPermit UNCHECKED = new ConversionPermit(
            Kind.UNCHECKED,
            0,
            "the nodes are still comparing their replicas of this database, which an earlier release restored without a checksum; retry later");

    /** The state of the vote, as it applies to this member. */
    public enum Kind {
        /** The vote has just begun. */
        UNCHECKED,
        /** The replicas differ without a majority, or too few members have reported. */
        DENIED,
        /** The first commit group must carry all pages. */
        ALL_PAGES,
        /** The first commit group carries only its changes. */
        IN_PLACE
    }

    public boolean isGranted() {
        return kind == Kind.ALL_PAGES || kind == Kind.IN_PLACE;
    }
}
