package io.quorlite.agent.data.keys;

import io.quorlite.agent.admin.api.KeyPage;
import io.quorlite.agent.admin.client.AdminClient;
import io.quorlite.agent.admin.routes.KeyRows;
import io.quorlite.agent.support.error.AgentException;
import io.quorlite.agent.support.http.KeyText;
import io.quorlite.mvcc.KeyValue;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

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

    @Override
    public void keys(long revision, Visitor visitor) throws IOException, CompactedException {
        String after = "";
        KeyPage page;
        do {
            page = pageUnlessCompacted(
                    KeyRows.ROWS + "?prefix=" + encoded(prefix) + "&revision=" + revision + "&after=" + encoded(after));
            visit(page, visitor);
            List<KeyValue> rows = page.rows();
            after = rows.isEmpty()
                    ? after
                    : KeyText.of(rows.get(rows.size() - 1).key());
        } while (page.more() && !page.rows().isEmpty());
    }

    @Override
    public void latest(Visitor visitor) throws IOException {
        try {
            keys(0, visitor);
        } catch (CompactedException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void changes(long after, long upTo, Visitor visitor) throws IOException, CompactedException {
        long next = after + 1;
        int skip = 0;
        while (next <= upTo) {
            KeyPage page = pageUnlessCompacted(
                    KeyRows.CHANGES + "?prefix=" + encoded(prefix) + "&from=" + next + "&skip=" + skip + "&to=" + upTo);
            visit(page, visitor);
            next = page.revision();
            skip = page.skip();
        }
    }

    private KeyPage pageUnlessCompacted(String target) throws CompactedException {
        try {
            return page(target);
        } catch (AgentException e) {
            if (e.code().equals("COMPACTED")) {
                throw new CompactedException(String.valueOf(e.getMessage()));
            }
            throw e;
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

    private static void visit(KeyPage page, Visitor visitor) throws IOException {
        visitor.checkCancelled(); // check for cancellation even on an empty page
        for (KeyValue kv : page.rows()) {
            visitor.version(kv);
        }
    }

    @Override
    public void close() {}
}
