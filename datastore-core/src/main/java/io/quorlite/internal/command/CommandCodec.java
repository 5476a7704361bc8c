package io.quorlite.internal.command;

import io.quorlite.common.internal.ByteReader;
import io.quorlite.common.internal.ByteWriter;
import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Txn;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes a batch of proposals, which forms one entry of the replicated log.
 *
 * <pre>
 * entry     version(1 byte, 1)  count(4 bytes)  proposal*
 * proposal  origin(8 bytes)  sequence(varint)  kind(1 byte)  body
 * body      1 single operation   op
 *           2 transaction        compares, success, failure: each a count(varint) and that many elements
 *           3 lease grant        id(8 bytes)  ttl seconds(signed varint)
 *           4 lease revoke       id(8 bytes)
 *           5 lease checkpoint   count(varint), then per lease: id(8 bytes)  remaining seconds(signed varint)
 *           6 compact            revision(signed varint)
 *           7 in term            term(varint)  kind(1 byte)  body of any kind except 7
 *           8 system write       see {@link SystemTxnCodec}
 *           9 restore step       see {@link RestoreStepCodec}
 *           10 with a caller     0 for the host, or 1, user(length, bytes), since(varint); then kind(1 byte) and
 *                                body of a client command
 *           11 login             user(length, bytes)  since(varint)  hash of the token(length, bytes)
 *           12 SQL statements    see {@link CommitGroupCodec}
 *           13 SQL pages         see {@link PageChunkCodec}
 *           14 raise revision    revision(varint)
 * </pre>
 *
 * <p>See {@link TxnCodec} for operations and compares. Fixed-size numbers are big-endian; see {@link ByteWriter} for
 * varints. A released format must stay readable, which the tests check with golden files.
 *
 * <p>Stateless and thread-safe.
 */
public final class CommandCodec {
    static final int VERSION = 1;

    private static final int HEADER_BYTES = 5;

    private static final int SINGLE_OP = 1;
    private static final int TXN = 2;
    private static final int LEASE_GRANT = 3;
    private static final int LEASE_REVOKE = 4;
    private static final int LEASE_CHECKPOINT = 5;
    private static final int COMPACT = 6;
    private static final int IN_TERM = 7;
    private static final int SYSTEM_WRITE = 8;
    private static final int RESTORE_STEP = 9;
    private static final int AUTHENTICATED = 10;
    private static final int LOGIN = 11;
    private static final int COMMIT_GROUP = 12;
    private static final int PAGE_CHUNK = 13;
    private static final int RAISE_REVISION = 14;

    private static final int HOST = 0;
    private static final int USER = 1;

    private CommandCodec() {}

    /**
     * Encodes {@code proposals} as one log entry.
     *
     * @param bytesExpected the estimated size, used to presize the buffer
     * @throws IllegalArgumentException if transactions are nested too deeply
     */
    public static byte[] encode(List<Proposal> proposals, int bytesExpected) {
        ByteWriter out = new ByteWriter(HEADER_BYTES + bytesExpected, Integer.MAX_VALUE - Long.BYTES);
        out.octet(VERSION);
        out.fixedInt(proposals.size());
        for (Proposal proposal : proposals) {
            out.fixedLong(proposal.id().origin());
            out.number(proposal.id().sequence());
            writeCommand(out, proposal.command());
        }
        return out.toBytes();
    }

    /**
     * Decodes the proposals of a log entry, in order.
     *
     * @throws MalformedCommandException if {@code entry} is truncated or otherwise invalid, has trailing bytes, or has
     *     an unknown version
     */
    public static List<Proposal> decode(byte[] entry) {
        ByteReader in =
                new ByteReader(entry, problem -> new MalformedCommandException("malformed log entry: " + problem));
        int version = in.octet();
        if (version != VERSION) {
            throw new MalformedCommandException(
                    "the log entry has format version " + version + ", but this build reads only version " + VERSION);
        }
        int count = in.fixedInt();
        if (count < 0 || count > in.remaining()) {
            throw in.malformed("invalid proposal count " + Integer.toUnsignedString(count));
        }
        List<Proposal> proposals = new ArrayList<>(Math.min(count, 1_024));
        for (int i = 0; i < count; i++) {
            proposals.add(new Proposal(new RequestId(in.fixedLong(), in.number()), readCommand(in)));
        }
        if (in.remaining() > 0) {
            throw in.malformed("trailing bytes: " + in.remaining());
        }
        return proposals;
    }

    private static void writeCommand(ByteWriter out, Command command) {
        if (command instanceof Command.Write write) {
            writeTxn(out, write.txn());
        } else if (command instanceof Command.LeaseGrant grant) {
            out.octet(LEASE_GRANT);
            out.fixedLong(grant.id());
            out.signedNumber(grant.ttlSeconds());
        } else if (command instanceof Command.LeaseRevoke revoke) {
            out.octet(LEASE_REVOKE);
            out.fixedLong(revoke.id());
        } else if (command instanceof Command.LeaseCheckpoint checkpoint) {
            writeCheckpoint(out, checkpoint);
        } else if (command instanceof Command.Compact compact) {
            out.octet(COMPACT);
            out.signedNumber(compact.revision());
        } else if (command instanceof Command.RaiseRevision raise) {
            out.octet(RAISE_REVISION);
            out.number(raise.revision());
        } else if (command instanceof Command.SystemWrite write) {
            out.octet(SYSTEM_WRITE);
            SystemTxnCodec.write(out, write.txn());
        } else if (command instanceof RestoreStep step) {
            out.octet(RESTORE_STEP);
            RestoreStepCodec.write(out, step);
        } else if (command instanceof Command.Authenticated by) {
            out.octet(AUTHENTICATED);
            writeCaller(out, by.caller());
            writeCommand(out, by.command());
        } else if (command instanceof Command.Login login) {
            out.octet(LOGIN);
            out.text(login.user());
            out.number(login.since());
            out.blob(login.token().unsafeArray());
        } else if (command instanceof CommitGroup group) {
            out.octet(COMMIT_GROUP);
            CommitGroupCodec.write(out, group);
        } else if (command instanceof PageChunk chunk) {
            out.octet(PAGE_CHUNK);
            PageChunkCodec.write(out, chunk);
        } else if (command instanceof Command.InTerm bound) {
            out.octet(IN_TERM);
            out.number(bound.term());
            writeCommand(out, bound.command());
        } else {
            throw new AssertionError(command);
        }
    }

    private static void writeCaller(ByteWriter out, Caller caller) {
        if (caller instanceof Caller.User user) {
            out.octet(USER);
            out.text(user.name());
            out.number(user.since());
        } else {
            out.octet(HOST);
        }
    }

    private static void writeTxn(ByteWriter out, Txn txn) {
        if (isSingleOp(txn)) {
            out.octet(SINGLE_OP);
            TxnCodec.writeOp(out, txn.success().get(0), 0);
        } else {
            out.octet(TXN);
            TxnCodec.writeTxn(out, txn, 0);
        }
    }

    private static boolean isSingleOp(Txn txn) {
        return txn.compares().isEmpty()
                && txn.success().size() == 1
                && txn.failure().isEmpty();
    }

    private static void writeCheckpoint(ByteWriter out, Command.LeaseCheckpoint checkpoint) {
        out.octet(LEASE_CHECKPOINT);
        out.number(checkpoint.leases().size());
        for (Command.LeaseCheckpoint.Remaining lease : checkpoint.leases()) {
            out.fixedLong(lease.id());
            out.signedNumber(lease.remainingSeconds());
        }
    }

    private static Command readCommand(ByteReader in) {
        int kind = in.octet();
        return switch (kind) {
            case IN_TERM -> new Command.InTerm(in.number(), readPlain(in, in.octet()));
            case AUTHENTICATED -> readAuthenticated(in);
            default -> readPlain(in, kind);
        };
    }

    private static Command readAuthenticated(ByteReader in) {
        int kind = in.octet();
        Caller caller = switch (kind) {
            case HOST -> Caller.HOST;
            case USER -> new Caller.User(in.text(), in.number());
            default -> throw in.malformed("unknown kind of caller " + kind);
        };
        Command command = readPlain(in, in.octet());
        if (!Command.Authenticated.isClientCommand(command)) {
            throw in.malformed("a command with a caller is not a client command");
        }
        return new Command.Authenticated(caller, command);
    }

    private static Command readPlain(ByteReader in, int kind) {
        return switch (kind) {
            case SINGLE_OP -> new Command.Write(Txn.of(TxnCodec.readOp(in, 0)));
            case TXN -> new Command.Write(TxnCodec.readTxn(in, 0));
            case LEASE_GRANT -> new Command.LeaseGrant(in.fixedLong(), in.signedNumber());
            case LEASE_REVOKE -> new Command.LeaseRevoke(in.fixedLong());
            case LEASE_CHECKPOINT -> readCheckpoint(in);
            case COMPACT -> new Command.Compact(in.signedNumber());
            case RAISE_REVISION -> new Command.RaiseRevision(in.number());
            case SYSTEM_WRITE -> new Command.SystemWrite(SystemTxnCodec.read(in));
            case RESTORE_STEP -> RestoreStepCodec.read(in);
            case LOGIN -> new Command.Login(in.text(), in.number(), Bytes.wrap(in.blob()));
            case COMMIT_GROUP -> CommitGroupCodec.read(in);
            case PAGE_CHUNK -> PageChunkCodec.read(in);
            default -> throw in.malformed("unknown kind of command " + kind);
        };
    }

    private static Command readCheckpoint(ByteReader in) {
        int count = in.count();
        List<Command.LeaseCheckpoint.Remaining> leases = new ArrayList<>(Math.min(count, 64));
        for (int i = 0; i < count; i++) {
            leases.add(new Command.LeaseCheckpoint.Remaining(in.fixedLong(), in.signedNumber()));
        }
        return new Command.LeaseCheckpoint(leases);
    }
}
