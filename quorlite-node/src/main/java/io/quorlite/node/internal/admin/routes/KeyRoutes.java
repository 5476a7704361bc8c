package io.quorlite.node.internal.admin.routes;

import io.quorlite.datastore.ReadLevel;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.RangeResult;
import io.quorlite.mvcc.RangeSink;
import io.quorlite.mvcc.RowView;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.http.KeyText;
import io.quorlite.node.internal.support.kubernetes.KubernetesObject;
import io.quorlite.node.internal.support.records.DatastoreWaits;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The routes for browsing the key space without etcd's tools. They require operator permission, because values may be
 * secrets, and return pages of limited size. Keys are encoded with {@link KeyText}.
 */
public final class KeyRoutes {
    public static final String LIST = "/v1/keys";
    public static final String VALUE = "/v1/keys/value";
    public static final String FORMS = "/v1/keys/forms";
    public static final String EVENTS = "/v1/keys/events";

    private static final int PAGE_KEYS_MAX = 1_000;
    private static final int PAGE_CHARS_MAX = 1 << 20;
    /**
     * The maximum number of keys that one request scans to count Kubernetes objects by API version and kind. It can be
     * high, because only the start of each value is examined and no value is retained.
     */
    private static final int FORMS_KEYS_MAX = 5_000;

    private final MemberStore store;

    /**
     * The metadata of a key.
     *
     * @param version the number of writes since the key was created
     */
    public record Key(String key, int bytes, long createRevision, long modRevision, long version, long lease) {
        static Key of(RowView row) {
            return new Key(
                    KeyText.of(row.key()),
                    row.valueLength(),
                    row.createRevision(),
                    row.modRevision(),
                    row.version(),
                    row.lease());
        }
    }

    /**
     * A page of keys.
     *
     * @param revision the revision at which the keys were read
     * @param more whether more keys follow
     */
    public record Page(long revision, List<Key> keys, boolean more) {}

    /**
     * A key and its value.
     *
     * @param form if the value is a Kubernetes object, its API version and kind; otherwise empty
     * @param value the value in Base64
     */
    public record Value(long revision, Key key, String form, String value) {}

    /**
     * A change of a key.
     *
     * @param change {@code put} or {@code delete}
     */
    public record Event(String change, long revision, int bytes, String key) {}

    /**
     * The key changes that one long-poll request returns.
     *
     * @param next the start revision for the next request
     */
    public record EventPage(List<Event> events, long next) {}

    /**
     * The counts of the Kubernetes objects in a range of keys, by API version and kind.
     *
     * @param forms maps {@code "apiVersion kind"} to the number of objects
     * @param next the cursor for the next request; empty after the last key
     */
    public record Forms(Map<String, Integer> forms, String next) {}

    private KeyRoutes(MemberStore store) {
        this.store = store;
    }

    static void add(Routes routes, MemberStore store) {
        KeyRoutes keys = new KeyRoutes(store);
        routes.add("GET", LIST, keys::list)
                .add("GET", VALUE, keys::value)
                .add("GET", FORMS, keys::forms)
                .addAsync("GET", EVENTS, new KeyEvents(store)::next);
    }

    private Object list(AdminRequest request) throws InterruptedException {
        long limit = Math.min(PAGE_KEYS_MAX, number(request, "limit", PAGE_KEYS_MAX));
        if (limit < 1) { // the store would treat a limit below 1 as no limit
            throw new AgentException(ErrorKind.USAGE, "MALFORMED", "limit must be at least 1, not " + limit, "");
        }
        long requestedRevision = number(request, "revision", 0);
        return read(request, limit, () -> new RangeSink<Page>() {
            private final List<Key> keys = new ArrayList<>();
            private int chars;
            private boolean full;

            @Override
            public void row(RowView row) {
                if (!full) {
                    Key key = Key.of(row);
                    keys.add(key);
                    chars += key.key().length();
                    full = chars > PAGE_CHARS_MAX;
                }
            }

            @Override
            public Page end(long revision, long count, boolean more) {
                return new Page(requestedRevision > 0 ? requestedRevision : revision, keys, count > keys.size());
            }
        });
    }

    private Object forms(AdminRequest request) throws InterruptedException {
        return read(request, FORMS_KEYS_MAX, () -> new RangeSink<Forms>() {
            private final TreeMap<String, Integer> forms = new TreeMap<>();
            private Bytes last = Bytes.EMPTY;

            @Override
            public void row(RowView row) {
                forms.merge(KubernetesObject.type(row.valueArray(), row.valueLength()), 1, Integer::sum);
                last = row.key();
            }

            @Override
            public Forms end(long revision, long count, boolean more) {
                return new Forms(forms, more ? KeyText.of(last) : "");
            }
        });
    }

    private Object value(AdminRequest request) throws InterruptedException {
        Bytes key = KeyText.parse(text(request, "key"));
        Op.Range range = Op.Range.of(KeyRange.single(key), number(request, "revision", 0), 1);
        RangeResult result = DatastoreWaits.awaitResult(store.range(range, ReadLevel.LINEARIZABLE), "reading the key");
        if (result.kvs().isEmpty()) {
            throw new AgentException(ErrorKind.USAGE, "NO_KEY", "Key '" + KeyText.of(key) + "' does not exist.", "");
        }
        KeyValue found = result.kvs().get(0);
        return new Value(
                result.revision(),
                Key.of(found),
                KubernetesObject.type(found.valueArray(), found.valueLength()),
                Base64.getEncoder().encodeToString(found.value().unsafeArray()));
    }

    private <T> T read(AdminRequest request, long limit, Supplier<RangeSink<T>> sink) throws InterruptedException {
        Op.Range range = Op.Range.of(keys(request), number(request, "revision", 0), limit);
        return DatastoreWaits.awaitResult(store.range(range, ReadLevel.LINEARIZABLE, sink), "reading keys");
    }

    /** Returns the range of keys that have the request's {@code prefix} and come after its {@code after} cursor. */
    static KeyRange keys(AdminRequest request) {
        KeyRange all = KeyRange.prefix(KeyText.parse(text(request, "prefix")));
        String after = text(request, "after");
        return after.isEmpty() ? all : new KeyRange(KeyText.parse(after).successor(), all.to(), false);
    }

    static String text(AdminRequest request, String name) {
        List<String> values = request.query().getOrDefault(name, List.of());
        return values.isEmpty() ? "" : values.get(0);
    }

    static long number(AdminRequest request, String name, long otherwise) {
        String text = text(request, name);
        try {
            return text.isEmpty() ? otherwise : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new AgentException(ErrorKind.USAGE, "MALFORMED", name + ": '" + text + "' is not an integer", "");
        }
    }
}
