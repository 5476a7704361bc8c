CREATE TABLE old(id INTEGER PRIMARY KEY AUTOINCREMENT, a NOT NULL);
CREATE INDEX by_a ON old(a);
INSERT INTO old(a) VALUES (1);
UPDATE /* fails */ sqlite_master SET sql = '';

-- SQLite's documented procedure for removing a constraint.
BEGIN;
PRAGMA writable_schema = ON;
UPDATE sqlite_schema SET sql = replace(sql, ' NOT NULL', '') WHERE name = 'old';
PRAGMA schema_version = 100;
PRAGMA writable_schema = OFF;
PRAGMA integrity_check;
COMMIT;
INSERT INTO old(a) VALUES (NULL);

BEGIN;
PRAGMA writable_schema = ON;
DELETE FROM sqlite_master;
ROLLBACK;
PRAGMA writable_schema = RESET;
SELECT * FROM old;

-- The way in which Laravel and others empty a database.
PRAGMA writable_schema = 1;
DELETE FROM sqlite_master WHERE type IN ('table', 'index', 'trigger');
PRAGMA writable_schema = 0;
VACUUM;
SELECT count(*) FROM sqlite_master;
PRAGMA integrity_check;
CREATE TABLE old(b);
INSERT INTO old VALUES (2);

PRAGMA writable_schema = 1;
DELETE FROM sqlite_master;
VACUUM;
PRAGMA writable_schema = 0;
CREATE TABLE old(c);
INSERT INTO old VALUES (3);
PRAGMA integrity_check;
