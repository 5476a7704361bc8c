// The Drizzle schema, from which drizzle-kit generates the migration that check.js runs.
import { integer, sqliteTable, text } from "drizzle-orm/sqlite-core";

export const authors = sqliteTable("authors", {
  id: integer().primaryKey({ autoIncrement: true }),
  name: text().notNull().unique(),
});

export const books = sqliteTable("books", {
  author: integer().references(() => authors.id, { onDelete: "cascade" }),
  title: text().notNull(),
});
