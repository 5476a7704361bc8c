package io.quorlite.agent.etcd;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorlite.agent.etcd.flags.EtcdFlag;
import io.quorlite.agent.etcd.flags.EtcdHelp;
import io.quorlite.agent.etcd.flags.FlagParser;
import io.quorlite.agent.etcd.flags.FlagValues;
import io.quorlite.agent.etcd.flags.UnsupportedFlag;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.node.RunningNode;
import io.quorlite.agent.node.lifecycle.StartErrors;
import io.quorlite.agent.observe.logging.AgentLogging;
import io.quorlite.agent.observe.logging.LogOutputs;
import io.quorlite.common.internal.Advice;
import io.quorlite.common.internal.Step;
import io.quorlite.internal.storage.files.DurableFile;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.NodeLauncher;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.setup.DirectoryStart;
import io.quorlite.node.internal.setup.DirectorySurvey;
import io.quorlite.node.internal.setup.StartRefusedException;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import io.quorlite.node.internal.support.error.ErrorTranslator;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code etcd} command. It has etcd's exit codes: 0 after a stop request or the member's removal, 2 for a command
 * line that cannot be parsed, and 1 for any other failure.
 */
public final class EtcdCommand {
    private EtcdCommand() {}

    /** Runs the command until the node stops, and returns the exit code. */
    public static int execute(
            List<String> arguments, Map<String, String> environment, PrintStream out, PrintStream err) {
        FlagParser.Request request;
        try {
            request = FlagParser.parse(arguments);
        } catch (AgentException e) {
            err.print(Advice.of(e.text(), "\n" + EtcdHelp.USAGE));
            return 2;
        }
        if (!(request instanceof FlagParser.Request.Run run)) {
            out.print(request instanceof FlagParser.Request.Help ? EtcdHelp.help() : EtcdHelp.version());
            return 0;
        }
        try {
            FlagValues flags = FlagParser.resolve(run, environment);
            return flags.isOn(EtcdFlag.QUORLITE_CHECK)
                    ? new Preflight(flags, out).run(environment)
                    : run(flags, environment);
        } catch (StartRefusedException e) {
            err.println(Advice.of(
                    "etcd (Quorlite) did not start: ",
                    StartErrors.explain(e, NodeLauncher.ETCD_COMMAND).text()));
            return 1;
        } catch (IOException | InterruptedException | RuntimeException e) {
            boolean expected =
                    e instanceof AgentException || e instanceof IOException || e instanceof IllegalArgumentException;
            if (!expected) {
                e.printStackTrace(err);
            }
            err.println(Advice.of(
                    "etcd (Quorlite) did not start: ",
                    ErrorTranslator.toAgentException(e).text()));
            return 1;
        }
    }

    private static int run(FlagValues flags, Map<String, String> environment) throws IOException, InterruptedException {
        String name = flags.text(EtcdFlag.NAME);
        DataFolder folder = folder(flags);
        var unusedSurvey = DirectoryStart.settle(folder);
        NodeConfiguration translation = new NodeConfiguration(flags);
        Configuration configuration = translation.load(folder, environment);
        if (configuration.isSecured()) {
            throw new AgentException(
                    ErrorKind.CONFLICT,
                    Advice.of(
                            "the node in " + folder.root() + " uses the certificates of '",
                            Step.of("init"),
                            "' or 'join' (tls.mode is" + " auto). Start it with '",
                            Step.of("run"),
                            "', or choose another --data-dir"));
        }
        AgentLogging.setFormat(configuration);
        AgentLogging.setLevel(configuration);
        AgentLogging.setOrigin(name, "");
        LogOutputs.set(flags.list(EtcdFlag.LOG_OUTPUTS), rotation(flags));
        reportUnused(flags, translation);
        NodeSettings settings = NodeSettings.ofFrontEnd(configuration, folder.root());
        if (Files.notExists(folder.root())) {
            DurableFile.createDataDirectory(folder.root());
            Files.setPosixFilePermissions(folder.root(), PosixFilePermissions.fromString("rwx------"));
        }
        EtcdFrontEnd frontEnd = new EtcdFrontEnd(
                flags, folder, Listeners.of(flags, folder.root()), settings.tokens(), environment.get("NOTIFY_SOCKET"));
        ExitCode result = RunningNode.run(
                settings,
                configuration,
                () -> {
                    Configuration again = translation.load(folder, environment);
                    var unused = NodeSettings.ofFrontEnd(
                            again, folder.root()); // throws if the reloaded configuration is invalid
                    return again;
                },
                frontEnd);
        return result.equals(ExitCode.OK) || DirectorySurvey.of(folder).isRemoved() ? 0 : 1;
    }

    static DataFolder folder(FlagValues flags) {
        return new DataFolder(Path.of(
                flags.isSet(EtcdFlag.DATA_DIR) ? flags.text(EtcdFlag.DATA_DIR) : flags.text(EtcdFlag.NAME) + ".etcd"));
    }

    /** Renames the process from java to etcd, for pgrep, pidof and monitoring agents. */
    public static void nameProcess() {
        try {
            Files.writeString(Path.of("/proc/self/comm"), "etcd", StandardOpenOption.WRITE);
        } catch (IOException notLinux) {
            // ignored: the process name is only a convenience
        }
    }

    /** Logs the flags that do not take effect as they were given, and refuses those that must not be ignored. */
    static void reportUnused(FlagValues flags, NodeConfiguration translation) {
        Logger log = LoggerFactory.getLogger(EtcdCommand.class);
        flags.warnings().forEach(warning -> log.warn("{}", warning));
        translation.warnings().forEach(warning -> log.warn("{}", warning));
        flags.unsupported().forEach((flag, value) -> {
            if (flag.handling() == UnsupportedFlag.Handling.REFUSED && !flag.isOff(value)) {
                throw new AgentException(ErrorKind.USAGE, flag + " is not supported: " + flag.reason());
            }
            if (flag.handling() == UnsupportedFlag.Handling.IGNORED) {
                log.info("ignoring {}: {}", flag, flag.reason());
            } else if (flag.handling() == UnsupportedFlag.Handling.IGNORED_WITH_WARNING && !flag.isOff(value)) {
                log.warn("ignoring {}: {}", flag, flag.reason());
            }
        });
    }

    static LogOutputs.@Nullable Rotation rotation(FlagValues flags) {
        if (!flags.isOn(EtcdFlag.ENABLE_LOG_ROTATION)) {
            return null;
        }
        String text = flags.text(EtcdFlag.LOG_ROTATION_CONFIG_JSON);
        try {
            JsonObject json = JsonParser.parseString(text).getAsJsonObject();
            long megabytes = json.has("maxsize") ? json.get("maxsize").getAsLong() : 0;
            return new LogOutputs.Rotation(
                    (megabytes <= 0 ? 100 : megabytes) << 20,
                    json.has("maxbackups") ? json.get("maxbackups").getAsInt() : 0,
                    json.has("compress") && json.get("compress").getAsBoolean());
        } catch (RuntimeException e) { // Gson has several exceptions for a value of the wrong type
            throw flags.invalid(
                    EtcdFlag.LOG_ROTATION_CONFIG_JSON, "use JSON such as {\"maxsize\": 100, \"maxbackups\": 3}");
        }
    }
}
