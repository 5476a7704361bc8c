package io.quorlite.faults.report;

import io.quorlite.faults.checkers.Verdict;
import io.quorlite.faults.history.History;
import io.quorlite.faults.history.HistoryFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The output folder of one fault-injection run:
 *
 * <pre>
 * history.jsonl  every call, watch message, fault and election
 * results.json   the parameters, seed, counters and verdicts
 * report.html    the results and a timeline, as a self-contained page
 * logs/          the nodes' logs
 * </pre>
 */
public record RunFolder(Path path) {
    /** Creates the folder and its {@code logs} subfolder. */
    public static RunFolder create(Path path) throws IOException {
        RunFolder folder = new RunFolder(path);
        Files.createDirectories(folder.logs());
        return folder;
    }

    public Path history() {
        return path.resolve("history.jsonl");
    }

    public Path results() {
        return path.resolve("results.json");
    }

    public Path page() {
        return path.resolve("report.html");
    }

    public Path logs() {
        return path.resolve("logs");
    }

    /** Reads the history that was recorded. */
    public History readHistory() throws IOException {
        return HistoryFileReader.read(history());
    }

    /** Writes {@code results.json} and {@code report.html}. */
    public void write(History history, List<Verdict> verdicts) throws IOException {
        RunSummary summary = RunSummary.of(history, verdicts);
        Files.writeString(results(), summary.toJson() + "\n");
        Files.writeString(page(), HtmlReport.page(summary, history));
    }
}
