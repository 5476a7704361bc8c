package io.quorlite.agent.cli;

import io.quorlite.agent.config.Configuration;
import io.quorlite.agent.config.DataFolder;
import io.quorlite.agent.config.Key;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The configuration sources that a command line specifies.
 *
 * @param config the {@code --config} file, or null for the default
 * @param given the settings on the command line itself; environment variables are read later by {@code Configuration}
 */
record SettingsSource(@Nullable Path config, Map<Key, String> given) {
    /**
     * Loads the configuration.
     *
     * @param warnings the destination of warnings, or null to suppress them
     */
    Configuration load(DataFolder folder, @Nullable PrintWriter warnings) {
        if (config != null && warnings != null && Files.notExists(config)) {
            warnings.println("WARNING: configuration file " + config + " does not exist; using the defaults");
            warnings.flush();
        }
        return Configuration.load(given, System.getenv(), config == null ? folder.config() : config);
    }

    /**
     * Returns {@code named} if it is not null, or else the data directory in the {@code --config} file, or else
     * {@code otherwise}.
     */
    Path dataDirectory(@Nullable Path named, Path otherwise) {
        if (named != null) {
            return named;
        }
        if (config != null) {
            String inFile = Configuration.load(Map.of(), Map.of(), config).text(Key.DATA_DIR);
            return inFile.isBlank() ? otherwise : Path.of(inFile);
        }
        return otherwise;
    }
}
