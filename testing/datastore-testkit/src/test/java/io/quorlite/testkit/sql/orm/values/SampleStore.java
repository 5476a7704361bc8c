package io.quorlite.testkit.sql.orm.values;

import static org.springframework.data.relational.core.query.Criteria.where;
import static org.springframework.data.relational.core.query.Query.query;

import java.util.List;
import java.util.function.Function;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.domain.Sort;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.data.jdbc.repository.config.AbstractJdbcConfiguration;
import org.springframework.data.relational.core.query.Criteria;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;

/** The operations on {@link Sample} in one framework. Queries return IDs. */
interface SampleStore extends AutoCloseable {
    void insert(Sample entity);

    Sample find(int id);

    List<Integer> equalTo(String attribute, Object value);

    List<Integer> lessThan(String attribute, Object value);

    List<Integer> sortedBy(String attribute);

    /** Matches {@code words} with a pattern whose escape character is the backslash. */
    List<Integer> like(String pattern, boolean ignoreCase);

    @Override
    void close();

    record Jpa(SessionFactory factory) implements SampleStore {
        static Jpa open(DataSource database, String schemaAction) {
            Configuration configuration = new Configuration().addAnnotatedClass(Sample.class);
            configuration.getProperties().put("jakarta.persistence.nonJtaDataSource", database);
            return new Jpa(configuration
                    .setProperty("hibernate.hbm2ddl.auto", schemaAction)
                    .buildSessionFactory());
        }

        private <T> T read(Function<Session, T> query) {
            try (Session session = factory.openSession()) {
                return query.apply(session);
            }
        }

        @Override
        public void insert(Sample entity) {
            factory.inTransaction(session -> session.persist(entity));
        }

        @Override
        public Sample find(int id) {
            return read(session -> session.find(Sample.class, id));
        }

        @Override
        public List<Integer> equalTo(String attribute, Object value) {
            return filter(attribute + " = :value", value);
        }

        @Override
        public List<Integer> lessThan(String attribute, Object value) {
            return filter(attribute + " < :value", value);
        }

        @Override
        public List<Integer> like(String pattern, boolean ignoreCase) {
            return filter(
                    ignoreCase ? "upper(words) like upper(:value) escape '\\'" : "words like :value escape '\\'",
                    pattern);
        }

        private List<Integer> filter(String condition, Object value) {
            return read(session -> session.createQuery(
                            "select id from Sample where " + condition + " order by id", Integer.class)
                    .setParameter("value", value)
                    .getResultList());
        }

        @Override
        public List<Integer> sortedBy(String attribute) {
            return ids("select id from Sample where %1$s is not null order by %1$s, id".formatted(attribute));
        }

        /** Returns the lowest ID of each group. */
        List<Integer> groupedBy(String attribute) {
            return ids("select min(id) from Sample group by " + attribute + " order by 1");
        }

        private List<Integer> ids(String query) {
            return read(session -> session.createQuery(query, Integer.class).getResultList());
        }

        @Override
        public void close() {
            factory.close();
        }
    }

    record SpringDataJdbc(AnnotationConfigApplicationContext beans) implements SampleStore {
        static SpringDataJdbc open(DataSource database) {
            var beans = new AnnotationConfigApplicationContext();
            beans.registerBean(NamedParameterJdbcTemplate.class, () -> new NamedParameterJdbcTemplate(database));
            beans.register(AbstractJdbcConfiguration.class);
            beans.refresh();
            return new SpringDataJdbc(beans);
        }

        private JdbcAggregateTemplate template() {
            return beans.getBean(JdbcAggregateTemplate.class);
        }

        @Override
        public void insert(Sample entity) {
            template().insert(entity);
        }

        @Override
        public Sample find(int id) {
            return template().findById(id, Sample.class);
        }

        @Override
        public List<Integer> equalTo(String attribute, Object value) {
            return ids(where(attribute).is(value), "id");
        }

        @Override
        public List<Integer> lessThan(String attribute, Object value) {
            return ids(where(attribute).lessThan(value), "id");
        }

        @Override
        public List<Integer> sortedBy(String attribute) {
            return ids(where(attribute).isNotNull(), attribute, "id");
        }

        @Override
        public List<Integer> like(String pattern, boolean ignoreCase) {
            return ids(where("words").like(pattern).ignoreCase(ignoreCase), "id");
        }

        private List<Integer> ids(Criteria condition, String... order) {
            return template().findAll(query(condition).sort(Sort.by(order)), Sample.class).stream()
                    .map(entity -> entity.id)
                    .toList();
        }

        @Override
        public void close() {
            beans.close();
        }
    }
}
