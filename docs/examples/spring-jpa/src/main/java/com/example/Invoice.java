package com.example;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;

@Entity
public class Invoice {
    @Id
    private String id;

    private LocalDate due;

    @Column(precision = 15, scale = 2)
    private BigDecimal amount;

    private Instant savedAt;

    protected Invoice() {}

    public Invoice(String id, LocalDate due, BigDecimal amount, Instant savedAt) {
        this.id = id;
        this.due = due;
        this.amount = amount;
        this.savedAt = savedAt;
    }

    public String getId() {
        return id;
    }

    public LocalDate getDue() {
        return due;
    }

    public BigDecimal getAmount() {
        return amount;
    }

    public Instant getSavedAt() {
        return savedAt;
    }
}
