package com.example;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.Optional;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Query;
import org.springframework.transaction.annotation.Transactional;

public interface InvoiceRepository extends JpaRepository<Invoice, String> {
    @Query("select sum(i.amount) from Invoice i where i.due <= :day")
    @Transactional(readOnly = true)
    Optional<BigDecimal> totalDueBy(LocalDate day);
}
