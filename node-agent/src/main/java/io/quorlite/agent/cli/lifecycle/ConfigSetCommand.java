package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AdminClients;
import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.agent.node.lifecycle.SettingsChange;
import io.quorlite.common.internal.Advice;
import io.quorlite.node.internal.host.config.ConfigFiles;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.host.config.SettingText;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code config set}: writes settings to {@code config.d/90-set.yaml}. A running node then applies those settings that
 * need no restart.
 */
@Command(name = "set")
public final class ConfigSetCommand extends AgentCommand {

    private static final Duration CALL = Duration.ofSeconds(30);

    @Mixin
    final ConfigFile options = new ConfigFile();

    @Parameters(
            arity = "1..*",
            paramLabel = "KEY=VALUE",
            description = "The settings to change, such as log.level=debug. 'config default' lists all keys.")
    List<String> assignments = new ArrayList<>();

    record Result(String file, List<Setting> settings) {}

    record Setting(String key, String value, String state) {}

    @Override
    public ExitCode execute() throws Exception {
        DataFolder folder = folder();
        Path file = options.config == null ? folder.config() : options.config;
        Map<SettingKey, String> wanted = parsed();
        Map<SettingKey, String> states =
                new SettingsChange(folder, file, AdminClients.local(this), timeout(CALL)).apply(wanted);
        show(wanted, states, ConfigFiles.dropInOfSet(file));
        return ExitCode.OK;
    }

    private Map<SettingKey, String> parsed() {
        Map<SettingKey, String> wanted = new EnumMap<>(SettingKey.class);
        for (String assignment : assignments) {
            int equals = assignment.indexOf('=');
            if (equals <= 0) {
                throw new AgentException(ErrorKind.USAGE, "'" + assignment + "' is not of the form key=value");
            }
            SettingKey key = ConfigFiles.key(assignment.substring(0, equals).strip());
            if (key.change() == SettingKey.Change.FIXED) {
                String reason = key.scope() == SettingKey.Scope.CLUSTER
                        ? " is a cluster-wide setting that the first node stores at init; config set cannot change it"
                        : " is fixed by init or join and cannot be changed";
                throw new AgentException(ErrorKind.USAGE, key.path() + reason);
            }
            wanted.put(key, assignment.substring(equals + 1).strip());
        }
        return wanted;
    }

    private void show(Map<SettingKey, String> wanted, Map<SettingKey, String> states, Path dropIn) {
        List<Setting> settings = new ArrayList<>();
        wanted.forEach((key, value) ->
                settings.add(new Setting(key.path(), SettingText.shown(key, value), states.getOrDefault(key, ""))));
        if (global.output.isMachine()) {
            printResult("ConfigurationChange", new Result(dropIn.toString(), settings));
        } else if (global.output != OutputForm.QUIET) {
            settings.forEach(setting -> out().println(String.format(
                    Locale.ROOT, "%s = %s: %s", setting.key(), setting.value(), hint(Advice.stored(setting.state())))));
        }
    }
}
