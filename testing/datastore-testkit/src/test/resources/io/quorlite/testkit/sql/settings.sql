PRAGMA journal_mode = WAL;
PRAGMA journal_mode;
CREATE TABLE counter(n);
CREATE TRIGGER next AFTER INSERT ON counter WHEN new.n % 5 <> 0 BEGIN INSERT INTO counter VALUES (new.n + 1); END;
INSERT INTO counter VALUES (1);
PRAGMA recursive_triggers = ON;
PRAGMA recursive_triggers;
INSERT INTO counter VALUES (11);
PRAGMA recursive_triggers = OFF;
INSERT INTO counter VALUES (21);
PRAGMA wal_checkpoint(TRUNCATE);

-- A rollback does not restore a setting.
BEGIN;
PRAGMA recursive_triggers = ON;
ROLLBACK;
INSERT INTO counter VALUES (31);
PRAGMA recursive_triggers = OFF;

CREATE TABLE old(a CHECK (a > 0));
CREATE VIEW of_old AS SELECT a FROM old;
PRAGMA legacy_alter_table = ON;
ALTER TABLE old RENAME TO renamed;
SELECT sql FROM sqlite_schema WHERE name = 'of_old';
CREATE TABLE old(a);
PRAGMA legacy_alter_table = OFF;
ALTER TABLE old RENAME TO newer;

PRAGMA ignore_check_constraints = ON;
INSERT INTO renamed VALUES (-1);
PRAGMA ignore_check_constraints = OFF;
INSERT /* fails */ INTO renamed VALUES (-2);

PRAGMA case_sensitive_like = ON;
SELECT 'a' LIKE 'A';
PRAGMA case_sensitive_like = OFF;
SELECT 'a' LIKE 'A';

PRAGMA trusted_schema = OFF;
CREATE TABLE stamped(a, at DEFAULT (datetime('now')), other DEFAULT CURRENT_TIMESTAMP, id DEFAULT (random()));
CREATE INDEX by_day ON stamped(date(at));
CREATE VIEW days AS SELECT length(date(at)), sqrt(a), length(randomblob(2)) FROM stamped;
INSERT INTO stamped(a) VALUES (4);
SELECT * FROM days;
DELETE FROM stamped;
