package io.quorlite.agent.sql.databases;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FillOrderTest {
    private static SourceTable table(String name, String... references) {
        return new SourceTable(name, "", List.of(), null, "", List.of(references), false, false, false);
    }

    /**
     * While a foreign key is violated, SQLite searches the child tables for each inserted row, which can take quadratic
     * time.
     */
    @Test
    void fillsTablesBelowCycleAfterTheirParents() {
        FillOrder order = FillOrder.of(List.of(
                table("payment", "rental", "staff"),
                table("rental", "staff", "film"),
                table("store", "staff"),
                table("staff", "store"),
                table("comment", "comment"),
                table("film")));
        assertThat(order.oneByOne()).map(SourceTable::name).containsExactly("film");
        assertThat(order.together()).map(SourceTable::name).containsExactly("store", "staff", "comment");
        assertThat(order.belowCycles()).map(SourceTable::name).containsExactly("rental", "payment");
    }
}
