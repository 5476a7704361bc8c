package io.quorlite.jdbc.internal.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.testing.JdkSensitive;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

@JdkSensitive
class RealTextTest {
    @Test
    void formatsRealsAsSqliteDoes() throws Exception {
        Random random = new Random(17);
        try (Connection sqlite = DriverManager.getConnection("jdbc:sqlite::memory:");
                PreparedStatement text = sqlite.prepareStatement("SELECT CAST(? AS TEXT)")) {
            for (double real : new double[] {
                0.1,
                1,
                1e15,
                1e16,
                1e17,
                1e-4,
                1e-5,
                1e21,
                4.35,
                5e-324,
                Double.MIN_NORMAL,
                Double.MAX_VALUE,
                Math.PI,
                49.47
            }) {
                assertThat(RealText.of(real)).isEqualTo(written(text, real));
            }
            for (int i = 0; i < 20_000; i++) {
                double real = switch (i % 4) {
                    case 0 -> Double.longBitsToDouble(random.nextLong());
                    case 1 -> random.nextDouble();
                    case 2 -> random.nextInt(100_000_000) / 100.0;
                    default -> random.nextLong() / Math.pow(10, random.nextInt(18));
                };
                if (!Double.isNaN(real)) {
                    assertThat(RealText.of(real)).as("%s of round %s", real, i).isEqualTo(written(text, real));
                }
            }
        }
    }

    private static String written(PreparedStatement text, double real) throws Exception {
        text.setDouble(1, real);
        try (ResultSet rows = text.executeQuery()) {
            return rows.getString(1);
        }
    }
}
