package io.quorlite.internal.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class KeyRangeSetTest {
    private static final int KEYS = 12;

    /**
     * Range bounds are one-byte keys, so probing each bound and one key just after it covers all distinct cases. The
     * second probe checks that a single-key range covers only that key.
     */
    @Property(tries = 2_000)
    void coversUnionOfItsRanges(@ForAll("ranges") List<KeyRange> given, @ForAll("range") KeyRange asked) {
        boolean covered = IntStream.range(0, KEYS * 2)
                .mapToObj(KeyRangeSetTest::probe)
                .filter(asked::contains)
                .allMatch(key -> given.stream().anyMatch(range -> range.contains(key)));
        boolean endless = asked.to() == null && given.stream().noneMatch(range -> range.to() == null);

        assertThat(KeyRangeSet.of(given).covers(asked)).isEqualTo(covered && !endless);
    }

    @Property(tries = 500)
    void findsFirstKeyOutsideItsRanges(
            @ForAll("ranges") List<KeyRange> given,
            @ForAll @Size(max = 8) Set<@IntRange(max = KEYS * 2 - 1) Integer> numbers) {
        TreeSet<Bytes> keys =
                numbers.stream().map(KeyRangeSetTest::probe).collect(Collectors.toCollection(TreeSet::new));
        Bytes outside = keys.stream()
                .filter(key -> given.stream().noneMatch(range -> range.contains(key)))
                .findFirst()
                .orElse(null);

        assertThat(KeyRangeSet.of(given).firstOutside(keys::ceiling)).isEqualTo(outside);
    }

    /** Returns a range bound for an even number, and a key just after that bound for an odd number. */
    private static Bytes probe(int number) {
        Bytes key = key(number / 2);
        return number % 2 == 0 ? key : key.concat(Bytes.utf8("+"));
    }

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) (number * 20 + 1)}); // some are negative as Java bytes
    }

    @Provide
    Arbitrary<KeyRange> range() {
        Arbitrary<Integer> bound = Arbitraries.integers().between(0, KEYS - 1);
        return Combinators.combine(bound, bound, Arbitraries.integers().between(0, 5))
                .as((from, to, kind) -> kind == 0
                        ? KeyRange.fromKey(key(from))
                        : kind < 3 ? KeyRange.single(key(from)) : KeyRange.between(key(from), key(to)))
                .filter(range -> !range.isEmpty());
    }

    @Provide
    Arbitrary<List<KeyRange>> ranges() {
        return range().list().ofMaxSize(8);
    }
}
