-- The statements of Android's Room: creating, migrating, and tracking invalidation with TEMP triggers.
PRAGMA busy_timeout = 3000;
PRAGMA journal_mode = WAL;
PRAGMA synchronous = NORMAL;
PRAGMA wal_autocheckpoint = 100;
PRAGMA user_version;
BEGIN EXCLUSIVE TRANSACTION;
SELECT count(*) FROM sqlite_master WHERE name != 'android_metadata';
CREATE TABLE IF NOT EXISTS `Song` (`id` INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, `title` TEXT, `tag` TEXT);
CREATE VIRTUAL TABLE IF NOT EXISTS `SongFts` USING FTS4(`title` TEXT, content=`Song`);
CREATE TABLE IF NOT EXISTS room_master_table (id INTEGER PRIMARY KEY, identity_hash TEXT);
INSERT OR REPLACE INTO room_master_table (id, identity_hash) VALUES (42, 'first');
PRAGMA user_version = 1;
END TRANSACTION;
INSERT OR ABORT INTO `Song` (`id`, `title`, `tag`) VALUES (nullif(0, 0), 'blue moon', 'old');

BEGIN EXCLUSIVE TRANSACTION;
SELECT name FROM sqlite_master WHERE type = 'trigger';
CREATE TABLE IF NOT EXISTS `_new_Song` (`id` INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, `title` TEXT NOT NULL DEFAULT '');
INSERT INTO `_new_Song` (`id`, `title`) SELECT `id`, `title` FROM `Song`;
DROP TABLE `Song`;
ALTER TABLE `_new_Song` RENAME TO `Song`;
PRAGMA foreign_key_check(`Song`);
CREATE TRIGGER IF NOT EXISTS room_fts_content_sync_SongFts_AFTER_INSERT AFTER INSERT ON `Song`
BEGIN INSERT INTO `SongFts`(`docid`, `title`) VALUES (NEW.`rowid`, NEW.`title`); END;
INSERT INTO `SongFts`(`SongFts`) VALUES ('rebuild');
PRAGMA table_info(`Song`);
INSERT OR REPLACE INTO room_master_table (id, identity_hash) VALUES (42, 'second');
PRAGMA user_version = 2;
END TRANSACTION;

PRAGMA foreign_keys = ON;
PRAGMA query_only;
PRAGMA temp_store = MEMORY;
PRAGMA recursive_triggers = 'ON';
DROP TABLE IF EXISTS room_table_modification_log;
CREATE TEMP TABLE room_table_modification_log (table_id INTEGER PRIMARY KEY, invalidated INTEGER NOT NULL DEFAULT 0);
BEGIN IMMEDIATE TRANSACTION;
INSERT OR IGNORE INTO room_table_modification_log VALUES (0, 0);
CREATE TEMP TRIGGER IF NOT EXISTS `room_table_modification_trigger_song_INSERT` AFTER INSERT ON `song`
BEGIN UPDATE room_table_modification_log SET invalidated = 1 WHERE table_id = 0 AND invalidated = 0; END;
END TRANSACTION;
INSERT OR ABORT INTO `Song` (`id`, `title`) VALUES (nullif(0, 0), 'harvest moon');
SELECT changes(), last_insert_rowid();
SELECT * FROM room_table_modification_log WHERE invalidated = 1;
UPDATE room_table_modification_log SET invalidated = 0 WHERE invalidated = 1;
SELECT docid FROM SongFts WHERE SongFts MATCH 'moon';
DROP TRIGGER IF EXISTS `room_table_modification_trigger_song_INSERT`;
PRAGMA wal_checkpoint(FULL);
VACUUM;
PRAGMA user_version;
