-- The statements of Django's SQLite backend: connecting, CreateModel, AlterField, RenameField, and flush.
PRAGMA foreign_keys = ON;
PRAGMA legacy_alter_table = OFF;
SELECT name, type FROM sqlite_master WHERE type IN ('table', 'view') AND NOT name = 'sqlite_sequence' ORDER BY name;
PRAGMA foreign_keys = OFF;
PRAGMA foreign_keys;
BEGIN;
CREATE TABLE "django_migrations" ("id" integer NOT NULL PRIMARY KEY AUTOINCREMENT, "app" varchar(255) NOT NULL, "name" varchar(255) NOT NULL);
CREATE TABLE "shop_author" ("id" integer NOT NULL PRIMARY KEY AUTOINCREMENT, "name" varchar(50) NULL);
CREATE TABLE "shop_book" ("id" integer NOT NULL PRIMARY KEY AUTOINCREMENT, "data" text NULL CHECK ((JSON_VALID("data") OR "data" IS NULL)),
  "author_id" bigint NOT NULL REFERENCES "shop_author" ("id") DEFERRABLE INITIALLY DEFERRED);
PRAGMA foreign_key_check;
CREATE INDEX "shop_book_author_id_1" ON "shop_book" ("author_id");
COMMIT;
PRAGMA foreign_keys = ON;
BEGIN;
INSERT INTO "shop_book" ("data", "author_id") VALUES ('{}', 1) RETURNING "shop_book"."id";
INSERT INTO "shop_author" ("name") VALUES (NULL) RETURNING "shop_author"."id";
COMMIT;

PRAGMA foreign_keys = OFF;
PRAGMA foreign_keys;
BEGIN;
SELECT QUOTE('unknown');
CREATE TABLE "new__shop_author" ("id" integer NOT NULL PRIMARY KEY AUTOINCREMENT, "name" varchar(100) NOT NULL);
INSERT INTO "new__shop_author" ("id", "name") SELECT "id", coalesce("name", 'unknown') FROM "shop_author";
DROP TABLE "shop_author";
ALTER TABLE "new__shop_author" RENAME TO "shop_author";
ALTER TABLE "shop_book" RENAME COLUMN "data" TO "details";
SAVEPOINT "s1_x1";
INSERT INTO "django_migrations" ("app", "name") VALUES ('shop', '0002') RETURNING "django_migrations"."id";
RELEASE SAVEPOINT "s1_x1";
PRAGMA foreign_key_check;
COMMIT;
PRAGMA foreign_keys = ON;
SELECT * FROM "shop_author";

-- Django 2.0 renamed a referenced column by editing the schema.
BEGIN;
PRAGMA schema_version = 200;
PRAGMA writable_schema = 1;
UPDATE sqlite_master SET sql = replace(sql, 'varchar(100)', 'varchar(200)');
PRAGMA schema_version = 201;
PRAGMA writable_schema = 0;
COMMIT;
VACUUM;

BEGIN;
DELETE FROM "shop_author";
DELETE FROM "shop_book";
UPDATE "sqlite_sequence" SET "seq" = 0 WHERE "name" IN ('shop_author', 'shop_book');
COMMIT;
INSERT INTO "shop_author" ("name") VALUES ('ann') RETURNING "shop_author"."id";

-- AddField, AddConstraint, RenameModel and RemoveField, then a data migration that recovers from a failed statement.
SELECT sqlite_compileoption_used('ENABLE_MATH_FUNCTIONS');
PRAGMA foreign_keys = OFF;
BEGIN;
SELECT JSON('{"k": 1}');
ALTER TABLE "shop_author" ADD COLUMN "mentor_id" bigint NULL REFERENCES "shop_author" ("id") DEFERRABLE INITIALLY DEFERRED;
CREATE UNIQUE INDEX "author_lower_name" ON "shop_author" ((LOWER("name"))) WHERE "mentor_id" IS NULL;
CREATE TABLE "shop_stock" ("book" integer NOT NULL, "shelf" varchar(9) COLLATE nocase NOT NULL, "count" integer unsigned DEFAULT 1 NOT NULL CHECK ("count" >= 0),
  "label" text GENERATED ALWAYS AS (UPPER("shelf")) VIRTUAL, "pairs" integer GENERATED ALWAYS AS (("count" / 2)) STORED,
  "seen" datetime DEFAULT (STRFTIME('%Y-%m-%d %H:%M:%f', 'NOW')) NOT NULL, PRIMARY KEY ("book", "shelf"));
INSERT OR IGNORE INTO "shop_stock" ("book", "shelf") VALUES (1, 'a'), (1, 'A');
ALTER TABLE "shop_stock" DROP COLUMN "seen";
ALTER TABLE "shop_author" RENAME TO "shop_writer";
SAVEPOINT "s1_x2";
INSERT /* fails */ INTO "shop_writer" ("name") VALUES ('ANN') RETURNING "shop_writer"."id";
ROLLBACK TO SAVEPOINT "s1_x2";
RELEASE SAVEPOINT "s1_x2";
PRAGMA foreign_key_check;
COMMIT;

-- A migration that breaks a foreign key: Django looks up the row for its error message, and rolls back.
BEGIN;
UPDATE "shop_writer" SET "mentor_id" = 99;
PRAGMA foreign_key_check;
PRAGMA foreign_key_list("shop_writer");
PRAGMA table_info("shop_writer");
SELECT "id", "mentor_id" FROM "shop_writer" WHERE rowid = 1;
ROLLBACK;
PRAGMA foreign_keys = ON;
