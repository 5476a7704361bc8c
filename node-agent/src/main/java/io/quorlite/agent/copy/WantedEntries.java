package io.quorlite.agent.copy;

import com.google.protobuf.ByteString;
import io.quorlite.agent.refusal.ExitCode;
import io.quorlite.agent.refusal.Refusal;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A filter that passes only those keys of a source that should be copied. */
final class WantedEntries implements Entries {
    /**
     * The keys in which kube-apiserver and kine record the last compaction revision. That revision is meaningless in
     * another store.
     */
    private static final Set<ByteString> COMPACTIONS =
            Set.of(ByteString.copyFromUtf8("compact_rev_key"), ByteString.copyFromUtf8("compact_rev_key_apiserver"));

    private final Entries all;
    private @Nullable ByteString last;

    WantedEntries(Entries all) {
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
            throw new Refusal(
                    ExitCode.INTERNAL_ERROR,
                    "the source does not list its keys in order: " + entry.name() + " comes after " + Entry.text(last));
        }
        if (entry.key().startsWith(Target.MARK)) {
            throw new Refusal(
                    ExitCode.CONFLICT,
                    "SOURCE_UNFINISHED",
                    "The source is itself what somebody copies keys to, and has not got all of them.",
                    "Finish that first: run the command that was interrupted again.");
        }
    }

    @Override
    public void close() {
        all.close();
    }
}
