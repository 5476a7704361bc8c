package io.quorlite.node.internal.observe.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.internal.MemberStore;
import io.quorlite.internal.kvstore.index.SpaceUsage;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.node.internal.observe.activity.KeyGroups.Group;
import io.quorlite.testing.Polling;
import io.quorlite.testing.RealTime;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@RealTime
class SpaceSurveyTest {
    private MemberStore store;
    private SpaceSurvey survey;

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        store = MemberStore.open(DatastoreConfig.inDirectory(folder));
        store.checkLinearizable().get(30, TimeUnit.SECONDS);
        survey = new SpaceSurvey(store);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private CompletableFuture<?> put(String key, int bytes) {
        return store.put(Op.Put.of(Bytes.utf8(key), Bytes.wrap(new byte[bytes])));
    }

    @Test
    void findsTenantsApiServersAndCountsHistory() {
        put("/t/a/namespaces/kube-system", 1).join();
        put("/t/a/ranges/servicenodeports", 1).join();
        put("/t/a/secrets/shop/one", 100).join();
        put("/t/a/secrets/shop/one", 100).join();
        put("/t/a/secrets/web/two", 100).join();
        put("/t/a/example.com/widgets/shop/w", 1).join();
        put("/registry/minions/n1", 1).join();
        put("/t/b/secrets/shop/one", 100).join();

        SpaceSurvey.Space space = survey.scan();

        assertThat(space.apiServers()).containsExactly("/t/a/");
        SpaceUsage secrets = store.space(KeyRange.prefix(Bytes.utf8("/t/a/secrets/")));
        assertThat(secrets.versions()).isEqualTo(3);
        assertThat(space.prefixes())
                .containsEntry(new Group("/t/a/secrets/", "secrets", "/t/a/"), secrets)
                .containsKeys(
                        new Group("/t/a/example.com/widgets/", "widgets.example.com", "/t/a/"),
                        new Group("/registry/minions/", "nodes", "/registry/"),
                        Group.of("/t/b/"));
        assertThat(space.namespaces())
                .containsOnlyKeys(new Group("shop", null, "/t/a/"), new Group("web", null, "/t/a/"))
                .hasEntrySatisfying(
                        new Group("shop", null, "/t/a/"),
                        shop -> assertThat(shop.keys()).isEqualTo(2));
    }

    @Test
    void manySmallPrefixesCountInTheirFirstLevel() {
        int users = SpaceSurvey.GROUPS_MAX + 500;
        int inFlightMax = 250; // on a slow machine, the last write of one large burst would time out
        for (int first = 0; first < users; first += inFlightMax) {
            IntStream.range(first, Math.min(users, first + inFlightMax))
                    .mapToObj(i -> put("/users/" + i + "/name", 1))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        put("/users/whale/photo", 100_000).join();

        SpaceSurvey.Space space = survey.scan();

        assertThat(space.prefixes())
                .containsOnlyKeys(Group.of("/users/"), Group.of("/users/whale/"))
                .hasEntrySatisfying(
                        Group.of("/users/"), rest -> assertThat(rest.keys()).isEqualTo(users));
    }

    @Test
    void warnsFromFourFifthsOfTheQuotaAndNamesTheThreeLargestPrefixes() {
        put("/small/x", 1).join();
        put("/a b\u001b/x", 20_000).join();
        put("plain", 10_000).join();
        for (int i = 0; i < 3; i++) {
            put("/hot/key", 15_000).join();
        }
        Polling.await("a scan", () -> survey.recent() != null);

        assertThat(survey.quotaWarning(799, 1_000)).isEmpty();
        assertThat(survey.quotaWarning(800, 1_000).orElseThrow())
                .contains("Largest prefixes: /hot/ (45 kB), /a\\x20b\\x1b/ (20 kB), (none) (10 kB). ");
        assertThat(survey.indexWarning()).contains("Largest prefixes: /hot/ (1 keys, 3 versions), ");

        assertThat(survey.newWarning()).isEmpty();
        store.quotaBytes(store.status().databaseBytesInUse());
        assertThat(survey.newWarning()).isPresent();
        assertThat(survey.newWarning()).as("logged only once").isEmpty();
    }
}
