package io.quorlite.jdbc.internal.conversion;

import io.quorlite.jdbc.internal.conversion.ColumnRule.Meaning;
import io.quorlite.jdbc.internal.conversion.ColumnRule.Modifier;
import io.quorlite.jdbc.internal.conversion.StoredDate.Form;
import io.quorlite.jdbc.internal.conversion.TableLayout.Field;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The findings about one column's values: their forms, and what the user's rule makes of them. Does no I/O. */
public final class ColumnSurvey {
    private static final int PROBLEMS_MAX = 3;
    private static final Pattern DATE_NAME =
            Pattern.compile("(?is).*(date|time|stamp|birthday|_at|_on|(?-i:[a-z]At)|created|updated|modified|expires)");

    /** The size below which a column's name does not suffice to take a number for a date. */
    private static final double NAMED_NUMBER_MIN = 86_400;

    /**
     * The values of one form.
     *
     * @param before the first value, as an SQL literal
     * @param after the result for that value, by rule: the user's rule, or else each meaning that fits the value
     */
    public record FormTally(String form, long count, String before, Map<String, String> after) {}

    private final TableLayout table;
    private final Field field;
    private final @Nullable ColumnRule rule;
    private final DateInterpreter dates;
    private final boolean declaredAsDate;
    private final boolean namedAsDate;
    private final Map<Form, Long> counts = new EnumMap<>(Form.class);
    private final Map<Form, Object> samples = new EnumMap<>(Form.class);
    private final List<String> problems = new ArrayList<>();
    private @Nullable ColumnRule proposal;
    private boolean hasDateLikeValue;
    private boolean allFinal = true;
    private long changes;
    private long unclear;

    /** @param rule null if the user has not stated what the column means */
    ColumnSurvey(TableLayout table, Field field, @Nullable ColumnRule rule, DateInterpreter dates) {
        this.table = table;
        this.field = field;
        this.rule = rule;
        this.dates = dates;
        declaredAsDate = field.type().contains("DATE") || field.type().contains("TIME");
        namedAsDate = DATE_NAME.matcher(field.name()).matches();
        proposal = ColumnRule.of(
                switch (field.type().replaceFirst("\\s*\\(.*", "")) {
                    case "DATE" -> Meaning.DATE;
                    case "TIME" -> Meaning.TIME;
                    default -> Meaning.INSTANT;
                });
    }

    /** @param row describes the value's row for a message */
    void add(Object value, Supplier<String> row) {
        StoredDate stored = dates.parse(value);
        counts.merge(stored.form(), 1L, Long::sum);
        samples.putIfAbsent(stored.form(), value);
        Double number = stored.number();
        hasDateLikeValue |=
                dates.looksLikeDate(stored) || (namedAsDate && number != null && Math.abs(number) >= NAMED_NUMBER_MIN);
        if (rule == null) {
            // Other text beside converted dates needs no decision, unless the type suggests an unknown pattern.
            allFinal = allFinal && (stored.form() == Form.OTHER ? !declaredAsDate : dates.isFinal(value));
            if (proposal != null && !(settles(stored, proposal) && result(value, proposal) != null)) {
                proposal = null;
            }
            return;
        }
        try {
            changes += dates.replacement(value, rule) == null ? 0 : 1;
        } catch (UnclearValueException e) {
            if (unclear++ < PROBLEMS_MAX) {
                problems.add(
                        name() + ", row " + row.get() + ": " + Queries.literal(value) + " " + e.getMessage() + ".");
            }
        }
    }

    /** Returns whether a value and the declared type rule out every meaning but the proposed one. */
    private boolean settles(StoredDate stored, ColumnRule proposed) {
        if (proposed.meaning() != Meaning.INSTANT) {
            return true;
        }
        // In UTC, an instant and a local date-time give the same text.
        return stored.form() == Form.OFFSET || (declaredAsDate && dates.writerIsUtc() && stored.form() != Form.DATE);
    }

    /** Returns the SQL literal that a rule stores for a value, or null if the rule cannot interpret the value. */
    private @Nullable String result(Object value, ColumnRule tried) {
        try {
            return Queries.literal(Objects.requireNonNullElse(dates.replacement(value, tried), value));
        } catch (UnclearValueException e) {
            return null;
        }
    }

    TableLayout table() {
        return table;
    }

    Field field() {
        return field;
    }

    /** Returns {@code TABLE.COLUMN}. */
    public String name() {
        return table.name() + "." + field.name();
    }

    public String declaredType() {
        return field.type();
    }

    public @Nullable ColumnRule rule() {
        return rule;
    }

    /** Returns the only rule that fits the declared type and the values, or null if they leave a doubt. */
    public @Nullable ColumnRule proposal() {
        return isUndecided() ? proposal : null;
    }

    /** Returns the number of values that the rule changes. */
    public long changes() {
        return changes;
    }

    boolean isCandidate() {
        return rule != null || declaredAsDate || hasDateLikeValue;
    }

    /** Returns whether the column may hold old dates, and the user has neither converted nor kept it. */
    public boolean isUndecided() {
        return rule == null && isCandidate() && !allFinal;
    }

    public List<FormTally> forms() {
        List<FormTally> forms = new ArrayList<>();
        samples.forEach((form, value) -> {
            Map<String, String> after = new LinkedHashMap<>();
            for (ColumnRule tried : readings(value)) {
                String text = result(value, tried);
                if (text != null) {
                    after.put(tried.toString(), text);
                }
            }
            forms.add(new FormTally(form.label, counts.getOrDefault(form, 0L), Queries.literal(value), after));
        });
        return forms;
    }

    private List<ColumnRule> readings(Object value) {
        if (!isUndecided()) {
            return rule == null || rule.meaning() == Meaning.KEEP ? List.of() : List.of(rule);
        }
        if (proposal != null) {
            return List.of(proposal);
        }
        List<ColumnRule> readings = new ArrayList<>();
        for (Meaning meaning : List.of(Meaning.INSTANT, Meaning.LOCAL_DATETIME, Meaning.DATE, Meaning.TIME)) {
            if (result(value, ColumnRule.of(meaning)) != null) {
                readings.add(ColumnRule.of(meaning));
            } else {
                readings.add(ColumnRule.of(meaning, Modifier.UTC_TEXT));
                readings.add(ColumnRule.of(meaning, Modifier.LOCAL_TEXT));
            }
        }
        return readings;
    }

    /** Returns the reasons why the rule cannot be applied. */
    List<String> problems() {
        List<String> all = new ArrayList<>(problems);
        if (unclear > PROBLEMS_MAX) {
            all.add(name() + " has " + (unclear - PROBLEMS_MAX) + " more values that cannot be interpreted.");
        }
        boolean holdsText = !field.isRowid() && (!table.strict() || field.type().matches("TEXT|ANY"));
        if (changes > 0 && !holdsText) {
            all.add(name() + " cannot store text, because it is "
                    + (field.isRowid() ? "the table's rowid" : field.type() + " in a STRICT table")
                    + "; first rebuild the table with the type " + (table.strict() ? "ANY" : "TIMESTAMP")
                    + " for this column, or keep the column.");
        }
        return all;
    }
}
