package io.quorlite.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.OpResult;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.Txn;
import io.quorlite.mvcc.TxnResult;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExcerptTest {
    private static final KeyValue HELLO = new KeyValue(Bytes.utf8("greeting"), Bytes.utf8("hello"), 2, 3, 2, 0);
    private static final Bytes MEGABYTE = Bytes.utf8("a".repeat(1 << 20));

    @Test
    void showsPrintableTextUnchanged() {
        assertThat(Bytes.utf8("/registry/pods Grüße 你好 🚀")).hasToString("/registry/pods Grüße 你好 🚀");
    }

    @Test
    void escapesUnprintableBytes() {
        byte[] bytes = {'a', 0, '\n', 0x1b, '\\', (byte) 0xff, (byte) 0xc3, 'b', (byte) 0xe4, (byte) 0xbd};
        assertThat(Bytes.wrap(bytes)).hasToString("a\\x00\\x0a\\x1b\\x5c\\xff\\xc3b\\xe4\\xbd");
        assertThat(Bytes.utf8("\u202e\u0085\ufffd")).hasToString("\\xe2\\x80\\xae\\xc2\\x85\\xef\\xbf\\xbd");
    }

    @Test
    void truncatesLongValues() {
        assertThat(MEGABYTE).hasToString("a".repeat(Excerpt.BYTES_MAX) + "... (1048576 bytes)");
    }

    @Test
    void formatsResultsAndEventsReadably() {
        KeyValue deleted = KeyValue.tombstone(HELLO.key(), 4);
        assertThat(HELLO).hasToString("greeting=hello (revision 3, created at 2, version 2)");
        assertThat(deleted).hasToString("greeting (deleted at revision 4)");
        assertThat(new KeyEvent(HELLO, 0, null)).hasToString("put " + HELLO);
        assertThat(new KeyEvent(deleted, 0, HELLO)).hasToString("delete greeting (revision 4), before: " + HELLO);
        assertThat(new RangeResult(5, List.of(HELLO), 7, true))
                .hasToString("1 of 7 keys at revision 5: [" + HELLO + "]");
        assertThat(List.of(KeyRange.single(HELLO.key()), KeyRange.prefix(HELLO.key()), KeyRange.fromKey(HELLO.key())))
                .hasToString("[greeting, [greeting, greetinh), [greeting, )]");
    }

    @Test
    void keepsLargeRequestsAndResultsShort() {
        KeyValue large = new KeyValue(HELLO.key(), MEGABYTE, 2, 3, 2, 9);
        List<KeyValue> many = Collections.nCopies(100_000, large);
        Txn txn = new Txn(
                List.of(Compare.value(HELLO.key(), Compare.Relation.EQUAL, MEGABYTE)),
                Collections.nCopies(128, Op.Put.of(HELLO.key(), MEGABYTE)),
                List.of());
        for (int i = 0; i < 7; i++) {
            txn = new Txn(List.of(), Collections.nCopies(5, new Op.Nested(txn)), List.of(new Op.Nested(txn)));
        }
        assertThat(List.of(
                        new RangeResult(5, many, many.size(), false),
                        new OpResult.DeleteRange(5, many.size(), many),
                        new TxnResult(5, true, List.of(new OpResult.DeleteRange(5, many.size(), many))),
                        txn))
                .allSatisfy(shown ->
                        assertThat(shown.toString()).contains("greeting").hasSizeBetween(100, 10_000));
        assertThat(new RangeResult(5, many, many.size(), false).toString()).endsWith(" more]");
    }
}
