package com.example;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import org.springframework.format.annotation.DateTimeFormat;
import org.springframework.format.annotation.DateTimeFormat.ISO;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
public class InvoiceController {
    private final InvoiceRepository invoices;

    InvoiceController(InvoiceRepository invoices) {
        this.invoices = invoices;
    }

    /** Saves an invoice. The client chooses the ID, so a retry after a failover creates no second invoice. */
    @PutMapping("/invoices/{id}")
    public void save(
            @PathVariable String id,
            @RequestParam @DateTimeFormat(iso = ISO.DATE) LocalDate due,
            @RequestParam BigDecimal amount) {
        invoices.save(new Invoice(id, due, amount, Instant.now()));
    }

    @GetMapping("/invoices")
    public List<Invoice> list() {
        return invoices.findAll();
    }

    @GetMapping("/total")
    public BigDecimal total(@RequestParam @DateTimeFormat(iso = ISO.DATE) LocalDate dueBy) {
        return invoices.totalDueBy(dueBy).orElse(BigDecimal.ZERO);
    }
}
