package io.quorlite.node.internal.support.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatastoreWaitsTest {
    @ParameterizedTest
    @CsvSource({
        "NO_SPACE, NO_SPACE",
        "NO_LEADER, NO_LEADER",
        "LEADER_CHANGED, NO_LEADER",
        "TIMEOUT, TIMEOUT",
        "OUTCOME_UNKNOWN, TIMEOUT",
        "MEMBERSHIP, REFUSED_UNSAFE",
        "CORRUPT, INTERNAL_ERROR"
    })
    void everyWaitGivesTheSameExitCode(DatastoreException.Kind kind, ErrorKind expected) {
        CompletableFuture<Void> failed = CompletableFuture.failedFuture(new DatastoreException(kind, "the reason"));

        List<Throwable> errors = List.of(
                catchThrowable(() -> DatastoreWaits.awaitResult(failed, "writing")),
                catchThrowable(() -> DatastoreWaits.awaitOrThrowIo(failed, "writing")),
                catchThrowable(() -> DatastoreWaits.awaitRepeatable(failed)));

        assertThat(errors).extracting(ErrorTranslator::kind).containsOnly(expected);
    }
}
