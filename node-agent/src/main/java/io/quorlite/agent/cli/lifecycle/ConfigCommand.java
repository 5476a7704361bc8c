package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.agent.cli.common.GroupCommand;
import io.quorlite.agent.cli.output.OutputForm;
import io.quorlite.agent.cli.output.TextTable;
import io.quorlite.agent.node.ExitCode;
import io.quorlite.node.internal.cluster.settings.SharedSettings;
import io.quorlite.node.internal.host.config.ConfigFiles;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.Setting;
import io.quorlite.node.internal.host.config.SettingKey;
import io.quorlite.node.internal.host.config.SettingText;
import io.quorlite.node.internal.runtime.NodeSettings;
import io.quorlite.node.internal.support.error.AgentException;
import io.quorlite.node.internal.support.error.ErrorKind;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code config}: shows, validates and changes a node's configuration files. The node need not be running. */
@Command(
        name = "config",
        subcommands = {
            ConfigCommand.Show.class,
            ConfigCommand.Validate.class,
            ConfigSetCommand.class,
            ConfigCommand.Default.class
        })
public final class ConfigCommand extends GroupCommand {
    record Values(Map<String, String> settings) {}

    record WithOrigins(Map<String, Setting> settings) {}

    record Checked(String file, int problems) {}

    static Configuration load(AgentCommand command, ConfigOptions options) {
        return options.load(
                command,
                new DataFolder(options.dataDirectory(command, command.folder().root())));
    }

    private static <T> Map<String, T> byPath(Function<SettingKey, T> value) {
        Map<String, T> all = new LinkedHashMap<>();
        for (SettingKey key : SettingKey.values()) {
            all.put(key.path(), value.apply(key));
        }
        return all;
    }

    private static Setting shown(Configuration configuration, SettingKey key) {
        return SettingText.shown(key, configuration.get(key));
    }

    @Command(name = "show")
    static final class Show extends AgentCommand {
        @Mixin
        final ConfigOptions options = new ConfigOptions();

        @Option(names = "--origin", description = "Also show where each value comes from.")
        boolean origin;

        @Override
        public ExitCode execute() {
            DataFolder folder = new DataFolder(options.dataDirectory(this, folder().root()));
            Configuration configuration = SharedSettings.lastKnown(folder).applyTo(load(this, options));
            if (global.output == OutputForm.JSON || (origin && global.output.isMachine())) {
                Record result = origin
                        ? new WithOrigins(byPath(key -> shown(configuration, key)))
                        : new Values(byPath(key -> shown(configuration, key).text()));
                printResult("Configuration", result);
                return ExitCode.OK;
            }
            if (!origin) {
                Map<SettingKey, String> values = new EnumMap<>(SettingKey.class);
                for (SettingKey key : SettingKey.values()) {
                    if (key != SettingKey.DATA_DIR || !configuration.text(key).isEmpty()) {
                        values.put(key, shown(configuration, key).text());
                    }
                }
                out().print(ConfigFiles.write(values));
                return ExitCode.OK;
            }
            TextTable table = new TextTable("KEY", "VALUE", "ORIGIN");
            for (SettingKey key : SettingKey.values()) {
                table.row(
                        key.path(),
                        shown(configuration, key).text(),
                        configuration.get(key).origin());
            }
            out().print(table);
            return ExitCode.OK;
        }
    }

    @Command(name = "validate")
    static final class Validate extends AgentCommand {
        @Mixin
        final ConfigOptions options = new ConfigOptions();

        @Override
        public ExitCode execute() {
            DataFolder folder = new DataFolder(options.dataDirectory(this, folder().root()));
            if (options.config != null && !java.nio.file.Files.exists(options.config)) {
                throw new AgentException(ErrorKind.USAGE, "configuration file " + options.config + " does not exist");
            }
            NodeSettings.of(load(this, options), folder.root(), "", "");
            if (global.output.isMachine()) {
                printResult(
                        "ConfigurationCheck", new Checked(options.file(folder).toString(), 0));
            } else {
                out().println(options.file(folder) + ": no problems found");
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "default")
    static final class Default extends AgentCommand {
        @Override
        public ExitCode execute() {
            if (global.output == OutputForm.JSON) {
                printResult("Configuration", new Values(byPath(SettingKey::defaultValue)));
            } else {
                out().print(ConfigFiles.template());
            }
            return ExitCode.OK;
        }
    }
}
