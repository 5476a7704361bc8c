package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
class InvoiceTest {
    @Autowired
    InvoiceRepository invoices;

    @Test
    void keepsDatesAndAddsAmountsExactly() {
        Instant now = Instant.now();
        LocalDate due = LocalDate.of(2027, 1, 31);
        invoices.save(new Invoice("a", due, new BigDecimal("0.10"), now));
        invoices.save(new Invoice("b", due, new BigDecimal("0.20"), now));
        invoices.save(new Invoice("c", due.plusDays(1), new BigDecimal("5.00"), now));

        Invoice stored = invoices.findById("a").orElseThrow();
        assertThat(stored.getDue()).isEqualTo(due);
        assertThat(stored.getSavedAt()).isEqualTo(now);
        assertThat(stored.getAmount()).isEqualTo(new BigDecimal("0.10"));
        assertThat(invoices.totalDueBy(due).orElseThrow()).isEqualByComparingTo("0.30");
    }
}
