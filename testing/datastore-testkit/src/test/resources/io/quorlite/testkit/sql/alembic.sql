-- The statements of SQLAlchemy and Alembic: connecting, create_table, and batch_alter_table on a table that a view uses.
-- Alembic does not send the first pragma. It relies on SQLite's default, and would otherwise delete the rows of login.
PRAGMA foreign_keys = OFF;
PRAGMA read_uncommitted;
PRAGMA main.table_info("alembic_version");
PRAGMA temp.table_info("alembic_version");
CREATE TABLE alembic_version (version_num VARCHAR(32) NOT NULL, CONSTRAINT alembic_version_pkc PRIMARY KEY (version_num));
CREATE TABLE account (id INTEGER NOT NULL, name VARCHAR(50), legacy TEXT, PRIMARY KEY (id));
CREATE INDEX ix_account_name ON account (name);
CREATE TABLE login (id INTEGER NOT NULL, account_id INTEGER, PRIMARY KEY (id), FOREIGN KEY(account_id) REFERENCES account (id) ON DELETE CASCADE);
CREATE VIEW names AS SELECT name FROM account;
BEGIN;
INSERT INTO account (name, legacy) VALUES ('ann', 'x'), ('bob', 'y');
INSERT INTO login (account_id) VALUES (2);
INSERT INTO alembic_version (version_num) VALUES ('a1') RETURNING version_num;
COMMIT;

PRAGMA legacy_alter_table = ON;
SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite~_%' ESCAPE '~' ORDER BY name;
SELECT name FROM sqlite_temp_master WHERE type = 'table' AND name NOT LIKE 'sqlite~_%' ESCAPE '~' ORDER BY name;
PRAGMA main.table_xinfo("account");
SELECT sql FROM (SELECT * FROM sqlite_master UNION ALL SELECT * FROM sqlite_temp_master) WHERE name = 'account' AND type IN ('table', 'view');
PRAGMA main.foreign_key_list("account");
PRAGMA temp.foreign_key_list("account");
PRAGMA main.index_list("account");
PRAGMA main.index_info("ix_account_name");
CREATE TABLE _alembic_tmp_account (id INTEGER NOT NULL, name TEXT NOT NULL, PRIMARY KEY (id), CONSTRAINT uq_name UNIQUE (name));
BEGIN;
INSERT INTO _alembic_tmp_account (id, name) SELECT account.id, CAST(account.name AS TEXT) AS name FROM account;
DROP TABLE account;
ALTER TABLE _alembic_tmp_account RENAME TO account;
CREATE INDEX ix_account_name ON account (name);
UPDATE alembic_version SET version_num = 'b2' WHERE alembic_version.version_num = 'a1';
COMMIT;
SELECT * FROM names;

-- Operations that need no copy of the table, and their downgrade. Python's driver runs DDL in auto-commit mode.
PRAGMA legacy_alter_table = OFF;
CREATE TABLE quota (name TEXT NOT NULL, days INTEGER, hours INTEGER GENERATED ALWAYS AS (days * 24), PRIMARY KEY (name)) WITHOUT ROWID;
CREATE INDEX ix_quota_days ON quota (days) WHERE days IS NOT NULL;
PRAGMA main.table_xinfo("quota");
PRAGMA main.index_list("quota");
PRAGMA temp.index_list("quota");
SELECT sql FROM sqlite_master WHERE name = 'ix_quota_days' AND type = 'index';
ALTER TABLE account RENAME TO customer;
ALTER TABLE customer ADD COLUMN tier INTEGER DEFAULT '1' NOT NULL;
ALTER TABLE customer RENAME COLUMN tier TO level;
ALTER TABLE customer DROP COLUMN level;
ALTER TABLE customer RENAME TO account;
DROP INDEX ix_quota_days;

-- A batch whose copy fails leaves its table behind.
CREATE TABLE _alembic_tmp_login (id INTEGER NOT NULL, token TEXT NOT NULL, PRIMARY KEY (id));
BEGIN;
INSERT /* fails */ INTO _alembic_tmp_login (id) SELECT login.id FROM login;
DROP TABLE _alembic_tmp_login;
ROLLBACK;
