package io.quorlite.internal.kvstore.file;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.internal.kvstore.table.Schema;
import io.quorlite.internal.storage.sqlite.CorruptDatabaseException;
import io.quorlite.internal.storage.sqlite.DatabaseCopies;
import io.quorlite.internal.storage.sqlite.Throttle;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyVerifierTest {
    private static final int FREE_PAGE_COUNT_AT = 36;

    @Test
    void rejectsCorruptFreeListAlthoughEveryRowIsIntact(@TempDir Path directory) throws Exception {
        Path copy = directory.resolve("copy.db");
        DatabaseCopies.create(copy, Schema.TABLES).close();
        var unused = CopyVerifier.verify(copy);
        try (RandomAccessFile file = new RandomAccessFile(copy.toFile(), "rw")) {
            file.seek(FREE_PAGE_COUNT_AT);
            file.writeInt(1);
        }

        for (Throttle throttle : List.of(Throttle.none(), Throttle.whileWriting(() -> 0))) {
            assertThatThrownBy(() -> CopyVerifier.verify(copy, throttle))
                    .isInstanceOf(CorruptDatabaseException.class)
                    .hasMessageContaining("quick_check");
        }
    }
}
