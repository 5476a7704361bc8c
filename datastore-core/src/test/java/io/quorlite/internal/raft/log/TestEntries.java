package io.quorlite.internal.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.sofajraft.conf.ConfigurationManager;
import io.quorlite.sofajraft.entity.EnumOutter.EntryType;
import io.quorlite.sofajraft.entity.LogEntry;
import io.quorlite.sofajraft.entity.LogId;
import io.quorlite.sofajraft.entity.PeerId;
import io.quorlite.sofajraft.entity.codec.v2.LogEntryV2CodecFactory;
import io.quorlite.sofajraft.option.LogStorageOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/** Factories for log entries, and assertions on a log's content. */
final class TestEntries {
    private TestEntries() {}

    /** Creates a data entry whose bytes are derived from its index, term and size. */
    static LogEntry data(long index, long term, int bytes) {
        byte[] data = new byte[bytes];
        new Random(index * 31 + term).nextBytes(data);
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(index, term));
        entry.setData(ByteBuffer.wrap(data));
        return entry;
    }

    static LogEntry configuration(long index, long term, String... peers) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
        entry.setId(new LogId(index, term));
        entry.setPeers(peers(peers));
        return entry;
    }

    static List<PeerId> peers(String... names) {
        List<PeerId> peers = new ArrayList<>();
        for (String name : names) {
            peers.add(PeerId.parsePeer(name));
        }
        return peers;
    }

    /** Creates data entries with the indexes {@code first} to {@code last}. */
    static List<LogEntry> run(long first, long last, long term, int bytes) {
        List<LogEntry> entries = new ArrayList<>();
        for (long index = first; index <= last; index++) {
            entries.add(data(index, term, bytes));
        }
        return entries;
    }

    static LogStorageOptions engineOptions(ConfigurationManager configurations) {
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId("test");
        options.setConfigurationManager(configurations);
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        return options;
    }

    /** Returns an entry that the log must contain. */
    static LogEntry entry(SegmentedLogStorage log, long index) {
        return Objects.requireNonNull(log.getEntry(index), () -> "no entry " + index);
    }

    /** Asserts that the log's bounds, entries and terms match {@code expected} exactly. */
    @SuppressWarnings("deprecation") // SOFAJRaft deprecates getTerm, which is still part of the contract
    static void assertHolds(SegmentedLogStorage log, long firstIndex, List<LogEntry> expected) {
        assertThat(log.getFirstLogIndex()).as("first index").isEqualTo(firstIndex);
        assertThat(log.getLastLogIndex()).as("last index").isEqualTo(firstIndex + expected.size() - 1);
        for (LogEntry entry : expected) {
            long index = entry.getId().getIndex();
            assertThat(log.getEntry(index)).isEqualTo(entry);
            assertThat(log.getTerm(index))
                    .as("term of %d", index)
                    .isEqualTo(entry.getId().getTerm());
        }
        for (long outside : new long[] {firstIndex - 1, firstIndex + expected.size()}) {
            assertThat(log.getEntry(outside)).as("entry %d", outside).isNull();
            assertThat(log.getTerm(outside)).as("term of %d", outside).isZero();
        }
    }
}
