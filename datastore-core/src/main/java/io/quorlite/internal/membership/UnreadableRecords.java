package io.quorlite.internal.membership;

import io.quorlite.internal.support.Loggers;
import io.quorlite.mvcc.Bytes;
import io.quorlite.system.SystemRecord;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.slf4j.Logger;

/** Decodes system records, and logs one warning for each version of a record that cannot be decoded. Thread-safe. */
final class UnreadableRecords {
    private static final Logger log = Loggers.getLogger(UnreadableRecords.class);

    // The version of each unreadable record that was last logged, by record name.
    private final ConcurrentSkipListMap<String, Long> logged = new ConcurrentSkipListMap<>();

    /**
     * Returns the decoded record, or empty if it is unreadable.
     *
     * @param decode throws {@code IllegalArgumentException} for an unreadable value
     */
    <T> Optional<T> tryDecode(SystemRecord record, Function<Bytes, T> decode) {
        try {
            return Optional.of(decode.apply(record.value()));
        } catch (IllegalArgumentException e) {
            Long before = logged.put(record.name(), record.version());
            if (before == null || before != record.version()) {
                log.warn(
                        "cannot decode the system record {} in the cluster metadata: {}",
                        record.name(),
                        e.getMessage());
            }
            return Optional.empty();
        }
    }
}
