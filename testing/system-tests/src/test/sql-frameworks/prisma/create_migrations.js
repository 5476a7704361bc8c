// Writes the first migration as `prisma migrate dev` would, with an added check, and compares the manual's second migration with the generated one.
// That command needs a native schema engine, which is not on npm, so this script calls the WebAssembly build of the same engine.
import { deepStrictEqual } from "node:assert";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { PrismaLibSql } from "@prisma/adapter-libsql";
import { bindMigrationAwareSqlAdapterFactory } from "@prisma/driver-adapter-utils";
import { SchemaEngine } from "@prisma/schema-engine-wasm";

/** @typedef {import("@prisma/schema-engine-wasm").DiffTarget} DiffTarget */

const second = readFileSync("schema.prisma", "utf8");
const first = second.replace(/email +String/, "$&?");
const adapter = bindMigrationAwareSqlAdapterFactory(new PrismaLibSql({ url: ":memory:" }));
const engine = await SchemaEngine.new({ datamodels: [["schema.prisma", second]] }, () => {}, adapter);

/** @type {(content: string) => DiffTarget} */
const schema = (content) => ({ tag: "schemaDatamodel", files: [{ path: "schema.prisma", content }] });

/** @type {(from: DiffTarget, to: DiffTarget) => Promise<string>} */
async function generate(from, to) {
  const filters = { externalTables: [], externalEnums: [] };
  const { stdout } = await engine.diff({ from, to, script: true, exitCode: null, filters });
  return stdout ?? "";
}

const create = await generate({ tag: "empty" }, schema(first));
mkdirSync("migrations/1_create", { recursive: true });
writeFileSync("migrations/1_create/migration.sql", create.replace('"code" TEXT', "$& CHECK (length(code) = 4)"));

/** @type {(script: string) => string[]} */
const generatedLines = (script) => script.split("\n").filter((line) => line !== "" && !line.includes("--"));
deepStrictEqual(
  generatedLines(readFileSync("migrations/2_require_email/migration.sql", "utf8")),
  generatedLines(await generate(schema(first), schema(second))),
);
