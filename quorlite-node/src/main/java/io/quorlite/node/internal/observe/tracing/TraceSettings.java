package io.quorlite.node.internal.observe.tracing;

import io.quorlite.node.internal.host.config.Configuration;
import io.quorlite.node.internal.host.config.SettingKey;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;

/**
 * The tracing settings of a node.
 *
 * @param samplesPerMillion the sampling rate for calls without a trace context; see {@link Traces#start}
 */
public record TraceSettings(URI endpoint, int samplesPerMillion) {
    private static final int MILLION = 1_000_000;

    /**
     * Reads the settings. Returns empty if no tracing endpoint is configured.
     *
     * @throws io.quorlite.node.internal.support.error.AgentException if a setting is invalid
     */
    public static Optional<TraceSettings> of(Configuration configuration) {
        long samples = configuration.number(SettingKey.TRACING_SAMPLES, 0);
        if (samples > MILLION) {
            throw configuration.invalid(SettingKey.TRACING_SAMPLES, "must be at most 1000000, not " + samples);
        }
        String endpoint = configuration.text(SettingKey.TRACING_ENDPOINT).strip();
        return endpoint.isEmpty()
                ? Optional.empty()
                : Optional.of(new TraceSettings(uri(configuration, endpoint), Math.toIntExact(samples)));
    }

    private static URI uri(Configuration configuration, String text) {
        try {
            URI uri = new URI(text);
            boolean usable = ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
                    && uri.getHost() != null
                    && uri.getRawUserInfo() == null
                    && uri.getRawQuery() == null
                    && uri.getRawFragment() == null;
            if (usable) {
                return uri;
            }
        } catch (URISyntaxException e) {
            // fall through to the "invalid endpoint" error below
        }
        throw configuration.invalid(
                SettingKey.TRACING_ENDPOINT,
                "must be an HTTP or HTTPS URL such as http://127.0.0.1:4318, without credentials, query"
                        + " or fragment");
    }
}
