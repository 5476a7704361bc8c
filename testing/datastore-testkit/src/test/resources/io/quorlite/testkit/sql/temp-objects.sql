CREATE TABLE item(id INTEGER PRIMARY KEY, name);
INSERT INTO item(name) VALUES ('a'), ('b');

-- A TEMP table that begins in the middle of a transaction, and is rolled back with it.
BEGIN;
SELECT count(*) FROM item;
INSERT INTO item(name) VALUES ('rolled back');
CREATE TEMP TABLE scratch AS SELECT * FROM item;
SELECT * FROM scratch;
ROLLBACK;
SELECT /* fails */ * FROM scratch;

BEGIN;
INSERT INTO item(name) VALUES ('c');
SAVEPOINT s;
CREATE TEMP TABLE scratch(a);
ROLLBACK TO s;
CREATE TEMP TABLE scratch(id INTEGER PRIMARY KEY AUTOINCREMENT, name UNIQUE);
INSERT INTO scratch(name) SELECT name FROM item;
COMMIT;
SELECT last_insert_rowid(), changes();
INSERT /* fails */ INTO scratch(name) VALUES ('a');
INSERT /* fails */ OR FAIL INTO scratch(name) VALUES ('kept'), ('a');
INSERT /* fails */ OR ROLLBACK INTO scratch(name) VALUES ('lost'), ('a');
BEGIN;
DELETE FROM scratch;
ROLLBACK;
SELECT * FROM scratch;

CREATE TEMP VIEW pairs AS SELECT item.id, scratch.id AS other FROM item JOIN scratch ON item.name = scratch.name;
CREATE TEMP TRIGGER audit AFTER INSERT ON item BEGIN INSERT INTO scratch(name) VALUES (new.name); END;
CREATE INDEX temp.by_length ON scratch(length(name));
INSERT INTO item(name) VALUES ('d');
SELECT * FROM pairs ORDER BY 1;
SELECT type, name FROM sqlite_temp_master ORDER BY 2;
SELECT type, name FROM temp.sqlite_master ORDER BY 2;
PRAGMA table_info(scratch);
ALTER TABLE item RENAME COLUMN name TO title;
ALTER TABLE scratch ADD COLUMN extra DEFAULT 1;
INSERT INTO item(title) VALUES ('e');
VACUUM;
INSERT INTO item(title) SELECT name || '!' FROM scratch ORDER BY id;
DROP TRIGGER audit;
DROP VIEW pairs;
DROP TABLE scratch;

-- A TEMP table hides a table of the same name.
CREATE TEMP TABLE item(hidden);
INSERT INTO item VALUES (1);
SELECT * FROM item;
DROP TABLE item;
SELECT count(*) FROM item;

-- Only the prefix with the underscore is reserved by SQLite.
CREATE TEMP TABLE sqlite3_scratch(a);
INSERT INTO sqlite3_scratch VALUES (1);
DROP TABLE sqlite3_scratch;

CREATE VIRTUAL TABLE temp.words USING fts5(title);
INSERT INTO words SELECT title FROM item;
SELECT count(*) FROM words('a');
