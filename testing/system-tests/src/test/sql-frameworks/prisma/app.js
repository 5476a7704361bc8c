import assert from "node:assert";
import { countRows, serve } from "../shop_requests.js";
import { prisma } from "./database.js";

await serve({
  add: (name) =>
    prisma.account.create({ data: { name, email: `${name}@example.com`, purchases: { create: [{}, {}] } } }),
  nested: (name) =>
    prisma.$transaction(async (outer) => {
      await outer.account.create({ data: { name, email: "", purchases: { create: [{}, {}] } } });
      const undone = outer.$transaction(async (inner) => {
        await inner.account.create({ data: { name: "undone", email: "" } });
        throw new RangeError();
      });
      await assert.rejects(undone, RangeError);
    }),
  count: () => countRows((sql) => prisma.$queryRawUnsafe(sql)),
  delete: (name) => prisma.account.deleteMany({ where: { name } }),
});
