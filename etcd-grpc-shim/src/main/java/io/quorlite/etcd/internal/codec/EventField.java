package io.quorlite.etcd.internal.codec;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.quorlite.etcd.proto.kv.Event;
import io.quorlite.mvcc.KeyEvent;
import io.quorlite.mvcc.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * An event in its encoding as a WatchResponse's field {@code events}.
 *
 * @param parts arrays that must not be modified
 * @param length the total size of the parts in bytes
 */
record EventField(List<byte[]> parts, int length) {
    private static final int EVENTS = 11;
    private static final int PREV_KV = 3;
    private static final int VALUE = 5;

    /**
     * The size from which a deleted value is shared instead of copied. One range deletion can remove hundreds of
     * megabytes, whose events the apply thread encodes.
     */
    private static final int SHARED_BYTES_MIN = 1 << 10;

    static EventField of(KeyEvent event) {
        KeyValue before = event.prevKv();
        Event message = ProtoMapper.event(event);
        try {
            if (event.isDelete() && before != null && before.value().length() >= SHARED_BYTES_MIN) {
                return sharing(message, before.value().unsafeArray());
            }
            byte[] field = new byte[CodedOutputStream.computeMessageSize(EVENTS, message)];
            CodedOutputStream out = CodedOutputStream.newInstance(field);
            out.writeMessage(EVENTS, message);
            out.checkNoSpaceLeft();
            return new EventField(List.of(field), field.length);
        } catch (IOException impossible) {
            throw new UncheckedIOException("the encoded event does not match its computed size", impossible);
        }
    }

    /** Encodes the fields around the previous value. Only the previous lease follows that value. */
    private static EventField sharing(Event message, byte[] value) throws IOException {
        var before = message.getPrevKv();
        int length = CodedOutputStream.computeMessageSize(EVENTS, message);
        byte[] lease =
                before.newBuilderForType().setLease(before.getLease()).build().toByteArray();
        byte[] head = new byte[length - value.length - lease.length];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        begin(out, EVENTS, message.getSerializedSize());
        message.toBuilder().clearPrevKv().build().writeTo(out);
        begin(out, PREV_KV, before.getSerializedSize());
        before.toBuilder().clearValue().clearLease().build().writeTo(out);
        begin(out, VALUE, value.length);
        out.checkNoSpaceLeft();
        return new EventField(lease.length == 0 ? List.of(head, value) : List.of(head, value, lease), length);
    }

    private static void begin(CodedOutputStream out, int field, int length) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(length);
    }
}
