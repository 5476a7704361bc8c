package io.quorlite.internal.sql.write;

/** The form in which a commit group is replicated. */
enum GroupFormat {
    /** The pages that the group changed. */
    CHANGED_PAGES,

    /**
     * All pages of the database, because this is its first page-replicated group and the members' files may differ. A
     * new database starts with such a group. A {@link ConversionPermit} may reduce the group to the changed pages.
     */
    ALL_PAGES,

    /** The statements, because members of release 0.2 may still be in the cluster. */
    STATEMENTS
}
