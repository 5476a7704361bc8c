databaseChangeLog:
  - changeSet:
      id: create
      author: shop
      changes:
        # createTable cannot declare a check.
        - sql: CREATE TABLE account (id INTEGER PRIMARY KEY, name TEXT NOT NULL, email TEXT, code TEXT UNIQUE, CHECK (length(code) = 4))
        - createTable:
            tableName: purchase
            columns:
              - column: {name: id, type: integer, autoIncrement: true, constraints: {primaryKey: true}}
              - column:
                  name: account_id
                  type: integer
                  constraints: {nullable: false, foreignKeyName: purchase_account, references: account(id), deleteCascade: true}
