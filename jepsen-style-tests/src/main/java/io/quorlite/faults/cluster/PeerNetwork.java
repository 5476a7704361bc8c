package io.quorlite.faults.cluster;

import io.quorlite.testing.TcpProxy;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * TCP proxies for the links between members. Peers reach each member through a proxy port, which applies the blocks and
 * delays of {@link LinkRules} to both directions of a connection. The proxy reads the sender's id from the first
 * message of a peer connection, so links must not be encrypted. Thread-safe.
 */
public final class PeerNetwork implements AutoCloseable {
    private static final int HELLO_BYTES = 32;
    private static final int FROM_OFFSET = 16;
    private static final int TO_OFFSET = 24;

    private final LinkRules rules;
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final List<Integer> targets;
    /**
     * Node indexes by member id. Each id is learned from the first message (the hello) of a peer connection to that
     * member.
     */
    private final Map<Long, Integer> members = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /**
     * Starts the proxies.
     *
     * @param targets the members' actual peer ports
     */
    public PeerNetwork(List<Integer> targets) throws IOException {
        this.targets = List.copyOf(targets);
        this.rules = new LinkRules(targets.size());
        for (int i = 0; i < targets.size(); i++) {
            int member = i;
            proxies.add(new TcpProxy(new ServerSocket(), dialer -> route(dialer, member)));
        }
    }

    /** Returns the proxy port through which peers reach {@code member}. */
    public int port(int member) {
        return proxies.get(member).port();
    }

    public LinkRules rules() {
        return rules;
    }

    /** Closes all open connections with a TCP reset. */
    public void resetAll() {
        proxies.forEach(TcpProxy::resetAll);
    }

    private TcpProxy.Route route(Socket dialer, int to) throws IOException, InterruptedException {
        byte[] hello = new byte[HELLO_BYTES];
        new DataInputStream(dialer.getInputStream()).readFully(hello);
        members.put(ByteBuffer.wrap(hello).getLong(TO_OFFSET), to);
        int from = awaitMember(ByteBuffer.wrap(hello).getLong(FROM_OFFSET));
        // Wait after accepting: a blocked link accepts connections but forwards nothing.
        rules.awaitUnblocked(from, to, to);
        return new TcpProxy.Route(targets.get(to), hello, link(from, to, to), link(to, from, to));
    }

    private TcpProxy.Link link(int from, int to, int listener) {
        return new TcpProxy.Link() {
            @Override
            public long delayNanos() {
                return TimeUnit.MILLISECONDS.toNanos(rules.delayMillis(from, to));
            }

            @Override
            public void await(int bytes) throws InterruptedException {
                TimeUnit.NANOSECONDS.sleep(rules.transmit(from, to, bytes));
                rules.awaitUnblocked(from, to, listener);
            }
        };
    }

    /**
     * Returns the node index of the member with this id, waiting up to 5 s for the proxy to learn the id. The proxy
     * learns a member's id from the first connection that a peer opens to the member. Peers open these connections at
     * startup.
     */
    private int awaitMember(long id) throws InterruptedException, IOException {
        for (int i = 0; i < 500 && !closed; i++) {
            Integer member = members.get(id);
            if (member != null) {
                return member;
            }
            Thread.sleep(10);
        }
        throw new IOException(
                "the proxy cannot identify member " + Long.toHexString(id) + ", because no peer has connected to it");
    }

    @Override
    public void close() throws IOException {
        closed = true;
        for (TcpProxy proxy : proxies) {
            proxy.close();
        }
        rules.heal();
    }
}
