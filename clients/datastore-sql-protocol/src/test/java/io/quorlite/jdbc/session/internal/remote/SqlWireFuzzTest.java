package io.quorlite.jdbc.session.internal.remote;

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
import io.quorlite.jdbc.session.internal.ChangePoll;
import io.quorlite.jdbc.session.internal.DecimalText;
import io.quorlite.testing.fuzz.FuzzTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The fuzz target for the messages of the SQL wire protocol, in both directions. */
class SqlWireFuzzTest extends FuzzTarget {
    private static final int BYTES_MAX = 1 << 20;

    private enum Format {
        REQUEST,
        REPLY,
        RESULTS,
        PAGE,
        DESCRIPTION
    }

    @Override
    protected List<byte[]> startingInputs(Path scratch) {
        @Nullable Object[] values = {null, -1L, Long.MAX_VALUE, 1.5, "é", new byte[] {0, -1}};
        Transaction begin = Transaction.DEFERRED.immediate(true).readOnly(true).reads(ReadLevel.STALE);
        List<Column> columns = Collections.nCopies(values.length, new Column("a", "TEXT", "t", true, false));
        Page page = new Page(List.of(values, values), 5);
        Results results = new Results(List.of(new Result(new Rows(columns, page), 3, 7L), new Result(null, 1, null)));

        List<byte[]> inputs = new ArrayList<>();
        for (SessionCall.Step step : List.of(
                new SessionCall.Execute(
                        new Request("SELECT ?", List.of(values, values), 7, 9, begin, true, Request.Dates.BOUND)),
                new SessionCall.Execute(Request.of("SELECT ?", new DecimalText("1.50"))),
                new SessionCall.Execute(Request.of("SELECT quorlite_changes(?, ?)", "a\0b", 10L)),
                new SessionCall.Describe("SELECT 1"),
                new SessionCall.Fetch(9, 10),
                new SessionCall.Probe(5),
                new SessionCall.Commit())) {
            byte[] call = new SessionCall(List.of(3L), begin, step).encode(BYTES_MAX);
            inputs.add(input(Format.REQUEST, RemoteRequest.call(1, 1, 1_000, true, "app", call)));
        }
        inputs.add(input(Format.REQUEST, RemoteRequest.more(1, 2, 1_000, 10)));
        inputs.add(input(Format.REQUEST, RemoteRequest.discard(1, 3)));
        inputs.add(input(Format.REPLY, Reply.answer(new byte[] {1, 2, 3}, 1)));
        inputs.add(input(Format.REPLY, Reply.refused(new SessionException(Condition.REFUSED, "no"))));
        inputs.add(written(Format.RESULTS, out -> SessionResponse.write(out, results)));
        inputs.add(written(Format.PAGE, out -> SessionResponse.write(out, page)));
        inputs.add(written(Format.DESCRIPTION, out -> SessionResponse.write(out, new Description(2, columns))));
        return inputs;
    }

    private static byte[] written(Format format, Consumer<ByteWriter> writing) {
        ByteWriter out = new ByteWriter(BYTES_MAX);
        writing.accept(out);
        return input(format, out.toBytes());
    }

    @Override
    protected boolean parse(byte[] input, Path scratch) {
        byte[] message = body(input);
        ByteReader in = new ByteReader(message, MalformedMessageException::undecodable);
        try {
            var unused = switch (format(input, Format.values())) {
                case REQUEST -> request(RemoteRequest.decode(message));
                case REPLY -> Reply.decode(message);
                case RESULTS -> SessionResponse.results(in);
                case PAGE -> SessionResponse.page(in);
                case DESCRIPTION -> SessionResponse.description(in);
            };
            return true;
        } catch (MalformedMessageException | SessionException e) {
            return rejected(e);
        }
    }

    private static Object request(RemoteRequest request) throws SessionException {
        if (request.kind() != RemoteRequest.Kind.CALL) {
            return request;
        }
        SessionCall call = SessionCall.decode(request.call());
        return call.step() instanceof SessionCall.Execute execute && ChangePoll.is(execute.request())
                ? ChangePoll.of(execute.request())
                : call;
    }
}
