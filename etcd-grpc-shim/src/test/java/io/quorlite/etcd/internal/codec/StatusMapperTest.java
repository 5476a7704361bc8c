package io.quorlite.etcd.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.grpc.Status;
import io.quorlite.datastore.DatastoreException;
import io.quorlite.datastore.DatastoreException.Kind;
import io.quorlite.datastore.internal.auth.AuthException;
import io.quorlite.internal.mvcc.MvccException;
import io.quorlite.mvcc.InvalidRequestException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class StatusMapperTest {
    @ParameterizedTest
    @EnumSource(names = {"NO_SPACE", "OVERLOADED"})
    void prefixQuotaKeepsItsOwnMessage(Kind kind) {
        Status status = StatusMapper.of(DatastoreException.prefixQuota(kind, "the prefix /a/ is full"));

        assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(status.getDescription()).isEqualTo("the prefix /a/ is full");
    }

    /** The exact status codes and messages that etcd clients match on. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            COMPACTED           | OUT_OF_RANGE        | etcdserver: mvcc: required revision has been compacted
            FUTURE_REVISION     | OUT_OF_RANGE        | etcdserver: mvcc: required revision is a future revision
            NO_SPACE            | RESOURCE_EXHAUSTED  | etcdserver: mvcc: database space exceeded
            OVERLOADED          | RESOURCE_EXHAUSTED  | etcdserver: too many requests
            REQUEST_TOO_LARGE   | INVALID_ARGUMENT    | etcdserver: request is too large
            TOO_MANY_OPERATIONS | INVALID_ARGUMENT    | etcdserver: too many operations in txn request
            DUPLICATE_KEY       | INVALID_ARGUMENT    | etcdserver: duplicate key given in txn request
            EMPTY_KEY           | INVALID_ARGUMENT    | etcdserver: key is not provided
            KEY_NOT_FOUND       | INVALID_ARGUMENT    | etcdserver: key not found
            VALUE_PROVIDED      | INVALID_ARGUMENT    | etcdserver: value is provided
            LEASE_PROVIDED      | INVALID_ARGUMENT    | etcdserver: lease is provided
            INVALID_SORT        | INVALID_ARGUMENT    | etcdserver: invalid sort option
            LEASE_NOT_FOUND     | NOT_FOUND           | etcdserver: requested lease not found
            LEASE_EXISTS        | FAILED_PRECONDITION | etcdserver: lease already exists
            LEASE_TTL_TOO_LARGE | OUT_OF_RANGE        | etcdserver: too large lease TTL
            NO_LEADER           | UNAVAILABLE         | etcdserver: no leader
            LEADER_CHANGED      | UNAVAILABLE         | etcdserver: request timed out
            STOPPED             | UNAVAILABLE         | etcdserver: server stopped
            TIMEOUT             | UNAVAILABLE         | etcdserver: request timed out
            OUTCOME_UNKNOWN     | UNAVAILABLE         | etcdserver: request timed out
            CORRUPT             | DATA_LOSS           | etcdserver: corrupt cluster
            LEARNER             | FAILED_PRECONDITION | etcdserver: rpc not supported for learner
            """)
    void mapsDatastoreErrorsToEtcdStatuses(Kind kind, Status.Code code, String message) {
        Status status = StatusMapper.of(new CompletionException(new DatastoreException(kind, "for the log only")));

        assertThat(status.getCode()).isEqualTo(code);
        assertThat(status.getDescription()).isEqualTo(message);
    }

    /** The exact status codes and messages that etcd uses for authentication errors. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AUTH_NOT_ENABLED       | FAILED_PRECONDITION | authentication is not enabled
            AUTH_FAILED            | INVALID_ARGUMENT    | authentication failed, invalid user ID or password
            AUTH_OLD_REVISION      | INVALID_ARGUMENT    | revision of auth store is old
            USER_NAME_EMPTY        | INVALID_ARGUMENT    | user name is empty
            USER_EXISTS            | FAILED_PRECONDITION | user name already exists
            USER_NOT_FOUND         | FAILED_PRECONDITION | user name not found
            ROLE_NAME_EMPTY        | INVALID_ARGUMENT    | role name is empty
            ROLE_EXISTS            | FAILED_PRECONDITION | role name already exists
            ROLE_NOT_FOUND         | FAILED_PRECONDITION | role name not found
            ROLE_NOT_GRANTED       | FAILED_PRECONDITION | role is not granted to the user
            PERMISSION_NOT_GIVEN   | INVALID_ARGUMENT    | permission not given
            PERMISSION_NOT_GRANTED | FAILED_PRECONDITION | permission is not granted to the role
            PERMISSION_DENIED      | PERMISSION_DENIED   | permission denied
            INVALID_AUTH_CHANGE    | INVALID_ARGUMENT    | invalid auth management
            ROOT_USER_NOT_FOUND    | FAILED_PRECONDITION | root user does not exist
            ROOT_ROLE_NOT_GRANTED  | FAILED_PRECONDITION | root user does not have root role
            REQUEST_TOO_LARGE      | INVALID_ARGUMENT    | request is too large: for the log only
            """)
    void mapsAuthErrorsToEtcdStatuses(AuthException.Kind kind, Status.Code code, String message) {
        Status status = StatusMapper.of(new CompletionException(new AuthException(kind, "for the log only")));

        assertThat(status.getCode()).isEqualTo(code);
        assertThat(status.getDescription()).isEqualTo("etcdserver: " + message);
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void mapsEveryDatastoreExceptionKind(Kind kind) {
        assertThat(StatusMapper.of(kind).getDescription()).startsWith("etcdserver: ");
    }

    @ParameterizedTest
    @EnumSource(MvccException.Kind.class)
    void mapsEveryMvccExceptionKind(MvccException.Kind kind) {
        assertThatCode(() -> StatusMapper.of(new MvccException(kind, ""))).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @EnumSource(InvalidRequestException.Kind.class)
    void mapsEveryInvalidRequestKindToInvalidArgument(InvalidRequestException.Kind kind) {
        assertThat(StatusMapper.of(new InvalidRequestException(kind, "")).getCode())
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void mapsOtherExceptionsToUnknownWithTheirMessage() {
        Status status = StatusMapper.of(new IllegalStateException("broken"));

        assertThat(status.getCode()).isEqualTo(Status.Code.UNKNOWN);
        assertThat(status.getDescription()).isEqualTo("broken");
    }
}
