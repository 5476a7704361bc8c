package io.quorlite.node.internal.admin.routes;

import com.google.gson.JsonObject;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.datastore.DefragmentResult;
import io.quorlite.node.internal.admin.api.NodeRecord;
import io.quorlite.node.internal.admin.client.AdminClient;
import io.quorlite.node.internal.admin.server.AdminReply;
import io.quorlite.node.internal.admin.server.AdminRequest;
import io.quorlite.node.internal.admin.status.LocalNode;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import io.quorlite.node.internal.support.http.AdminResponse;
import io.quorlite.replication.Member;
import io.quorlite.replication.ReplicationStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Defragments a member's database to reclaim unused disk space. A request for another member is forwarded to that
 * member's admin API, or to its peer port if the nodes have no admin port. Reads and writes continue meanwhile.
 * Blocking and thread-safe.
 */
public final class DefragRoute {
    public static final String PATH = "/v1/defrag";

    private static final long SECONDS_MAX = 600;
    private static final Set<String> FIELDS = Set.of("member", "timeoutSeconds");

    /**
     * How much longer than the requested timeout to wait for the result, so that the last defragmentation step can
     * finish and a forwarded request can return.
     */
    private static final Duration GRACE = Duration.ofSeconds(20);

    private final LocalNode node;
    private final @Nullable Peers peers;

    /** @param peers defragments other members through their peer ports; null to use their admin APIs instead */
    public DefragRoute(LocalNode node, @Nullable Peers peers) {
        this.node = node;
        this.peers = peers;
    }

    /** Defragments another member through its peer port, for at most {@code seconds}. Blocks. */
    public interface Peers {
        DefragResult defragment(Member member, long seconds, Duration timeout) throws IOException;
    }

    /** Defragments this member for at most {@code seconds}. Blocks. */
    public interface Local {
        DefragResult defragment(long seconds) throws InterruptedException;
    }

    /**
     * A defragmentation request.
     *
     * @param member the member's name or ID; null for the node that receives the request
     * @param timeoutSeconds the time after which defragmentation stops with a partial result; null for one minute
     */
    public record DefragRequest(
            @Nullable String member, @Nullable Long timeoutSeconds) {}

    /**
     * The result of a defragmentation.
     *
     * @param bytesBefore the previous size of the database files
     * @param complete false if the timeout expired first; the next call continues the work
     */
    public record DefragResult(String member, long bytesBefore, long bytesAfter, boolean complete) {}

    Object handle(AdminRequest request) throws InterruptedException {
        DefragRequest defragRequest = parseRequest(request);
        long seconds = defragRequest.timeoutSeconds() == null ? 60 : defragRequest.timeoutSeconds();
        ReplicationStatus status = node.store().status().replication();
        if (defragRequest.member() != null) {
            Member member = MemberOperations.named(node.store().members(), defragRequest.member())
                    .orElseThrow(() -> malformed("There is no member '" + defragRequest.member() + "'."));
            if (member.id() != status.memberId()) {
                return forward(request, status.memberId(), member, timeout(seconds));
            }
        }
        return defragmentLocally(seconds);
    }

    private static Duration timeout(long seconds) {
        if (seconds < 1 || seconds > SECONDS_MAX) {
            throw malformed("timeoutSeconds must be between 1 and " + SECONDS_MAX + ", not " + seconds + ".");
        }
        return Duration.ofSeconds(seconds);
    }

    private static DefragRequest parseRequest(AdminRequest request) {
        if (request.body().isBlank()) {
            return new DefragRequest(null, null);
        }
        for (String field : request.body(JsonObject.class).keySet()) {
            if (!FIELDS.contains(field)) {
                throw malformed("Unknown field '" + field + "' in the request. Valid fields: member, timeoutSeconds.");
            }
        }
        return request.body(DefragRequest.class);
    }

    private static AgentException malformed(String text) {
        return new AgentException(ErrorKind.USAGE, "MALFORMED", text, "");
    }

    private Object forward(AdminRequest request, long self, Member member, Duration timeout) {
        if (peers != null) {
            try {
                return peers.defragment(member, timeout.toSeconds(), timeout.plus(GRACE));
            } catch (IOException e) {
                throw new AgentException(
                        ErrorKind.UNREACHABLE,
                        "MEMBER_UNKNOWN",
                        "Cannot defragment " + member.name() + " at " + member.peerAddress() + ": "
                                + ErrorTranslator.describe(e),
                        Advice.of("Run the command on that node's host: ", Step.on(member.name(), "defrag")));
            }
        }
        AdminClient other = node.client(member.id())
                .orElseThrow(() -> new AgentException(
                        ErrorKind.UNREACHABLE,
                        "MEMBER_UNKNOWN",
                        "Cannot forward the request to " + member.name()
                                + ": it has not published an admin API address.",
                        Advice.of("Run the command on that node's host: ", Step.on(member.name(), "defrag"))));
        String forwardedFor = NodeRecord.hex(self) + " " + request.caller().address();
        AdminResponse reply = other.exchange(
                request.method(), request.target(), request.body(), forwardedFor.strip(), timeout.plus(GRACE));
        if (!reply.isOk()) {
            throw other.error(request.target(), reply);
        }
        return AdminReply.json(reply.status(), reply.body());
    }

    public DefragResult defragmentLocally(long seconds) throws InterruptedException {
        Duration timeout = timeout(seconds);
        try {
            DefragmentResult result = node.store()
                    .defragment(timeout)
                    .get(timeout.plus(GRACE.dividedBy(2)).toMillis(), TimeUnit.MILLISECONDS);
            return new DefragResult(node.name(), result.bytesBefore(), result.bytesAfter(), result.complete());
        } catch (TimeoutException e) {
            throw new AgentException(
                    ErrorKind.TIMEOUT,
                    "TIMEOUT",
                    "Defragmentation of " + node.name() + " did not finish within " + timeout.toSeconds()
                            + " s and is still running.",
                    "");
        } catch (ExecutionException e) {
            throw ErrorTranslator.toAgentException(e);
        }
    }
}
