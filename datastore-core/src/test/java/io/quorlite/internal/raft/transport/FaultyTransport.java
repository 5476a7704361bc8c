package io.quorlite.internal.raft.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.quorlite.internal.raft.transport.FaultyNetwork.Fate;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A member's transport on a {@link FaultyNetwork}. SOFAJRaft's messages may also be duplicated and reordered, as after
 * a reconnect. All other requests keep the transport's at-most-once guarantee.
 */
public final class FaultyTransport extends PeerTransport {
    private static final ReplyListener NOBODY = new ReplyListener() {
        @Override
        public void replied(ByteBuf payload) {}

        @Override
        public void failed(PeerUnavailableException failure) {}
    };

    private final FaultyNetwork network;
    private final long self;

    public FaultyTransport(FaultyNetwork network, PeerTransportConfig config, AddressBook book, Admission admission) {
        super(config, book, admission);
        this.network = network;
        this.self = config.memberId();
        network.register(this);
    }

    @Override
    public void call(long memberId, int kind, FrameBody body, long timeoutNanos, ReplyListener listener) {
        FrameBody copy = FrameBody.of(bytes(body)); // SOFAJRaft reuses its buffers
        ReplyListener once = new Once(memberId, timeoutNanos, listener);
        Fate fate = network.fateOfRequest(self, memberId, kind);
        if (fate == Fate.IS_LOST) {
            network.after(timeoutNanos, () -> once.failed(timeout(memberId)));
        } else if (network.losesResponses(kind)) {
            super.call(memberId, kind, copy, timeoutNanos, NOBODY);
            network.after(timeoutNanos, () -> once.failed(timeout(memberId)));
        } else if (fate == Fate.IS_LATE) {
            network.after(network.lateNanos(), () -> super.call(memberId, kind, copy, timeoutNanos, once));
        } else {
            super.call(memberId, kind, copy, timeoutNanos, once);
            if (fate == Fate.COMES_TWICE && kind <= PeerKinds.ENGINE_LAST) {
                network.after(network.lateNanos(), () -> super.call(memberId, kind, copy, timeoutNanos, NOBODY));
            }
        }
    }

    @Override
    public void send(long memberId, int kind, FrameBody body) {
        Fate fate = network.fateOfRequest(self, memberId, kind);
        if (fate == Fate.IS_LOST) {
            return;
        }
        FrameBody copy = FrameBody.of(bytes(body));
        boolean delayed = kind <= PeerKinds.ENGINE_LAST && (fate == Fate.IS_LATE || fate == Fate.COMES_TWICE);
        if (delayed) {
            network.after(network.lateNanos(), () -> super.send(memberId, kind, copy));
        }
        if (!delayed || fate == Fate.COMES_TWICE) {
            super.send(memberId, kind, copy);
        }
    }

    private static byte[] bytes(FrameBody body) {
        ByteBuf out = Unpooled.buffer(body.bytes());
        body.write(out);
        return ByteBufUtil.getBytes(out);
    }

    private static PeerUnavailableException timeout(long memberId) {
        return new PeerUnavailableException(
                PeerUnavailableException.Reason.TIMEOUT, MemberIds.text(memberId) + " did not answer");
    }

    /** Applies the network's faults to the response, and notifies the listener exactly once. */
    private final class Once implements ReplyListener {
        private final long memberId;
        private final long timeoutNanos;
        private final ReplyListener listener;
        private final AtomicBoolean told = new AtomicBoolean();

        Once(long memberId, long timeoutNanos, ReplyListener listener) {
            this.memberId = memberId;
            this.timeoutNanos = timeoutNanos;
            this.listener = listener;
        }

        @Override
        public void replied(ByteBuf payload) {
            Fate fate = network.fate(memberId, self);
            if (fate == Fate.IS_LOST) {
                network.after(timeoutNanos, () -> failed(timeout(memberId)));
            } else if (fate == Fate.IS_LATE) {
                byte[] bytes = ByteBufUtil.getBytes(payload);
                network.after(network.lateNanos(), () -> tell(Unpooled.wrappedBuffer(bytes)));
            } else {
                tell(payload);
            }
        }

        @Override
        public boolean infersSuccess() {
            return listener.infersSuccess();
        }

        @Override
        public boolean hasSucceeded() {
            return listener.hasSucceeded();
        }

        private void tell(ByteBuf payload) {
            if (told.compareAndSet(false, true)) {
                listener.replied(payload);
            }
        }

        @Override
        public void failed(PeerUnavailableException failure) {
            if (told.compareAndSet(false, true)) {
                listener.failed(failure);
            }
        }
    }
}
