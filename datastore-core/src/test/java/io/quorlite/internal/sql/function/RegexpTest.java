package io.quorlite.internal.sql.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.common.internal.LargeStack;
import io.quorlite.internal.sql.common.SqlFailure;
import io.quorlite.internal.sql.function.RegexpCompiler.Compiled;
import io.quorlite.internal.sql.function.RegexpCompiler.Reservation;
import io.quorlite.testing.Full;
import io.quorlite.testing.JdkSensitive;
import io.quorlite.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RegexpTest {
    private static final String[] ATOMS = "a . ^ | ] } {07} {1,2,} \\( \\b \\pL \\Q)[\\E \\x{1c80} ß 😀".split(" ", -1);
    private static final String[] CLASS_ITEMS =
            "a ( ) [ ] ^ - !- [:alpha:] \\d \\] \\x21 \\41 \\pN \\p{Greek} \\x{1c00}-\\x{1cff}".split(" ", -1);
    private static final String[] SUFFIXES =
            "* + ? *? {0} {0,1} {30} {0,60} {99,} (?i) (?i)* \\Q\\E+ (?s){9}".split(" ", -1);

    private static final Reservation UNLIMITED = bytes -> {};

    private final Regexp regexp = new Regexp(() -> false);

    @Test
    @JdkSensitive
    void ignoresCaseOfEveryLetter() throws Exception {
        assertThat(regexp.find("(?i)^[a-z\\x{a1}-\\x{ffff}]+$", "Größe", UNLIMITED))
                .isTrue();
        assertThat(regexp.find("(?i)вода", "ВОДА", UNLIMITED)).isTrue();
        for (int letter = 0; letter <= Character.MAX_CODE_POINT; letter++) {
            if (Character.toUpperCase(letter) != letter || Character.toLowerCase(letter) != letter) {
                String text = Character.toString(letter);
                assertThat(regexp.find("(?i)" + text, "€" + text, UNLIMITED)).isTrue();
            }
        }
    }

    @Test
    @Full
    void generatedPatternsAreRejectedOrHaveBoundedPrograms() {
        LargeStack.run(() -> {
            for (long seed : Seeds.take(100)) {
                Random random = new Random(seed);
                int accepted = 0;
                for (int i = 0; i < 1_000; i++) {
                    String source = generate(random, 3);
                    try {
                        assertThat(regexp.compile(source, UNLIMITED).pattern().programSize())
                                .as(source)
                                .isLessThan(5 * RegexpCompiler.SIZE_MAX);
                        var unused = regexp.find(source, "aA(ß\u1c80😀]", UNLIMITED);
                        accepted++;
                    } catch (SqlFailure e) {
                        assertThat(e.kind()).isEqualTo(SqlFailure.Kind.REFUSED);
                    }
                }
                assertThat(accepted).isGreaterThan(100);
            }
        });
    }

    private static String generate(Random random, int depth) {
        StringBuilder pattern = new StringBuilder();
        for (int terms = 1 + random.nextInt(3); terms > 0; terms--) {
            pattern.append(
                    switch (random.nextInt(depth == 0 ? 2 : 4)) {
                        case 0 -> pick(random, ATOMS, 1);
                        case 1 -> "[" + pick(random, CLASS_ITEMS, 1 + random.nextInt(3)) + "]";
                        case 2 -> "(" + generate(random, depth - 1) + ")";
                        default -> "(?i:" + generate(random, depth - 1) + ")";
                    });
            pattern.append(pick(random, SUFFIXES, random.nextInt(8) == 0 ? 2 : random.nextInt(2)));
        }
        return pattern.toString();
    }

    private static String pick(Random random, String[] choices, int count) {
        StringBuilder picked = new StringBuilder();
        random.ints(count, 0, choices.length).forEach(i -> picked.append(choices[i]));
        return picked.toString();
    }

    @Test
    void rejectsPatternsThatAreExpensiveToCompile() {
        for (String source : List.of(
                "[!-[:alpha:](a{999}){99}]",
                "(a" + "(?s)*(?s)+".repeat(50) + "){999}",
                "(a" + "(?s){0,1}(?s){1,}".repeat(50) + "){999}",
                "(" + "{00}".repeat(50) + "){999}",
                "(?i)[" + "b-\\x{ffff}".repeat(100) + "]",
                "\\pL".repeat(1_001))) {
            assertThatThrownBy(() -> regexp.compile(source, UNLIMITED), "%s", source)
                    .hasMessageContaining("pattern exceeds");
        }
    }

    @Test
    void cancellationEndsRunningMatchAndLeavesPatternUsable() throws Exception {
        AtomicInteger polls = new AtomicInteger();
        Regexp cancellable = new Regexp(() -> polls.incrementAndGet() == 3);
        assertThatThrownBy(() -> cancellable.find("[ab]{50}c", "a".repeat(50_000), UNLIMITED))
                .hasMessageContaining("cancelled");
        assertThat(cancellable.find("[ab]{50}c", "ac", UNLIMITED)).isFalse();
        assertThat(cancellable.find("[ab]{50}c", "x".repeat(50_000) + "a".repeat(50) + "c", UNLIMITED))
                .isTrue();
    }

    @Test
    void cachesManySmallPatternsButFewLargeOnes() throws Exception {
        Compiled first = regexp.compile("first", UNLIMITED);
        for (int i = 0; i < 100; i++) {
            assertThat(regexp.find("^[a-z]+@" + i, "", UNLIMITED)).isFalse();
        }
        assertThat(regexp.compile("first", UNLIMITED)).isSameAs(first);
        for (int i = 0; i < 50; i++) {
            assertThat(regexp.find("a{999}" + i, "", UNLIMITED)).isFalse();
        }
        assertThat(regexp.compile("first", UNLIMITED)).isNotSameAs(first);
    }
}
