package io.quorlite.agent.data.keys;

import io.quorlite.mvcc.KeyValue;
import io.quorlite.node.internal.admin.api.KeyPage;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.routes.KeyRows;
import io.quorlite.node.internal.support.http.KeyText;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Reads the etcd keys of a running local or remote node, page by page through its admin API. */
public final class NodeKeys implements KeyVersions {
    /**
     * The largest admin API response with a page of keys that is accepted, in bytes. It is only a sanity check: a page
     * normally has at most 1 MiB plus the size of its last row.
     */
    private static final int PAGE_BYTES_MAX = 128 << 20;

    private final AdminClient node;
    private final String prefix;
    private final Duration timeout;

    /**
     * Creates the source.
     *
     * @param prefix the prefix of the keys to read, encoded with {@link KeyText}
     * @param timeout the timeout for each page
     */
    public NodeKeys(AdminClient node, String prefix, Duration timeout) {
        this.node = node;
        this.prefix = prefix;
        this.timeout = timeout;
    }

    @Override
    public Extent extent() {
        KeyPage page = page(KeyRows.ROWS + "?limit=0");
        return new Extent(page.revision(), Math.max(0, page.compacted()));
    }

    /**
     * Opens a reader of the keys as of a revision. With 0, each page has the newest keys, so no compaction interferes.
     */
    public KeyReader read(long revision) {
        return new KeyReader() {
            private Iterator<KeyValue> rows = Collections.emptyIterator();
            private String after = "";
            private boolean more = true;

            @Override
            public long revision() {
                return revision;
            }

            @Override
            public @Nullable KeyValue next() {
                if (!rows.hasNext() && more) {
                    KeyPage page = page(KeyRows.ROWS + "?prefix=" + encoded(prefix) + "&revision=" + revision
                            + "&after=" + encoded(after));
                    rows = page.rows().iterator();
                    more = page.more() && rows.hasNext();
                    if (more) {
                        after = KeyText.of(
                                page.rows().get(page.rows().size() - 1).key());
                    }
                }
                return rows.hasNext() ? rows.next() : null;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void keys(long revision, Visitor visitor) throws IOException {
        KeyReader keys = read(revision);
        for (KeyValue kv = keys.next(); kv != null; kv = keys.next()) {
            visitor.version(kv);
        }
        visitor.checkCancelled();
    }

    @Override
    public void latest(Visitor visitor) throws IOException {
        keys(0, visitor);
    }

    @Override
    public void changes(long after, long upTo, Visitor visitor) throws IOException {
        long next = after + 1;
        int skip = 0;
        while (next <= upTo) {
            KeyPage page = page(
                    KeyRows.CHANGES + "?prefix=" + encoded(prefix) + "&from=" + next + "&skip=" + skip + "&to=" + upTo);
            visitor.checkCancelled(); // check for cancellation even if the page is empty
            for (KeyValue kv : page.rows()) {
                visitor.version(kv);
            }
            next = page.revision();
            skip = page.skip();
        }
    }

    private KeyPage page(String target) {
        KeyPage[] page = new KeyPage[1];
        node.download(
                "GET", target, (body, length) -> page[0] = KeyPage.read(body.readNBytes(bounded(length))), timeout);
        return page[0];
    }

    private static int bounded(long length) throws IOException {
        if (length > PAGE_BYTES_MAX) {
            throw new IOException(
                    "the node sent a page of keys of " + length + " bytes; the limit is " + PAGE_BYTES_MAX);
        }
        return (int) length;
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {}
}
