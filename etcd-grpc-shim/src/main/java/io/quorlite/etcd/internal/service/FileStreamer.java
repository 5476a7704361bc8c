package io.quorlite.etcd.internal.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorlite.etcd.internal.codec.StatusMapper;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Streams a file to a client with flow control. The sending thread blocks until gRPC's ready or cancel callback wakes
 * it.
 *
 * @param <R> the type of the message that carries a chunk
 */
final class FileStreamer<R> {
    /** The chunk size, the same as etcd's. */
    private static final int CHUNK_BYTES = 32 << 10;

    /** How far the sending thread may run ahead of the connection. By default, it would wait after every chunk. */
    private static final int BUFFERED_BYTES = 1 << 20;

    private static final Status TOO_SLOW = Status.DEADLINE_EXCEEDED.withDescription(
            "the snapshot download was aborted because the client read too slowly; downloads must not stall, because"
                    + " the snapshot's temporary file occupies the member's disk until it is sent");

    private final ServerCallStreamObserver<R> client;
    private final Message<R> message;
    private final Duration idleTimeout;

    /** Builds the gRPC response message that carries one chunk of the file. */
    @FunctionalInterface
    interface Message<R> {
        R of(ByteString part, long remainingBytes);
    }

    /** The source of the file to send. Opening it may block. */
    @FunctionalInterface
    interface Source {
        FileChannel open() throws IOException;
    }

    /**
     * Creates a streamer for one gRPC call. Must be called on the thread that received the request.
     *
     * @param idleTimeout how long the client may read nothing before the call fails; limited because the file occupies
     *     disk space until it is sent
     */
    FileStreamer(ServerCallStreamObserver<R> client, Message<R> message, Duration idleTimeout) {
        this.client = client;
        this.message = message;
        this.idleTimeout = idleTimeout;
        client.setOnReadyThreshold(BUFFERED_BYTES);
        client.setOnReadyHandler(this::wake);
        client.setOnCancelHandler(this::wake);
    }

    private synchronized void wake() {
        notifyAll();
    }

    /** Sends the whole file and completes the stream, or fails the call. */
    void send(Source source) {
        try (FileChannel file = source.open()) {
            long length = file.size();
            for (long sent = 0; sent < length; ) {
                if (!awaitReady()) {
                    return;
                }
                ByteString part = read(file, (int) Math.min(CHUNK_BYTES, length - sent));
                sent += part.size();
                client.onNext(message.of(part, length - sent));
            }
            client.onCompleted();
        } catch (IOException | RuntimeException e) {
            if (!client.isCancelled()) {
                client.onError(status(e).asRuntimeException());
            }
        }
    }

    private static Status status(Exception failure) {
        if (failure instanceof ClosedByInterruptException) {
            return StatusMapper.STOPPED;
        }
        if (failure instanceof ClosedChannelException) {
            return TOO_SLOW; // the store closed the file to reclaim disk space
        }
        return StatusMapper.of(failure);
    }

    /** Waits until the gRPC stream can accept another message. Returns false if the client has cancelled the call. */
    private synchronized boolean awaitReady() {
        long deadlineNanos = System.nanoTime() + idleTimeout.toNanos();
        while (!client.isReady() && !client.isCancelled()) {
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            if (leftMillis <= 0) {
                throw TOO_SLOW.asRuntimeException();
            }
            try {
                wait(leftMillis);
            } catch (InterruptedException stopping) {
                throw StatusMapper.STOPPED.asRuntimeException();
            }
        }
        return !client.isCancelled();
    }

    private static ByteString read(FileChannel file, int length) throws IOException {
        ByteBuffer part = ByteBuffer.allocate(length);
        while (part.hasRemaining()) {
            if (file.read(part) < 0) {
                throw new EOFException("unexpected end of the snapshot file");
            }
        }
        return UnsafeByteOperations.unsafeWrap(part.flip());
    }
}
