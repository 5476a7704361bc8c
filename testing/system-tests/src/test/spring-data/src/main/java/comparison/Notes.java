package comparison;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.UUID;
import org.springframework.data.annotation.Id;
import org.springframework.data.domain.Pageable;
import org.springframework.data.relational.core.mapping.Table;
import org.springframework.data.relational.core.sql.LockMode;
import org.springframework.data.relational.repository.Lock;
import org.springframework.data.repository.ListCrudRepository;

/** A repository of Spring Data JDBC. */
interface Notes extends ListCrudRepository<Notes.Note, Long> {
    @Table("NOTE")
    record Note(
            @Id Long id,
            boolean done,
            LocalDate due,
            LocalTime alarm,
            LocalDateTime edited,
            Instant seen,
            UUID uuid,
            BigDecimal cost,
            String title) {}

    @Lock(LockMode.PESSIMISTIC_WRITE)
    List<Note> findByDueOrderById(LocalDate due, Pageable page);

    List<Note> findByTitleStartingWithOrderById(String prefix, Pageable page);

    List<Note> findByTitleContainingIgnoreCaseOrderById(String part);

    List<Note> findByTitleIgnoreCaseOrderById(String title);

    long countByTitleNotLike(String pattern);

    boolean existsByCostGreaterThan(BigDecimal limit);
}
