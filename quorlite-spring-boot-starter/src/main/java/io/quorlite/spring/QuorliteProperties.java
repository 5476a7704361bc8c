package io.quorlite.spring;

import io.quorlite.node.QuorliteNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The properties that {@code docs/guides/embedding.md} describes. */
@ConfigurationProperties("quorlite")
record QuorliteProperties(
        @DefaultValue("") String directory,
        @DefaultValue("app") String database,
        @DefaultValue("") String name,
        @DefaultValue("") String advertise,
        boolean init,
        @DefaultValue("") String joinToken,
        int replicas,
        @DefaultValue("") String secret,
        @Nullable Duration readyTimeout,
        @DefaultValue Map<String, String> settings) {

    QuorliteNode.Builder builder() {
        if (directory.isBlank()) {
            throw new IllegalArgumentException("Quorlite has no data directory; set quorlite.directory");
        }
        QuorliteNode.Builder node = QuorliteNode.builder(Path.of(directory));
        settings.forEach(node::set);
        if (!name.isBlank()) {
            node.name(name);
        }
        if (!advertise.isBlank()) {
            node.advertise(advertise);
        }
        if (init) {
            node.init();
        }
        if (!joinToken.isBlank()) {
            node.join(joinToken);
        }
        if (replicas != 0) {
            node.replicas(replicas, secret);
        }
        return node;
    }

    /** Returns a description without the token and the secret. */
    @Override
    public String toString() {
        return "Quorlite in " + directory;
    }
}
