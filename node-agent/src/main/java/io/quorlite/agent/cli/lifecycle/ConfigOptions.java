package io.quorlite.agent.cli.lifecycle;

import io.quorlite.agent.cli.common.AgentCommand;
import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * The command-line options that override configuration settings. A setting without an option comes from the
 * environment, the files, or its default.
 */
public final class ConfigOptions {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The configuration file (default: config.yaml in the data directory).")
    @Nullable Path config;

    /** Adds an option for each setting that has one. {@code --data-dir} is a global option instead. */
    @Spec
    void addSettings(CommandSpec mixin) {
        for (SettingKey key : SettingKey.values()) {
            if (!key.option().isEmpty() && key != SettingKey.DATA_DIR && mixin.findOption(key.option()) == null) {
                mixin.addOption(OptionSpec.builder(key.option())
                        .paramLabel(key.valueLabel())
                        .type(
                                key == SettingKey.TLS_SAN
                                        ? String[].class
                                        : String.class) // an array type makes the option repeatable
                        .arity("1")
                        .description(help(key))
                        .build());
            }
        }
    }

    private static String help(SettingKey key) {
        return key.sentence() + (key.defaultText().isEmpty() ? "" : " (default: " + key.defaultText() + ")") + ".";
    }

    /**
     * Returns the settings that were given as options on the command line. Values from environment variables are
     * excluded, because {@code Configuration} reads those later.
     */
    public Map<SettingKey, String> given(AgentCommand command) {
        ParseResult parsed = command.spec.commandLine().getParseResult();
        Map<SettingKey, String> given = new EnumMap<>(SettingKey.class);
        for (SettingKey key : SettingKey.values()) {
            if (!key.option().isEmpty() && parsed.hasMatchedOption(key.option())) {
                given.put(
                        key, String.join(",", parsed.matchedOption(key.option()).originalStringValues()));
            }
        }
        return given;
    }

    SettingsSource source(AgentCommand command) {
        return new SettingsSource(config, given(command));
    }

    Path file(DataFolder folder) {
        return config == null ? folder.config() : config;
    }

    Configuration load(AgentCommand command, DataFolder folder) {
        return source(command).load(folder, command.global.output.isMachine() ? null : command.err());
    }

    /**
     * Returns the data directory that is set by {@code --data-dir}, the environment or the {@code --config} file, or
     * {@code otherwise} if none of them sets it.
     */
    Path dataDirectory(AgentCommand command, Path otherwise) {
        return source(command).dataDirectory(command.global.dataDirectory, otherwise);
    }
}
