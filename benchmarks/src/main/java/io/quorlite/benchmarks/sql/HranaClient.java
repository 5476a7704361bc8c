package io.quorlite.benchmarks.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.sql.SQLException;
import java.util.StringJoiner;

/**
 * A benchmark client for SQL over HTTP, with one HTTP/1.1 connection. It supports only responses that are small enough
 * not to be chunked.
 */
final class HranaClient implements BenchmarkConnection {
    private static final String LENGTH = "content-length:";
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket;
    private final InputStream in;
    private final boolean keepsStream;
    private JsonElement baton = JsonNull.INSTANCE;
    private boolean inTransaction;

    /**
     * @param keepsStream false to open a stream for each statement outside a transaction, as libSQL's JavaScript and Go
     *     clients do
     */
    HranaClient(int port, boolean keepsStream) throws IOException {
        this.keepsStream = keepsStream;
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    @Override
    public long pauseMillisMax() {
        return 1;
    }

    @Override
    public void begin() throws SQLException {
        inTransaction = true;
        update("BEGIN");
    }

    @Override
    public void commit() throws SQLException {
        inTransaction = false;
        update("COMMIT");
    }

    @Override
    public void rollback() throws SQLException {
        if (inTransaction) {
            inTransaction = false;
            update("ROLLBACK");
        }
    }

    @Override
    public void update(String sql, Object... parameters) throws SQLException {
        var unused = execute(sql, parameters);
    }

    @Override
    public long value(String sql, Object... parameters) throws SQLException {
        return execute(sql, parameters)
                .get(0)
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject()
                .get("value")
                .getAsLong();
    }

    @Override
    public long rows(String sql, Object... parameters) throws SQLException {
        return execute(sql, parameters).size();
    }

    private JsonArray execute(String sql, Object... parameters) throws SQLException {
        StringJoiner arguments = new StringJoiner(",");
        for (Object parameter : parameters) {
            arguments.add("{\"type\":\"" + (parameter instanceof Long ? "integer" : "text") + "\",\"value\":"
                    + new JsonPrimitive(parameter.toString()) + "}");
        }
        JsonObject response;
        try {
            response = post("{\"baton\":" + baton + ",\"requests\":[{\"type\":\"execute\",\"stmt\":{\"sql\":"
                    + new JsonPrimitive(sql) + ",\"args\":[" + arguments + "]}}"
                    + (keepsStream || inTransaction ? "" : ",{\"type\":\"close\"}") + "]}");
        } catch (IOException e) {
            throw new SQLException(e.getMessage(), BROKEN, e);
        }
        baton = response.get("baton");
        JsonObject result = response.getAsJsonArray("results").get(0).getAsJsonObject();
        if (result.has("error")) {
            String code = result.getAsJsonObject("error").get("code").getAsString();
            throw new SQLException(result.toString(), code.equals("SQLITE_BUSY") ? RETRYABLE : code);
        }
        return result.getAsJsonObject("response").getAsJsonObject("result").getAsJsonArray("rows");
    }

    private JsonObject post(String body) throws IOException {
        String head = "POST /sql/" + RunningDatabase.NAME + "/v2/pipeline HTTP/1.1\r\nhost: localhost\r\n" + LENGTH
                + body.getBytes(UTF_8).length + "\r\n\r\n";
        socket.getOutputStream().write((head + body).getBytes(UTF_8));
        String status = line();
        int length = 0;
        for (String header = line(); !header.isEmpty(); header = line()) {
            if (header.startsWith(LENGTH)) {
                length = Integer.parseInt(header.substring(LENGTH.length()).strip());
            }
        }
        String response = new String(in.readNBytes(length), UTF_8);
        if (!status.contains(" 200 ") || length == 0) {
            throw new IOException("unexpected response: " + status + " " + response);
        }
        return JsonParser.parseString(response).getAsJsonObject();
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int octet = in.read(); octet != '\n'; octet = in.read()) {
            if (octet < 0) {
                throw new EOFException("the node closed the connection");
            }
            line.append((char) octet);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws SQLException {
        try {
            socket.close();
        } catch (IOException e) {
            throw new SQLException(e.getMessage(), BROKEN, e);
        }
    }
}
