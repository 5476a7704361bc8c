CREATE TABLE account(id INTEGER PRIMARY KEY, owner TEXT NOT NULL, balance INTEGER NOT NULL DEFAULT 0);
CREATE TABLE entry(id INTEGER PRIMARY KEY AUTOINCREMENT, account INTEGER, delta INTEGER, note TEXT);
CREATE TRIGGER opened AFTER INSERT ON account BEGIN
  INSERT INTO entry(account, delta, note) VALUES (new.id, new.balance, 'opened; by ' || new.owner);
END;
CREATE TRIGGER moved AFTER UPDATE OF balance ON account WHEN old.balance <> new.balance BEGIN
  INSERT INTO entry(account, delta, note) VALUES (new.id, new.balance - old.balance, CASE WHEN new.balance < 0 THEN 'below' ELSE 'moved' END);
END;
CREATE TRIGGER kept BEFORE DELETE ON account WHEN old.balance <> 0 BEGIN
  SELECT raise(ABORT, 'an account with money stays');
END;
INSERT INTO account(owner, balance) VALUES ('ann', 10), ('bob', 0), ('eve', 5);
UPDATE account SET balance = balance + 7 WHERE owner <> 'bob';
UPDATE account SET balance = balance WHERE id = 1;
UPDATE account SET owner = upper(owner);
DELETE FROM account WHERE owner = 'ANN';
DELETE FROM account WHERE owner = 'BOB';
SELECT * FROM entry ORDER BY id;
SELECT last_insert_rowid(), changes();
CREATE TRIGGER quiet BEFORE INSERT ON entry WHEN new.delta = 99 BEGIN SELECT raise(IGNORE); END;
INSERT INTO entry(account, delta) VALUES (1, 99), (1, 98);
SELECT count(*), sum(delta) FROM entry;
CREATE VIEW rich AS SELECT id, owner FROM account WHERE balance > 10;
INSERT INTO rich VALUES (9, 'zed');
CREATE TRIGGER rich_new INSTEAD OF INSERT ON rich BEGIN
  INSERT INTO account(id, owner, balance) VALUES (new.id, new.owner, 11);
END;
INSERT INTO rich VALUES (9, 'zed');
SELECT * FROM rich ORDER BY id;
CREATE TABLE tree(id INTEGER PRIMARY KEY, depth INTEGER);
CREATE TRIGGER deeper AFTER INSERT ON tree WHEN new.depth < 5 BEGIN
  INSERT INTO tree(depth) VALUES (new.depth + 1);
END;
INSERT INTO tree(depth) VALUES (1);
SELECT * FROM tree;
CREATE TRIGGER broken AFTER INSERT ON account BEGIN INSERT INTO nowhere VALUES (1); END;
INSERT INTO account(owner) VALUES ('nobody');
DROP TRIGGER broken;
DROP TRIGGER broken;
DROP TRIGGER IF EXISTS broken;
INSERT INTO account(owner) VALUES ('somebody');
CREATE TRIGGER "odd name; END" AFTER DELETE ON tree BEGIN
  /* a comment with END; in it */
  UPDATE account SET balance = balance + old.depth WHERE id = 3; -- and; here
END;
DELETE FROM tree WHERE depth > 3;
SELECT * FROM account ORDER BY id;
SELECT name, sql FROM sqlite_schema WHERE type = 'trigger' ORDER BY name;
