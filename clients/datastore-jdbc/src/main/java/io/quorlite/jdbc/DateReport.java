package io.quorlite.jdbc;

import io.quorlite.jdbc.internal.conversion.ColumnSurvey;
import io.quorlite.jdbc.internal.conversion.ConversionRun;
import io.quorlite.jdbc.internal.conversion.DatabaseSurvey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The preview or the result of a {@link DateConversion}. {@link #toString} formats it for the user.
 *
 * @param alreadyUtc whether the database had the form {@code utc} before
 * @param ready whether the conversion can run: there is no problem, and a first conversion has no undecided column
 * @param committed whether the database was changed
 * @param columns the columns that the user named, or that may hold dates
 * @param problems the values and columns that cannot be converted, each with what to do
 * @param undoFile the copy of the database from before the conversion; null if there is nothing to undo
 */
public record DateReport(
        boolean alreadyUtc,
        boolean ready,
        boolean committed,
        List<DateColumn> columns,
        List<String> problems,
        @Nullable Path undoFile) {

    /**
     * A column that may hold dates.
     *
     * @param name {@code TABLE.COLUMN}
     * @param meaning the meaning and options that the user stated; null if the user did not name the column
     * @param undecided whether the column may hold old dates, and the user did not name it
     * @param proposal the meaning of an undecided column; null if its declared type and its values leave a doubt
     * @param changes the number of values that change
     * @param dependents the defaults, constraints, generated columns, indexes, views and triggers that use the column
     */
    public record DateColumn(
            String name,
            String declaredType,
            @Nullable String meaning,
            boolean undecided,
            @Nullable String proposal,
            long changes,
            List<ValueForm> forms,
            List<String> dependents) {}

    /**
     * The values of a column that have the same syntax.
     *
     * @param before the first of these values, as an SQL literal
     * @param after that value's replacement, by meaning: the stated meaning, or else each that fits the value
     */
    public record ValueForm(String form, long count, String before, Map<String, String> after) {}

    static DateReport of(ConversionRun.Outcome outcome) {
        DatabaseSurvey survey = outcome.survey();
        List<DateColumn> columns = new ArrayList<>();
        for (ColumnSurvey column : survey.candidates()) {
            columns.add(new DateColumn(
                    column.name(),
                    column.declaredType(),
                    Objects.toString(column.rule(), null),
                    column.isUndecided(),
                    Objects.toString(column.proposal(), null),
                    column.changes(),
                    column.forms().stream()
                            .map(each -> new ValueForm(each.form(), each.count(), each.before(), each.after()))
                            .toList(),
                    survey.dependentsOf(column)));
        }
        return new DateReport(
                survey.wasMarked(),
                survey.isReady(),
                outcome.committed(),
                List.copyOf(columns),
                survey.problems(),
                outcome.undoFile());
    }

    /** Returns the number of values that change, in all columns. */
    public long changes() {
        return columns.stream().mapToLong(DateColumn::changes).sum();
    }

    /**
     * Returns the columns to pass to the next {@link DateConversion}: the stated ones, and each undecided one with its
     * proposal, or with the placeholder {@code MEANING}.
     */
    public List<String> columnsToConfirm() {
        return columns.stream()
                .filter(column -> column.meaning() != null || column.undecided())
                .map(column -> column.name() + "="
                        + Objects.requireNonNullElse(
                                column.meaning(), Objects.requireNonNullElse(column.proposal(), "MEANING")))
                .toList();
    }

    @Override
    public String toString() {
        List<String> lines = new ArrayList<>();
        for (DateColumn column : columns) {
            lines.add((column.name() + " " + column.declaredType()).strip() + ": " + status(column));
            for (ValueForm form : column.forms()) {
                lines.add(
                        String.format(Locale.ROOT, "  %s (%,d), such as %s", form.form(), form.count(), form.before()));
                form.after().forEach((meaning, text) -> lines.add("    as " + meaning + ": " + text));
            }
            column.dependents().forEach(dependent -> lines.add("  check that this works with text: " + dependent));
        }
        if (columns.isEmpty()) {
            lines.add("No column looks like dates.");
        }
        problems.forEach(problem -> lines.add("Problem: " + problem));
        return String.join("\n", lines);
    }

    private static String status(DateColumn column) {
        if ("keep".equals(column.meaning())) {
            return "keep";
        }
        if (column.meaning() != null) {
            return String.format(
                    Locale.ROOT,
                    "%s, %,d %s",
                    column.meaning(),
                    column.changes(),
                    column.changes() == 1 ? "value changes" : "values change");
        }
        if (!column.undecided()) {
            return "needs no change";
        }
        return column.proposal() == null ? "state its meaning, or keep it" : "confirm the meaning " + column.proposal();
    }
}
