package io.quorlite.system;

import io.quorlite.mvcc.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * The system record of a replicated SQL database. Its value currently holds only the id, in a format that allows
 * settings to be added.
 *
 * @param name the name that clients use
 * @param id the id used in the log and in file names; never reused, even for a later database of the same name
 */
public record DatabaseRecord(String name, long id) {
    /** The prefix of the names of database records. */
    public static final String PREFIX = "sql/";

    /**
     * The name prefix of the record that counts a database's commit groups; the database id in hex follows. The count
     * is stored as the record's version, and the value is empty.
     */
    public static final String COUNT_PREFIX = "sql-rounds/";

    /** The name of the record that holds the last assigned database id. It remains when databases are dropped. */
    public static final String LAST_ID = "sql-last-id";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");
    private static final String ID = "id=";

    /** Returns whether {@code name} is a valid database name. */
    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** Returns the name of the system record for the database {@code name}. */
    public static String recordOf(String name) {
        return PREFIX + name;
    }

    /** Returns the name of the system record that counts the commit groups of the database with this id. */
    public static String countOf(long id) {
        return COUNT_PREFIX + Long.toHexString(id);
    }

    public static DatabaseRecord decode(SystemRecord record) {
        return new DatabaseRecord(record.name().substring(PREFIX.length()), decodeId(record.value()));
    }

    public Bytes value() {
        return encodeId(id);
    }

    public static Bytes encodeId(long id) {
        return Bytes.utf8(ID + Long.toHexString(id));
    }

    public static long decodeId(Bytes value) {
        String text = new String(value.unsafeArray(), StandardCharsets.US_ASCII);
        if (!text.startsWith(ID)) {
            throw new IllegalStateException("invalid system record of an SQL database: " + text);
        }
        return Long.parseUnsignedLong(text.substring(ID.length()), 16);
    }
}
