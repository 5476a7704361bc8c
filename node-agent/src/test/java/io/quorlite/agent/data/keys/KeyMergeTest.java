package io.quorlite.agent.data.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyValue;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KeyMergeTest {
    @Test
    void pairsTheNewestVersionsOfKeysWithAPrefixInUnsignedOrder() {
        try (SortedKeys wanted = SortedKeys.open(IllegalStateException::new)) {
            List.of(kv("k/é", "", 0), kv("k/c", "old", 0), kv("k/b", "1", 7), kv("k/a", "1", 0), kv("k/d", "1", 0))
                    .forEach(wanted::add);
            List.of(kv("k/c", "1", 0), KeyValue.tombstone(Bytes.utf8("k/d"), 9), kv("j", "1", 0), kv("l", "1", 0))
                    .forEach(wanted::add);
            KeyReader current = reader(kv("k/b", "1", 8), kv("k/c", "1", 0), kv("k/d", "1", 0), kv("k/é", "x", 0));

            List<ComparedKey> all = all(new KeyMerge(wanted.read(Bytes.utf8("k/"), 0), current));

            assertThat(all)
                    .containsExactly(
                            new ComparedKey(Bytes.utf8("k/a"), kv("k/a", "1", 0), null),
                            new ComparedKey(Bytes.utf8("k/b"), kv("k/b", "1", 7), kv("k/b", "1", 8)),
                            new ComparedKey(Bytes.utf8("k/c"), kv("k/c", "1", 0), kv("k/c", "1", 0)),
                            new ComparedKey(Bytes.utf8("k/d"), null, kv("k/d", "1", 0)),
                            new ComparedKey(Bytes.utf8("k/é"), kv("k/é", "", 0), kv("k/é", "x", 0)));
            assertThat(all).map(ComparedKey::isEqual).containsExactly(false, false, true, false, false);
        }
    }

    @Test
    void rejectsKeysThatAreRepeatedOrOutOfOrderInEitherReader() {
        assertThatThrownBy(() -> all(new KeyMerge(reader(kv("b", "", 0), kv("a", "", 0)), reader())))
                .hasMessageContaining("out of order: a came after b");
        assertThatThrownBy(() -> all(new KeyMerge(reader(), reader(kv("a", "", 0), kv("a", "", 0)))))
                .hasMessageContaining("out of order: a came after a");
    }

    private static List<ComparedKey> all(KeyMerge merge) {
        return Stream.generate(merge::next).takeWhile(Objects::nonNull).toList();
    }

    private static KeyValue kv(String key, String value, long lease) {
        return new KeyValue(Bytes.utf8(key), Bytes.utf8(value), 2, 3, 4, lease);
    }

    private static KeyReader reader(KeyValue... keys) {
        Iterator<KeyValue> rest = List.of(keys).iterator();
        return new KeyReader() {
            @Override
            public long revision() {
                return 0;
            }

            @Override
            public @Nullable KeyValue next() {
                return rest.hasNext() ? rest.next() : null;
            }

            @Override
            public void close() {}
        };
    }
}
