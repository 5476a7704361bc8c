package io.quorlite.internal.kv.proposal;

import io.quorlite.datastore.internal.auth.Caller;
import io.quorlite.internal.command.Command;
import io.quorlite.internal.command.CommitGroup;
import io.quorlite.internal.command.CommitReceipt;
import io.quorlite.internal.command.PageChunk;
import io.quorlite.internal.command.RestoreStep;
import io.quorlite.internal.command.SqlStatement;
import io.quorlite.internal.command.SqlTransaction;
import io.quorlite.internal.kvstore.index.IndexSize;
import io.quorlite.mvcc.Bytes;
import io.quorlite.mvcc.Compare;
import io.quorlite.mvcc.KeyRange;
import io.quorlite.mvcc.Op;
import io.quorlite.mvcc.Txn;
import io.quorlite.system.SystemTxn;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Estimates what a command costs: bytes in the log, operations to apply, bytes it may add to the database. Pure. */
public final class CommandCost {
    /** The bytes for the header, numbers and flags of a command, operation or compare, rounded up. */
    private static final int OVERHEAD_BYTES = 64;

    /** The encoding overhead in bytes of each SQL transaction, and of each distinct SQL string, in a log entry. */
    private static final int SQL_OVERHEAD_BYTES = 16;

    /**
     * The operations that a put counts as if it keeps its key's value. The apply thread holds that value, whose size is
     * unknown here, until the end of the log entry, so an entry may have only eight such puts.
     */
    private static final int KEPT_VALUE_OPERATIONS = Proposer.ENTRY_OPERATIONS_MAX / 8;

    private CommandCost() {}

    /** Returns the command's approximate size in a log entry, in bytes, erring on the high side. */
    public static int bytes(Command command) {
        if (command instanceof Command.Write write) {
            return saturated(bytes(write.txn(), OVERHEAD_BYTES));
        }
        if (command instanceof Command.Authenticated authenticated) {
            long name = authenticated.caller() instanceof Caller.User user ? bytes(user.name()) : 0;
            return saturated(OVERHEAD_BYTES + name + bytes(authenticated.command()));
        }
        if (command instanceof Command.Login login) {
            return saturated(
                    OVERHEAD_BYTES + bytes(login.user()) + login.token().length());
        }
        if (command instanceof Command.InTerm inTerm) {
            return saturated(OVERHEAD_BYTES + (long) bytes(inTerm.command()));
        }
        if (command instanceof Command.LeaseCheckpoint checkpoint) {
            return saturated(OVERHEAD_BYTES + 20L * checkpoint.leases().size());
        }
        if (command instanceof Command.SystemWrite write) {
            return saturated(bytes(write.txn()));
        }
        if (command instanceof RestoreStep.Chunk chunk) {
            return OVERHEAD_BYTES + chunk.data().length();
        }
        if (command instanceof PageChunk chunk) {
            return 2 * OVERHEAD_BYTES
                    + chunk.pages().length()
                    + chunk.receipts().size() * CommitReceipt.BYTES_MAX;
        }
        if (command instanceof CommitGroup group) {
            return saturated(bytes(group));
        }
        return OVERHEAD_BYTES;
    }

    private static long bytes(String text) {
        return 3L * text.length(); // at most 3 UTF-8 bytes per char
    }

    /** Returns the number of operations that the command adds to a log entry; at least 1. */
    static int operations(Command command) {
        Command unwrapped = command instanceof Command.Authenticated authenticated ? authenticated.command() : command;
        return unwrapped instanceof Command.Write write ? Math.max(1, operations(write.txn())) : 1;
    }

    /**
     * Returns the approximate number of bytes that the command may add to the database. Returns 0 for commands that are
     * exempt from the quota: those that add nothing, and those needed to recover a full store, such as writes to
     * cluster metadata.
     */
    public static long growth(Command command) {
        if (command instanceof Command.Write write) {
            return growth(write.txn());
        }
        return command instanceof Command.LeaseGrant ? OVERHEAD_BYTES : 0;
    }

    /** Returns the most heap that the command adds to the key index and the lease table; 0 for a deletion. */
    public static long indexGrowth(Command command) {
        if (command instanceof Command.Write write) {
            return indexGrowth(write.txn());
        }
        return command instanceof Command.LeaseGrant ? IndexSize.ofLeases(1, 0) : 0;
    }

    private static long indexGrowth(Txn txn) {
        return Math.max(indexGrowth(txn.success()), indexGrowth(txn.failure()));
    }

    private static long indexGrowth(List<Op> branch) {
        long growth = 0;
        for (Op op : branch) {
            if (op instanceof Op.Put put) {
                growth += IndexSize.of(1, put.key().length(), 1) + IndexSize.ofLeases(0, put.lease() == 0 ? 0 : 1);
            } else if (op instanceof Op.Nested nested) {
                growth += indexGrowth(nested.txn());
            }
        }
        return growth;
    }

    /** Returns the total size of the transaction's keys and values, in bytes. */
    public static long payloadBytes(Txn txn) {
        return bytes(txn, 0);
    }

    private static long bytes(Txn txn, int overhead) {
        long bytes = overhead;
        for (Compare compare : txn.compares()) {
            bytes += overhead + bytes(compare.range()) + compare.value().length();
        }
        for (List<Op> branch : List.of(txn.success(), txn.failure())) {
            for (Op op : branch) {
                bytes += overhead + bytes(op, overhead);
            }
        }
        return bytes;
    }

    private static long bytes(CommitGroup group) {
        Set<String> texts = new HashSet<>(); // each distinct SQL string is encoded once
        long bytes = OVERHEAD_BYTES;
        for (SqlTransaction transaction : group.transactions()) {
            bytes += SQL_OVERHEAD_BYTES;
            for (SqlStatement statement : transaction.statements()) {
                bytes += statement.bytes();
                if (texts.add(statement.text())) {
                    bytes += SQL_OVERHEAD_BYTES + SqlStatement.textBytes(statement.text());
                }
            }
        }
        return bytes;
    }

    private static long bytes(SystemTxn txn) {
        long bytes = OVERHEAD_BYTES;
        for (SystemTxn.Condition condition : txn.conditions()) {
            bytes += OVERHEAD_BYTES + condition.name().length();
        }
        for (SystemTxn.Change change : txn.changes()) {
            bytes += OVERHEAD_BYTES + change.name().length() + length(change.value());
        }
        return bytes;
    }

    private static long bytes(Op op, int overhead) {
        if (op instanceof Op.Put put) {
            return put.key().length() + (long) put.value().length();
        }
        if (op instanceof Op.Range range) {
            return bytes(range.keys());
        }
        if (op instanceof Op.DeleteRange delete) {
            return bytes(delete.keys());
        }
        if (op instanceof Op.Nested nested) {
            return bytes(nested.txn(), overhead);
        }
        throw new AssertionError(op);
    }

    private static long bytes(KeyRange range) {
        return range.from().length() + (range.single() ? 0L : length(range.to()));
    }

    private static long length(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.length();
    }

    private static int operations(Txn txn) {
        return Math.max(operations(txn.success()), operations(txn.failure()));
    }

    private static int operations(List<Op> branch) {
        int operations = 0;
        for (Op op : branch) {
            operations += op instanceof Op.Nested nested
                    ? operations(nested.txn())
                    : op instanceof Op.Put put && put.ignoreValue() ? KEPT_VALUE_OPERATIONS : 1;
        }
        return operations;
    }

    private static long growth(Txn txn) {
        return Math.max(growth(txn.success()), growth(txn.failure()));
    }

    private static long growth(List<Op> branch) {
        long growth = 0;
        for (Op op : branch) {
            if (op instanceof Op.Put put) {
                growth +=
                        OVERHEAD_BYTES + put.key().length() + (long) put.value().length();
            } else if (op instanceof Op.Nested nested) {
                growth += growth(nested.txn());
            }
        }
        return growth;
    }

    private static int saturated(long bytes) {
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }
}
