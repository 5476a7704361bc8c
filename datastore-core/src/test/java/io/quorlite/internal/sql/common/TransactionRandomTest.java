package io.quorlite.internal.sql.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.JdkSensitive;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@JdkSensitive
class TransactionRandomTest {
    private final AtomicLong source = new AtomicLong();
    private final TransactionRandom random = new TransactionRandom(source::incrementAndGet);

    @Test
    void numbersAreKeyStreamOfAes256() {
        LongSupplier numbers = new TransactionRandom(() -> 0).ofWrite(0);

        // the published encryption of a zero block with a zero key
        assertThat(first(2, numbers)).containsExactly(0xdc95c078a2408989L, 0xad48a21492842087L);
    }

    @Test
    void createsOneKeyOf256BitsAtFirstUse() {
        LongSupplier write = random.ofWrite(0);
        LongSupplier query = random.ofNextStreamedQuery();
        assertThat(source).hasValue(0);

        assertThat(write.getAsLong()).isNotEqualTo(query.getAsLong());
        assertThat(source).hasValue(4);
    }

    @Test
    void replayRepeatsNumbers() {
        assertThat(first(100, random.ofWrite(3))).isEqualTo(first(100, random.ofWrite(3)));
        assertThat(first(100, random.ofQuery(3))).isEqualTo(first(100, random.ofQuery(3)));
    }

    @Test
    void statementsAndTransactionsShareNoNumbers() {
        Stream<LongSupplier> generators = Stream.of(
                random.ofWrite(0),
                random.ofWrite(1),
                random.ofQuery(0),
                random.ofQuery(1),
                random.ofNextStreamedQuery(),
                random.ofNextStreamedQuery(),
                new TransactionRandom(source::incrementAndGet).ofWrite(0));

        assertThat(generators.flatMap(numbers -> first(1000, numbers).stream()).distinct())
                .hasSize(7000);
    }

    private static List<Long> first(int count, LongSupplier numbers) {
        return LongStream.generate(numbers).limit(count).boxed().toList();
    }
}
