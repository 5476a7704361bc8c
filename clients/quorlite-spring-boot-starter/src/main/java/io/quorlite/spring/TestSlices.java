package io.quorlite.spring;

import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.type.AnnotationMetadata;

/**
 * The auto-configuration for each annotation with which a test slice gets a data source, such as
 * {@code AutoConfigureJdbc}. It makes a temporary node the test database.
 */
@AutoConfiguration(
        after = QuorliteAutoConfiguration.class,
        beforeName = {
            "org.springframework.boot.test.autoconfigure.jdbc.TestDatabaseAutoConfiguration",
            "org.springframework.boot.jdbc.test.autoconfigure.TestDatabaseAutoConfiguration"
        })
@Import(TestSlices.Registrar.class)
final class TestSlices {
    private static final String REPLACE = "spring.test.database.replace";

    record Registrar(Environment environment) implements ImportBeanDefinitionRegistrar {
        @Override
        public void registerBeanDefinitions(AnnotationMetadata importer, BeanDefinitionRegistry beans) {
            boolean usesStarter = Stream.of("quorliteNode", "dataSource")
                    .allMatch(name -> beans.containsBeanDefinition(name)
                            && ExistingData.declarer(beans.getBeanDefinition(name))
                                    .equals(QuorliteAutoConfiguration.class.getName()));
            String replace = environment.getProperty(REPLACE, "NON_TEST");
            if (!usesStarter || !replace.equalsIgnoreCase("NONE")) {
                ((ConfigurableEnvironment) environment)
                        .getPropertySources()
                        .addFirst(new MapPropertySource(
                                "quorliteTestDatabase",
                                Map.of(
                                        "quorlite.temporary",
                                        true,
                                        REPLACE,
                                        usesStarter && replace.equalsIgnoreCase("NON_TEST") ? "NONE" : replace)));
            }
        }
    }
}
