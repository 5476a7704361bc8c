/** An application that requires one of Quorlite's modules, and reads the others and gRPC implicitly. */
module example {
    requires io.quorlite.datastore;
    requires java.sql;
}
