package io.quorlite.jdbc.session.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.common.internal.ByteWriter;
import io.quorlite.jdbc.session.Column;
import io.quorlite.jdbc.session.Condition;
import io.quorlite.jdbc.session.Description;
import io.quorlite.jdbc.session.Page;
import io.quorlite.jdbc.session.Request;
import io.quorlite.jdbc.session.Results;
import io.quorlite.jdbc.session.Results.Result;
import io.quorlite.jdbc.session.Results.Rows;
import io.quorlite.jdbc.session.SessionException;
import io.quorlite.jdbc.session.Transaction;
import io.quorlite.jdbc.session.Transaction.ReadLevel;
import io.quorlite.jdbc.session.internal.DecimalText;
import io.quorlite.testing.Seeds;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MessagesTest {
    private static final @Nullable Object[] VALUES = {
        null,
        0L,
        -1L,
        63L,
        64L,
        Long.MIN_VALUE,
        Long.MAX_VALUE,
        -0.0,
        1e300,
        Double.NaN,
        "",
        "é😀\n",
        new byte[0],
        new byte[] {0, -1}
    };

    private static final List<Column> COLUMNS =
            List.of(new Column("a", "VARCHAR(20)", "t", true, false), new Column("", null, null, false, true));

    private static SessionCall sent(SessionCall call) {
        return SessionCall.decode(new ByteReader(call.encode(1 << 20), MalformedMessageException::undecodable));
    }

    private static ByteWriter out() {
        return new ByteWriter(1 << 20);
    }

    private static <T> T read(ByteWriter written, Function<ByteReader, T> reading) {
        ByteReader in = new ByteReader(written.toBytes(), MalformedMessageException::undecodable);
        T read = reading.apply(in);
        assertThat(in.remaining()).isZero();
        return read;
    }

    @Test
    void requestOfRelease06IsAPrefixWithDecimalsAsText() {
        Request request = Request.of("SELECT ?, ?", "1.50", new DecimalText("1.50"));
        SessionCall call = new SessionCall(List.of(), null, new SessionCall.Execute(request));
        byte[] bytes = call.encode(1 << 10);
        int addedBytes = 4; // the client's dates, the decimal's position, and the end of the positions

        Request arrived = ((SessionCall.Execute) sent(call).step()).request();
        Request old = ((SessionCall.Execute) SessionCall.decode(new ByteReader(
                                Arrays.copyOf(bytes, bytes.length - addedBytes),
                                MalformedMessageException::undecodable))
                        .step())
                .request();

        assertThat(arrived.parameters().get(0)).containsExactly("1.50", new DecimalText("1.50"));
        assertThat(arrived.dates()).isEqualTo(Request.Dates.NONE);
        assertThat(old.parameters().get(0)).containsExactly("1.50", "1.50");
        assertThat(old.dates()).isEqualTo(Request.Dates.OLD_DRIVER);
    }

    @Test
    void callsRoundTrip() {
        Transaction transaction =
                Transaction.DEFERRED.immediate(true).readOnly(true).reads(ReadLevel.STALE);
        Request request = new Request(
                "SELECT ?",
                List.of(VALUES, new Object[0], new Object[] {5L}),
                7,
                9,
                transaction,
                false,
                Request.Dates.BOUND);
        SessionCall call = sent(new SessionCall(List.of(3L, 1L << 40), transaction, new SessionCall.Execute(request)));
        assertThat(call.discarded()).containsExactly(3L, 1L << 40);
        assertThat(call.begin()).isEqualTo(transaction);
        Request arrived = ((SessionCall.Execute) call.step()).request();
        assertThat(Arrays.deepEquals(
                        arrived.parameters().toArray(), request.parameters().toArray()))
                .isTrue();
        assertThat(arrived)
                .usingRecursiveComparison()
                .ignoringFields("parameters")
                .isEqualTo(request);
        for (SessionCall.Step step : List.of(
                new SessionCall.Commit(),
                new SessionCall.Rollback(),
                new SessionCall.Probe(5),
                new SessionCall.Fetch(9, 10),
                new SessionCall.Describe("x"))) {
            assertThat(sent(new SessionCall(List.of(), null, step))).isEqualTo(new SessionCall(List.of(), null, step));
        }
    }

    @Test
    void responsesRoundTrip() {
        Page page = new Page(List.of(VALUES, VALUES), 5);
        Results results = new Results(
                List.of(new Result(new Rows(COLUMNS, page), 3, -7L), new Result(null, Long.MAX_VALUE, null)));
        ByteWriter written = out();
        SessionResponse.write(written, results);
        Results arrived = read(written, SessionResponse::results);
        Rows rows = Objects.requireNonNull(arrived.all().get(0).rows());
        assertThat(rows.columns()).isEqualTo(COLUMNS);
        assertThat(rows.first().cursor()).isEqualTo(5);
        assertThat(Arrays.deepEquals(rows.first().rows().toArray(), page.rows().toArray()))
                .isTrue();
        assertThat(arrived.all().get(0).insertedRowid()).isEqualTo(-7);
        assertThat(arrived.all().get(1)).isEqualTo(results.all().get(1));

        Description description = new Description(2, COLUMNS);
        ByteWriter described = out();
        SessionResponse.write(described, description);
        assertThat(read(described, SessionResponse::description)).isEqualTo(description);

        ByteWriter failed = out();
        SessionResponse.write(failed, new SessionException("99XYZ", 77, "of a later version"));
        SessionException failure = read(failed, SessionResponse::failure);
        assertThat(failure.sqlState()).isEqualTo("99XYZ");
        assertThat(failure.code()).isEqualTo(77);
        assertThat(failure).hasMessage("of a later version");
    }

    @Test
    void ignoresTrailingFieldsFromNewerVersions() {
        byte[] call = new SessionCall(List.of(), null, new SessionCall.Describe("x")).encode(1 << 10);
        byte[] longer = Arrays.copyOf(call, call.length + 5);
        assertThat(SessionCall.decode(new ByteReader(longer, MalformedMessageException::undecodable))
                        .step())
                .isEqualTo(new SessionCall.Describe("x"));
    }

    @Test
    void rejectsUnknownAndCorruptMessagesWithoutFailing() {
        try (SessionHost host = new SessionHost(
                (name, create) -> {
                    throw new SessionException(Condition.UNREACHABLE, "there is none");
                },
                new HostLimits(1_000, 1 << 20, Duration.ofMinutes(1)))) {
            HostedClient client = host.connect();
            Reply reply = Reply.decode(client.handle(new byte[] {9, 9}).join());
            assertThat(Objects.requireNonNull(reply.rejection()).is(Condition.REFUSED))
                    .isTrue();
            assertThat(reply.rejection()).hasMessageContaining("older");
            long seed = Seeds.first();
            Random random = new Random(seed);
            byte[] sound = RemoteRequest.call(
                    1,
                    1,
                    1_000,
                    true,
                    "x",
                    new SessionCall(List.of(), null, new SessionCall.Execute(Request.of("SELECT ?", VALUES)))
                            .encode(1 << 10));
            for (int i = 0; i < 2_000; i++) {
                byte[] spoiled = Arrays.copyOf(sound, random.nextInt(sound.length + 1));
                for (int changes = random.nextInt(3); changes > 0 && spoiled.length > 2; changes--) {
                    spoiled[2 + random.nextInt(spoiled.length - 2)] = (byte) random.nextInt();
                }
                assertThatCode(() -> Reply.decode(client.handle(spoiled).join()))
                        .as("seed %d", seed)
                        .doesNotThrowAnyException();
            }
        }
    }
}
