package io.quorlite.benchmarks.beside;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Requests and downloads a backup directly over the admin socket. Starting the CLI instead would compete with the node
 * for CPU.
 */
final class BackupCall {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final String REQUEST =
            "POST /v1/backups HTTP/1.1\r\nHost: node\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";

    private BackupCall() {}

    /** Downloads a backup and returns the size of the HTTP response in bytes. */
    static long receivedBytes(Path adminSocket) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(adminSocket));
            ByteBuffer request = ByteBuffer.wrap(REQUEST.getBytes(StandardCharsets.US_ASCII));
            while (request.hasRemaining()) {
                channel.write(request);
            }
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            long bytes = 0;
            String status = "";
            for (int read = channel.read(buffer); read >= 0; read = channel.read(buffer)) {
                status = bytes == 0 ? new String(buffer.array(), 0, read, StandardCharsets.ISO_8859_1) : status;
                bytes += read;
                buffer.clear();
            }
            if (!status.startsWith("HTTP/1.1 200")) {
                throw new IOException("the backup request failed: " + status);
            }
            return bytes;
        }
    }
}
