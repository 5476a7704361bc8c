/** @param {import("knex").Knex} knex */
export async function up(knex) {
  await knex.schema.createTable("account", (table) => {
    table.increments();
    table.text("name").notNullable();
    table.text("email");
    table.text("nickname");
    table.text("code").unique();
    table.check("length(code) = 4");
  });
  await knex.schema.createTable("purchase", (table) => {
    table.increments();
    table.integer("account_id").notNullable().references("account.id").onDelete("CASCADE");
  });
}

/** @param {import("knex").Knex} knex */
export async function down(knex) {
  await knex.schema.dropTable("purchase").dropTable("account");
}
