package io.quorlite.internal.sql.statement;

import io.quorlite.internal.sql.common.StatementDemand;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The properties of an SQL statement and its triggers, such as whether it writes and which functions it calls. They are
 * derived from the SQLite bytecode that {@code EXPLAIN} lists, because a separate SQL parser could disagree with
 * SQLite's.
 */
final class StatementAnalysis {
    private static final int MAIN = 0;
    private static final int TEMP = 1;
    private static final int SCHEMA_ROOT_PAGE = 1;

    /**
     * The flag of SQLite's {@code OpenWrite} bytecode instruction that means its operand is a register instead of a
     * root page.
     */
    private static final int ROOT_IN_REGISTER = 0x10;

    /**
     * SQLite's code for {@code ON CONFLICT FAIL}, as it appears in the operands of bytecode instructions that check a
     * constraint.
     */
    private static final int FAIL = 3;

    /**
     * The operand with which SQLite's {@code SetCookie} bytecode instruction selects the schema version, and so reveals
     * a schema change.
     */
    private static final int SCHEMA_COOKIE = 1;

    /**
     * The flag of SQLite's {@code Insert} bytecode instruction that means the insertion sets
     * {@code last_insert_rowid()}.
     */
    private static final int SETS_ROWID = 0x20;

    /** The flag of SQLite's {@code Insert} bytecode instruction that means the insertion is part of an update. */
    private static final int IS_UPDATE = 0x04;

    /**
     * The SQL functions whose result is a number or a short string, and which are therefore ignored when estimating a
     * statement's memory use.
     */
    private static final Set<String> SMALL_RESULTS = Set.of(
            "abs",
            "avg",
            "count",
            "current_date",
            "current_time",
            "current_timestamp",
            "date",
            "datetime",
            "glob",
            "instr",
            "julianday",
            "length",
            "like",
            "random",
            "round",
            "sum",
            "time",
            "total",
            "typeof",
            "unixepoch",
            "uuid");

    /**
     * A location that holds a value in SQLite's bytecode: a register, or a column of a cursor. {@code program}
     * distinguishes the statement's bytecode from that of each of its triggers.
     */
    private record ValueLocation(int program, int cursor, int index) {}

    private static final int NO_CURSOR = -1;

    private final Set<ValueLocation> computed = new HashSet<>();
    private final Set<ValueLocation> copies = new HashSet<>(); // those that SQLite makes without a check of their size
    private final Map<ValueLocation, ValueLocation> firstCopies = new HashMap<>();
    private int programs;
    private boolean setsRowid;
    private boolean updatesRows;
    private boolean writes;
    private boolean writesTemp;
    private boolean changesSchema;
    private boolean analyzes;
    private boolean mayFail;
    private boolean writesVirtual;
    private boolean reachesVirtual;
    private boolean createsVirtual;
    private boolean vacuum;
    private boolean vacuumInto;
    private @Nullable String savepoint;
    private boolean controlsTransaction;
    private boolean opensSchemaForWriting;
    private final Set<String> functions = new TreeSet<>();
    private final Set<String> virtualTables = new HashSet<>();
    private final Set<String> pureFunctions = new TreeSet<>();

    private StatementAnalysis() {}

    /** Analyzes a statement with {@code EXPLAIN}, without running it. */
    static StatementAnalysis of(Connection connection, String sql) throws SQLException {
        StatementAnalysis program = new StatementAnalysis();
        try (PreparedStatement explain = connection.prepareStatement("EXPLAIN " + sql);
                ResultSet instruction = explain.executeQuery()) {
            while (instruction.next()) {
                program.countValues(instruction);
                program.add(
                        instruction.getString(2),
                        instruction.getInt(3),
                        instruction.getInt(4),
                        instruction.getString(6),
                        instruction.getInt(7));
            }
        }
        return program;
    }

    private void add(String opcode, int p1, int p2, @Nullable String p4, int p5) {
        switch (opcode) {
            case "Transaction" -> {
                writes |= p1 == MAIN && p2 > 0;
                writesTemp |= p1 == TEMP && p2 > 0;
            }
            case "Init" -> programs++; // the statement's program comes first, then those of its triggers
            case "Insert" -> {
                setsRowid |= programs == 1 && (p5 & SETS_ROWID) != 0;
                updatesRows |= programs == 1 && (p5 & IS_UPDATE) != 0;
            }
            case "Function", "AggStep" -> functions.add(name(p4));
            case "PureFunc" -> pureFunctions.add(name(p4));
            case "Halt", "HaltIfNull" -> fails(p2);
            case "VUpdate" -> {
                writesVirtual |= programs == 1 && p1 != 0;
                reachesVirtual = true;
                fails(p5);
            }
            case "SetCookie" -> changesSchema |= p2 == SCHEMA_COOKIE;
            case "LoadAnalysis" -> {
                changesSchema = true;
                analyzes = true;
            }
            case "ParseSchema", "Expire" -> changesSchema = true;
            case "VCreate" -> createsVirtual = true;
            case "VOpen" -> virtualTables.add(String.valueOf(p4));
            case "Savepoint" -> savepoint = p4;
            case "AutoCommit" -> controlsTransaction = true;
            case "OpenWrite" -> opensSchemaForWriting |= p2 == SCHEMA_ROOT_PAGE && (p5 & ROOT_IN_REGISTER) == 0;
            case "Clear" -> opensSchemaForWriting |= p1 == SCHEMA_ROOT_PAGE;
            case "Vacuum" -> {
                vacuum = true;
                vacuumInto = p2 > 0;
            }
            default -> {} // the other opcodes change nothing, or only rows
        }
    }

    private void countValues(ResultSet instruction) throws SQLException {
        switch (instruction.getString(2)) {
            case "Function", "PureFunc", "AggStep" -> {
                if (!SMALL_RESULTS.contains(name(instruction.getString(6)))) {
                    computed.add(register(instruction.getInt(5)));
                }
            }
            case "Concat" -> computed.add(register(instruction.getInt(5)));
            case "Column", "VColumn" ->
                copied(
                        new ValueLocation(programs, instruction.getInt(3), instruction.getInt(4)),
                        register(instruction.getInt(5)));
            case "Copy" -> {
                for (int i = instruction.getInt(5); i >= 0; i--) {
                    ValueLocation to = register(instruction.getInt(4) + i);
                    if (copied(register(instruction.getInt(3) + i), to)) {
                        copies.add(to);
                    }
                }
            }
            default -> {}
        }
    }

    private ValueLocation register(int index) {
        return new ValueLocation(programs, NO_CURSOR, index);
    }

    /**
     * Records a bytecode instruction that copies a value, for {@link #demand}, and returns whether it counts. The first
     * copy of each value is not counted, because one copy of every column takes no more memory than the row itself.
     */
    private boolean copied(ValueLocation from, ValueLocation to) {
        boolean duplicates = !firstCopies.computeIfAbsent(from, unused -> to).equals(to);
        if (duplicates) {
            computed.add(to);
        }
        return duplicates;
    }

    /**
     * Returns how many potentially large values the statement may hold in memory at the same time.
     *
     * @param repetitions see {@link RepeatedArguments}
     */
    StatementDemand demand(int repetitions) {
        return new StatementDemand(computed.size() + repetitions, copies.size() + repetitions);
    }

    private void fails(int how) {
        mayFail |= how == FAIL;
    }

    /** Strips the argument count from a function operand: {@code date(1)} becomes {@code date}. */
    private static String name(@Nullable String function) {
        String text = String.valueOf(function);
        int end = text.indexOf('(');
        return end < 0 ? text : text.substring(0, end);
    }

    /** Returns whether the statement always sets {@code last_insert_rowid()} if it changes a row. */
    boolean setsRowid() {
        return setsRowid && !updatesRows;
    }

    /**
     * Returns whether the statement may or may not set {@code last_insert_rowid()}, depending on the data. An upsert,
     * for example, sets it only if it inserts a row.
     */
    boolean maySetRowid() {
        return setsRowid && updatesRows || writesVirtual;
    }

    /** Returns whether the statement writes to the main database's rows or schema. */
    boolean writes() {
        return writes;
    }

    /** Returns whether the statement or one of its triggers writes to a virtual table. */
    boolean writesVirtualTable() {
        return reachesVirtual;
    }

    boolean createsVirtualTable() {
        return createsVirtual;
    }

    boolean writesTemp() {
        return writesTemp;
    }

    boolean changesSchema() {
        return changesSchema;
    }

    /** Returns whether the statement is {@code ANALYZE}. */
    boolean analyzes() {
        return analyzes;
    }

    /** Returns whether the statement may run a trigger or a foreign key action. */
    boolean hasTriggers() {
        return programs > 1;
    }

    /** Returns the virtual tables that the statement reads, as addresses that identify them within the connection. */
    Set<String> virtualTables() {
        return virtualTables;
    }

    boolean mayFail() {
        return mayFail;
    }

    boolean isVacuum() {
        return vacuum;
    }

    boolean isVacuumInto() {
        return vacuumInto;
    }

    /** Returns the savepoint name, or null if this is not a savepoint statement. */
    @Nullable String savepoint() {
        return savepoint;
    }

    /** Returns whether the statement is {@code BEGIN}, {@code COMMIT} or {@code ROLLBACK}. */
    boolean controlsTransaction() {
        return controlsTransaction;
    }

    /** Returns whether the statement or one of its triggers writes to a schema table. */
    boolean writesSchemaTable() {
        return opensSchemaForWriting;
    }

    /** Returns the functions that the statement calls, directly or through a trigger, view, index or constraint. */
    Set<String> calledFunctions() {
        Set<String> all = new TreeSet<>(functions);
        all.addAll(pureFunctions);
        return all;
    }

    /**
     * Returns whether the statement calls {@code function} and all those calls come from index expressions, CHECK
     * constraints or generated columns. In those places a date function must not read the current time.
     */
    boolean callsOnlyPure(String function) {
        return pureFunctions.contains(function) && !functions.contains(function);
    }
}
