package io.quorlite.server.internal.hrana;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorlite.server.internal.hrana.HranaRequest.Batch;
import io.quorlite.server.internal.hrana.HranaRequest.Form;
import io.quorlite.server.internal.hrana.HranaRequest.Operation;
import io.quorlite.server.internal.hrana.HranaRequest.Step;
import io.quorlite.server.internal.http.HttpExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One Hrana request over HTTP. It is parsed on the event loop, and then runs in its stream's session on an SQL thread.
 */
final class HranaExchange {
    static final String TRANSPORT = "http";

    private final HranaContext context;
    private final HttpExchange exchange;
    private final HranaRequest request;
    private final HranaStream stream;
    private final JsonBuffer out;
    private ByteBuffer rest = ByteBuffer.allocate(0); // the last bytes of the response, which are not sent yet
    private @Nullable HranaException failure;

    private HranaExchange(HranaContext context, HttpExchange exchange, HranaRequest request, HranaStream stream) {
        this.context = context;
        this.exchange = exchange;
        this.request = request;
        this.stream = stream;
        this.out = new JsonBuffer(context.host());
    }

    /**
     * Starts to serve a request, without blocking.
     *
     * @throws HranaException if the request is rejected; the caller must then respond
     */
    static void start(HranaContext context, HttpExchange exchange, Form form, String database, HranaCaller caller)
            throws HranaException {
        if (!context.admits(exchange.body().length)) {
            throw HranaException.outOfMemory();
        }
        HranaRequest request = HranaParser.parse(exchange.body(), form);
        Baton baton = request.baton() == null ? null : Baton.parse(request.baton());
        if (baton == null && request.baton() != null) {
            throw HranaStreams.expired();
        }
        HranaStream stream = context.streams().acquire(baton, request.operations(), database, caller);
        context.host().addHeldBytes(HranaContext.HEAP_PER_BYTE * exchange.body().length);
        HranaExchange started = new HranaExchange(context, exchange, request, stream);
        try {
            context.execute(() -> started.run(caller));
        } catch (HranaException noThread) {
            started.release();
            throw noThread;
        }
    }

    private void run(HranaCaller caller) {
        try {
            stream.run(caller, exchange::isOpen, this::respond);
        } catch (HranaException e) {
            context.observer().rejected(TRANSPORT, e.code());
            failure = e;
        } catch (IOException | RuntimeException | Error e) {
            failure = HranaException.endedEarly(e);
        } finally {
            release();
        }
        if (failure == null) {
            exchange.finish(rest);
        } else {
            failure.abort(exchange);
        }
    }

    private void release() {
        out.close();
        context.host().addHeldBytes(-HranaContext.HEAP_PER_BYTE * exchange.body().length);
        context.streams().release(stream);
    }

    private boolean respond(HranaSession session) throws IOException {
        session.responded();
        HranaCall call = new HranaCall(context, TRANSPORT, session, exchange::isOpen, out);
        Form form = request.form();
        if (form == Form.CURSOR) {
            return cursor(call, session);
        }
        if (form == Form.PIPELINE) {
            pipeline(call, session);
        } else {
            try {
                call.run(request.operations().get(0));
            } catch (HranaException e) {
                failure = e;
                return false;
            }
        }
        out.raw("\n").sendFullChunks(exchange);
        rest = out.rest();
        return form == Form.PIPELINE && (exchange.isOpen() || exchange.hasBegun());
    }

    /**
     * Runs a pipeline. The response is buffered, because a statement that fails after some rows must yield only an
     * error.
     */
    private void pipeline(HranaCall call, HranaSession session) throws IOException {
        List<Operation> operations = request.operations();
        out.raw("{\"results\":[");
        for (int i = 0; i < operations.size(); i++) {
            int start = out.raw(i == 0 ? "" : ",").size();
            try {
                out.raw("{\"type\":\"ok\",\"response\":");
                call.run(operations.get(i));
                out.raw("}");
            } catch (HranaException e) {
                out.truncate(start);
                out.raw("{\"type\":\"error\",\"error\":").raw(e.json()).raw("}");
            }
        }
        // Omit the baton only if the client has closed its stream. A client that still uses its stream but gets no
        // baton would continue on a new stream, and not notice that its session state is lost.
        out.raw("],\"baton\":").string(session.isClosed() ? null : baton(finalState(session)));
        out.raw(",\"base_url\":null}");
    }

    /**
     * Runs a batch, and streams its results as lines, at the pace at which the client reads them. The first line has
     * the baton, and is written as late as possible, so that the baton of a short response records the state after the
     * batch.
     */
    private boolean cursor(HranaCall call, HranaSession session) {
        List<Step> steps = ((Batch) request.operations().get(0)).steps();
        try {
            call.cursor(steps, () -> {
                if (out.raw("\n").hasFullChunks() && !exchange.hasBegun()) {
                    StreamState state = session.state();
                    exchange.send(firstLine(StreamEffects.keepState(request.operations()) ? state : state.pinned()));
                }
                out.sendFullChunks(exchange);
            });
        } catch (IOException e) {
            failure = HranaException.endedEarly(e);
            // A client may abandon a query's unread rows and keep its stream, but not if later steps of the batch may
            // have been skipped.
            return exchange.hasBegun() && steps.size() == 1;
        }
        rest = out.rest();
        if (!exchange.hasBegun()) {
            ByteBuffer first = firstLine(finalState(session));
            rest = ByteBuffer.allocate(first.remaining() + rest.remaining())
                    .put(first)
                    .put(rest)
                    .flip();
        }
        return exchange.isOpen() || exchange.hasBegun();
    }

    /**
     * Records that the client receives all results of this request, and returns the stream state to encode in the baton
     * (continuation token) that is sent with them.
     */
    private static StreamState finalState(HranaSession session) {
        session.responded();
        return session.state();
    }

    private ByteBuffer firstLine(StreamState state) {
        return UTF_8.encode("{\"baton\":\"" + baton(state) + "\",\"base_url\":null}\n");
    }

    private String baton(StreamState state) {
        return context.streams().issueBaton(stream, state).text();
    }
}
