package io.quorlite.internal.command;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.common.internal.ByteWriter;
import io.quorlite.mvcc.Bytes;

/**
 * Encodes and decodes a {@link RestoreStep}.
 *
 * <pre>
 * body   format(1 byte, 1)  kind(1 byte)  id(8 bytes)  and then
 *        1 begin  bytes(varint)
 *        2 chunk  offset(varint)  data(length, bytes)
 *        3 load   hash(8 bytes)  revision(varint)
 *        4 drop
 * </pre>
 *
 * Stateless.
 */
final class RestoreStepCodec {
    private static final int FORMAT = 1;
    private static final int BEGIN = 1;
    private static final int CHUNK = 2;
    private static final int LOAD = 3;
    private static final int DROP = 4;

    private RestoreStepCodec() {}

    static void write(ByteWriter out, RestoreStep step) {
        out.octet(FORMAT);
        if (step instanceof RestoreStep.Begin begin) {
            writeHead(out, BEGIN, step);
            out.number(begin.bytes());
        } else if (step instanceof RestoreStep.Chunk chunk) {
            writeHead(out, CHUNK, step);
            out.number(chunk.offset());
            out.blob(chunk.data().unsafeArray());
        } else if (step instanceof RestoreStep.Load load) {
            writeHead(out, LOAD, step);
            out.fixedLong(load.hash());
            out.number(load.revision());
        } else {
            writeHead(out, DROP, step);
        }
    }

    private static void writeHead(ByteWriter out, int kind, RestoreStep step) {
        out.octet(kind);
        out.fixedLong(step.id());
    }

    static RestoreStep read(ByteReader in) {
        int format = in.octet();
        if (format != FORMAT) {
            throw in.malformed("restore step has format " + format + ", but this build reads only format " + FORMAT);
        }
        int kind = in.octet();
        long id = in.fixedLong();
        return switch (kind) {
            case BEGIN -> new RestoreStep.Begin(id, in.number());
            case CHUNK -> new RestoreStep.Chunk(id, in.number(), Bytes.wrap(in.blob()));
            case LOAD -> new RestoreStep.Load(id, in.fixedLong(), in.number());
            case DROP -> new RestoreStep.Drop(id);
            default -> throw in.malformed("unknown kind of restore step " + kind);
        };
    }
}
