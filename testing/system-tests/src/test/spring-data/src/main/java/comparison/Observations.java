package comparison;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Query;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetTime;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Calendar;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.exception.ConstraintViolationException;
import org.hibernate.exception.DataException;
import org.springframework.context.ApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.data.domain.PageRequest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ObjectUtils;

/** The results of the same operations on one database, by name. */
final class Observations {
    private static final LocalDateTime NOW = LocalDateTime.now().withNano(0);
    private static final LocalDateTime WINTER = LocalDateTime.parse("2020-01-31T23:30:15");

    private final Map<String, String> results = new LinkedHashMap<>();
    private final ApplicationContext beans;
    private final EntityManager entities;
    private final TransactionTemplate transaction;

    Observations(ApplicationContext beans) {
        this.beans = beans;
        entities = SharedEntityManagerCreator.createSharedEntityManager(beans.getBean(EntityManagerFactory.class));
        transaction = new TransactionTemplate(beans.getBean(PlatformTransactionManager.class));
        transaction.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
    }

    Map<String, String> collect() throws IOException {
        transaction.executeWithoutResult(status -> Stream.of(
                        new Item("banana", 1, "10.00", WINTER),
                        new Item("a_b ", 2, "12.50", LocalDateTime.parse("2040-03-20T00:00")),
                        new Item("Bar", 3, "-0.75", LocalDateTime.parse("1965-12-31T12:00:59")),
                        new Item("past", 4, "117.25", NOW.minusHours(1)),
                        new Item("soon", 5, "3", NOW.plusHours(1)),
                        new Item(
                                "next year",
                                6,
                                "9",
                                NOW.plusDays(365).withHour(0).withMinute(0).withSecond(0)))
                .forEach(entities::persist));
        new ClassPathResource("expressions.txt")
                .getContentAsString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .flatMap(line -> Stream.of(line.split("; ")))
                .forEach(name -> observe(name, () -> query(name.replaceFirst("\\[.*] ", ""))));
        observe(
                "page",
                () -> entities.createQuery("select id from Item order by id")
                        .setFirstResult(2)
                        .setMaxResults(3)
                        .getResultList());
        observe(
                "offset",
                () -> entities.createQuery("select id from Item order by id")
                        .setFirstResult(4)
                        .getResultList());
        observeIds();
        observeWrites();
        observeJdbcRepository();
        return results;
    }

    private void observeIds() {
        observe(
                "IDs after a query",
                () -> List.of(
                        query("id"),
                        save(new Item.Auto()).id,
                        save(new Item.Auto()).id,
                        save(new Item.Sequenced()).id,
                        save(new Item.Tabled()).id,
                        save(new Item.Drawn()).id.version()));
        observe("ID after a deletion", () -> {
            entities.remove(find(6));
            entities.flush();
            return save(new Item("new", 7, "1", WINTER)).id > 6;
        });
        observe("concurrent IDs", () -> {
            IntStream.range(0, 4)
                    .mapToObj(thread -> CompletableFuture.runAsync(
                            () -> {
                                for (int i = 0; i < 40; i++) {
                                    transaction.execute(status -> List.of(
                                            thread % 2 == 0 ? query("select count(*) from Auto") : "",
                                            save(new Item.Auto())));
                                }
                            },
                            task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
            return query("select count(*) from Auto");
        });
    }

    private void observeWrites() {
        observe("rejects a duplicate", () -> save(new Item("banana", 7, "1", WINTER)).name);
        observe("rejects a duplicate pair", () -> save(new Item("new", 1, "1", WINTER)).name);
        observe("rejects null", () -> query("update Item set name = null"));
        observe("rejects an orphan", () -> query("update Item set owner.id = -1"));
        observe(
                "rejects an unknown enum",
                () -> entities.createNativeQuery("update item set numbered = 12")
                        .executeUpdate());
        observe("rejects a stale version", () -> {
            Item stale = find(1);
            query("update versioned Item set hall = 2");
            entities.clear();
            return entities.merge(stale).version;
        });
        for (LockModeType mode : LockModeType.values()) {
            observe("find with " + mode, () -> entities.find(Item.class, 1L, mode).version);
            observe(
                    "query with " + mode,
                    () -> entities.createQuery("from Item where id = 1", Item.class)
                            .setLockMode(mode)
                            .getSingleResult()
                            .name);
        }
        observe(
                "REQUIRES_NEW",
                () -> List.of(find(1).name, transaction.execute(status -> find(2).hall = 2), find(3).name));
        observe(
                "[Nested transactions] changed read",
                () -> List.of(find(1).name, transaction.execute(status -> find(1).hall = 2), find(3).name));
        observe(
                "OffsetTime as a parameter",
                () -> entities.createQuery("select count(*) from Item where shiftedTime = ?1")
                        .setParameter(1, find(1).shiftedTime)
                        .getResultList());
        observe(
                "generated timestamp",
                () -> List.of(
                        Duration.between(find(1).touched, Instant.now()).toHours(),
                        Duration.between(find(1).touchedHere, LocalDateTime.now())
                                .toHours(),
                        entities.createQuery("select id from Item where id = 1 and touchedHere in ?1 and touched = ?2")
                                .setParameter(1, List.of(WINTER, find(1).touchedHere))
                                .setParameter(2, find(1).touched)
                                .getResultList()));
        observe("rejects a long name", () -> {
            try {
                return save(new Item("x".repeat(21), 7, "1", WINTER)).name;
            } catch (DataException | ConstraintViolationException e) {
                throw new DataIntegrityViolationException("as Spring translates both", e);
            }
        });
        observe("rejects a division by zero", () -> query("seat / (hall - 1)"));
        observe("rejects a decimal division by zero", () -> query("price / (price - price)"));
        observe("rejects a remainder of zero", () -> query("mod(seat, hall - 1)"));
        observe("rejects a cast to a number", () -> query("cast(name as Integer)"));
        observe("rejects a cast to a date", () -> query("cast(name as LocalDate)"));
        observe("[Offsets] kept", () -> find(1).shiftedTime.getOffset().getId());
        observe(
                "text from an SQL script",
                () -> List.of(
                        entities.createNativeQuery("update item set expires = '2001-01-01 00:00:00' where id = 6")
                                .executeUpdate(),
                        query("where expires < current_timestamp")));
        observe(
                "native comparison with the current time",
                () -> beans.getBean(JdbcTemplate.class)
                        .queryForList(
                                "select name from item where expires < current_timestamp order by id", String.class));
        observe("microseconds", () -> save(new Item("new", 7, "1", WINTER.withNano(123_456_000))).expires);
        observeDecimals();
    }

    private void observeDecimals() {
        for (String query : List.of(
                "price",
                "price * 2",
                "price * price - price",
                "select sum(price), min(price), coalesce(sum(price), 0) from Item")) {
            observe("scale of " + query, () -> Arrays.deepToString(((List<?>) query(query)).toArray()));
        }
        observe("rounding on binding", () -> save(new Item("new", 7, "1.005", WINTER)).price.toString());
        observe("binding of a quotient", () -> save(new Item("new", 7, "0." + "3".repeat(34), WINTER)).price);
        observe("debits", () -> {
            Item account = save(new Item("new", 7, "0.30", WINTER));
            Query debit = entities.createQuery("update Item set price = price - ?1 where seat = 7 and price >= ?1");
            int first = debit.setParameter(1, new BigDecimal("0.10")).executeUpdate();
            int second = debit.setParameter(1, new BigDecimal("0.20")).executeUpdate();
            entities.refresh(account);
            return List.of(first, second, account.price.toString());
        });
        observe("[Decimals] digits", () -> save(new Item("new", 7, "12345678901234567.89", WINTER)).price);
    }

    private void observeJdbcRepository() {
        JdbcTemplate sql = beans.getBean(JdbcTemplate.class);
        boolean isH2 = sql.execute(
                (Connection connection) -> connection.getMetaData().getURL().contains(":h2:"));
        sql.execute(
                "create table note(id integer " + (isH2 ? "auto_increment" : "")
                        + " primary key, done boolean, due date, alarm time, edited timestamp, seen timestamp, uuid uuid, cost numeric(9, 2), title varchar(20))");
        observe("Spring Data JDBC", () -> {
            Notes notes = beans.getBean(Notes.class);
            var note = new Notes.Note(
                    null,
                    true,
                    WINTER.toLocalDate(),
                    WINTER.toLocalTime(),
                    WINTER,
                    Instant.ofEpochSecond(1_600_000_000),
                    new UUID(1, 2),
                    new BigDecimal("1.25"),
                    "Émile_1");
            return List.of(
                    notes.saveAll(List.of(note, note, new Notes.Note(null, false, null, null, null, null, null, null, "ÉmileX1"))),
                    notes.findAll(),
                    notes.existsById(1L),
                    notes.findByDueOrderById(note.due(), PageRequest.of(1, 1)),
                    notes.findByTitleStartingWithOrderById("Émile_", PageRequest.of(1, 1)),
                    notes.findByTitleContainingIgnoreCaseOrderById("éMILE_"),
                    notes.findByTitleIgnoreCaseOrderById("émilex1"),
                    notes.countByTitleNotLike("%x1"),
                    notes.existsByCostGreaterThan(new BigDecimal("1.3")));
        });
    }

    private Item find(long id) {
        return entities.find(Item.class, id);
    }

    private <T> T save(T entity) {
        entities.persist(entity);
        entities.flush();
        entities.refresh(entity);
        return entity;
    }

    private Object query(String text) {
        if (text.matches("(insert|update|delete) .*")) {
            return List.of(
                    entities.createQuery(text).executeUpdate(), query("where starts < local datetime - 30 minute"),
                    query("price"), query("where closed > expires"));
        }
        Query query = entities.createQuery(
                text.startsWith("select ")
                        ? text
                        : (text.startsWith("where ")
                                        ? "select id from Item i " + text
                                        : "select " + text + " from Item i")
                                + " order by id");
        query.getParameters()
                .forEach(parameter -> query.setParameter(
                        parameter.getName(),
                        parameter.getName().equals("date") ? WINTER.toLocalDate() : new BigDecimal("20.00")));
        return query.getResultList();
    }

    /** Records the result or error of an operation, and rolls it back. */
    private void observe(String name, Supplier<Object> operation) {
        try {
            results.put(name, show(transaction.execute(status -> {
                status.setRollbackOnly();
                return operation.get();
            })));
        } catch (RuntimeException e) {
            results.put(
                    name,
                    name.startsWith("rejects")
                            ? e.getClass().getName()
                            : "error: " + NestedExceptionUtils.getMostSpecificCause(e));
        }
    }

    private static String show(Object value) {
        if (value instanceof List<?> || ObjectUtils.isArray(value)) {
            return (value instanceof List<?> list ? list.stream() : Stream.of(ObjectUtils.toObjectArray(value)))
                    .map(Observations::show)
                    .toList()
                    .toString();
        }
        if (value instanceof Temporal time && time.isSupported(ChronoField.OFFSET_SECONDS)) {
            return show(time instanceof OffsetTime clock ? clock.atDate(LocalDate.EPOCH) : Instant.from(time));
        }
        if (value instanceof Double real) {
            return String.format(Locale.ROOT, "%.14g", real);
        }
        return String.valueOf(
                value instanceof BigDecimal decimal
                        ? decimal.round(new MathContext(12)).stripTrailingZeros()
                        : value instanceof Calendar calendar ? calendar.toInstant() : value);
    }
}
