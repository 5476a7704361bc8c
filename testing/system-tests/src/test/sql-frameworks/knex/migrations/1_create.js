/** @param {import("knex").Knex} knex */
export async function up(knex) {
  await knex.schema.createTable("account", (table) => {
    table.increments();
    table.text("name").notNullable();
    table.text("email");
    table.text("nickname");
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
