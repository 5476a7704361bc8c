package io.quorlite.internal.sql.routing;

import io.quorlite.datastore.DatastoreException;
import io.quorlite.internal.failure.ExceptionMapper;
import io.quorlite.internal.sql.changes.TableChanges;
import io.quorlite.internal.sql.storage.SqlDatabase;
import io.quorlite.internal.support.Futures;
import io.quorlite.jdbc.session.ChangeNotification;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the changes of a named database to one listener, and follows that name across snapshots and restores. Holds
 * no thread while it waits.
 */
final class ChangeSubscription {
    private static final Executor LATER = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);

    private final DatabaseCatalog catalog;
    private final String name;
    private final Set<String> tables;
    private final Executor executor;
    private final Function<ChangeNotification, CompletionStage<?>> listener;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile TableChanges.@Nullable Cursor cursor;

    ChangeSubscription(
            DatabaseCatalog catalog,
            String name,
            Set<String> tables,
            Executor executor,
            Function<ChangeNotification, CompletionStage<?>> listener) {
        this.catalog = catalog;
        this.name = name;
        this.tables = tables;
        this.executor = executor;
        this.listener = listener;
    }

    /** Returns a future that fails when the subscription ends, and whose cancellation ends the subscription. */
    CompletableFuture<Void> start() {
        var unused = ended.whenComplete((never, failure) -> detach());
        attach();
        return ended;
    }

    private void detach() {
        TableChanges.Cursor open = cursor;
        if (open != null) {
            open.close();
        }
    }

    private void attach() {
        detach();
        SqlDatabase database = catalog.database(name);
        if (database != null && !database.isClosed()) {
            TableChanges.Cursor opened = database.changes().follow(tables);
            cursor = opened;
            deliver(opened);
            return;
        }
        then(ExceptionMapper.translated(catalog.sync()), () -> {
            if (!catalog.names().contains(name)) {
                throw new DatastoreException(
                        DatastoreException.Kind.KEY_NOT_FOUND, "there is no database \"" + name + "\"");
            }
            then(CompletableFuture.runAsync(() -> {}, LATER), this::attach); // the file is being replaced
        });
    }

    private void deliver(TableChanges.Cursor open) {
        then(open.changed(), () -> {
            ChangeNotification change = open.take();
            if (change == null) {
                attach();
            } else {
                then(listener.apply(change), () -> deliver(open));
            }
        });
    }

    private void then(CompletionStage<?> stage, Runnable step) {
        var unused = stage.thenRunAsync(
                        () -> {
                            if (ended.isDone()) {
                                detach();
                            } else {
                                step.run();
                            }
                        },
                        executor)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        ended.completeExceptionally(Futures.unwrap(failure));
                    }
                });
    }
}
