package io.quorlite.common.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HeapBudgetTest {
    @ParameterizedTest
    @CsvSource({",4096", "64m,64", "2G,2048", "999999999g,4096"})
    void isTheSettingUpToTheHeap(String setting, long mebibytes) {
        assertThat(HeapBudget.bytes(setting, 4L << 30)).isEqualTo(mebibytes << 20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "63m", "256", "-1g", "half"})
    void rejectsAnInvalidSetting(String setting) {
        assertThatThrownBy(() -> HeapBudget.bytes(setting, 4L << 30))
                .hasMessageContainingAll("quorlite.heap", "at least 64m");
    }
}
