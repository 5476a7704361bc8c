package io.quorlite.benchmarks.soak.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorlite.benchmarks.report.BenchmarkEnvironment;
import io.quorlite.benchmarks.soak.judge.LeakDetector;
import io.quorlite.benchmarks.soak.samples.Quantity;
import io.quorlite.benchmarks.soak.samples.Recording;
import io.quorlite.benchmarks.soak.samples.Restart;
import io.quorlite.benchmarks.soak.samples.SoakSample;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;

class SoakReportTest {
    private static final Recording LEAKING = leaking();
    private static final SoakJson.Facts FACTS =
            new SoakJson.Facts(new BenchmarkEnvironment("soak", "today", 2, "1.0", "17", "no etcd"), 5, 4, 3, 2, null);

    private static Recording leaking() {
        List<SoakSample> samples = new ArrayList<>();
        for (int i = 1; i <= 100; i++) {
            samples.add(new SoakSample(
                    i * 10,
                    List.of(Map.of(Quantity.THREADS, 40.0), i == 50 ? Map.of() : Map.of(Quantity.THREADS, 40.0 + i)),
                    Map.of(Quantity.CONTROL, 1.5)));
        }
        return new Recording(List.of("n1", "n2 & <more>"), samples, List.of(new Restart(0, 20, 30, true)));
    }

    @Test
    void runRoundTripsThroughJson() {
        SoakJson.Run run = new SoakJson.Run(FACTS, LEAKING);
        SoakVerdict verdict = new SoakVerdict(null, LeakDetector.findings(LEAKING));

        assertThat(SoakJson.read(SoakJson.of(run, verdict))).isEqualTo(run);
    }

    @Test
    void verdictNamesGrowingQuantity() {
        SoakVerdict verdict = new SoakVerdict(null, LeakDetector.findings(LEAKING));

        assertThat(verdict.passed()).isFalse();
        assertThat(VerdictTable.of(verdict, LEAKING.nodes()))
                .contains("| threads | 40.0 (+0.0/h) | 129.0 (+360.0/h) **rises** |")
                .endsWith("FAILED, these keep growing: threads of n2 & <more>");
    }

    @Test
    void wrongResponseFailsRun() {
        SoakVerdict verdict = new SoakVerdict("n1 has nothing", List.of());

        assertThat(verdict.passed()).isFalse();
        assertThat(verdict.summary()).isEqualTo("FAILED, wrong response or error: n1 has nothing");
    }

    @Test
    void plotIsWellFormedXmlWithEscapedNodeNames() throws Exception {
        String svg = SoakPlot.of(LEAKING);

        Document document = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new ByteArrayInputStream(svg.getBytes(StandardCharsets.UTF_8)));
        assertThat(document.getElementsByTagName("text").item(1).getTextContent())
                .isEqualTo("n2 & <more>");
        assertThat(svg).contains("prefers-color-scheme:dark").doesNotContain("NaN");
    }
}
