package io.quorlite.agent.data.keys;

import io.quorlite.internal.kvstore.file.StoreFileReader;
import io.quorlite.internal.kvstore.table.StorePosition;
import io.quorlite.internal.lease.Lease;
import io.quorlite.mvcc.Bytes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Reads etcd keys from a database file that no node is using: a backup, or a copy of a stopped node's database. */
public final class FileKeys implements KeyVersions {
    private final StoreFileReader file;
    private final Bytes prefix;

    private FileKeys(StoreFileReader file, Bytes prefix) {
        this.file = file;
        this.prefix = prefix;
    }

    /**
     * Opens a file.
     *
     * @param prefix the prefix of the keys to read
     */
    public static FileKeys open(Path file, Bytes prefix) {
        return new FileKeys(StoreFileReader.open(file), prefix);
    }

    @Override
    public Extent extent() {
        StorePosition position = file.position();
        return new Extent(position.revision(), Math.max(0, position.compactRevision()));
    }

    @Override
    public void keys(long revision, Visitor visitor) throws IOException {
        long compacted = extent().compacted();
        if (revision < compacted) {
            throw new AgentException(
                    ErrorKind.USAGE,
                    COMPACTED,
                    "Revision " + revision + " has been compacted; the oldest available revision is " + compacted + ".",
                    "");
        }
        visit(0, revision, visitor);
    }

    @Override
    public void changes(long after, long upTo, Visitor visitor) throws IOException {
        visit(after, upTo, visitor);
    }

    public List<Lease> leases() {
        return file.leases();
    }

    private void visit(long after, long upTo, Visitor visitor) throws IOException {
        file.history((revision, kv) -> {
            visitor.checkCancelled(); // check for cancellation even if no key matches
            if (kv.modRevision() > after && kv.modRevision() <= upTo && kv.key().startsWith(prefix)) {
                visitor.version(kv);
            }
        });
    }

    @Override
    public void close() {
        file.close();
    }
}
