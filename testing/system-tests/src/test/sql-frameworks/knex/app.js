import assert from "node:assert";
import Knex from "knex";
import { countRows, serve } from "../shop_requests.js";
import config from "./knexfile.js";

const knex = Knex(config);

await serve({
  add: (name) =>
    knex.transaction(async (transaction) => {
      const [id] = await transaction("account").insert({ name, email: `${name}@example.com` });
      await transaction("purchase").insert([{ account_id: id }, { account_id: id }]);
    }),
  nested: (name) =>
    knex.transaction(async (outer) => {
      const [id] = await outer("account").insert({ name, email: "" });
      const undone = outer.transaction(async (inner) => {
        await inner("account").insert({ name: "undone", email: "" });
        throw new RangeError();
      });
      await assert.rejects(undone, RangeError);
      await outer("purchase").insert([{ account_id: id }, { account_id: id }]);
    }),
  count: () => countRows((sql) => knex.raw(sql)),
  delete: (name) => knex("account").where({ name }).delete(),
});
