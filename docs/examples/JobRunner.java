import io.quorlite.datastore.Datastore;
import io.quorlite.datastore.DatastoreConfig;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.HistoryRetention;
import io.quorlite.datastore.ReadLevel;
import io.quorlite.locks.ElectedLeader;
import io.quorlite.locks.Locks;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.KeyValue;
import io.quorlite.mvcc.Op;
import io.quorlite.replication.PeerAddress;
import io.quorlite.tls.TlsIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Three instances of a service, one of which runs a job every second. The members use mutual TLS. docs/guides/locks.md shows how
 * to create the certificates and start the instances.
 */
public class JobRunner {
    private static final List<String> MEMBERS = List.of("one", "two", "three");
    private static final int FIRST_PORT = Integer.getInteger("port", 7201);
    private static final Duration TTL = Duration.ofSeconds(Integer.getInteger("ttl", 10));
    private static final Bytes LAST_RUN = Bytes.utf8("job/last-run");

    public static void main(String[] args) throws Exception {
        String name = args[0];
        TlsIdentity identity = TlsIdentity.fromPem(
                Path.of("tls/ca.crt"), Path.of("tls", name + ".crt"), Path.of("tls", name + ".key"));
        DatastoreConfig.Builder config = DatastoreConfig.builder(Path.of("data", name))
                .name(name)
                .historyRetention(HistoryRetention.of(Duration.ofHours(1)))
                .peerSecurity(new DatastoreConfig.PeerSecurity(identity));
        for (String member : MEMBERS) {
            config.peer(member, new PeerAddress("127.0.0.1", FIRST_PORT + MEMBERS.indexOf(member)));
        }
        try (Datastore store = Datastore.open(config.build())) {
            while (!store.terminated().isDone()) {
                try (ElectedLeader leader = Locks.of(store).campaign("elections/job", TTL, Bytes.utf8(name))) {
                    lead(store, leader, name);
                } catch (DatastoreException | CompletionException e) {
                    System.out.println(name + " campaigns again: " + e.getMessage());
                    Thread.sleep(1_000);
                }
            }
        }
    }

    private static void lead(Datastore store, ElectedLeader leader, String name) throws InterruptedException {
        CountDownLatch lost = new CountDownLatch(1);
        leader.onLost(reason -> {
            System.out.println(name + " lost the leadership: " + reason.getMessage());
            lost.countDown();
        });
        do {
            List<KeyValue> last = store.range(Op.Range.of(KeyRange.single(LAST_RUN)), ReadLevel.LINEARIZABLE)
                    .join()
                    .kvs();
            long run = last.isEmpty() ? 1 : Long.parseLong(new String(last.get(0).value().toByteArray())) + 1;
            // If this process is paused here and another instance takes over, the write fails.
            leader.write(Op.Put.of(LAST_RUN, Bytes.utf8(Long.toString(run)))).join();
            System.out.println(name + " finished run " + run + " with token " + leader.fencingToken());
        } while (!lost.await(1, TimeUnit.SECONDS));
    }
}
