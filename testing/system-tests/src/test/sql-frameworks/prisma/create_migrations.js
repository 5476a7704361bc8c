// Writes the two migrations that `prisma migrate dev` would create. That command needs a native schema engine, which is not on npm, so this
// script calls the WebAssembly build of the same engine.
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

/** @type {(name: string, from: DiffTarget, to: DiffTarget) => Promise<void>} */
async function create(name, from, to) {
  const filters = { externalTables: [], externalEnums: [] };
  const { stdout } = await engine.diff({ from, to, script: true, exitCode: null, filters });
  mkdirSync(`migrations/${name}`, { recursive: true });
  writeFileSync(`migrations/${name}/migration.sql`, stdout ?? "");
}

await create("1_create", { tag: "empty" }, schema(first));
await create("2_require_email", schema(first), schema(second));
