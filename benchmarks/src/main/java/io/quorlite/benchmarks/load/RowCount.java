package io.quorlite.benchmarks.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.quorlite.etcd.proto.kv.KeyValue;
import io.quorlite.etcd.proto.rpc.KVGrpc;
import io.quorlite.etcd.proto.rpc.RangeRequest;
import io.quorlite.etcd.proto.rpc.RangeResponse;
import io.quorlite.etcd.proto.rpc.ResponseHeader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * A Range response decoded only as far as pagination needs: the row count, the last key, whether more rows follow, and
 * the revision. The client shares the machine with the servers, so allocating an object per row would distort the
 * measurement.
 */
record RowCount(long rows, ByteString lastKey, boolean more, long revision) {
    static final MethodDescriptor<RangeRequest, RowCount> RANGE = KVGrpc.getRangeMethod().toBuilder(
                    KVGrpc.getRangeMethod().getRequestMarshaller(), new Reader())
            .build();

    private static final class Reader implements MethodDescriptor.Marshaller<RowCount> {
        @Override
        public InputStream stream(RowCount value) {
            throw new AssertionError("this marshaller only parses responses");
        }

        @Override
        public RowCount parse(InputStream reply) {
            try {
                return read(CodedInputStream.newInstance(reply));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot parse the response as a RangeResponse", e);
            }
        }

        private static RowCount read(CodedInputStream reply) throws IOException {
            reply.setSizeLimit(Integer.MAX_VALUE);
            long rows = 0;
            long revision = 0;
            boolean more = false;
            ByteString lastKey = ByteString.EMPTY;
            for (int tag = reply.readTag(); tag != 0; tag = reply.readTag()) {
                switch (WireFormat.getTagFieldNumber(tag)) {
                    case RangeResponse.HEADER_FIELD_NUMBER ->
                        revision =
                                ResponseHeader.parseFrom(reply.readByteArray()).getRevision();
                    case RangeResponse.KVS_FIELD_NUMBER -> {
                        rows++;
                        lastKey = key(reply);
                    }
                    case RangeResponse.MORE_FIELD_NUMBER -> more = reply.readBool();
                    default -> reply.skipField(tag);
                }
            }
            return new RowCount(rows, lastKey, more, revision);
        }

        /** Reads a row's key and skips the rest of the row. Both Quorlite and etcd encode the key first. */
        private static ByteString key(CodedInputStream reply) throws IOException {
            int limit = reply.pushLimit(reply.readRawVarint32());
            ByteString key = ByteString.EMPTY;
            int tag = reply.readTag();
            if (WireFormat.getTagFieldNumber(tag) == KeyValue.KEY_FIELD_NUMBER) {
                key = reply.readBytes();
            }
            reply.skipRawBytes(reply.getBytesUntilLimit());
            reply.popLimit(limit);
            return key;
        }
    }
}
