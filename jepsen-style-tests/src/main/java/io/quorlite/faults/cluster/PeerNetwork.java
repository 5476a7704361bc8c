package io.quorlite.faults.cluster;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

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
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final List<Integer> targets;
    /**
     * Node indexes by member id. Each id is learned from the first message (the hello) of a peer connection to that
     * member.
     */
    private final Map<Long, Integer> members = new ConcurrentHashMap<>();

    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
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
            ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            listeners.add(listener);
            int member = i;
            start("peer-door-" + i, () -> acceptAll(listener, member));
        }
    }

    /** Returns the proxy port through which peers reach {@code member}. */
    public int port(int member) {
        return listeners.get(member).getLocalPort();
    }

    public LinkRules rules() {
        return rules;
    }

    /** Closes all open connections with a TCP reset. */
    public void resetAll() {
        open.forEach(PeerNetwork::reset);
    }

    private void acceptAll(ServerSocket listener, int member) {
        while (!closed) {
            try {
                Socket socket = listener.accept();
                start("peer-link-to-" + member, () -> serve(socket, member));
            } catch (IOException e) {
                return; // the server socket was closed
            }
        }
    }

    private void serve(Socket dialer, int to) {
        open.add(dialer);
        try {
            dialer.setTcpNoDelay(true);
            byte[] hello = new byte[HELLO_BYTES];
            new DataInputStream(dialer.getInputStream()).readFully(hello);
            members.put(ByteBuffer.wrap(hello).getLong(TO_OFFSET), to);
            int from = awaitMember(ByteBuffer.wrap(hello).getLong(FROM_OFFSET));
            // Wait after accepting: a blocked link accepts connections but forwards nothing.
            rules.awaitUnblocked(from, to, to);
            Socket target = new Socket();
            open.add(target);
            target.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), targets.get(to)), 1000);
            target.setTcpNoDelay(true);
            target.getOutputStream().write(hello);
            new LinkPump(rules, from, to, to, dialer, target, this::forget).start();
            new LinkPump(rules, to, from, to, target, dialer, this::forget).start();
        } catch (IOException e) {
            forget(dialer);
        } catch (InterruptedException e) {
            forget(dialer);
            Thread.currentThread().interrupt();
        }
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

    private void forget(Socket socket) {
        open.remove(socket);
        reset(socket);
    }

    private static void reset(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            return; // already closed
        }
    }

    static void start(String name, Runnable body) {
        Thread thread = new Thread(body, name);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        closed = true;
        for (ServerSocket listener : listeners) {
            listener.close();
        }
        rules.heal();
        resetAll();
    }
}
