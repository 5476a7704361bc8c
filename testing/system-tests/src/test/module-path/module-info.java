/**
 * An application written against release 0.3. It requires one of Quorlite's modules, and reads the others and gRPC implicitly. Never change
 * it to make it compile or pass: users' applications do not change either.
 */
module example {
    requires io.quorlite.datastore;
    requires java.sql;
}
