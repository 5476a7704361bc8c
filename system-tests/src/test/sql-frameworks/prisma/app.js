import { serve } from "../shop_requests.js";
import { prisma } from "./database.js";

await serve({
  add: (name) =>
    prisma.account.create({ data: { name, email: `${name}@example.com`, purchases: { create: [{}, {}] } } }),
  delete: (name) => prisma.account.deleteMany({ where: { name } }),
});
