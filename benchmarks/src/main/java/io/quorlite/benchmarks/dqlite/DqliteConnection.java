package io.quorlite.benchmarks.dqlite;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import jdk.net.ExtendedSocketOptions;

/**
 * A connection to a dqlite node, with one request in flight at a time. Prepared statements are cached, as in a
 * performance-conscious Go application. Not thread-safe.
 *
 * @see <a href="https://dqlite.io/docs/reference/wire-protocol">the protocol</a>
 */
public final class DqliteConnection implements AutoCloseable {
    /** An error response from a dqlite node. */
    public static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1;
        private static final int SQLITE_BUSY = 5;

        private final long code;

        RefusedException(long code, String message) {
            super("dqlite: " + message + " (" + code + ")");
            this.code = code;
        }

        /**
         * Returns whether the error is {@code SQLITE_BUSY} or one of its extended codes, meaning that another client
         * was writing.
         */
        public boolean isBusy() {
            return (code & 0xff) == SQLITE_BUSY;
        }
    }

    private static final int CONNECT_MILLIS = 2_000;
    private static final int RESPONSE_MILLIS = 60_000;
    private static final int RESPONSE_BYTES_MAX = 64 << 20;
    private static final long PROTOCOL = 1;

    private static final int LEADER = 0;
    private static final int OPEN = 3;
    private static final int PREPARE = 4;
    private static final int EXECUTE = 5;
    private static final int QUERY = 6;
    private static final int ADD = 12;
    private static final int ASSIGN = 13;
    private static final long VOTER = 0;

    private static final int FAILURE = 0;

    private final Socket socket = new Socket();
    private final DataInputStream input;
    private final Message request = new Message();
    private final Map<String, Integer> statements = new HashMap<>();

    public DqliteConnection(int port) throws IOException {
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_MILLIS);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(RESPONSE_MILLIS);
        this.input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        ByteBuffer hello = ByteBuffer.allocate(Message.WORD).order(ByteOrder.LITTLE_ENDIAN);
        socket.getOutputStream().write(hello.putLong(PROTOCOL).array());
    }

    /** Returns the leader's port according to this node, or 0 if the node knows no leader. */
    int leaderPort() throws IOException, RefusedException {
        ByteBuffer answer = send(request.of(LEADER).number(0));
        answer.getLong();
        String address = text(answer);
        return address.isEmpty() ? 0 : Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** Adds a node to the cluster as a voter. */
    void join(long id, int port) throws IOException, RefusedException {
        send(request.of(ADD).number(id).text("127.0.0.1:" + port));
        send(request.of(ASSIGN).number(id).number(VOTER));
    }

    public void open(String database) throws IOException, RefusedException {
        send(request.of(OPEN).text(database).number(0).text(""));
    }

    /**
     * Executes a statement that returns no rows.
     *
     * @param parameters {@code Long} and {@code String} values
     */
    public void update(String sql, Object... parameters) throws IOException, RefusedException {
        int statement = prepared(sql);
        send(request.of(EXECUTE).pair(0, statement).parameters(parameters));
    }

    /** Runs a query and decodes every cell of every row. */
    public DqliteRows query(String sql, Object... parameters) throws IOException, RefusedException {
        int statement = prepared(sql);
        DqliteRows rows = new DqliteRows();
        ByteBuffer part = send(request.of(QUERY).pair(0, statement).parameters(parameters));
        while (rows.read(part)) {
            // The node sends the next part only after a TCP ACK for this one, which Linux would delay by 40 ms.
            socket.setOption(ExtendedSocketOptions.TCP_QUICKACK, true);
            part = readResponse();
        }
        return rows;
    }

    private int prepared(String sql) throws IOException, RefusedException {
        Integer known = statements.get(sql);
        if (known == null) {
            ByteBuffer answer = send(request.of(PREPARE).number(0).text(sql));
            answer.getInt();
            known = answer.getInt();
            statements.put(sql, known);
        }
        return known;
    }

    private ByteBuffer send(Message message) throws IOException, RefusedException {
        ByteBuffer bytes = message.end();
        socket.getOutputStream().write(bytes.array(), 0, bytes.limit());
        return readResponse();
    }

    private ByteBuffer readResponse() throws IOException, RefusedException {
        byte[] head = new byte[Message.WORD];
        input.readFully(head);
        int words = ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getInt();
        if (words < 0 || words > RESPONSE_BYTES_MAX / Message.WORD) {
            throw new IOException("dqlite sent a response with an invalid length of " + words + " eight-byte words");
        }
        byte[] body = new byte[words * Message.WORD];
        input.readFully(body);
        ByteBuffer answer = ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN);
        if (head[Integer.BYTES] == FAILURE) {
            throw new RefusedException(answer.getLong(), text(answer));
        }
        return answer;
    }

    /** Reads a string, which is zero-terminated and padded to a multiple of eight bytes. */
    static String text(ByteBuffer from) {
        int start = from.position();
        int end = start;
        while (from.get(end) != 0) {
            end++;
        }
        from.position(end / Message.WORD * Message.WORD + Message.WORD);
        return new String(from.array(), start, end - start, StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
