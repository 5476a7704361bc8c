databaseChangeLog:
  - changeSet:
      id: create
      author: shop
      changes:
        - createTable:
            tableName: account
            columns:
              - column: {name: id, type: integer, autoIncrement: true, constraints: {primaryKey: true}}
              - column: {name: name, type: text, constraints: {nullable: false}}
              - column: {name: email, type: text}
        - createTable:
            tableName: purchase
            columns:
              - column: {name: id, type: integer, autoIncrement: true, constraints: {primaryKey: true}}
              - column:
                  name: account_id
                  type: integer
                  constraints: {nullable: false, foreignKeyName: purchase_account, references: account(id), deleteCascade: true}
