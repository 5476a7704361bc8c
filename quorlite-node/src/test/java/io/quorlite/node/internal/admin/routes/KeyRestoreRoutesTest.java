package io.quorlite.node.internal.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.node.internal.support.error.AgentException;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyRestoreRoutesTest {
    private static final String FULL =
            "{\"other\":[1],\"writes\":[" + "{},".repeat(KeyRestoreRoutes.ITEMS_MAX - 1) + "{}";

    @Test
    void parsesWritesUpToTheLimit() {
        assertThat(KeyRestoreRoutes.parse(FULL + "]}").writes()).hasSize(KeyRestoreRoutes.ITEMS_MAX);
    }

    @Test
    void rejectsTooManyWritesBeforeReadingTheRest() {
        assertThatThrownBy(() -> KeyRestoreRoutes.parse(FULL + ",{},{")).hasMessageContaining("more than 1000 writes");
    }

    @Test
    void rejectsAnythingButOneObjectWithAnArrayOfWrites() {
        for (String json : List.of("{}", "{\"writes\":1}", "{\"writes\":[null]}", "{\"writes\":[1]}", FULL + "]}{}")) {
            assertThatThrownBy(() -> KeyRestoreRoutes.parse(json))
                    .isInstanceOfSatisfying(
                            AgentException.class, e -> assertThat(e.code()).isEqualTo("MALFORMED"));
        }
    }

    @Test
    void rejectsInvalidJson() {
        assertThatThrownBy(() -> KeyRestoreRoutes.parse(FULL)).hasMessageContaining("not a valid JSON object");
        assertThatThrownBy(() -> KeyRestoreRoutes.parse("[]")).hasMessageContaining("not a valid JSON object");
    }
}
