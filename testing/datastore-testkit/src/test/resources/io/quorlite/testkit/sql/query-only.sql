CREATE TABLE t(a);
INSERT INTO t VALUES (1);
PRAGMA query_only;
PRAGMA query_only = ON;
PRAGMA query_only;
SELECT * FROM t;
INSERT /* fails */ INTO t VALUES (2);
WITH /* fails */ n(i) AS (VALUES (2)) INSERT INTO t SELECT i FROM n;
DROP /* fails */ TABLE t;
CREATE /* fails */ TEMP TABLE scratch(a);
PRAGMA /* fails */ user_version = 1;
VACUUM /* fails */ main;

-- A rejected write does not end the transaction.
BEGIN;
PRAGMA query_only = 1;
DELETE /* fails */ FROM t;
SAVEPOINT s;
SELECT * FROM t;
RELEASE s;
COMMIT;
PRAGMA main.query_only(false);
INSERT INTO t VALUES (3);

-- A connection with a TEMP table runs all its statements on the leader's write connection.
CREATE TEMP TABLE scratch AS SELECT a FROM t;
PRAGMA query_only = +1;
SELECT * FROM scratch;
DELETE /* fails */ FROM scratch;
DELETE /* fails */ FROM t;
PRAGMA query_only = 0;
INSERT INTO t SELECT a + 10 FROM scratch;
