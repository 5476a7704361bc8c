import assert from "node:assert";
import { createInterface } from "node:readline";

/**
 * Checks that a result of 10,000 rows arrives completely.
 * @param {(sql: string) => Promise<{i: number | bigint}[]>} query
 */
export async function countRows(query) {
  const rows = await query("WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10000) SELECT i FROM n");
  assert(rows.length === 10000 && rows.every((row, index) => Number(row.i) === index + 1));
}

/**
 * Runs each line of standard input as a request, in the protocol of ShopProcess.
 * @param {Record<string, (name: string) => Promise<unknown>>} handlers
 */
export async function serve(handlers) {
  for await (const line of createInterface({ input: process.stdin })) {
    const [verb, name] = line.split(" ");
    try {
      await handlers[verb](name);
      console.log("response: ok");
    } catch (error) {
      console.error(error);
      console.log("response: failed");
    }
  }
}
