package io.quorlite.agent.cli.lifecycle;

import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.DataFolder;
import io.quorlite.node.internal.host.config.SettingKey;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sources of a node's configuration that a command line specifies: a configuration file and individual options.
 *
 * @param config the {@code --config} file, or null for the default
 * @param given the settings given as options; environment variables are read later by {@code Configuration}
 */
public record SettingsSource(@Nullable Path config, Map<SettingKey, String> given) {
    /**
     * Loads the node's configuration from the command-line options, the environment and the configuration files.
     *
     * @param warnings receives a warning if the {@code --config} file does not exist; null to suppress it
     */
    Configuration load(DataFolder folder, @Nullable PrintWriter warnings) {
        if (config != null && warnings != null && Files.notExists(config)) {
            warnings.println("WARNING: configuration file " + config + " does not exist; using the defaults");
            warnings.flush();
        }
        return Configuration.load(given, System.getenv(), file(folder));
    }

    Path file(DataFolder folder) {
        return config == null ? folder.config() : config;
    }

    /**
     * Returns the data directory to use: {@code named} (the value of {@code --data-dir}) if it is not null, or else the
     * directory set in the {@code --config} file, or else {@code otherwise}.
     */
    Path dataDirectory(@Nullable Path named, Path otherwise) {
        if (named != null) {
            return named;
        }
        if (config != null) {
            String inFile = Configuration.load(Map.of(), Map.of(), config).text(SettingKey.DATA_DIR);
            return inFile.isBlank() ? otherwise : Path.of(inFile);
        }
        return otherwise;
    }
}
