package io.quorlite.systemtests.recovery;

import static io.quorlite.systemtests.recovery.EveryFeature.agent;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.faults.CommandResult;
import io.quorlite.faults.Waiting;
import io.quorlite.internal.support.FileTrees;
import io.quorlite.systemtests.fixture.AgentCluster;
import io.quorlite.systemtests.fixture.AgentNode;
import io.quorlite.systemtests.fixture.EtcdClients;
import io.quorlite.testing.Full;
import io.quorlite.testing.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs every kind of command that {@code node-agent recover} prints, in the state for which it is printed. */
@Full
@RealTime
class RecoverSurveyIT {
    private static final Pattern COMMAND =
            Pattern.compile("(?:\\[on (?<host>.+?)] )?node-agent (?<line>.+?)(?: > (?<file>\\S+))?");

    private AgentCluster cluster;

    /** The node that the operator takes for "a member" or "that member". */
    private AgentNode chosen;

    @BeforeEach
    void createFirstNode() throws Exception {
        cluster = AgentCluster.of(1);
        chosen = cluster.node(1);
    }

    @AfterEach
    void deleteHosts() throws Exception {
        cluster.close();
    }

    @Test
    void adviceLeadsFromEachLossOfMembersToAServingCluster() throws Exception {
        AgentNode n1 = cluster.node(1);
        AgentNode n2 = cluster.node(2);
        AgentNode n3 = cluster.node(3);
        n2.joinBy(n1);
        n3.joinBy(n1);
        follow(n1, 0, "status");

        agent(n3, "stop --yes");
        awaitAdvice(n1, "Start n3: [on n3] node-agent start --data-dir " + n3.directory());
        var unused = n3.begin("run"); // as in a container
        agent(n1, "status --wait ha --timeout 120s");
        n3.kill();
        awaitAdvice(n1, "Start n3. Only if");
        loseData(n3);
        follow(n3, 0, "start");
        agent(n1, "status --wait ha --timeout 120s");

        for (AgentNode node : cluster.nodes()) {
            node.kill();
        }
        Map<Path, Integer> before = contents(n1);
        JsonObject stopped = survey(n1, "");
        assertThat(contents(n1)).isEqualTo(before);
        assertThat(stopped.get("finding").getAsString()).contains("may lack writes that n2 or n3 received");
        follow(n1, stopped, 0, "start --wait none");
        agent(n1, "status --wait ha --timeout 120s");

        agent(n1, "stop --yes");
        EtcdClients.put(n2.channel(), "only on n2 and n3", "1");
        n3.kill();
        JsonObject compared = parse(follow(n1, 1, "recover --position n2.json"));
        assertThat(compared.get("mostComplete").getAsString()).isEqualTo("n2");
        follow(n2, parse(follow(n1, compared, 1, "[on n2] node-agent recover")), 1, "force-single");
        n2.forgetChannel();
        assertThat(n2.stored()).containsOnlyKeys("only on n2 and n3");

        follow(n1, 1, "[on n2] node-agent status");
        assertThat(n1.run("start").all()).contains("join --reset");
        chosen = n2;
        follow(n1, 0, "join --reset TOKEN");
        assertThat(n2.members()).containsExactlyInAnyOrder("n1", "n2");
    }

    @Test
    void adviceLeadsFromCorruptOrLostDataToASalvageOrARestore() throws Exception {
        AgentNode node = cluster.node(1);
        Path target = Files.createDirectory(cluster.folder().resolve("target"));
        Path files = Files.createDirectory(cluster.folder().resolve("files"));
        Path passphrase = Files.writeString(cluster.folder().resolve("FILE"), "correct horse battery\n");
        agent(
                node,
                "config set backup.continuous.interval=1s backup.continuous.target=" + target + " backup.directory="
                        + files + " backup.passphraseFile=" + passphrase);
        agent(node, "backup create -f " + files.resolve("monday.enc"));
        EtcdClients.put(node.channel(), "after the file", "1");
        EveryFeature.awaitUploaded(node);
        agent(node, "stop --yes");

        try (Stream<Path> raft = Files.walk(node.directory().resolve("raft/log"))) {
            for (Path file : raft.filter(Files::isRegularFile).toList()) {
                Files.writeString(file, "corrupt".repeat(1_000));
            }
        }
        follow(node, 0, "recover salvage --dry-run");

        loseData(node);
        JsonObject lost = survey(node, "");
        assertThat(lost.has("mostComplete")).isFalse();
        follow(node, lost, 0, "monday.enc --dry-run");
        run(node, commands(lost, 0).get(0).replace("--dry-run", "--yes"));
        node.forgetChannel();
        assertThat(node.stored()).containsOnlyKeys("after the file");
        EveryFeature.awaitUploaded(node);

        // the restore of a file leaves the target with two latest states
        agent(node, "stop --yes");
        agent(node, "restore " + files.resolve("monday.enc") + " --yes");
        EveryFeature.awaitUploaded(node);
        node.kill();
        AgentNode fresh = cluster.node(2);
        JsonObject rivals = survey(fresh, " --backups " + target + " --backups " + files.resolve("unmounted"));
        assertThat(rivals.get("problems").toString()).contains("unmounted, which may have newer data");
        follow(fresh, rivals, 0, "--timeline 2 --passphrase-file FILE --dry-run");
        assertThat(fresh.directory()).doesNotExist();
    }

    private static void awaitAdvice(AgentNode node, String advice) throws InterruptedException {
        Waiting.until(advice, EveryFeature.LIMIT, () -> node.run("status").out().contains(advice));
    }

    private static void loseData(AgentNode node) throws Exception {
        for (String name : List.of("db", "raft")) {
            FileTrees.delete(node.directory().resolve(name));
        }
    }

    /** Returns a hash of each file, except for the lock and SQLite's wal-index, which any reader writes. */
    private static Map<Path, Integer> contents(AgentNode node) throws Exception {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(node.directory())) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.toString().matches(".*(-shm|/lock)")) {
                    hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
                }
            }
        }
        return hashes;
    }

    private static JsonObject survey(AgentNode node, String options) {
        System.out.println(agent(node, "recover" + options)); // the report shows this only after a failure
        return parse(agent(node, "recover -o json" + options));
    }

    private static JsonObject parse(String output) {
        return JsonParser.parseString(output).getAsJsonObject();
    }

    private static List<String> commands(JsonObject survey, int step) {
        return survey.getAsJsonArray("steps").get(step).getAsJsonObject().getAsJsonArray("commands").asList().stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    private String follow(AgentNode node, int step, String expected) throws Exception {
        return follow(node, survey(node, ""), step, expected);
    }

    /** Runs all commands of a step, of which one must contain {@code expected}. Returns the last command's output. */
    private String follow(AgentNode node, JsonObject survey, int step, String expected) throws Exception {
        assertThat(commands(survey, step)).anyMatch(command -> command.contains(expected));
        String output = "";
        for (String command : commands(survey, step)) {
            output = run(
                    node,
                    command.replace(
                            "TOKEN",
                            output.replaceFirst("(?s).*?(nat1_\\S+).*", "$1") + " --yes --name " + node.name()
                                    + " --advertise " + node.address()));
        }
        return output;
    }

    private String run(AgentNode local, String command) throws Exception {
        Matcher parts = COMMAND.matcher(command);
        assertThat(parts.matches()).as(command).isTrue();
        String host = parts.group("host");
        AgentNode node = host == null ? local : host.endsWith(" member") ? chosen : cluster.node(host);
        String directory = " --data-dir " + local.directory();
        assertThat(command.endsWith(directory)).as(command).isEqualTo(host == null);
        String line = parts.group("line")
                .replace(directory, "")
                .replaceAll("\\b(n\\d\\.json|FILE)\\b", cluster.folder() + "/$1")
                .replaceFirst("^recover(?= --|$)", "recover -o json");
        CommandResult result = node.run(line.split(" ")).expect(AgentNode.OK, command + node.log());
        if (parts.group("file") != null) {
            Files.writeString(cluster.folder().resolve(parts.group("file")), result.out());
        }
        return result.out();
    }
}
