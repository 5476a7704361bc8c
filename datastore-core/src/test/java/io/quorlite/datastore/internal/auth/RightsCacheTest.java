package io.quorlite.datastore.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.internal.auth.AuthRole;
import java.util.List;
import org.junit.jupiter.api.Test;

class RightsCacheTest {
    private final RightsCache cache = new RightsCache(7_000);

    private Rights add(String user, String role, int keyLength) {
        Permission permission = AuthFixture.permission(Permission.Access.READ, "k".repeat(keyLength), "");
        return cache.add(user, List.of(role), List.of(new AuthRole(role, 1, List.of(permission))));
    }

    @Test
    void evictsEntriesAtTheSizeLimit() {
        Rights first = add("alice", "a", 1_000);
        add("bob", "b", 1_000);
        add("carol", "b", 1_000);
        assertThat(cache.get("alice")).isSameAs(first);

        Rights last = add("dave", "c", 1_000);

        assertThat(cache.get("dave")).isSameAs(last);
        assertThat(cache.get("carol")).isNull();
        assertThat(add("alice", "a", 1_000)).isNotSameAs(first);
    }

    @Test
    void cachesOneEntryAboveTheSizeLimit() {
        assertThat(add("alice", "a", 10_000)).isSameAs(cache.get("alice"));
    }
}
