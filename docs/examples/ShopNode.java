import io.quorlite.node.QuorliteNode;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * An instance of a shop that embeds a node, and records a few sales each second.
 *
 * <pre>
 * java ShopNode.java one advertise.host=127.0.0.11 init
 * java ShopNode.java two advertise.host=127.0.0.12 join=$(quorlite add-node --data-dir one -o quiet)
 * </pre>
 */
public final class ShopNode {
    public static void main(String[] args) throws Exception {
        QuorliteNode.Builder builder = QuorliteNode.builder(Path.of(args[0]));
        for (String argument : Arrays.copyOfRange(args, 1, args.length)) {
            String[] setting = argument.split("=", 2);
            switch (setting[0]) {
                case "init" -> builder.init();
                case "join" -> builder.join(setting[1]);
                default -> builder.set(setting[0], setting[1]);
            }
        }
        try (QuorliteNode node = builder.start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            node.awaitReady(Duration.ofMinutes(2));
            DataSource shop = node.store().databases().dataSource("shop");
            var terminated = node.terminated();
            while (!terminated.isDone()) {
                sell(shop);
                Thread.sleep(300);
            }
            terminated.join(); // throws the error that stopped the node
        }
    }

    private static void sell(DataSource shop) {
        UUID id = UUID.randomUUID();
        try (Connection connection = shop.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS sale(id TEXT PRIMARY KEY)");
            statement.execute("INSERT INTO sale VALUES ('" + id + "')");
            System.out.println("sold " + id);
        } catch (SQLException e) {
            System.out.println("unconfirmed " + id + ": " + e.getMessage());
        }
    }
}
