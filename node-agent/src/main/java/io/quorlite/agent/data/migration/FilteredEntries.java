package io.quorlite.agent.data.migration;

import com.google.protobuf.ByteString;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.error.ExitCode;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the source keys that an import or export copies. It skips the Kubernetes compaction bookkeeping keys,
 * and throws if keys are out of order or the source itself holds an unfinished copy.
 */
final class FilteredEntries implements EntryCursor {
    /**
     * The keys in which kube-apiserver and kine record the last compaction revision. That revision is meaningless in
     * another store.
     */
    private static final Set<ByteString> COMPACTIONS =
            Set.of(ByteString.copyFromUtf8("compact_rev_key"), ByteString.copyFromUtf8("compact_rev_key_apiserver"));

    private final EntryCursor all;
    private @Nullable ByteString last;

    FilteredEntries(EntryCursor all) {
        this.all = all;
    }

    @Override
    public long revision() {
        return all.revision();
    }

    @Override
    public @Nullable Entry next() {
        Entry entry = all.next();
        while (entry != null && COMPACTIONS.contains(entry.key())) {
            entry = all.next();
        }
        if (entry != null) {
            require(entry);
            last = entry.key();
        }
        return entry;
    }

    private void require(Entry entry) {
        if (last != null && Entry.ORDER.compare(last, entry.key()) >= 0) {
            throw new AgentException(
                    ExitCode.INTERNAL_ERROR,
                    "the source returned keys out of order: " + entry.name() + " came after " + Entry.text(last));
        }
        if (entry.key().startsWith(CopyTarget.MARKER_PREFIX)) {
            throw new AgentException(
                    ExitCode.CONFLICT,
                    "SOURCE_UNFINISHED",
                    "The source is incomplete: it is itself the target of an unfinished import or export.",
                    "Finish that copy first by running the interrupted command again.");
        }
    }

    @Override
    public void close() {
        all.close();
    }
}
