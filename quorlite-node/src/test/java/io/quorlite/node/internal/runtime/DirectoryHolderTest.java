package io.quorlite.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DirectoryHolderTest {
    @Test
    void lockLineMatchesOnlyHolderOfSameFile() {
        assertThat(DirectoryHolder.isLock("1: POSIX  ADVISORY  WRITE 4711 fe:00:99 0 EOF", 4711, ":99"))
                .isTrue();
        assertThat(DirectoryHolder.isLock("1: -> POSIX  ADVISORY  WRITE 4711 fe:00:99 0 EOF", 4711, ":99"))
                .isFalse();
        assertThat(DirectoryHolder.isLock("1: POSIX  ADVISORY  WRITE 4711 fe:00:199 0 EOF", 4711, ":99"))
                .isFalse();
        assertThat(DirectoryHolder.isLock("1: POSIX  ADVISORY  WRITE 471 fe:00:99 0 EOF", 4711, ":99"))
                .isFalse();
    }
}
