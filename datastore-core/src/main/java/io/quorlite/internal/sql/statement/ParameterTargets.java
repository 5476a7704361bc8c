package io.quorlite.internal.sql.statement;

import io.quorlite.jdbc.session.internal.SqlTokens;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The type affinities that a statement applies to each of its parameters. They are found by following the parameters
 * through the registers and temporary tables of the bytecode that {@code EXPLAIN} lists, so views, aliases and
 * subqueries need no special case. A parameter is not followed through a trigger, an operator, or a function that
 * computes a new value.
 */
final class ParameterTargets {
    /** A use of a parameter in which its storage class matters. */
    enum Target {
        /** SQLite converts the value to text, as for a TEXT column. */
        TEXT,
        /** SQLite uses the value without converting it, so any text is greater than any number. */
        UNCONVERTED,
        /** SQLite converts the value to a number. */
        NUMERIC,
        /** SQLite converts the value to a double, as for a REAL column. */
        REAL
    }

    // SQLite's codes for affinities, which are also the low bits of a comparison's operand P5.
    private static final char BLOB = 'A';
    private static final char TEXT = 'B';
    private static final char NUMERIC = 'C';
    private static final char REAL = 'E';
    private static final int AFFINITY_MASK = 0x47;

    private static final String STRICT_AFFINITIES = """
            SELECT group_concat(CASE upper(type) WHEN 'TEXT' THEN 'B' WHEN 'REAL' THEN 'E' WHEN 'ANY' THEN 'A' ELSE 'C' END, '')
            FROM pragma_table_xinfo(?) WHERE hidden <> 2""";

    /** The operand of a call: the function's name, and its declared number of arguments. */
    private static final Pattern FUNCTION = Pattern.compile("(.+)\\((-?\\d{1,5})\\)");

    private static final Set<String> TEXT_FUNCTIONS = Set.of(
            "glob",
            "instr",
            "length",
            "like",
            "lower",
            "ltrim",
            "replace",
            "rtrim",
            "substr",
            "substring",
            "trim",
            "upper");

    /** The functions that return one of their arguments. */
    private static final Set<String> CHOOSING_FUNCTIONS = Set.of("max", "min", "nullif");

    private record Instruction(int address, String opcode, int p1, int p2, int p3, String p4, int p5) {}

    /** A parameter, or a choice between values that contain parameters. */
    private static final class Value {
        final List<Value> choices;
        final Set<Target> targets = EnumSet.noneOf(Target.class);

        Value(Value... choices) {
            this.choices = List.of(choices);
        }
    }

    private final Connection connection;
    private final Map<Integer, Value> parameters = new HashMap<>();
    private final Map<Integer, Value> registers = new HashMap<>();

    /** For each register, the address before which a write is in another branch, and so does not replace the value. */
    private final Map<Integer, Integer> branchEnds = new HashMap<>();

    private final Map<Integer, Map<Integer, Value>> recordsByRegister = new HashMap<>();
    private final Map<Integer, Map<Integer, Value>> rowsByCursor = new HashMap<>();
    private int address;
    private int lastWritten;

    /** The ends of the coroutines that contain the current instruction, innermost first. */
    private final Deque<Integer> coroutineEnds = new ArrayDeque<>();

    private final List<Integer> writtenSinceYield = new ArrayList<>();

    private ParameterTargets(Connection connection) {
        this.connection = connection;
    }

    /** Analyzes a statement without running it. */
    static ParameterTargets of(Connection connection, String sql) throws SQLException {
        if (SqlTokens.first(sql, 1).stream().anyMatch("EXPLAIN"::equalsIgnoreCase)) {
            return new ParameterTargets(connection);
        }
        List<Instruction> program = new ArrayList<>();
        try (PreparedStatement explain = connection.prepareStatement("EXPLAIN " + sql);
                ResultSet row = explain.executeQuery()) {
            while (row.next() && row.getInt(1) == program.size()) { // the addresses start again in a trigger
                program.add(new Instruction(
                        row.getInt(1),
                        row.getString(2),
                        row.getInt(3),
                        row.getInt(4),
                        row.getInt(5),
                        Objects.requireNonNullElse(row.getString(6), ""),
                        row.getInt(7)));
            }
        }
        ParameterTargets found = new ParameterTargets(connection);
        int constants = program.get(0).p2; // the program first jumps to its end, where it loads its constants
        for (int i = 0; i < program.size(); i++) {
            found.step(program.get((constants + i) % program.size()));
        }
        return found.withoutWorkingState();
    }

    private ParameterTargets withoutWorkingState() {
        ParameterTargets result = new ParameterTargets(connection);
        result.parameters.putAll(parameters);
        return result;
    }

    /** Returns the uses of the parameter with the given index, which starts at 1. */
    Set<Target> of(int parameter) {
        Value value = parameters.get(parameter);
        return value == null ? Set.of() : value.targets;
    }

    private void step(Instruction at) throws SQLException {
        address = at.address;
        if (address == 0) {
            branchEnds.clear(); // the constants are loaded
        }
        switch (at.opcode) {
            case "Variable" -> write(at.p2, parameters.computeIfAbsent(at.p1, unused -> new Value()));
            case "SCopy" -> copy(at.p1, at.p2, 1);
            case "Copy" -> copy(at.p1, at.p2, at.p3 + 1);
            case "Move" -> copy(at.p1, at.p2, at.p3);
            case "Eq", "Ne", "Lt", "Le", "Gt", "Ge" -> compare(at);
            case "Affinity" -> convert(at.p1, at.p4);
            case "TypeCheck" -> convert(at.p1, strictAffinities(at.p4));
            case "Cast" -> convert(at.p1, String.valueOf(at.p2 <= TEXT ? TEXT : NUMERIC));
            case "Concat" -> {
                mark(registers.get(at.p1), Target.TEXT);
                mark(registers.get(at.p2), Target.TEXT);
                write(at.p3, null);
            }
            case "MakeRecord" -> makeRecord(at);
            case "Insert", "IdxInsert", "SorterInsert" ->
                recordsByRegister
                        .getOrDefault(at.p2, Map.of())
                        .forEach((column, value) -> row(at.p1).merge(column, value, ParameterTargets::either));
            case "SorterData" -> rowsByCursor.put(at.p3, row(at.p1));
            case "OpenDup" -> rowsByCursor.put(at.p1, row(at.p2));
            case "Column" -> write(at.p3, row(at.p1).get(at.p2));
            case "Goto", "NotNull" -> branchEnds.merge(lastWritten, at.p2, Math::max); // CASE, coalesce
            case "InitCoroutine" -> {
                if (at.p2 > address) {
                    coroutineEnds.push(at.p2);
                }
            }
            case "Yield" -> yieldRow();
            case "Null", "Integer", "Int64", "Real", "String", "String8", "Blob", "Rowid", "IdxRowid", "Not" ->
                write(at.p2, null);
            case "Function", "PureFunc" -> call(at);
            case "VColumn", "Add", "Subtract", "Multiply", "Divide", "Remainder" -> write(at.p3, null);
            default -> {} // the other opcodes do not move or convert a parameter
        }
    }

    private Map<Integer, Value> row(int cursor) {
        return rowsByCursor.computeIfAbsent(cursor, unused -> new HashMap<>());
    }

    private void write(int register, @Nullable Value value) {
        lastWritten = register;
        if (address >= branchEnds.getOrDefault(register, 0)) {
            registers.remove(register);
        }
        if (value != null) {
            registers.merge(register, value, ParameterTargets::either);
            writtenSinceYield.add(register);
        }
    }

    private static Value either(Value first, Value second) {
        return first == second ? first : new Value(first, second);
    }

    private void copy(int from, int to, int count) {
        for (int i = 0; i < count; i++) {
            write(to + i, registers.get(from + i));
        }
    }

    /** Keeps the values of a coroutine's row, such as one of {@code VALUES}, until the code that consumes the rows. */
    private void yieldRow() {
        coroutineEnds.removeIf(end -> end <= address);
        if (!coroutineEnds.isEmpty()) {
            writtenSinceYield.forEach(register -> branchEnds.merge(register, coroutineEnds.element(), Math::max));
        }
        writtenSinceYield.clear();
    }

    private void compare(Instruction at) {
        int affinity = at.p5 & AFFINITY_MASK;
        if (affinity != 0 && affinity <= TEXT) { // DISTINCT compares rows with each other, without an affinity
            Target target = affinity == TEXT ? Target.TEXT : Target.UNCONVERTED;
            mark(at.p1, 1, target);
            mark(at.p3, 1, target);
        }
    }

    private void call(Instruction at) {
        Matcher function = FUNCTION.matcher(at.p4);
        String name = function.matches() ? function.group(1) : "";
        boolean chooses = CHOOSING_FUNCTIONS.contains(name);
        // EXPLAIN does not show how many arguments a variadic function gets.
        int declared = name.isEmpty() ? -1 : Integer.parseInt(function.group(2));
        int arguments = declared >= 0 ? declared : chooses ? 2 : 0;
        mark(at.p2, arguments, TEXT_FUNCTIONS.contains(name) ? Target.TEXT : Target.UNCONVERTED);
        Value result = null;
        for (int i = 0; chooses && i < arguments; i++) {
            Value argument = registers.get(at.p2 + i);
            result = argument == null ? result : result == null ? argument : either(result, argument);
        }
        write(at.p3, result);
    }

    /** Applies affinities to consecutive registers. A converted value is no longer the parameter. */
    private void convert(int first, String affinities) {
        for (int i = 0; i < affinities.length(); i++) {
            char affinity = affinities.charAt(i);
            Value value = affinity > BLOB ? registers.remove(first + i) : null;
            if (affinity == TEXT) {
                mark(value, Target.TEXT);
            } else if (value != null) {
                mark(value, Target.NUMERIC);
                mark(affinity == REAL ? value : null, Target.REAL);
            }
        }
    }

    private void makeRecord(Instruction at) {
        convert(at.p1, at.p4);
        Map<Integer, Value> record = new HashMap<>();
        for (int i = 0; i < at.p2; i++) {
            Value value = registers.get(at.p1 + i);
            if (value != null) {
                record.put(i, value);
            }
        }
        recordsByRegister.put(at.p3, record);
        write(at.p3, null);
    }

    private String strictAffinities(String table) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(STRICT_AFFINITIES)) {
            query.setString(1, table);
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? Objects.requireNonNullElse(row.getString(1), "") : "";
            }
        }
    }

    private void mark(int firstRegister, int count, Target target) {
        for (int i = 0; i < count; i++) {
            mark(registers.get(firstRegister + i), target);
        }
    }

    private static void mark(@Nullable Value value, Target target) {
        if (value == null) {
            return;
        }
        for (Deque<Value> open = new ArrayDeque<>(List.of(value)); !open.isEmpty(); ) {
            Value next = open.pop();
            if (next.targets.add(target)) {
                open.addAll(next.choices);
            }
        }
    }
}
