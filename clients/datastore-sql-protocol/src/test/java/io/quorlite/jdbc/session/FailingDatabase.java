package io.quorlite.jdbc.session;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A database wrapper that injects failures into session calls. */
public final class FailingDatabase implements SessionSource {
    private final SessionSource database;
    private final Map<String, SessionException> failures = new ConcurrentHashMap<>();

    private volatile String conflictingSql = "";

    public FailingDatabase(SessionSource database) {
        this.database = database;
    }

    /** Makes the next call of the named {@link Session} method roll back its transaction and fail. */
    public void failNext(String method, Condition condition) {
        failures.put(method, new SessionException(condition, "made to fail by a test"));
    }

    /** Makes every request that contains {@code sql} roll back its transaction and fail with a conflict. */
    public void conflictOn(String sql) {
        conflictingSql = sql;
    }

    @Override
    public Session open() throws SessionException {
        Session session = database.open();
        return (Session) Proxy.newProxyInstance(
                Session.class.getClassLoader(), new Class<?>[] {Session.class}, (proxy, method, arguments) -> {
                    if (!conflictingSql.isEmpty()
                            && method.getName().equals("execute")
                            && ((Request) arguments[0]).sql().contains(conflictingSql)) {
                        failNext("execute", Condition.CONFLICT);
                    }
                    SessionException failure = failures.remove(method.getName());
                    if (failure != null) {
                        session.rollback();
                        throw failure;
                    }
                    try {
                        return method.invoke(session, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Override
    public String url() {
        return database.url();
    }
}
