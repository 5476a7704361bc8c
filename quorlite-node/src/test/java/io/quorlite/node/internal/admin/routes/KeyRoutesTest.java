package io.quorlite.node.internal.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.admin.server.AdminCaller;
import io.quorlite.node.internal.admin.server.AdminReply;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.server.HandlerThreads;
import io.quorlite.node.internal.admin.server.Routes;
import io.quorlite.node.internal.support.http.Json;
import io.quorlite.node.internal.support.http.KeyText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class KeyRoutesTest {
    private static final int KEYS = 2_300; // three pages

    @TempDir
    Path folder;

    private MemberStore store;
    private Routes routes;

    @BeforeEach
    void open() throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder));
        routes = new Routes();
        KeyRoutes.add(routes, store);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private <T> T get(String path, Class<T> type, String... query) throws Exception {
        Map<String, List<String>> parameters = new java.util.HashMap<>();
        for (int i = 0; i < query.length; i += 2) {
            parameters.put(query[i], List.of(query[i + 1]));
        }
        AdminRequest request = new AdminRequest("GET", path, Map.of(), parameters, "", AdminCaller.LOCAL, "");
        try (HandlerThreads threads = new HandlerThreads()) {
            AdminReply reply = Objects.requireNonNull(routes.find("GET", path))
                    .route()
                    .answer()
                    .dispatch(request, threads)
                    .get(60, TimeUnit.SECONDS);
            return Json.read(reply.body(), type);
        }
    }

    private void put(Bytes key, String value) {
        store.put(Op.Put.of(key, Bytes.utf8(value))).join();
    }

    @Test
    void pagesListEveryKeyOnceIncludingBinaryKeys() throws Exception {
        Bytes odd = Bytes.wrap(new byte[] {'/', 'a', '\\', 0, (byte) 0xff, '\n'});
        List<CompletableFuture<?>> puts = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            puts.add(store.put(Op.Put.of(Bytes.utf8("/a/" + i), Bytes.utf8("12345"))));
        }
        CompletableFuture.allOf(puts.toArray(new CompletableFuture<?>[0])).join();
        put(odd, "odd");
        put(Bytes.utf8("/b"), "outside");

        List<KeyRoutes.Key> all = new ArrayList<>();
        KeyRoutes.Page page;
        do {
            String after = all.isEmpty() ? "" : all.get(all.size() - 1).key();
            page = get(KeyRoutes.LIST, KeyRoutes.Page.class, "prefix", "/a", "after", after);
            all.addAll(page.keys());
        } while (page.more());

        assertThat(get(KeyRoutes.LIST, KeyRoutes.Page.class, "limit", "2").keys())
                .hasSize(2);
        assertThatThrownBy(() -> get(KeyRoutes.LIST, KeyRoutes.Page.class, "limit", "0"))
                .hasMessageContaining("limit must be at least 1, not 0");
        assertThat(all).hasSize(KEYS + 1).extracting(KeyRoutes.Key::key).doesNotHaveDuplicates();
        assertThat(all.get(0).bytes()).isEqualTo(5);
        assertThat(get(KeyRoutes.LIST, KeyRoutes.Page.class, "revision", "2").revision())
                .as("where the next page is to be read")
                .isEqualTo(2);
        String shown = all.get(KEYS).key();
        assertThat(shown).isEqualTo("/a\\x5c\\x00\\xff\\x0a");
        assertThat(KeyText.parse(shown)).isEqualTo(odd);
        assertThat(get(KeyRoutes.VALUE, KeyRoutes.Value.class, "key", shown).value())
                .isEqualTo("b2Rk");
    }

    @Test
    void readsKeyAtEarlierRevision() throws Exception {
        put(Bytes.utf8("k"), "old");
        put(Bytes.utf8("k"), "new");

        assertThat(get(KeyRoutes.VALUE, KeyRoutes.Value.class, "key", "k", "revision", "2")
                        .value())
                .isEqualTo("b2xk");
        assertThatThrownBy(() -> get(KeyRoutes.VALUE, KeyRoutes.Value.class, "key", "K"))
                .hasMessageContaining("Key 'K' does not exist");
    }

    @Test
    void countsObjectsByApiVersionAndKind() throws Exception {
        put(Bytes.utf8("/registry/a"), "{\"apiVersion\":\"v1\",\"kind\":\"Pod\"}");
        put(Bytes.utf8("/registry/b"), "{\"apiVersion\":\"v1\",\"kind\":\"Pod\"}");
        put(Bytes.utf8("/registry/c"), "none");

        KeyRoutes.Forms forms = get(KeyRoutes.FORMS, KeyRoutes.Forms.class, "prefix", "/registry/");

        assertThat(forms.forms()).isEqualTo(Map.of("v1 Pod", 2, "", 1));
        assertThat(forms.next()).isEmpty();
    }

    @Test
    void eventsResumeWherePreviousResponseEnded() throws Exception {
        put(Bytes.utf8("a"), "1");
        put(Bytes.utf8("b"), "2");
        KeyRoutes.EventPage first = events("2");
        assertThat(first.events()).extracting(KeyRoutes.Event::key).containsExactly("a", "b");
        assertThat(first.next()).isEqualTo(4);

        store.delete(new Op.DeleteRange(KeyRange.single(Bytes.utf8("a")), false))
                .join();

        KeyRoutes.EventPage second = events("4");
        assertThat(second.events()).containsExactly(new KeyRoutes.Event("delete", 4, 0, "a"));
        KeyRoutes.EventPage silent = get(KeyRoutes.EVENTS, KeyRoutes.EventPage.class, "from", "5", "wait", "0");
        assertThat(silent).isEqualTo(new KeyRoutes.EventPage(List.of(), 5));
        store.compact(4, true).join();
        assertThatThrownBy(() -> events("2")).hasMessageContaining("Revision 2 has been compacted");
    }

    private KeyRoutes.EventPage events(String from) throws Exception {
        return get(KeyRoutes.EVENTS, KeyRoutes.EventPage.class, "from", from);
    }
}
