// Checks libSQL's JavaScript client and Drizzle against a cluster. SqlClientsTest describes the environment and the modes.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createClient } from "@libsql/client";
import { openWs } from "@libsql/hrana-client";
import { eq } from "drizzle-orm";
import { drizzle } from "drizzle-orm/libsql";
import { migrate } from "drizzle-orm/libsql/migrator";
import { authors, books } from "./schema.js";

const urls = String(process.env.SQL_URLS).split(",").flatMap((url) => [url, url.replace(/^http/, "ws")]);
/** @type {import("@libsql/client").Client[]} */
const clients = [];

/** @param {number} node */
function connect(node, authToken = process.env.SQL_TOKEN) {
  const client = createClient({ url: urls[node % urls.length], authToken, intMode: "bigint" });
  clients.push(client);
  return client;
}

/** @param {number} node */
async function features(node) {
  const db = connect(node);
  const count = async () => (await connect(node + 1, process.env.SQL_READ_TOKEN).execute("SELECT count(*) FROM js")).rows[0][0];
  await db.executeMultiple("DROP TABLE IF EXISTS js; CREATE TABLE js(id INTEGER PRIMARY KEY, v)");
  const values = [2n ** 63n - 1n, -(2n ** 63n), 0.1, 'Zoë "😀"\n', null, new Uint8Array([0, 255]).buffer];
  await db.batch(values.map((v) => ({ sql: "INSERT INTO js(v) VALUES (:v)", args: { v } })), "write");
  const [stored] = await db.batch(["SELECT v FROM js ORDER BY id"], "read");
  assert.deepEqual(stored.rows.map((row) => row.v), values);

  await assert.rejects(db.batch(["INSERT INTO js VALUES (7, 0)", "INSERT INTO js VALUES (1, 0)"]), { code: "SQLITE_CONSTRAINT" });
  const transaction = await db.transaction("write");
  assert.equal((await transaction.execute("INSERT INTO js(v) VALUES (0)")).lastInsertRowid, 7n);
  assert.equal(await count(), 6n);
  await transaction.commit();
  assert.equal(await count(), 7n);

  await assert.rejects(connect(node, "wrong").execute("SELECT 1"), { code: "UNAUTHORIZED" });
  await assert.rejects(connect(node, process.env.SQL_READ_TOKEN).execute("DELETE FROM js"), { code: "SQLITE_READONLY" });
}

/** Checks version 3 over a WebSocket, which only the client's lower layer requests. */
async function cursor() {
  const client = openWs(urls[1], process.env.SQL_TOKEN, 3);
  assert.equal(await client.getVersion(), 3);
  const batch = client.openStream().batch(true);
  const rows = batch.step().query("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 5000) SELECT i FROM n");
  await batch.execute();
  assert.equal((await rows)?.rows.at(-1)?.i, 5000);
  client.close();
}

async function orm() {
  const migrationsFolder = fileURLToPath(new URL("drizzle", import.meta.url));
  const db = drizzle({ connection: { url: urls[2], authToken: process.env.SQL_TOKEN } });
  await migrate(db, { migrationsFolder });
  await db.transaction(async (transaction) => {
    const [author] = await transaction.insert(authors).values({ name: "first" }).returning();
    await transaction.insert(books).values({ author: author.id, title: "one" });
  });
  await migrate(db, { migrationsFolder });
  const joined = db.select({ name: authors.name, title: books.title }).from(books).innerJoin(authors, eq(books.author, authors.id));
  assert.deepEqual(await joined, [{ name: "first", title: "one" }]);
  await db.delete(authors);
  assert.equal(await db.$count(books), 0);
}

/** @param {string} stopFile */
async function transfers(stopFile) {
  const deadline = Date.now() + 180_000;
  let done = 0;
  let unknown = false;
  for (let attempt = 0; unknown || !existsSync(stopFile); attempt++) {
    assert.ok(Date.now() < deadline, "the transfers timed out");
    const db = connect(attempt);
    try {
      const transaction = await db.transaction("deferred");
      await transaction.execute({ sql: "INSERT INTO transfer VALUES ('javascript', ?)", args: [done] });
      const balance = (await transaction.execute("SELECT balance FROM account")).rows[0][0];
      await transaction.execute({ sql: "UPDATE account SET balance = ? + 1", args: [balance] });
      await transaction.commit();
    } catch (error) {
      if (!String(error).includes("UNIQUE")) {
        unknown ||= !/SQLITE_BUSY|UNAVAILABLE/.test(String(error));
        continue;
      }
      assert.ok(unknown, "a transaction that was reported as failed has committed");
    } finally {
      db.close();
      await setTimeout(20);
    }
    done++;
    unknown = false;
  }
  console.log(done);
}

if (process.argv[2] === "transfers") {
  await transfers(process.argv[3]);
} else if (process.argv[2] === "orm") {
  await orm();
} else {
  for (const node of urls.keys()) {
    await features(node);
  }
  await cursor();
}
for (const client of clients) {
  client.close(); // an open WebSocket would keep the program running
}
