/** The JDBC driver's network transport. It has no API. */
module io.quorlite.remote {
    requires io.quorlite.jdbc.session;
    requires static org.jspecify;

    provides io.quorlite.jdbc.session.internal.SessionProvider with io.quorlite.remote.internal.RemoteProvider;
}
