package com.example;

import java.time.Instant;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

/** A service whose instances share one replicated table. */
@SpringBootApplication
@RestController
public class ShopApplication {
    private final JdbcTemplate sql;

    ShopApplication(JdbcTemplate sql) {
        this.sql = sql;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(ShopApplication.class, arguments);
    }

    /** Records a sale. The write is idempotent, so a client can retry it after a failover. */
    @PutMapping("/sales/{id}")
    @Transactional
    public void sell(@PathVariable String id) {
        sql.update("INSERT INTO sale VALUES (?, ?) ON CONFLICT DO NOTHING", id, Instant.now());
    }

    @GetMapping("/sales")
    public List<String> sales() {
        return sql.queryForList("SELECT id FROM sale", String.class);
    }
}
