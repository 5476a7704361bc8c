package io.quorlite.agent.cli.common;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options with which every command prints its help or the version instead of running. */
@Command(versionProvider = VersionProvider.class)
public final class HelpOptions {
    /**
     * The option that requests the full help. It is declared as an alias of {@code --help}, because picocli allows only
     * one help option.
     */
    public static final String ALL = "--help-all";

    @Option(
            names = {"-h", "--help", ALL},
            usageHelp = true,
            description = "Show the help; --help-all adds the details and describes every option.")
    boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version.")
    boolean version;
}
