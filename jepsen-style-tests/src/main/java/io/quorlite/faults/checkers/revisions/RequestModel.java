package io.quorlite.faults.checkers.revisions;

import io.quorlite.faults.history.RecordedEvent;
import io.quorlite.faults.history.RecordedKeyValue;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.StoreRequest;
import io.quorlite.faults.history.TxnCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/**
 * A reference model of etcd's key-value requests. It follows the API documentation and deliberately shares no code with
 * the store. Each instance handles one request; not thread-safe.
 */
final class RequestModel {
    /**
     * The events and the response that etcd must produce for a request.
     *
     * @param events the changes in order; empty if the request wrote nothing
     * @param response the response; its revision is the newly written one after a write, and the store's current one
     *     otherwise
     */
    record Effect(List<RecordedEvent> events, Response response) {}

    private final long revisionBefore;
    private final LongFunction<KeyTree> states;
    private final List<RecordedEvent> events = new ArrayList<>();
    private KeyTree state;

    private RequestModel(long revisionBefore, LongFunction<KeyTree> states) {
        this.revisionBefore = revisionBefore;
        this.states = states;
        this.state = states.apply(revisionBefore);
    }

    /**
     * Returns the effect of {@code request} on the key space at {@code revisionBefore}.
     *
     * @param states the key space at each revision up to {@code revisionBefore}
     */
    static Effect apply(StoreRequest request, long revisionBefore, LongFunction<KeyTree> states) {
        RequestModel model = new RequestModel(revisionBefore, states);
        Response response = model.execute(request, model.chosen(request));
        return new Effect(List.copyOf(model.events), withRevision(response, model.currentRevision()));
    }

    /** Returns whether the model supports the request: key-value requests, but not lease or maintenance requests. */
    static boolean supports(StoreRequest request) {
        return request instanceof StoreRequest.Put
                || request instanceof StoreRequest.Range
                || request instanceof StoreRequest.DeleteRange
                || request instanceof StoreRequest.Txn;
    }

    /**
     * The branches that a transaction and its nested transactions take. All comparisons are evaluated before any write.
     */
    private record Choice(boolean succeeded, List<StoreRequest> branch, List<Choice> nested) {
        static final Choice NONE = new Choice(false, List.of(), List.of());
    }

    private Choice chosen(StoreRequest request) {
        if (!(request instanceof StoreRequest.Txn txn)) {
            return Choice.NONE;
        }
        boolean succeeded = txn.compares().stream().allMatch(this::holds);
        List<StoreRequest> branch = succeeded ? txn.success() : txn.failure();
        return new Choice(succeeded, branch, branch.stream().map(this::chosen).toList());
    }

    /**
     * Returns whether the comparison holds for every key in its range. For an empty range, numbers compare as zero and
     * a value comparison fails.
     */
    private boolean holds(TxnCondition compare) {
        List<RecordedKeyValue> kvs = state.in(compare.range());
        if (kvs.isEmpty()) {
            return compare.target() != TxnCondition.Target.VALUE
                    && holds(compare, new RecordedKeyValue(compare.range().key(), "", 0, 0, 0, 0));
        }
        return kvs.stream().allMatch(kv -> holds(compare, kv));
    }

    private static boolean holds(TxnCondition compare, RecordedKeyValue kv) {
        int sign = switch (compare.target()) {
            case VERSION -> Long.compare(kv.version(), compare.number());
            case CREATE -> Long.compare(kv.createRevision(), compare.number());
            case MOD -> Long.compare(kv.modRevision(), compare.number());
            case LEASE -> Long.compare(kv.lease(), compare.number());
            case VALUE -> kv.value().compareTo(compare.text());
        };
        return compare.relation().holds(sign);
    }

    private Response execute(StoreRequest request, Choice choice) {
        if (request instanceof StoreRequest.Put put) {
            return put(put);
        } else if (request instanceof StoreRequest.Range range) {
            return range(range);
        } else if (request instanceof StoreRequest.DeleteRange delete) {
            return delete(delete);
        } else if (request instanceof StoreRequest.Txn) {
            List<Response> parts = new ArrayList<>();
            for (int i = 0; i < choice.branch().size(); i++) {
                parts.add(execute(choice.branch().get(i), choice.nested().get(i)));
            }
            return new Response.TxnResult(0, choice.succeeded(), parts);
        }
        throw new IllegalArgumentException("not a key-value request: " + request);
    }

    private Response put(StoreRequest.Put put) {
        RecordedKeyValue before = state.get(put.key());
        long revision = revisionBefore + 1;
        RecordedKeyValue kv = new RecordedKeyValue(
                put.key(),
                put.value(),
                before == null ? revision : before.createRevision(),
                revision,
                before == null ? 1 : before.version() + 1,
                put.lease());
        state = state.with(kv);
        events.add(RecordedEvent.put(kv, before));
        return new Response.PutResult(0, put.prevKv() ? before : null);
    }

    private Response range(StoreRequest.Range range) {
        KeyTree tree = range.revision() > 0 ? states.apply(range.revision()) : state;
        List<RecordedKeyValue> all = tree.in(range.range());
        boolean more = !range.countOnly() && range.limit() > 0 && all.size() > range.limit();
        List<RecordedKeyValue> shown = range.countOnly() ? List.of() : more ? all.subList(0, (int) range.limit()) : all;
        return new Response.RangeResult(0, shown, all.size(), more);
    }

    private Response delete(StoreRequest.DeleteRange delete) {
        List<RecordedKeyValue> gone = state.in(delete.range());
        for (RecordedKeyValue kv : gone) {
            state = state.without(kv.key());
            events.add(RecordedEvent.delete(kv.key(), revisionBefore + 1, kv));
        }
        return new Response.DeleteResult(0, gone.size(), delete.prevKv() ? gone : List.of());
    }

    private long currentRevision() {
        return events.isEmpty() ? revisionBefore : revisionBefore + 1;
    }

    private static Response withRevision(Response response, long revision) {
        if (response instanceof Response.PutResult put) {
            return new Response.PutResult(revision, put.prevKv());
        } else if (response instanceof Response.RangeResult range) {
            return new Response.RangeResult(revision, range.kvs(), range.count(), range.more());
        } else if (response instanceof Response.DeleteResult delete) {
            return new Response.DeleteResult(revision, delete.deleted(), delete.prevKvs());
        } else if (response instanceof Response.TxnResult txn) {
            return new Response.TxnResult(revision, txn.succeeded(), txn.responses());
        }
        throw new AssertionError(response);
    }
}
