package io.quorlite.node.internal.admin.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.http.Json;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The wire form of a node's status, which members of different releases send to each other. */
class NodeStatusTest {
    /** The response of a real node of release 0.3. */
    private static final String RELEASE_03 = """
            {"apiVersion":"node-agent/v1","kind":"NodeStatus","clusterId":"52ecf040d3d42809","id":"2e1500285902139e",\
            "name":"n1","version":"0.3.0-SNAPSHOT","pid":"14563","part":"leader","ready":true,\
            "leaderId":"2e1500285902139e","term":"1","revision":"1","compactRevision":"-1","commitIndex":"14",\
            "appliedIndex":"14","lastIndex":"14","dbSizeBytes":"57344","dbSizeInUseBytes":"57344",\
            "quotaBytes":"8589934592","alarms":[],"certNotAfter":"2027-12-31T13:25:49Z",\
            "addresses":{"client":["https://127.77.3.11:2379"],"peer":"127.77.3.11:2380","admin":"127.77.3.11:2382"},\
            "progress":[{"id":"2e1500285902139e","matchIndex":"14","silentMillis":"0","copying":false}],\
            "disk":{"room":"enough","freeBytes":"64114487296","totalBytes":"270553174016"},\
            "databases":[{"name":"shop","bytes":"65688","lagEntries":"0","needsCopy":false,"lacksRoom":false}],\
            "indexMemory":{"usedBytes":"0","heapBytes":"1065353216"},\
            "fsyncs":{"windowSeconds":8,"total":13,"slow":0,"slowMillis":128}}""";

    private static final String REQUIRED_FIELDS = """
            {"apiVersion":"node-agent/v1","kind":"NodeStatus","clusterId":"c1","id":"a2","name":"n2","version":"0.1.0",\
            "pid":"1","part":"candidate","ready":false,"term":"2","revision":"3","compactRevision":"4",\
            "commitIndex":"5","appliedIndex":"6","lastIndex":"7","dbSizeBytes":"8","dbSizeInUseBytes":"9",\
            "quotaBytes":"10","alarms":["NOSPACE"],"addresses":{"client":[],"peer":"n2:2380"},"progress":[]""";

    private static final String MINIMAL = REQUIRED_FIELDS + "}";

    private static final String IMPAIRED = REQUIRED_FIELDS + """
            ,"sqlRoom":{"usedBytes":"11","quotaBytes":"12"},\
            "impairments":[{"kind":"link","peerId":"a3","seconds":"13","message":"no reply"}]}""";

    @ParameterizedTest
    @ValueSource(strings = {RELEASE_03, MINIMAL, IMPAIRED})
    void writesExactlyWhatItRead(String json) {
        assertThat(Json.write(Json.read(json, NodeStatus.class))).isEqualTo(json);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "null", "\"text\"", "{\"term\":\"many\"}", "{\"term\":"})
    void rejectsMalformedStatus(String json) {
        assertThatThrownBy(() -> Json.read(json, NodeStatus.class))
                .isInstanceOf(AgentException.class)
                .hasMessageContaining("invalid or unexpected JSON");
    }

    @Test
    void ignoresFieldsOfLaterReleases() {
        JsonObject later = JsonParser.parseString(MINIMAL).getAsJsonObject();
        List.of("future", "identity").forEach(name -> later.addProperty(name, 1));

        assertThat(Json.write(Json.read(later.toString(), NodeStatus.class))).isEqualTo(MINIMAL);
    }
}
