-- The statements of Active Record's SQLite adapter: connecting, create_table, and change_column_null.
PRAGMA foreign_keys = ON;
PRAGMA journal_mode = WAL;
PRAGMA synchronous = NORMAL;
PRAGMA mmap_size = 134217728;
PRAGMA journal_size_limit = 67108864;
PRAGMA cache_size = 2000;
SELECT sqlite_version(*);
SELECT name FROM pragma_table_list WHERE schema <> 'temp' AND name NOT IN ('sqlite_sequence', 'sqlite_schema') AND type IN ('table', 'view');
CREATE TABLE "schema_migrations" ("version" varchar NOT NULL PRIMARY KEY);
BEGIN IMMEDIATE TRANSACTION;
CREATE TABLE "users" ("id" integer PRIMARY KEY AUTOINCREMENT NOT NULL, "name" varchar, "created_at" datetime(6) NOT NULL);
CREATE UNIQUE INDEX "index_users_on_name" ON "users" ("name");
CREATE TABLE "posts" ("id" integer PRIMARY KEY AUTOINCREMENT NOT NULL, "user_id" integer NOT NULL, CONSTRAINT "fk_rails_1"
FOREIGN KEY ("user_id")
  REFERENCES "users" ("id")
);
INSERT INTO "schema_migrations" ("version") VALUES ('1') RETURNING "version";
COMMIT TRANSACTION;
INSERT INTO "users" ("name", "created_at") VALUES ('ann', '2024-01-01'), ('bob', '2024-01-02') RETURNING "id";
INSERT INTO "posts" ("user_id") VALUES (2);

BEGIN IMMEDIATE TRANSACTION;
PRAGMA foreign_key_list("users");
PRAGMA foreign_keys;
PRAGMA defer_foreign_keys;
PRAGMA defer_foreign_keys = ON;
PRAGMA foreign_keys = OFF;
PRAGMA table_xinfo("users");
SELECT sql FROM (SELECT * FROM sqlite_master UNION ALL SELECT * FROM sqlite_temp_master) WHERE type = 'table' AND name = 'users';
CREATE TEMPORARY TABLE "ausers" ("id" integer PRIMARY KEY AUTOINCREMENT NOT NULL, "name" varchar, "created_at" datetime(6) NOT NULL);
PRAGMA index_list("users");
PRAGMA index_info('index_users_on_name');
CREATE UNIQUE INDEX "tindex_ausers_on_name" ON "ausers" ("name");
INSERT INTO "ausers" ("id", "name", "created_at") SELECT "id", "name", "created_at" FROM "users";
DROP TABLE "users";
PRAGMA table_xinfo("ausers");
SELECT sql FROM (SELECT * FROM sqlite_master UNION ALL SELECT * FROM sqlite_temp_master) WHERE type = 'table' AND name = 'ausers';
CREATE TABLE "users" ("id" integer PRIMARY KEY AUTOINCREMENT NOT NULL, "name" varchar NOT NULL, "created_at" datetime(6) NOT NULL);
PRAGMA index_list("ausers");
SELECT sql FROM sqlite_master WHERE name = 'tindex_ausers_on_name' AND type = 'index'
UNION ALL SELECT sql FROM sqlite_temp_master WHERE name = 'tindex_ausers_on_name' AND type = 'index';
CREATE UNIQUE INDEX "index_users_on_name" ON "users" ("name");
INSERT INTO "users" ("id", "name", "created_at") SELECT "id", "name", "created_at" FROM "ausers";
DROP TABLE "ausers";
PRAGMA defer_foreign_keys = 0;
PRAGMA foreign_keys = 1;
INSERT INTO "schema_migrations" ("version") VALUES ('2') RETURNING "version";
COMMIT TRANSACTION;
INSERT /* fails */ INTO "users" ("created_at") VALUES ('2024-01-03');
DELETE /* fails */ FROM "users";

-- A migration that fails while its TEMP table exists. Rails 6.1 begins a deferred transaction, and puts a string in double quotes.
begin deferred transaction;
SELECT sql FROM sqlite_master WHERE name = "posts" AND type = 'table' UNION ALL SELECT sql FROM sqlite_temp_master WHERE name = "posts" AND type = 'table';
ALTER TABLE "posts" ADD "title" varchar;
PRAGMA defer_foreign_keys = ON;
PRAGMA foreign_keys = OFF;
CREATE TEMPORARY TABLE "aposts" ("id" integer NOT NULL PRIMARY KEY, "user_id" integer NOT NULL, "title" varchar NOT NULL);
INSERT /* fails */ INTO "aposts" ("id", "user_id", "title") SELECT "id", "user_id", "title" FROM "posts";
PRAGMA defer_foreign_keys = 0;
PRAGMA foreign_keys = 1;
rollback transaction;
SELECT name FROM sqlite_temp_master WHERE name = 'aposts';

-- With disable_ddl_transaction!, the pragmas run before the transaction, so foreign keys are off during the copy.
PRAGMA defer_foreign_keys = ON;
PRAGMA foreign_keys = OFF;
BEGIN immediate TRANSACTION;
CREATE TEMPORARY TABLE "aposts" ("id" integer PRIMARY KEY AUTOINCREMENT NOT NULL, "user_id" integer NOT NULL,
  CONSTRAINT "fk_rails_1" FOREIGN KEY ("user_id") REFERENCES "users" ("id"));
INSERT INTO "aposts" ("id", "user_id") SELECT "id", "user_id" FROM "posts";
DROP TABLE "posts";
CREATE TABLE "posts" ("id" integer PRIMARY KEY AUTOINCREMENT NOT NULL, "user_id" integer NOT NULL, "rank" integer GENERATED ALWAYS AS (user_id * 2) STORED,
  CONSTRAINT "fk_rails_1" FOREIGN KEY ("user_id") REFERENCES "users" ("id") DEFERRABLE INITIALLY DEFERRED, CONSTRAINT positive CHECK (user_id > 0));
INSERT INTO "posts" ("id", "user_id") SELECT "id", "user_id" FROM "aposts";
DROP TABLE "aposts";
COMMIT TRANSACTION;
PRAGMA defer_foreign_keys = 0;
PRAGMA foreign_keys = 1;

-- create_virtual_table, insert_all, and the schema dumper.
CREATE VIRTUAL TABLE IF NOT EXISTS search USING fts5 (title, body);
INSERT INTO "users" ("name", "created_at") VALUES ('ann', STRFTIME('%Y-%m-%d %H:%M:%f', 'NOW')), ('cy', '2024-01-03') ON CONFLICT DO NOTHING RETURNING "id";
SELECT name, sql FROM sqlite_master WHERE sql LIKE 'CREATE VIRTUAL %';
PRAGMA foreign_key_check;
