import Knex from "knex";
import { serve } from "../shop_requests.js";
import config from "./knexfile.js";

const knex = Knex(config);

await serve({
  add: (name) =>
    knex.transaction(async (transaction) => {
      const [id] = await transaction("account").insert({ name, email: `${name}@example.com` });
      await transaction("purchase").insert([{ account_id: id }, { account_id: id }]);
    }),
  delete: (name) => knex("account").where({ name }).delete(),
});
