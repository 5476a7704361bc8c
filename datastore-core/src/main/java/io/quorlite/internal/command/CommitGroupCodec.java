package io.quorlite.internal.command;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.common.internal.ByteWriter;
import io.quorlite.internal.command.SqlStatement.SessionState;
import io.quorlite.mvcc.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes a commit group of an SQL database.
 *
 * <pre>
 * body         format(1 byte, 1)  database(varint)  sequence(varint)  base hash(8 bytes)  result hash(8 bytes)
 *              flags(1 byte; bit 0: alone, bit 1: foreign keys off)  time in ms(8 bytes)
 *              distinct SQL strings: count(varint), each length(varint) and UTF-8
 *              transactions: count(varint)  transaction*
 * transaction  seed(8 bytes)  statements: count(varint)  statement*
 * statement    index of its SQL string(varint)  ms after the group's time(signed varint)
 *              flags(varint; bit 0: counts changes, bit 1: has session state, from bit 2: timeless functions)
 *              if it has session state: last rowid(signed varint)  changes(varint)
 *              result code(varint)  parameters: count(varint)  value*
 * value        tag(1 byte): 0 null, 1 integer(signed varint), 2 real(8 bytes), 3 text, 4 blob (length(varint), bytes)
 * </pre>
 *
 * Stateless.
 */
final class CommitGroupCodec {
    private static final int FORMAT = 1;

    private static final int NEW_GROUP = 1;
    private static final int FOREIGN_KEYS_OFF = 1 << 1;

    private static final int COUNTS = 1;
    private static final int HAS_SESSION_STATE = 1 << 1;
    private static final int TIMELESS_SHIFT = 2;

    private static final int NULL = 0;
    private static final int INTEGER = 1;
    private static final int REAL = 2;
    private static final int TEXT = 3;
    private static final int BLOB = 4;

    private CommitGroupCodec() {}

    static void write(ByteWriter out, CommitGroup group) {
        out.octet(FORMAT);
        out.number(group.database());
        out.number(group.sequence());
        out.fixedLong(group.baseHash());
        out.fixedLong(group.resultHash());
        out.octet((group.singleTransaction() ? NEW_GROUP : 0) | (group.foreignKeysOff() ? FOREIGN_KEYS_OFF : 0));
        out.fixedLong(group.timeMillis());
        List<String> inOrder = new ArrayList<>();
        Map<String, Integer> texts = texts(group, inOrder);
        out.number(inOrder.size());
        inOrder.forEach(out::text);
        out.number(group.transactions().size());
        for (SqlTransaction transaction : group.transactions()) {
            out.fixedLong(transaction.seed());
            out.number(transaction.statements().size());
            for (SqlStatement statement : transaction.statements()) {
                write(out, statement, texts.getOrDefault(statement.text(), 0));
            }
        }
    }

    /**
     * Numbers the distinct SQL strings of a commit group, so that each string is encoded only once. Returns a map from
     * SQL string to number, and appends the strings to {@code inOrder} in the order of their numbers.
     */
    private static Map<String, Integer> texts(CommitGroup group, List<String> inOrder) {
        Map<String, Integer> numbers = new TreeMap<>();
        for (SqlTransaction transaction : group.transactions()) {
            for (SqlStatement statement : transaction.statements()) {
                if (numbers.putIfAbsent(statement.text(), inOrder.size()) == null) {
                    inOrder.add(statement.text());
                }
            }
        }
        return numbers;
    }

    private static void write(ByteWriter out, SqlStatement statement, int text) {
        SessionState sessionState = statement.sessionState();
        out.number(text);
        out.signedNumber(statement.delayMillis());
        out.number((statement.countsChanges() ? COUNTS : 0)
                | (sessionState == null ? 0 : HAS_SESSION_STATE)
                | statement.clockFreeFunctions() << TIMELESS_SHIFT);
        if (sessionState != null) {
            out.signedNumber(sessionState.lastRowid());
            out.number(sessionState.changes());
        }
        out.number(statement.resultCode());
        out.number(statement.parameters().size());
        statement.parameters().forEach(value -> write(out, value));
    }

    private static void write(ByteWriter out, SqlValue value) {
        if (value instanceof SqlValue.Int number) {
            out.octet(INTEGER);
            out.signedNumber(number.value());
        } else if (value instanceof SqlValue.Real number) {
            out.octet(REAL);
            out.fixedLong(Double.doubleToRawLongBits(number.value()));
        } else if (value instanceof SqlValue.Text text) {
            out.octet(TEXT);
            out.text(text.value());
        } else if (value instanceof SqlValue.Blob blob) {
            out.octet(BLOB);
            out.blob(blob.value().unsafeArray());
        } else {
            out.octet(NULL);
        }
    }

    static CommitGroup read(ByteReader in) {
        int format = in.octet();
        if (format != FORMAT) {
            throw in.malformed(
                    "SQL commit group has format " + format + ", but this build reads only format " + FORMAT);
        }
        long database = in.number();
        long sequence = in.number();
        long baseHash = in.fixedLong();
        long resultHash = in.fixedLong();
        int flags = in.octet();
        long timeMillis = in.fixedLong();
        List<String> texts = readList(in, ByteReader::text);
        List<SqlTransaction> transactions = readList(
                in, from -> new SqlTransaction(from.fixedLong(), readList(from, each -> readStatement(each, texts))));
        return new CommitGroup(
                database,
                sequence,
                baseHash,
                resultHash,
                (flags & NEW_GROUP) != 0,
                (flags & FOREIGN_KEYS_OFF) != 0,
                timeMillis,
                transactions);
    }

    private interface Part<T> {
        T read(ByteReader in);
    }

    private static <T> List<T> readList(ByteReader in, Part<T> part) {
        int count = in.count();
        List<T> parts = new ArrayList<>(Math.min(count, 64));
        for (int i = 0; i < count; i++) {
            parts.add(part.read(in));
        }
        return parts;
    }

    private static SqlStatement readStatement(ByteReader in, List<String> texts) {
        long text = in.number();
        if (text < 0 || text >= texts.size()) {
            throw in.malformed("SQL string index " + Long.toUnsignedString(text) + " is out of range for "
                    + texts.size() + " strings");
        }
        long delayMillis = in.signedNumber();
        int flags = smallNumber(in);
        SessionState sessionState = readSessionState(in, flags);
        int resultCode = smallNumber(in);
        return new SqlStatement(
                texts.get((int) text),
                delayMillis,
                (flags & COUNTS) != 0,
                flags >>> TIMELESS_SHIFT,
                sessionState,
                resultCode,
                readList(in, CommitGroupCodec::readValue));
    }

    private static @Nullable SessionState readSessionState(ByteReader in, int flags) {
        return (flags & HAS_SESSION_STATE) == 0 ? null : new SessionState(in.signedNumber(), in.number());
    }

    private static int smallNumber(ByteReader in) {
        long number = in.number();
        if (number < 0 || number > Integer.MAX_VALUE) {
            throw in.malformed("statement flags or result code out of range: " + Long.toUnsignedString(number));
        }
        return (int) number;
    }

    private static SqlValue readValue(ByteReader in) {
        int tag = in.octet();
        return switch (tag) {
            case NULL -> SqlValue.NULL;
            case INTEGER -> new SqlValue.Int(in.signedNumber());
            case REAL -> new SqlValue.Real(Double.longBitsToDouble(in.fixedLong()));
            case TEXT -> new SqlValue.Text(in.text());
            case BLOB -> new SqlValue.Blob(Bytes.wrap(in.blob()));
            default -> throw in.malformed("unknown kind of value " + tag);
        };
    }
}
