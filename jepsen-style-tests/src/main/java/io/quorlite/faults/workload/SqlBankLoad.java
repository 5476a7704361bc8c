package io.quorlite.faults.workload;

import io.quorlite.faults.client.Worker;
import io.quorlite.faults.history.Response;
import io.quorlite.faults.history.WorkloadRequest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/** The bank workload in SQL. A transfer reads two balances, computes the new ones in the client, and writes them. */
final class SqlBankLoad implements Load {
    private static final List<String> ACCOUNTS = List.copyOf(BankLoad.accounts());

    @Override
    public void setUp(Worker worker) throws InterruptedException {
        List<String> statements = new ArrayList<>();
        statements.add("CREATE TABLE IF NOT EXISTS account (name TEXT PRIMARY KEY, balance INTEGER NOT NULL)");
        ACCOUNTS.forEach(account -> statements.add("INSERT INTO account VALUES ('" + account + "', "
                + BankLoad.TOTAL / ACCOUNTS.size() + ") ON CONFLICT DO NOTHING"));
        worker.sql().setUp(statements);
    }

    @Override
    public void step(Worker worker) throws InterruptedException {
        Random random = worker.random();
        switch (random.nextInt(7)) {
            case 0 -> worker.sql().read(new WorkloadRequest.BankRead(), SqlBankLoad::balances);
            case 1 -> worker.sql().transact(new WorkloadRequest.BankRead(), SqlBankLoad::balancesOneByOne);
            case 2 -> worker.sql().readAndRollBack(new WorkloadRequest.BankRead(), SqlBankLoad::balancesOneByOne);
            default -> {
                int payer = random.nextInt(ACCOUNTS.size());
                int payee = (payer + 1 + random.nextInt(ACCOUNTS.size() - 1)) % ACCOUNTS.size();
                transfer(worker, ACCOUNTS.get(payer), ACCOUNTS.get(payee), 1 + random.nextInt(10));
            }
        }
    }

    @Override
    public void finalReads(Worker worker) throws InterruptedException {
        worker.sql().readOnCurrentNode(new WorkloadRequest.BankRead(), SqlBankLoad::balances);
    }

    private static void transfer(Worker worker, String from, String to, long amount) throws InterruptedException {
        worker.sql().transact(new WorkloadRequest.BankTransfer(from, to, amount), connection -> {
            long payer = balance(connection, from);
            long payee = balance(connection, to);
            try (PreparedStatement update =
                    connection.prepareStatement("UPDATE account SET balance = ? WHERE name = ?")) {
                write(update, from, payer - amount);
                write(update, to, payee + amount);
            }
            return new Response.Done();
        });
    }

    private static void write(PreparedStatement update, String account, long balance) throws SQLException {
        update.setLong(1, balance);
        update.setString(2, account);
        update.executeUpdate();
    }

    private static long balance(Connection connection, String account) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement("SELECT balance FROM account WHERE name = ?")) {
            select.setString(1, account);
            try (ResultSet row = select.executeQuery()) {
                row.next();
                return row.getLong(1);
            }
        }
    }

    private static Response balances(Connection connection) throws SQLException {
        SortedMap<String, Long> balances = new TreeMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT name, balance FROM account")) {
            while (rows.next()) {
                balances.put(rows.getString(1), rows.getLong(2));
            }
        }
        return new Response.Balances(balances);
    }

    /** Reads the balances with separate statements, which must see the same snapshot. */
    private static Response balancesOneByOne(Connection connection) throws SQLException {
        SortedMap<String, Long> balances = new TreeMap<>();
        for (String account : ACCOUNTS) {
            balances.put(account, balance(connection, account));
        }
        return new Response.Balances(balances);
    }
}
