openapi: 3.1.0
info:
  title: Quorlite admin API
  version: v1
  license:
    name: Apache-2.0
    identifier: Apache-2.0
  description: |
    The HTTP API through which `node-agent` commands operate a node. Every node serves it on the Unix socket
    `run/admin.sock` in its data directory. A node with TLS also serves it on a TCP port.

    `x-access` states who may call an operation:

    - `anyone`: no certificate is needed.
    - `metrics`: like `operate`, and also a caller with a metrics-only certificate.
    - `operate`: a caller on the Unix socket, or with an admin or node certificate. A client certificate is not accepted.
    - `admin`: like `operate`, but a node certificate is not accepted.

    `x-internal` marks operations that exist for Quorlite's own commands and status page.

    In JSON responses, 64-bit integers are decimal strings and fields without a value are omitted. Later releases may
    add fields. A boolean query parameter is true unless it is absent or `false`; the probes follow etcd instead.
servers:
  - url: https://{host}:{port}
    variables:
      host: {default: 127.0.0.1}
      port: {default: '2382'}
security:
  - certificate: []

tags:
  - name: Status
    description: The state of the node and the cluster.
  - name: Node
    description: The node that receives the request.
  - name: Members
    description: Membership and leadership. A follower sends these changes to the leader over the peer port.
  - name: Maintenance
    description: Reclaiming space and finalizing upgrades.
  - name: Keys
    description: Read-only access to all keys. The users and roles of the etcd API do not apply.
  - name: SQL databases
    description: Whole databases. SQL statements use JDBC instead.
  - name: Backup and restore
    description: Backups, their schedule, and restoring a running cluster.
  - name: Joining
    description: Join tokens and the admission of nodes. These routes need a node with TLS.
  - name: Certificates
    description: The cluster's CA and certificates. These routes need a node with TLS.
  - name: Probes
    description: The probes of the etcd port, in etcd's formats.
  - name: Status page
    description: The static files of the status page.

paths:
  /v1/node:
    get:
      operationId: getNode
      tags: [Status]
      summary: Get the status of this node
      x-access: operate
      responses:
        '200':
          description: The status of one node.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NodeStatus'}
        default: {$ref: '#/components/responses/Error'}

  /v1/status:
    get:
      operationId: getStatus
      tags: [Status]
      summary: Get the status of the cluster
      x-access: operate
      responses:
        '200':
          description: The status of the cluster as the responding node sees it.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterStatus'}
        default: {$ref: '#/components/responses/Error'}

  /v1/members:
    get:
      operationId: listMembers
      tags: [Status]
      summary: List the members
      x-access: operate
      responses:
        '200':
          description: The members of the cluster.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MemberList'}
        default: {$ref: '#/components/responses/Error'}

  /v1/alarms:
    get:
      operationId: listAlarms
      tags: [Status]
      summary: List the active alarms
      x-access: operate
      responses:
        '200':
          description: The active alarms.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/AlarmList'}
        default: {$ref: '#/components/responses/Error'}

  /v1/activity:
    get:
      operationId: getActivity
      tags: [Status]
      summary: Get recent metric samples and events
      x-access: operate
      parameters:
        - name: after
          in: query
          description: The last step that the caller has received.
          schema: {type: integer, format: int64, default: 0}
      responses:
        '200':
          description: A node's recent metric samples and events.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Activity'}
        default: {$ref: '#/components/responses/Error'}

  /v1/top:
    get:
      operationId: getTop
      tags: [Status]
      summary: Get the traffic by client and prefix, and the space by prefix, of the whole cluster
      x-access: operate
      parameters:
        - name: limit
          in: query
          description: The maximum number of rows in each list.
          schema: {type: integer, format: int32, minimum: 1, maximum: 1000, default: 10}
        - name: sort
          in: query
          description: The order of traffic. For `load`, a request, an event and a KiB count the same.
          schema: {type: string, enum: [load, requests, bytes, events], default: load}
      responses:
        '200':
          description: The lists. A node that did not contribute has a `problem`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterUsage'}
        default: {$ref: '#/components/responses/Error'}

  /metrics:
    get:
      operationId: getMetrics
      tags: [Status]
      summary: Get the Prometheus metrics
      x-access: metrics
      responses:
        '200':
          description: The metrics of the etcd port, followed by the node's own.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /v1/threads:
    get:
      operationId: getThreads
      tags: [Status]
      summary: Get a thread dump
      x-access: operate
      responses:
        '200':
          description: The stack traces of the threads.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /v1/config:
    get:
      operationId: getConfig
      tags: [Node]
      summary: List the settings in effect
      x-access: operate
      responses:
        '200':
          description: The settings in effect.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Settings'}
        default: {$ref: '#/components/responses/Error'}

  /v1/config/reload:
    post:
      operationId: reloadConfig
      tags: [Node]
      summary: Reload the configuration
      description: Applies the reloadable settings. Other changed settings are reported on every reload until the node restarts.
      x-access: operate
      responses:
        '200':
          description: The settings whose configured values differed from the running node's.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SettingChanges'}
        '400':
          $ref: '#/components/responses/Error'
          description: A setting is invalid. Settings that were applied before it stay in effect.
        default: {$ref: '#/components/responses/Error'}

  /v1/stop:
    post:
      operationId: stopNode
      tags: [Node]
      summary: Stop this node
      description: Responds, then shuts down gracefully. Does not check the quorum; call `GET /v1/members/{id}/stop` first.
      x-access: operate
      responses:
        '200':
          description: The acknowledgement of a stop request.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Stopping'}
        default: {$ref: '#/components/responses/Error'}

  /v1/members/{id}:
    delete:
      operationId: removeMember
      tags: [Members]
      summary: Remove a member
      description: Also cancels a pending join. Removing a removed member succeeds, so a retry is safe.
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Member'
        - $ref: '#/components/parameters/Force'
      responses:
        '200':
          description: '`state` is `removed`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MemberResult'}
        '404':
          $ref: '#/components/responses/Error'
          description: '`NOT_FOUND`: there is no such member.'
        '409':
          $ref: '#/components/responses/Error'
          description: The change would endanger the quorum.
        default: {$ref: '#/components/responses/Error'}

  /v1/members/{id}/role:
    post:
      operationId: setRole
      tags: [Members]
      summary: Set a member's role
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Member'
        - $ref: '#/components/parameters/Force'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RoleRequest'}
      responses:
        '200':
          description: '`state` is the requested role, or `pending` if the member does not have that role yet.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MemberResult'}
        '404':
          $ref: '#/components/responses/Error'
          description: '`NOT_FOUND`: there is no such member.'
        '409':
          $ref: '#/components/responses/Error'
          description: The change would endanger the quorum.
        default: {$ref: '#/components/responses/Error'}

  /v1/members/{id}/drain:
    post:
      operationId: drainMember
      tags: [Members]
      summary: Drain a member
      description: A drained member is neither a voter nor the leader.
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Member'
        - $ref: '#/components/parameters/Force'
      responses:
        '200':
          description: '`state` is `drained`, or `draining` if the member is still a voter or the leader.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MemberResult'}
        '404':
          $ref: '#/components/responses/Error'
          description: '`NOT_FOUND`: there is no such member.'
        '409':
          $ref: '#/components/responses/Error'
          description: The change would endanger the quorum.
        default: {$ref: '#/components/responses/Error'}

  /v1/members/{id}/undrain:
    post:
      operationId: undrainMember
      tags: [Members]
      summary: Let a drained member become a voter again
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Member'
      responses:
        '200':
          description: '`state` is `undrained`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MemberResult'}
        '404':
          $ref: '#/components/responses/Error'
          description: '`NOT_FOUND`: there is no such member.'
        default: {$ref: '#/components/responses/Error'}

  /v1/members/{id}/stop:
    get:
      operationId: checkStop
      tags: [Members]
      summary: Check whether a member can be stopped safely
      description: The check is advisory and stops nothing.
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Member'
      responses:
        '200':
          description: Whether a member can be stopped safely.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StopCheck'}
        '404':
          $ref: '#/components/responses/Error'
          description: '`NOT_FOUND`: there is no such member.'
        default: {$ref: '#/components/responses/Error'}

  /v1/members/{id}/weight:
    post:
      operationId: setWeight
      tags: [Members]
      summary: Set a member's weight
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Member'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/WeightRequest'}
      responses:
        '200':
          description: '`state` is `weight N`.'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/MemberResult'}
        '404':
          $ref: '#/components/responses/Error'
          description: '`NOT_FOUND`: there is no such member.'
        default: {$ref: '#/components/responses/Error'}

  /v1/leader/domain:
    post:
      operationId: setLeaderDomain
      tags: [Members]
      summary: Keep the leader in a failure domain
      description: Returns before leadership has moved.
      x-access: operate
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LeaderDomain'}
      responses:
        '200':
          description: The new leader domain.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LeaderDomain'}
        '404':
          $ref: '#/components/responses/Error'
          description: '`NOT_FOUND`: the domain has no member other than arbiters.'
        default: {$ref: '#/components/responses/Error'}

  /v1/leader:
    post:
      operationId: transferLeadership
      tags: [Members]
      summary: Transfer leadership
      x-access: operate
      requestBody:
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/LeaderRequest'}
      responses:
        '200':
          description: The result of a leadership transfer.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LeaderResult'}
        '404':
          $ref: '#/components/responses/Error'
          description: '`NOT_FOUND`: there is no such member.'
        '409':
          $ref: '#/components/responses/Error'
          description: '`NO_VOTE`: the target is not a voter. `NO_VOTER`: there is no other voter.'
        default: {$ref: '#/components/responses/Error'}

  /v1/compact:
    post:
      operationId: compact
      tags: [Maintenance]
      summary: Compact the key history up to the current revision
      x-access: operate
      responses:
        '200':
          description: The result of a compaction.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Compaction'}
        default: {$ref: '#/components/responses/Error'}

  /v1/revision:
    post:
      operationId: raiseRevision
      tags: [Maintenance]
      summary: Raise the revision, and compact the whole key history
      description: A higher revision stays as it is.
      x-access: operate
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Revision'}
      responses:
        '200':
          description: The store's new revision.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Revision'}
        default: {$ref: '#/components/responses/Error'}

  /v1/events/cleanup:
    post:
      operationId: cleanUpEvents
      tags: [Maintenance]
      summary: Delete Kubernetes events
      description: One request covers at most 10,000 events. If the response contains `next`, repeat the request with that value as
        `after`.
      x-access: operate
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/EventsCleanupRequest'}
      responses:
        '200':
          description: The events that one request deleted, or would delete in a dry run.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EventsCleanupResult'}
        default: {$ref: '#/components/responses/Error'}

  /v1/defrag:
    post:
      operationId: defragment
      tags: [Maintenance]
      summary: Defragment a member's database
      description: Reads and writes continue meanwhile. A request for another member is forwarded to that member.
      x-access: operate
      requestBody:
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DefragRequest'}
      responses:
        '200':
          description: The result of a defragmentation.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DefragResult'}
        '400':
          $ref: '#/components/responses/Error'
          description: '`MALFORMED`: a field is unknown or out of range, or there is no such member.'
        default: {$ref: '#/components/responses/Error'}

  /v1/upgrade/finalize:
    post:
      operationId: finalizeUpgrade
      tags: [Maintenance]
      summary: Finalize an upgrade
      description: Raises the cluster version. This cannot be undone.
      x-access: operate
      responses:
        '200':
          description: The result of finalizing an upgrade.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/UpgradeResult'}
        '409':
          $ref: '#/components/responses/Error'
          description: '`JOINING`: a node is joining.'
        '412':
          $ref: '#/components/responses/Error'
          description: '`NOT_ALL_UPGRADED`: a member is not upgraded or is unreachable.'
        default: {$ref: '#/components/responses/Error'}

  /v1/keys:
    get:
      operationId: listKeys
      tags: [Keys]
      summary: List keys without their values
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/After'
        - $ref: '#/components/parameters/Revision'
        - name: limit
          in: query
          description: The page size. Values above 1,000 are reduced to 1,000.
          schema: {type: integer, format: int64, minimum: 1, default: 1000}
      responses:
        '200':
          description: A page of keys.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/KeyList'}
        default: {$ref: '#/components/responses/Error'}

  /v1/keys/value:
    get:
      operationId: getValue
      tags: [Keys]
      summary: Get the value of a key
      x-access: operate
      parameters:
        - name: key
          in: query
          required: true
          description: The key.
          schema: {$ref: '#/components/schemas/KeyText'}
        - $ref: '#/components/parameters/Revision'
      responses:
        '200':
          description: A key and its value.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/KeyValue'}
        '400':
          $ref: '#/components/responses/Error'
          description: '`NO_KEY`: there is no such key.'
        default: {$ref: '#/components/responses/Error'}

  /v1/keys/forms:
    get:
      operationId: countForms
      tags: [Keys]
      summary: Count Kubernetes objects by API version and kind
      description: One request covers at most 5,000 keys.
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/After'
        - $ref: '#/components/parameters/Revision'
      responses:
        '200':
          description: The number of Kubernetes objects of each API version and kind.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/KeyForms'}
        default: {$ref: '#/components/responses/Error'}

  /v1/keys/events:
    get:
      operationId: pollKeyEvents
      tags: [Keys]
      summary: Wait for key changes
      description: 'Long polling: responds when there are events or the wait expires.'
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/After'
        - name: from
          in: query
          description: The first revision, or 0 for changes from now on.
          schema: {type: integer, format: int64, default: 0}
        - name: wait
          in: query
          description: The longest wait in seconds. Values above 30 are reduced to 30.
          schema: {type: integer, format: int64, default: 30}
      responses:
        '200':
          description: A page of key changes.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/KeyEvents'}
        '400':
          $ref: '#/components/responses/Error'
          description: '`COMPACTED`: the start revision has been compacted.'
        default: {$ref: '#/components/responses/Error'}

  /v1/keys/rows:
    get:
      operationId: exportKeys
      tags: [Keys]
      summary: Export a page of keys and values
      description: |
        Serves SQL over keys. A page has about 1 MiB at most, and consists of rows and an end marker:

            row   byte 1, key length, key, value length (-1 for a deletion), value,
                  create revision, mod revision, version, lease
            end   byte 0, revision, compaction revision, skip, more (one byte)

        Lengths and `skip` have 32 bits and the other numbers 64, all big-endian.
      x-access: operate
      x-internal: true
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/After'
        - $ref: '#/components/parameters/Revision'
        - name: limit
          in: query
          description: The maximum number of rows, up to 10,000. 0 returns only the end marker.
          schema: {type: integer, format: int64, default: 10000}
      responses:
        '200':
          description: A binary page.
          content:
            application/octet-stream: {}
        '503':
          $ref: '#/components/responses/Error'
          description: '`BUSY`: other clients have been reading pages for five seconds.'
        default: {$ref: '#/components/responses/Error'}

  /v1/keys/changes:
    get:
      operationId: exportChanges
      tags: [Keys]
      summary: Export a page of key changes
      description: Uses the format of `GET /v1/keys/rows`. The end marker has the values of `from` and `skip` for the next request.
      x-access: operate
      x-internal: true
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/After'
        - name: from
          in: query
          description: The first revision.
          schema: {type: integer, format: int64, default: 1}
        - name: to
          in: query
          description: The last revision. Defaults to no limit.
          schema: {type: integer, format: int64}
        - name: skip
          in: query
          description: The number of events of revision `from` to omit.
          schema: {type: integer, format: int32, default: 0}
      responses:
        '200':
          description: A binary page.
          content:
            application/octet-stream: {}
        '400':
          $ref: '#/components/responses/Error'
          description: '`COMPACTED`: the start revision has been compacted. `FUTURE_REVISION`: it does not exist yet.'
        '503':
          $ref: '#/components/responses/Error'
          description: '`BUSY`: other clients have been reading pages for five seconds.'
        default: {$ref: '#/components/responses/Error'}

  /v1/quotas:
    get:
      operationId: listQuotas
      tags: [Maintenance]
      summary: List the quotas of key prefixes
      x-access: operate
      responses:
        '200':
          description: All quotas, in the order of their prefixes.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QuotaList'}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: setQuota
      tags: [Maintenance]
      summary: Set the quota of a key prefix for the cluster
      x-access: operate
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QuotaRequest'}
      responses:
        '200':
          description: The quota that was set.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QuotaList'}
        '400':
          $ref: '#/components/responses/Error'
          description: 'A field is invalid, or there are too many quotas. `NO_LIMIT`: the quota would have no limit.'
        default:
          $ref: '#/components/responses/Error'
    delete:
      operationId: removeQuota
      tags: [Maintenance]
      summary: Remove the quota of a key prefix
      x-access: operate
      parameters:
        - {name: prefix, in: query, required: true, schema: {type: string}}
      responses:
        '200':
          description: The quota that was removed.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QuotaList'}
        '400':
          $ref: '#/components/responses/Error'
          description: '`NO_QUOTA`: the prefix has no quota.'
        default: {$ref: '#/components/responses/Error'}

  /v1/sql-tokens:
    get:
      operationId: listSqlTokens
      tags: [SQL databases]
      summary: List the SQL tokens
      x-access: operate
      responses:
        '200':
          description: The tokens, without their secrets.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SqlTokenList'}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: createSqlToken
      tags: [SQL databases]
      summary: Create a bearer token for an SQL database
      x-access: operate
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SqlTokenRequest'}
      responses:
        '200':
          description: The new token, with its secret.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SqlToken'}
        '400':
          $ref: '#/components/responses/Error'
          description: 'A field is invalid, or there are too many tokens. `NO_DATABASE`: there is no such database.'
        default: {$ref: '#/components/responses/Error'}

  /v1/sql-tokens/{id}:
    delete:
      operationId: revokeSqlToken
      tags: [SQL databases]
      summary: Revoke an SQL token
      x-access: operate
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        '200':
          description: The revoked token.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SqlToken'}
        '400':
          $ref: '#/components/responses/Error'
          description: '`NO_SQL_TOKEN`: there is no such token.'
        default: {$ref: '#/components/responses/Error'}

  /v1/databases:
    get:
      operationId: listDatabases
      tags: [SQL databases]
      summary: List the SQL databases
      x-access: operate
      responses:
        '200':
          description: The names of the SQL databases.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DatabaseList'}
        default: {$ref: '#/components/responses/Error'}

  /v1/databases/{name}:
    delete:
      operationId: dropDatabase
      tags: [SQL databases]
      summary: Drop an SQL database
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Database'
      responses:
        '200':
          description: The remaining databases.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DatabaseList'}
        '400':
          $ref: '#/components/responses/Error'
          description: '`NO_DATABASE`: there is no such database.'
        default: {$ref: '#/components/responses/Error'}

  /v1/databases/{name}/file:
    post:
      operationId: exportDatabase
      tags: [SQL databases]
      summary: Export an SQL database as an SQLite file
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Database'
        - name: stale
          in: query
          description: Accepts the node's local data even if it may lack committed writes.
          schema: {type: boolean, default: false}
        - $ref: '#/components/parameters/Plaintext'
      responses:
        '200':
          description: The SQLite file.
          content:
            application/octet-stream: {}
        '400':
          $ref: '#/components/responses/Error'
          description: '`NO_DATABASE`: there is no such database.'
        '409':
          $ref: '#/components/responses/Error'
          description: '`EXPORT_UNDER_WAY`: too many exports are in progress. `ENCRYPTION_REQUIRED`: `plaintext` is missing.'
        '500':
          $ref: '#/components/responses/Error'
          description: '`LACKS_WRITES`: the replica lacks committed writes.'
        '503':
          $ref: '#/components/responses/Error'
          description: '`MAY_LACK_WRITES`: there is no leader to confirm that the replica is up to date.'
        default: {$ref: '#/components/responses/Error'}

  /v1/backups:
    post:
      operationId: createBackup
      tags: [Backup and restore]
      summary: Create and download a backup
      description: The node does not keep the file.
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Plaintext'
        - name: stale
          in: query
          description: Accepts the node's local data even if no quorum confirms that it is current.
          schema: {type: boolean, default: false}
        - name: without
          in: query
          description: The SQL databases to exclude.
          schema:
            type: array
            items: {type: string}
      responses:
        '200':
          description: The backup.
          content:
            application/octet-stream: {}
        '400':
          $ref: '#/components/responses/Error'
          description: '`NO_DATABASE`: there is no such database.'
        '409':
          $ref: '#/components/responses/Error'
          description: '`BACKUP_UNDER_WAY`: too many backups are in progress. `ENCRYPTION_REQUIRED`: `plaintext` is missing.'
        '503':
          $ref: '#/components/responses/Error'
          description: '`MAY_LACK_WRITES`: the node has no quorum, and `stale` is missing.'
        default: {$ref: '#/components/responses/Error'}

  /v1/backups/etcd:
    post:
      operationId: createEtcdSnapshot
      tags: [Backup and restore]
      summary: Create and download a backup in etcd's snapshot format
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/Plaintext'
        - name: stale
          in: query
          description: Accepts the node's local data even if no quorum confirms that it is current.
          schema: {type: boolean, default: false}
      responses:
        '200':
          description: The snapshot.
          content:
            application/octet-stream: {}
        '409':
          $ref: '#/components/responses/Error'
          description: '`BACKUP_UNDER_WAY`: too many backups are in progress. `ENCRYPTION_REQUIRED`: `plaintext` is missing.'
        '503':
          $ref: '#/components/responses/Error'
          description: '`MAY_LACK_WRITES`: the node has no quorum, and `stale` is missing.'
        default: {$ref: '#/components/responses/Error'}

  /v1/backups/ca:
    post:
      operationId: exportClusterCa
      tags: [Backup and restore]
      summary: Export the cluster's CA, with its unencrypted private key, for an encrypted backup
      description: Only for local callers and admin certificates; a node certificate is rejected. The node logs each export.
      x-access: admin
      responses:
        '200':
          description: The CA, in a format that only `restore` reads.
          content:
            application/json:
              schema: {type: object}
        '400':
          $ref: '#/components/responses/Error'
          description: '`NO_CLUSTER_CA`: the node runs without TLS, or with certificates from files.'
        '409':
          $ref: '#/components/responses/Error'
          description: '`CA_UNAVAILABLE`: the node cannot decrypt the private key of a CA yet.'
        default: {$ref: '#/components/responses/Error'}

  /v1/backups/schedule:
    get:
      operationId: getBackupSchedule
      tags: [Backup and restore]
      summary: Get the backup schedule
      x-access: operate
      responses:
        '200':
          description: The backup schedule in effect.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BackupSchedule'}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: setBackupSchedule
      tags: [Backup and restore]
      summary: Change the backup schedule of the cluster
      x-access: operate
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BackupScheduleRequest'}
      responses:
        '200':
          description: The backup schedule in effect.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BackupSchedule'}
        default: {$ref: '#/components/responses/Error'}

  /v1/backups/continuous/settings:
    post:
      operationId: shareContinuousBackupSettings
      tags: [Backup and restore]
      summary: Make this node's values of some settings the cluster's
      x-access: operate
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/ShareSettingsRequest'}
      responses:
        '200':
          description: The cluster's settings.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SharedSettings'}
        default: {$ref: '#/components/responses/Error'}

  /v1/backups/continuous/drill:
    post:
      operationId: runRestoreDrill
      tags: [Backup and restore]
      summary: Restore the continuous backup into a temporary directory, and compare it with the live store
      x-access: operate
      responses:
        '200':
          description: The drill has succeeded.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DrillProof'}
        default: {$ref: '#/components/responses/Error'}

  /v1/restore:
    get:
      operationId: getRestoreProgress
      tags: [Backup and restore]
      summary: Get the progress of a restore
      x-access: operate
      responses:
        '200':
          description: The transfer of a backup to this node.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RestoreProgress'}
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: restore
      tags: [Backup and restore]
      summary: Restore the running cluster from a backup
      description: Replaces the cluster's data. The body is an unencrypted backup and needs a `Content-Length`. If the client disconnects
        before the restore is committed, nothing changes.
      x-access: operate
      parameters:
        - $ref: '#/components/parameters/RestoreForce'
        - $ref: '#/components/parameters/OtherCluster'
        - $ref: '#/components/parameters/UnreachableMembers'
        - $ref: '#/components/parameters/BumpRevision'
        - $ref: '#/components/parameters/RevertUsers'
        - name: continues
          in: query
          description: A value for `backup.continuous.continues`, which is set after the restore.
          schema: {type: string}
        - name: covers
          in: query
          description: A suffix for that value, which names the replaced changes, such as `.t1-523`.
          schema: {type: string}
      requestBody:
        required: true
        content:
          application/octet-stream: {}
      responses:
        '200':
          description: The result of a restore.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RestoreResult'}
        '409':
          $ref: '#/components/responses/Error'
          description: '`RESTORE_REFUSED`: a safety check failed. `RESTORE_UNDER_WAY`: another restore is in progress.'
        '500':
          $ref: '#/components/responses/Error'
          description: '`DAMAGED_BACKUP`: the backup is corrupt.'
        '504':
          $ref: '#/components/responses/Error'
          description: '`OUTCOME_UNKNOWN`: the backup may or may not have been restored.'
        '507':
          $ref: '#/components/responses/Error'
          description: There is not enough disk space.
        default: {$ref: '#/components/responses/Error'}

  /v1/restore/plan:
    post:
      operationId: planRestore
      tags: [Backup and restore]
      summary: Preview a restore
      description: The command line calls this route with facts that it reads from the backup file.
      x-access: operate
      x-internal: true
      parameters:
        - $ref: '#/components/parameters/RestoreForce'
        - $ref: '#/components/parameters/OtherCluster'
        - $ref: '#/components/parameters/UnreachableMembers'
        - $ref: '#/components/parameters/BumpRevision'
        - $ref: '#/components/parameters/RevertUsers'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/BackupFacts'}
      responses:
        '200':
          description: A preview of a restore.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RestorePlan'}
        default: {$ref: '#/components/responses/Error'}

  /v1/restore/undo/{revision}:
    get:
      operationId: getUndoBackup
      tags: [Backup and restore]
      summary: Get the state of this node's backup of the data that a restore replaced
      x-access: operate
      x-internal: true
      parameters:
        - {name: revision, in: path, required: true, description: The revision that the restore returned., schema: {type: integer}}
      responses:
        '200':
          description: The backup's state.
          content:
            application/json:
              schema:
                type: object
                required: [state, file, problem]
                properties:
                  state: {type: string, enum: [SAVING, SAVED, PARTIAL, FAILED]}
                  file: {type: string}
                  problem: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /v1/restore/policy:
    get:
      operationId: getPolicyRecords
      tags: [Backup and restore]
      summary: Get the cluster's policy, settings and users, to compare them with a backup's
      x-access: operate
      x-internal: true
      responses:
        '200':
          description: The values of system records in Base64, by name.
          content:
            application/json:
              schema:
                type: object
                required: [records]
                properties:
                  records: {type: object, additionalProperties: {type: string}}
                  position:
                    type: object
                    properties:
                      clusterId: {type: string}
                      revision: {type: integer}
                      index: {type: integer}
        default: {$ref: '#/components/responses/Error'}

  /v1/restore/keys:
    post:
      operationId: restoreKeys
      tags: [Backup and restore]
      summary: Write the keys of a partial restore
      description: Runs each write as a transaction of its own, in order. The request needs a `Content-Length` of at most 16 MiB. It can
        be repeated, because a key that already has the requested state counts as written.
      x-access: operate
      x-internal: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [writes]
              properties:
                writes:
                  type: array
                  maxItems: 1000
                  items:
                    type: object
                    required: [change, key]
                    properties:
                      change: {type: string, enum: [put, delete]}
                      key: {type: string}
                      modRevision:
                        $ref: '#/components/schemas/Int64Input'
                        description: The revision that the key must still have; 0 if the key must not exist.
                      value: {type: string, description: The value of a put in Base64.}
                      lease: {$ref: '#/components/schemas/Int64Input'}
                      leaseTtlSeconds:
                        $ref: '#/components/schemas/Int64Input'
                        description: The TTL with which the lease is granted if it does not exist.
      responses:
        '200':
          description: The indexes of the writes that had no effect.
          content:
            application/json:
              schema:
                type: object
                required: [conflicts, tooLarge]
                properties:
                  conflicts: {type: array, items: {type: integer}}
                  tooLarge: {type: array, items: {type: integer}}
        default: {$ref: '#/components/responses/Error'}

  /v1/restore/leases:
    get:
      operationId: getLeaseTtls
      tags: [Backup and restore]
      summary: Get the granted TTLs of leases
      x-access: operate
      x-internal: true
      parameters:
        - name: id
          in: query
          description: A lease ID in decimal. Repeatable.
          schema: {type: array, maxItems: 1000, items: {type: string}}
      responses:
        '200':
          description: One TTL for each ID; 0 if that lease does not exist.
          content:
            application/json:
              schema:
                type: object
                required: [ttlSeconds]
                properties:
                  ttlSeconds: {type: array, items: {$ref: '#/components/schemas/Int64'}}
        default: {$ref: '#/components/responses/Error'}

  /v1/tokens:
    get:
      operationId: listTokens
      tags: [Joining]
      summary: List the join tokens
      x-access: operate
      responses:
        '200':
          description: The join tokens.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TokenList'}
        '400':
          $ref: '#/components/responses/Error'
          description: '`PLAIN_TEXT`: the node runs without TLS.'
        default: {$ref: '#/components/responses/Error'}
    post:
      operationId: createToken
      tags: [Joining]
      summary: Create a join token
      x-access: operate
      requestBody:
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/TokenRequest'}
      responses:
        '200':
          description: A new join token.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NewToken'}
        '400':
          $ref: '#/components/responses/Error'
          description: 'A field is invalid. `PLAIN_TEXT`: the node runs without TLS.'
        default: {$ref: '#/components/responses/Error'}

  /v1/rejoin:
    post:
      operationId: rejoin
      tags: [Joining]
      summary: Replace the calling member
      description: A node with corrupt or lost files calls this with its own certificate. The cluster removes its member, and returns a token for its name.
      x-access: operate
      parameters:
        - name: tokenOnly
          in: query
          description: Keeps the member, so that the node can store the token before its certificate is revoked.
          schema: {type: boolean, default: false}
        - name: removeOnly
          in: query
          description: Creates no token.
          schema: {type: boolean, default: false}
      responses:
        '200':
          description: A new join token or, with `removeOnly`, the removed member.
          content:
            application/json:
              schema:
                anyOf:
                  - {$ref: '#/components/schemas/NewToken'}
                  - {$ref: '#/components/schemas/MemberResult'}
        '409':
          $ref: '#/components/responses/Error'
          description: The caller is not a member, is still running, or is needed for the quorum.
        default: {$ref: '#/components/responses/Error'}

  /v1/tokens/{id}:
    delete:
      operationId: revokeToken
      tags: [Joining]
      summary: Revoke a join token
      x-access: operate
      parameters:
        - name: id
          in: path
          required: true
          description: The token's ID, such as `k3x9q2`.
          schema: {type: string}
      responses:
        '200':
          description: A join token without its secret.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Token'}
        default: {$ref: '#/components/responses/Error'}

  /v1/join:
    post:
      operationId: join
      tags: [Joining]
      summary: Admit a joining node
      description: '`node-agent join` calls this route. The token in the body authenticates the caller. The request is forwarded to
        the leader.'
      x-access: anyone
      x-internal: true
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/JoinRequest'}
      responses:
        '200':
          description: The identity and credentials of a new member.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/JoinGrant'}
        '400':
          $ref: '#/components/responses/Error'
          description: '`BAD_REQUEST`: a field is missing or invalid.'
        '403':
          $ref: '#/components/responses/Error'
          description: The token was rejected, or the caller has sent too many wrong tokens.
        default: {$ref: '#/components/responses/Error'}

  /v1/certs:
    get:
      operationId: getCertificates
      tags: [Certificates]
      summary: List the CAs and certificates
      x-access: operate
      responses:
        '200':
          description: The trusted CAs and the issued certificates.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Certificates'}
        '400':
          $ref: '#/components/responses/Error'
          description: '`PLAIN_TEXT`: the node runs without TLS.'
        default: {$ref: '#/components/responses/Error'}

  /v1/certs/issue:
    post:
      operationId: issueCertificate
      tags: [Certificates]
      summary: Issue a client, metrics-only or admin certificate
      x-access: operate
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/IssueRequest'}
      responses:
        '200':
          description: The new certificate.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NewCertificate'}
        default: {$ref: '#/components/responses/Error'}

  /v1/certs/renew:
    post:
      operationId: renewCertificates
      tags: [Certificates]
      summary: Renew this node's certificates
      x-access: operate
      responses:
        '200':
          description: The result of a certificate renewal.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Renewal'}
        default: {$ref: '#/components/responses/Error'}

  /v1/certs/rotation:
    post:
      operationId: startRotation
      tags: [Certificates]
      summary: Start a CA rotation
      description: The leader completes the rotation in the background.
      x-access: operate
      requestBody:
        required: false
        content:
          application/json:
            schema: {$ref: '#/components/schemas/RotationRequest'}
      responses:
        '200':
          description: The trusted CAs and the issued certificates.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Certificates'}
        '409':
          $ref: '#/components/responses/Error'
          description: '`ROTATION`: a rotation cannot start now.'
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: undoRotation
      tags: [Certificates]
      summary: Roll back the CA rotation in progress
      x-access: operate
      responses:
        '200':
          description: The trusted CAs and the issued certificates.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Certificates'}
        '409':
          $ref: '#/components/responses/Error'
          description: '`ROTATION`: there is no rotation that can be rolled back.'
        default: {$ref: '#/components/responses/Error'}

  /v1/certs/revoke/{name}:
    post:
      operationId: revokeCertificates
      tags: [Certificates]
      summary: Revoke the certificates of a node, client or admin
      x-access: operate
      parameters:
        - name: name
          in: path
          required: true
          description: The name or ID of a current or former member, the name of a client or admin, or one certificate's serial number.
          schema: {type: string}
        - $ref: '#/components/parameters/Force'
      responses:
        '200':
          description: The result of a revocation.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Revocation'}
        '404':
          $ref: '#/components/responses/Error'
          description: '`NOT_FOUND`: no certificate has this name.'
        '409':
          $ref: '#/components/responses/Error'
          description: 'The change would endanger the quorum. `OWN_CERTIFICATE`: the name is that of the node that received the request.'
        default: {$ref: '#/components/responses/Error'}

  /health:
    get:
      operationId: getHealth
      tags: [Probes]
      summary: Check the node's health, as etcd does
      x-access: anyone
      security: []
      parameters:
        - name: serializable
          in: query
          description: Checks a local read, which needs no quorum.
          schema: {type: boolean, default: false}
        - name: exclude
          in: query
          description: The alarms to ignore.
          schema:
            type: array
            items: {type: string}
      responses:
        '200':
          description: A JSON object with the strings `health` and `reason`, served as plain text.
          content:
            text/plain:
              schema: {type: string}
        '503':
          description: A check failed, or there was no result within 10 seconds.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /livez:
    get:
      operationId: checkLiveness
      tags: [Probes]
      summary: Run all liveness checks
      x-access: anyone
      security: []
      parameters:
        - $ref: '#/components/parameters/Verbose'
        - $ref: '#/components/parameters/Exclude'
      responses:
        '200':
          description: All checks passed.
          content:
            text/plain:
              schema: {type: string}
        '503':
          description: A check failed, or there was no result within 10 seconds.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /livez/{check}:
    get:
      operationId: checkOneLiveness
      tags: [Probes]
      summary: Run one liveness check
      x-access: anyone
      security: []
      parameters:
        - $ref: '#/components/parameters/Check'
        - $ref: '#/components/parameters/Verbose'
      responses:
        '200':
          description: The check passed.
          content:
            text/plain:
              schema: {type: string}
        '404':
          description: There is no such check.
          content:
            text/plain:
              schema: {type: string}
        '503':
          description: A check failed, or there was no result within 10 seconds.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /readyz:
    get:
      operationId: checkReadiness
      tags: [Probes]
      summary: Run all readiness checks
      x-access: anyone
      security: []
      parameters:
        - $ref: '#/components/parameters/Verbose'
        - $ref: '#/components/parameters/Exclude'
      responses:
        '200':
          description: All checks passed.
          content:
            text/plain:
              schema: {type: string}
        '503':
          description: A check failed, or there was no result within 10 seconds.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /readyz/{check}:
    get:
      operationId: checkOneReadiness
      tags: [Probes]
      summary: Run one readiness check
      x-access: anyone
      security: []
      parameters:
        - $ref: '#/components/parameters/Check'
        - $ref: '#/components/parameters/Verbose'
      responses:
        '200':
          description: The check passed.
          content:
            text/plain:
              schema: {type: string}
        '404':
          description: There is no such check.
          content:
            text/plain:
              schema: {type: string}
        '503':
          description: A check failed, or there was no result within 10 seconds.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /version:
    get:
      operationId: getEtcdVersion
      tags: [Probes]
      summary: Get the etcd versions
      x-access: anyone
      security: []
      responses:
        '200':
          description: The etcd versions that the node reports to etcd clients.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EtcdVersion'}
        default: {$ref: '#/components/responses/Error'}

  /ui:
    get:
      operationId: getPage
      tags: [Status page]
      summary: Get the status page
      x-access: operate
      responses:
        '200':
          description: The page.
          content:
            text/html:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /ui/page.css:
    get:
      operationId: getPageStyle
      tags: [Status page]
      summary: Get the style sheet of the status page
      x-access: operate
      x-internal: true
      responses:
        '200':
          description: The file.
          content:
            text/css:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /ui/page.js:
    get:
      operationId: getPageScript
      tags: [Status page]
      summary: Get the script of the status page
      x-access: operate
      x-internal: true
      responses:
        '200':
          description: The file.
          content:
            text/javascript:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /ui/charts.js:
    get:
      operationId: getPageCharts
      tags: [Status page]
      summary: Get the chart script of the status page
      x-access: operate
      x-internal: true
      responses:
        '200':
          description: The file.
          content:
            text/javascript:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /ui/dom.js:
    get:
      operationId: getPageDom
      tags: [Status page]
      summary: Get the shared script of the status page
      x-access: operate
      x-internal: true
      responses:
        '200':
          description: The file.
          content:
            text/javascript:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /ui/top.js:
    get:
      operationId: getPageTop
      tags: [Status page]
      summary: Get the table script of the status page
      x-access: operate
      x-internal: true
      responses:
        '200':
          description: The file.
          content:
            text/javascript:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

  /ui/icon.svg:
    get:
      operationId: getPageIcon
      tags: [Status page]
      summary: Get the icon of the status page
      x-access: operate
      x-internal: true
      responses:
        '200':
          description: The file.
          content:
            image/svg+xml:
              schema: {type: string}
        default: {$ref: '#/components/responses/Error'}

components:
  securitySchemes:
    certificate:
      type: mutualTLS
      description: An admin or node certificate of the cluster. The Unix socket uses file permissions instead.
  parameters:
    Member:
      name: id
      in: path
      required: true
      description: The member's name or ID.
      schema: {type: string}
    Database:
      name: name
      in: path
      required: true
      description: The database's name.
      schema: {type: string}
    Check:
      name: check
      in: path
      required: true
      description: The name of a check, as listed with `verbose`.
      schema: {type: string}
    Force:
      name: force
      in: query
      description: Overrides the safety check, at the risk of losing the quorum.
      schema: {type: boolean, default: false}
    Prefix:
      name: prefix
      in: query
      description: Selects the keys with this prefix. Defaults to all keys.
      schema: {$ref: '#/components/schemas/KeyText'}
    After:
      name: after
      in: query
      description: Selects the keys after this key.
      schema: {$ref: '#/components/schemas/KeyText'}
    Revision:
      name: revision
      in: query
      description: The revision to read at, or 0 for the newest.
      schema: {type: integer, format: int64, default: 0}
    Verbose:
      name: verbose
      in: query
      description: If present, lists the result of each check.
      schema: {type: string}
    Exclude:
      name: exclude
      in: query
      description: The checks to skip.
      schema:
        type: array
        items: {type: string}
    RestoreForce:
      name: force
      in: query
      description: Sets `otherCluster` and `unreachableMembers`.
      schema: {type: boolean, default: false}
    Plaintext:
      name: plaintext
      in: query
      description: Accepts an unencrypted copy from a node that has `backup.passphraseFile`. The response is never encrypted.
      schema: {type: boolean, default: false}
    RevertUsers:
      name: revertUsers
      in: query
      description: Takes the users, roles and authentication setting from the backup, even if the cluster's are newer.
      schema: {type: boolean, default: false}
    OtherCluster:
      name: otherCluster
      in: query
      description: Accepts a backup of another cluster.
      schema: {type: boolean, default: false}
    UnreachableMembers:
      name: unreachableMembers
      in: query
      description: Continues although members are unreachable. They load the backup when they return.
      schema: {type: boolean, default: false}
    BumpRevision:
      name: bumpRevision
      in: query
      description: The number of revisions to add to the backup's revision. 0 derives the number from the clock.
      schema: {type: integer, format: int64, default: 0}
  responses:
    Error:
      description: |
        An error. The status follows from `exitCode`:

        | Status | `exitCode` | Meaning |
        | --- | --- | --- |
        | 400 | 2 | The request is invalid. |
        | 403 | 6, 7 | The token or certificate was rejected, or the request is cross-site. |
        | 404 | 2 | `NOT_FOUND`: there is no such path or object. |
        | 405 | 2 | `METHOD`: the path does not support the method. |
        | 409 | 5, 9, 15 | The change is unsafe, or conflicts with the current state or a concurrent change. |
        | 412 | 10, 13 | The versions are incompatible, or a host check failed. |
        | 500 | 1, 11, others | An internal error occurred, or data is corrupt. |
        | 503 | 3, 4 | The node is busy, another node is unreachable, or there is no leader. |
        | 504 | 8 | The operation timed out, and its outcome is unknown. |
        | 507 | 14 | The disk or the quota is exhausted. |

        A JSON body above 64 KiB is rejected with status 413 and an empty body.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Error'}

  schemas:
    Int64:
      description: A signed 64-bit integer, encoded as a decimal string.
      type: string
      pattern: ^-?[0-9]+$
    Int64Input:
      description: A signed 64-bit integer in a request, as a decimal string or a JSON number.
      type: [string, integer]
      pattern: ^-?[0-9]+$
    Id:
      description: A cluster ID or member ID, as 16 hexadecimal digits.
      type: string
      pattern: ^[0-9a-f]{16}$
    KeyText:
      description: A key as text. Non-printable bytes and backslashes are escaped as `\xNN`.
      type: string
    Error:
      description: An error. Match on `code`, because the wording of `message` and `hint` may change.
      type: object
      required: [kind, code, exitCode, message]
      properties:
        kind:
          type: string
          description: Always `Error`.
        code:
          type: string
          description: A machine-readable identifier, such as `NOT_FOUND`.
        exitCode:
          type: integer
          format: int32
          description: The exit code of a command that fails with this error.
        message: {type: string}
        hint:
          type: string
          description: The suggested remedy.
        steps:
          type: array
          description: The commands that `message` and `hint` suggest.
          items: {$ref: '#/components/schemas/Step'}
    Step:
      description: A command of `node-agent` that a message suggests.
      type: object
      required: [command, arguments]
      properties:
        command:
          type: string
          description: The command and its subcommand, such as `certs status`.
        arguments:
          type: string
          description: The rest of the command line, quoted for a POSIX shell.
        host:
          type: string
          description: The node on which to run the command. If it is absent, the command is for the responding node.
        dataDirectory:
          type: string
          description: The data directory that the command must use.
    NodeStatus:
      description: The status of one node.
      type: object
      required: [apiVersion, kind, clusterId, id, name, version, pid, part, ready, term, revision, compactRevision, commitIndex, appliedIndex,
        lastIndex, dbSizeBytes, dbSizeInUseBytes, quotaBytes, alarms, addresses, progress]
      properties:
        apiVersion:
          type: string
          description: Always `node-agent/v1`.
        kind:
          type: string
          description: Always `NodeStatus`.
        clusterId: {$ref: '#/components/schemas/Id'}
        id: {$ref: '#/components/schemas/Id'}
        name: {type: string}
        version:
          type: string
          description: The version of the binary.
        pid: {$ref: '#/components/schemas/Int64'}
        part:
          type: string
          description: 'The Raft role: `leader`, `follower`, `candidate`, `learner` or `stopped`.'
        ready:
          type: boolean
          description: Whether a linearizable read has just succeeded.
        leaderId: {$ref: '#/components/schemas/Id'}
        term: {$ref: '#/components/schemas/Int64'}
        revision: {$ref: '#/components/schemas/Int64'}
        compactRevision:
          $ref: '#/components/schemas/Int64'
          description: -1 before the first compaction.
        commitIndex: {$ref: '#/components/schemas/Int64'}
        appliedIndex: {$ref: '#/components/schemas/Int64'}
        lastIndex: {$ref: '#/components/schemas/Int64'}
        dbSizeBytes: {$ref: '#/components/schemas/Int64'}
        dbSizeInUseBytes: {$ref: '#/components/schemas/Int64'}
        quotaBytes: {$ref: '#/components/schemas/Int64'}
        alarms:
          type: array
          items: {type: string}
        certNotAfter:
          type: string
          format: date-time
          description: The expiry time of the node's certificate.
        addresses: {$ref: '#/components/schemas/Addresses'}
        progress:
          type: array
          items: {$ref: '#/components/schemas/ReplicationProgress'}
          description: Empty except on the leader.
        disk: {$ref: '#/components/schemas/Disk'}
        databases:
          type: array
          items: {$ref: '#/components/schemas/DatabaseStatus'}
          description: Absent if there are no SQL databases.
        sqlRoom:
          $ref: '#/components/schemas/SqlQuota'
          description: Absent if there is no SQL quota.
        indexMemory: {$ref: '#/components/schemas/IndexMemory'}
        fsyncs: {$ref: '#/components/schemas/Fsyncs'}
        impairments:
          type: array
          description: The partial failures that the node observes. Absent if there are none.
          items: {$ref: '#/components/schemas/Impairment'}
        clockMillis: {$ref: '#/components/schemas/Int64', description: "The node's wall clock, since the epoch."}
        scheduledBackups: {type: boolean, description: Whether the node may take scheduled backups.}
        corruption:
          type: object
          description: The first few corrupt rows, and the instructions for a salvage. Absent if the node knows of no corrupt data.
          required: [rows, salvage]
          properties:
            rows: {type: array, items: {type: string}}
            salvage: {type: string}
        sqlExtensions:
          type: array
          description: The node's SQLite extensions, and its application's functions and collations. Absent if there are none.
          items: {type: string}
        limitsReached:
          type: array
          description: The limits that clients have met in the last ten minutes, as labels of `quorlite_limit_reached_total`. Absent if there are none.
          items: {type: string}
    Impairment:
      description: A partial failure of a node's disk, apply thread or link to another member.
      type: object
      required: [kind, seconds, message]
      properties:
        kind:
          type: string
          description: >-
            `disk_stalled`, `apply_stalled`, `commit_stalled`, `stuck`, `port_blocked`, `peer_unreachable` or `history_conflict`.
            Later releases may add kinds.
        peerId:
          type: string
          description: The member at the other end of the link. Absent for a stall.
        seconds:
          $ref: '#/components/schemas/Int64'
          description: How long the failure has lasted.
        message: {type: string}
    Addresses:
      description: The addresses that a node serves on.
      type: object
      required: [client, peer]
      properties:
        client:
          type: array
          items: {type: string}
          description: The URLs of the etcd API.
        peer: {type: string}
        admin:
          type: string
          description: Absent if the admin API has no TCP port.
    ReplicationProgress:
      description: A member's replication progress as the leader sees it.
      type: object
      required: [id, matchIndex, copying]
      properties:
        id: {$ref: '#/components/schemas/Id'}
        matchIndex: {$ref: '#/components/schemas/Int64'}
        silentMillis:
          $ref: '#/components/schemas/Int64'
          description: The time since the leader last heard from the member. Absent if it has not in this term.
        copying:
          type: boolean
          description: Whether the member is receiving a snapshot.
    Disk:
      description: The free space on a node's data disk.
      type: object
      required: [room, freeBytes, totalBytes]
      properties:
        room:
          type: string
          enum: [enough, scarce, full, none]
          description: The free-space level.
        freeBytes: {$ref: '#/components/schemas/Int64'}
        totalBytes: {$ref: '#/components/schemas/Int64'}
    Fsyncs:
      description: A node's fsyncs of the Raft log in the last ten minutes, or since it started.
      type: object
      required: [windowSeconds, total, slow, slowMillis]
      properties:
        windowSeconds: {type: integer}
        total: {type: integer}
        slow:
          type: integer
          description: The number that took longer than `slowMillis`.
        slowMillis: {type: integer}
    DatabaseStatus:
      description: The status of one SQL database on one node.
      type: object
      required: [name, bytes, lagEntries, needsCopy, lacksRoom]
      properties:
        name: {type: string}
        bytes:
          $ref: '#/components/schemas/Int64'
          description: The size of the database file.
        lagEntries:
          $ref: '#/components/schemas/Int64'
          description: The number of log entries by which the database lags behind the node's applied index.
        needsCopy:
          type: boolean
          description: Whether the replica is corrupt, incomplete or diverged, and is waiting for a snapshot.
        lacksRoom:
          type: boolean
          description: Whether the node has paused the database, because its disk is full or after a logged error, or a statement hangs in it.
    SqlQuota:
      description: The quota of the SQL databases and its usage.
      type: object
      required: [usedBytes, quotaBytes]
      properties:
        usedBytes: {$ref: '#/components/schemas/Int64'}
        quotaBytes: {$ref: '#/components/schemas/Int64'}
    IndexMemory:
      description: The heap usage of the key index.
      type: object
      required: [usedBytes, heapBytes]
      properties:
        usedBytes:
          $ref: '#/components/schemas/Int64'
          description: An estimate.
        heapBytes:
          $ref: '#/components/schemas/Int64'
          description: The node's maximum heap.
    ClusterStatus:
      description: The status of the cluster as the responding node sees it.
      type: object
      required: [apiVersion, kind, clusterId, ha, faultTolerance, quorum, term, revision, dbSizeBytes, quotaBytes, members, alarms,
        warnings]
      properties:
        apiVersion:
          type: string
          description: Always `node-agent/v1`.
        kind:
          type: string
          description: Always `ClusterStatus`.
        clusterId: {$ref: '#/components/schemas/Id'}
        ha:
          type: boolean
          description: Whether the cluster can currently tolerate a failure.
        faultTolerance:
          type: integer
          format: int32
          description: The number of working voters that may fail without stopping writes.
        quorum: {$ref: '#/components/schemas/Quorum'}
        leader:
          type: string
          description: The leader's name. Absent if there is no leader.
        term: {$ref: '#/components/schemas/Int64'}
        revision: {$ref: '#/components/schemas/Int64'}
        dbSizeBytes: {$ref: '#/components/schemas/Int64'}
        quotaBytes: {$ref: '#/components/schemas/Int64'}
        members:
          type: array
          items: {$ref: '#/components/schemas/MemberStatus'}
        alarms:
          type: array
          items: {type: string}
        warnings:
          type: array
          items: {$ref: '#/components/schemas/Warning'}
        backup: {$ref: '#/components/schemas/BackupStatus'}
        degraded:
          type: string
          description: The problem and its remedy. Absent if the cluster is healthy.
        databases:
          type: array
          items: {$ref: '#/components/schemas/DatabaseSummary'}
          description: Sorted by name. Absent if there are no SQL databases.
        clusterVersion:
          type: string
          description: The version that all members support, such as `0.7`.
        sqlRoom:
          $ref: '#/components/schemas/SqlQuota'
          description: Absent if there is no SQL quota.
        continuousBackup:
          $ref: '#/components/schemas/ContinuousStatus'
          description: Absent if the continuous backup is off.
        steps:
          type: array
          description: The commands that `degraded` and the members' messages suggest.
          items: {$ref: '#/components/schemas/Step'}
    Quorum:
      description: The voter counts.
      type: object
      required: [voters, healthy, needed]
      properties:
        voters: {type: integer, format: int32}
        healthy: {type: integer, format: int32}
        needed:
          type: integer
          format: int32
          description: The quorum size.
    Warning:
      description: A warning in the cluster status.
      type: object
      required: [code, text]
      properties:
        code:
          type: string
          description: A stable identifier that starts with `W-`.
        text: {type: string}
        steps:
          type: array
          description: The commands that `text` suggests.
          items: {$ref: '#/components/schemas/Step'}
    MemberStatus:
      description: A member's status as the responding node sees it. Unknown values are absent.
      type: object
      required: [id, name, role, leader, learner, state, peerAddress, clientUrls, message]
      properties:
        id: {$ref: '#/components/schemas/Id'}
        name: {type: string}
        role: {type: string, enum: [voter, standby, spare, joining]}
        leader: {type: boolean}
        learner: {type: boolean}
        state: {type: string, enum: [healthy, degraded, down, unknown]}
        downMillis:
          $ref: '#/components/schemas/Int64'
          description: The time since the leader last heard from a member that is down.
        peerAddress: {type: string}
        clientUrls:
          type: array
          items: {type: string}
        adminAddress: {type: string}
        version: {type: string}
        dbSizeBytes: {$ref: '#/components/schemas/Int64'}
        dbSizeInUseBytes: {$ref: '#/components/schemas/Int64'}
        appliedIndex: {$ref: '#/components/schemas/Int64'}
        lagEntries:
          $ref: '#/components/schemas/Int64'
          description: The number of committed entries that the member has not applied or, if it is unreachable, not received.
        certNotAfter: {type: string, format: date-time}
        failureDomain: {type: string}
        weight: {type: integer, format: int32}
        disk: {$ref: '#/components/schemas/Disk'}
        fsyncs: {$ref: '#/components/schemas/Fsyncs'}
        leaderPreference:
          type: string
          enum: [arbiter, preferred]
          description: '`preferred` for a member in the leader domain. Absent for an ordinary member.'
        draining: {type: boolean}
        copying:
          type: boolean
          description: Whether the member is receiving a snapshot.
        message:
          type: string
          description: A one-sentence description for operators.
    DatabaseSummary:
      description: The cluster-wide status of an SQL database.
      type: object
      required: [name, sizeBytes, lagEntries, state, message]
      properties:
        name: {type: string}
        sizeBytes:
          $ref: '#/components/schemas/Int64'
          description: The largest size on any member.
        lagEntries:
          $ref: '#/components/schemas/Int64'
          description: The largest lag of any member.
        state: {type: string, enum: [healthy, degraded]}
        message:
          type: string
          description: Names the affected members. Empty if there are none.
    BackupStatus:
      description: The status of backup files. All fields but `manual` describe the scheduled backups. Unknown values are absent.
      type: object
      required: [underWay]
      properties:
        lastSuccess: {type: string, format: date-time}
        ageSeconds: {$ref: '#/components/schemas/Int64'}
        node:
          type: string
          description: The name of the node that stores the latest backup.
        file:
          type: string
          description: The path of the latest backup on that node.
        sizeBytes: {$ref: '#/components/schemas/Int64'}
        revision: {$ref: '#/components/schemas/Int64'}
        everySeconds: {$ref: '#/components/schemas/Int64'}
        next: {type: string, format: date-time}
        underWay:
          type: boolean
          description: Whether a backup is in progress.
        failure:
          type: string
          description: Why the latest attempt failed, and on which node.
        scheduled:
          type: boolean
          description: Whether any node takes scheduled backups. Only the cluster's status has this field.
        manual:
          type: object
          description: The latest backup that a node created for a client. The cluster does not know whether the client has stored it.
          required: [node, ageSeconds]
          properties:
            node: {type: string}
            ageSeconds: {$ref: '#/components/schemas/Int64'}
    ContinuousStatus:
      description: The status of the continuous backup.
      type: object
      required: [target, node, revision, pendingSeconds, timeline]
      properties:
        target:
          type: string
          description: The directory or S3 prefix.
        node:
          type: string
          description: The name of the node that uploads.
        earliest:
          type: string
          format: date-time
          description: The earliest time that can be restored. Absent before the first base backup.
        latest:
          type: string
          format: date-time
          description: The time of the newest change that can be restored. Absent before the first base backup.
        revision:
          $ref: '#/components/schemas/Int64'
          description: The revision at the time `latest`.
        pendingSeconds:
          $ref: '#/components/schemas/Int64'
          description: The age of the oldest change whose upload is overdue, or 0.
        failure:
          type: string
          description: Why the latest upload failed. Absent if it succeeded.
        timeline:
          type: integer
          description: The number of the cluster's timeline in the target; 0 until the target was reached.
        settings:
          type: object
          additionalProperties: {type: string}
          description: The cluster's settings that differ from their defaults.
        nodeProblems:
          type: array
          items: {$ref: '#/components/schemas/ContinuousNodeProblem'}
        drill:
          $ref: '#/components/schemas/DrillStatus'
          description: Absent if drills are off and none was run.
        fork:
          type: string
          description: Why a restore cannot choose between this cluster's timeline and another one. Absent if it can.
    ContinuousNodeProblem:
      description: A node that could not upload, or whose passphrase file or clock is wrong.
      type: object
      required: [node, problem]
      properties:
        node: {type: string}
        problem: {type: string}
    DrillStatus:
      description: The status of the restore drills.
      type: object
      required: [everySeconds, revision, node]
      properties:
        everySeconds:
          $ref: '#/components/schemas/Int64'
          description: The interval, or 0 if no drills are scheduled.
        proven:
          type: string
          format: date-time
          description: The start of the latest successful drill. Absent if there was none.
        revision:
          $ref: '#/components/schemas/Int64'
          description: The revision that that drill restored.
        node:
          type: string
          description: The node of the latest drill.
        failure:
          type: string
          description: Why the latest drill failed. Absent if it succeeded.
    DrillProof:
      description: A successful restore drill.
      type: object
      required: [target, timeline, node, revision, hash, segments, databases, millis]
      properties:
        target: {type: string}
        timeline: {type: integer}
        node: {type: string}
        revision: {$ref: '#/components/schemas/Int64'}
        hash:
          $ref: '#/components/schemas/Int64'
          description: The hash of the key history, which the restored backup and the live store share.
        segments:
          type: integer
          description: The number of segments that were replayed.
        databases:
          type: array
          items: {type: string}
        millis:
          $ref: '#/components/schemas/Int64'
          description: The duration of the drill.
    ShareSettingsRequest:
      description: The configuration keys whose values become the cluster's.
      type: object
      properties:
        keys:
          type: array
          items: {type: string}
    SharedSettings:
      description: The cluster's settings of the continuous backup.
      type: object
      required: [settings]
      properties:
        settings:
          type: object
          additionalProperties: {type: string}
          description: The settings that differ from their defaults.
    MemberList:
      description: The members of the cluster.
      type: object
      required: [members]
      properties:
        members:
          type: array
          items: {$ref: '#/components/schemas/MemberStatus'}
    AlarmList:
      description: The active alarms.
      type: object
      required: [alarms]
      properties:
        alarms:
          type: array
          items: {type: string}
    Activity:
      description: A node's recent metric samples and events. A step is one sampling interval.
      type: object
      required: [node, dataDirectory, started, step, stepMillis, samples, events]
      properties:
        node: {type: string}
        dataDirectory:
          type: string
          description: The absolute path of the node's data directory.
        started:
          type: string
          format: date-time
          description: The node's start time. Step numbers restart with each start.
        step:
          type: integer
          format: int32
          description: The latest step. Pass it as `after` in the next request.
        stepMillis: {type: integer, format: int32}
        samples:
          type: array
          items: {$ref: '#/components/schemas/ActivitySample'}
          description: Oldest first.
        events:
          type: array
          items: {$ref: '#/components/schemas/ActivityEvent'}
    ClusterUsage:
      description: The busiest clients and keys, and the largest prefixes, largest first. Unprintable bytes in names are escaped as `\xNN`.
      type: object
      required: [nodes, users, addresses, apiServers, prefixes, namespaces, databases, rewrittenKeys, slowestStatements]
      properties:
        nodes:
          type: array
          items: {$ref: '#/components/schemas/NodeTraffic'}
          description: Every member, by name.
        users:
          type: array
          items: {$ref: '#/components/schemas/TrafficRow'}
        addresses:
          type: array
          items: {$ref: '#/components/schemas/TrafficRow'}
        apiServers:
          type: array
          items: {$ref: '#/components/schemas/TrafficRow'}
          description: Empty unless several Kubernetes API servers have traffic.
        prefixes:
          type: array
          items: {$ref: '#/components/schemas/TrafficRow'}
        namespaces:
          type: array
          items: {$ref: '#/components/schemas/TrafficRow'}
        databases:
          type: array
          items: {$ref: '#/components/schemas/TrafficRow'}
        space: {$ref: '#/components/schemas/SpaceTables'}
        rewrittenKeys:
          type: array
          items: {$ref: '#/components/schemas/RewrittenKey'}
        slowestStatements:
          type: array
          items: {$ref: '#/components/schemas/SlowStatement'}
    Traffic:
      description: Rates per second, as means of the last 10 to 12 seconds.
      type: object
      required: [requests, receivedBytes, sentBytes, events]
      properties:
        requests: {type: number}
        receivedBytes: {type: number}
        sentBytes: {type: number}
        events: {type: number}
    NodeTraffic:
      description: The traffic of a node's clients.
      type: object
      required: [name]
      properties:
        name: {type: string}
        perSecond: {$ref: '#/components/schemas/Traffic'}
        problem:
          type: string
          description: Why the node's clients are missing from all lists. Present instead of `perSecond`.
    TrafficRow:
      description: The traffic of a client or a group of keys.
      type: object
      required: [name, perSecond]
      properties:
        name:
          type: string
          description: A user, address, database or namespace; or a prefix, which is empty for keys without a slash.
        resource:
          type: string
          description: The Kubernetes resource that a prefix stores.
        apiServer:
          type: string
          description: The `--etcd-prefix` of the API server that owns a resource or namespace.
        perSecond: {$ref: '#/components/schemas/Traffic'}
    SpaceTables:
      description: The largest groups of keys. Absent while the key index is being scanned and there is no recent result.
      type: object
      required: [apiServers, prefixes, namespaces]
      properties:
        apiServers:
          type: array
          items: {$ref: '#/components/schemas/SpaceRow'}
          description: Empty unless there are several Kubernetes API servers.
        prefixes:
          type: array
          items: {$ref: '#/components/schemas/SpaceRow'}
        namespaces:
          type: array
          items: {$ref: '#/components/schemas/SpaceRow'}
    SpaceRow:
      description: The current keys of a group, and the number and size of all their stored versions.
      type: object
      required: [name, keys, versions, bytes]
      properties:
        name:
          type: string
          description: A user, address, database or namespace; or a prefix, which is empty for keys without a slash.
        resource:
          type: string
          description: The Kubernetes resource that a prefix stores.
        apiServer:
          type: string
          description: The `--etcd-prefix` of the API server that owns a resource or namespace.
        keys: {$ref: '#/components/schemas/Int64'}
        versions: {$ref: '#/components/schemas/Int64'}
        bytes: {$ref: '#/components/schemas/Int64'}
    RewrittenKey:
      description: A key that clients are overwriting, with the number and size of its stored versions.
      type: object
      required: [key, putsPerSecond, versions, bytes]
      properties:
        key: {type: string}
        putsPerSecond: {type: number}
        versions: {$ref: '#/components/schemas/Int64'}
        bytes: {$ref: '#/components/schemas/Int64'}
    SlowStatement:
      description: The slowest execution of an SQL statement in the last five minutes.
      type: object
      required: [database, sql, millis, user, node, ageSeconds]
      properties:
        database: {type: string}
        sql:
          type: string
          description: The statement, without literals and comments.
        millis: {type: number}
        user: {type: string}
        node: {type: string}
        ageSeconds: {type: integer, format: int32}
    ActivitySample:
      description: The metrics of one step.
      type: object
      required: [number, writes, reads, watches, events]
      properties:
        number:
          type: integer
          format: int32
          description: The step.
        writes:
          type: number
          description: Key changes per second in the whole cluster.
        reads:
          type: number
          description: Range reads per second on this node.
        writeMillis:
          type: number
          description: The mean latency of writes on this node. Absent if there were none.
        readMillis:
          type: number
          description: The mean latency of reads on this node. Absent if there were none.
        watches:
          type: integer
          format: int32
          description: The number of open watches.
        events:
          type: number
          description: Watch events sent per second.
    ActivityEvent:
      description: A cluster event that the node observed.
      type: object
      required: [number, at, kind, text]
      properties:
        number:
          type: integer
          format: int32
          description: The step.
        at: {type: string, format: date-time}
        kind: {type: string, enum: [started, leader, lost, back, member, backup, certificate, trouble, mended]}
        text: {type: string}
    Settings:
      description: The settings in effect.
      type: object
      required: [settings]
      properties:
        settings:
          type: array
          items: {$ref: '#/components/schemas/Setting'}
    Setting:
      description: One setting.
      type: object
      required: [key, value, origin]
      properties:
        key: {type: string}
        value: {type: string}
        origin:
          type: string
          description: Where the value was set.
    SettingChanges:
      description: The settings whose configured values differed from the running node's.
      type: object
      required: [changes]
      properties:
        changes:
          type: array
          items: {$ref: '#/components/schemas/SettingChange'}
    SettingChange:
      description: One changed setting.
      type: object
      required: [key, value, origin, state]
      properties:
        key: {type: string}
        value: {type: string}
        origin:
          type: string
          description: Where the value was set.
        state: {type: string, enum: [APPLIED, NEEDS_RESTART]}
    Stopping:
      description: The acknowledgement of a stop request.
      type: object
      required: [stopping]
      properties:
        stopping:
          type: string
          description: The node's name.
    MemberResult:
      description: The result of an operation on a member.
      type: object
      required: [id, name, state]
      properties:
        id: {$ref: '#/components/schemas/Id'}
        name: {type: string}
        state:
          type: string
          description: The outcome. Each operation lists its values.
    RoleRequest:
      description: A request to set a member's role.
      type: object
      required: [role]
      properties:
        role:
          type: string
          description: '`voter`, `standby` or `spare`, or `auto` to let the cluster decide. Case-insensitive.'
    WeightRequest:
      description: A request to set a member's weight.
      type: object
      properties:
        weight:
          type: integer
          format: int32
          description: Of two candidates for a role, the one with the lower weight is preferred. Defaults to 0.
    StopCheck:
      description: Whether a member can be stopped safely.
      type: object
      required: [objection]
      properties:
        objection:
          type: string
          description: Why stopping the member is unsafe. Empty if it is safe.
    LeaderDomain:
      description: The failure domain in which the leader should be.
      type: object
      properties:
        domain:
          type: string
          description: Empty for any domain.
    LeaderRequest:
      description: A request to transfer leadership.
      type: object
      properties:
        to:
          type: string
          description: The name or ID of a voter. Defaults to any suitable voter.
    LeaderResult:
      description: The result of a leadership transfer.
      type: object
      required: [from, leader]
      properties:
        from:
          type: string
          description: The previous leader's name.
        leader:
          type: string
          description: The new leader's name.
    Compaction:
      description: The result of a compaction.
      type: object
      required: [revision, headerRevision]
      properties:
        revision:
          $ref: '#/components/schemas/Int64'
          description: The revision up to which the history was compacted.
        headerRevision:
          $ref: '#/components/schemas/Int64'
          description: The store's revision when it compacted.
    Revision:
      description: A revision of the key-value store.
      type: object
      required: [revision]
      properties:
        revision:
          $ref: '#/components/schemas/Int64'
          description: The revision to reach, or the one that was reached.
    EventsCleanupRequest:
      description: A request to delete Kubernetes events. Unknown fields are rejected.
      type: object
      additionalProperties: false
      properties:
        dryRun:
          type: boolean
          description: Lists the events without deleting them.
        minTTLToKeepSeconds:
          $ref: '#/components/schemas/Int64Input'
          description: Keeps events with at least this remaining TTL. By default, the TTL is ignored.
        namespace:
          type: string
          description: Defaults to all namespaces.
        prefix:
          type: string
          description: The `--etcd-prefix` of the API servers. Defaults to their default.
        upToRevision:
          $ref: '#/components/schemas/Int64Input'
          description: Keeps events that were written after this revision.
        after:
          type: string
          description: The value of `next` in the previous response.
    EventsCleanupResult:
      description: The events that one request deleted, or would delete in a dry run.
      type: object
      required: [dryRun, revision, events]
      properties:
        dryRun: {type: boolean}
        revision:
          $ref: '#/components/schemas/Int64'
          description: The store's revision when the events were listed.
        events:
          type: array
          items: {$ref: '#/components/schemas/DeletedEvent'}
        next:
          type: string
          description: The cursor for the next request. Absent in the last response.
    DeletedEvent:
      description: A deleted Kubernetes event.
      type: object
      required: [namespace, key, bytes]
      properties:
        namespace: {type: string}
        key: {type: string}
        bytes:
          $ref: '#/components/schemas/Int64'
          description: The size of the key and value.
    DefragRequest:
      description: A request to defragment a member. Unknown fields are rejected.
      type: object
      additionalProperties: false
      properties:
        member:
          type: string
          description: A name or ID. Defaults to the node that receives the request.
        timeoutSeconds:
          $ref: '#/components/schemas/Int64Input'
          description: From 1 to 600. Defaults to 60.
    DefragResult:
      description: The result of a defragmentation.
      type: object
      required: [member, bytesBefore, bytesAfter, complete]
      properties:
        member: {type: string}
        bytesBefore: {$ref: '#/components/schemas/Int64'}
        bytesAfter: {$ref: '#/components/schemas/Int64'}
        complete:
          type: boolean
          description: False if the timeout expired first. The next request continues the work.
    UpgradeResult:
      description: The result of finalizing an upgrade.
      type: object
      required: [clusterVersion, changed]
      properties:
        clusterVersion: {type: string}
        changed:
          type: boolean
          description: Whether this request raised the cluster version.
    KeyMetadata:
      description: The metadata of a key.
      type: object
      required: [key, bytes, createRevision, modRevision, version, lease]
      properties:
        key: {$ref: '#/components/schemas/KeyText'}
        bytes:
          type: integer
          format: int32
          description: The size of the value.
        createRevision: {$ref: '#/components/schemas/Int64'}
        modRevision: {$ref: '#/components/schemas/Int64'}
        version:
          $ref: '#/components/schemas/Int64'
          description: The number of writes since the key was created.
        lease:
          $ref: '#/components/schemas/Int64'
          description: The lease ID in decimal, or 0 for none.
    KeyList:
      description: A page of keys.
      type: object
      required: [revision, keys, more]
      properties:
        revision:
          $ref: '#/components/schemas/Int64'
          description: The revision at which the keys were read.
        keys:
          type: array
          items: {$ref: '#/components/schemas/KeyMetadata'}
        more:
          type: boolean
          description: Whether more keys follow.
    KeyValue:
      description: A key and its value.
      type: object
      required: [revision, key, form, value]
      properties:
        revision: {$ref: '#/components/schemas/Int64'}
        key: {$ref: '#/components/schemas/KeyMetadata'}
        form:
          type: string
          description: The API version and kind of the Kubernetes object in the value. Empty for other values.
        value:
          type: string
          description: The value in Base64.
    KeyForms:
      description: The number of Kubernetes objects of each API version and kind.
      type: object
      required: [forms, next]
      properties:
        forms:
          type: object
          additionalProperties: {type: integer}
          description: Maps `apiVersion kind` to a count. Other values are counted under the empty string.
        next:
          $ref: '#/components/schemas/KeyText'
          description: The value of `after` for the next request. Empty after the last key.
    KeyEvents:
      description: A page of key changes.
      type: object
      required: [events, next]
      properties:
        events:
          type: array
          items: {$ref: '#/components/schemas/KeyEvent'}
        next:
          $ref: '#/components/schemas/Int64'
          description: The value of `from` for the next request.
    KeyEvent:
      description: A change of a key.
      type: object
      required: [change, revision, bytes, key]
      properties:
        change: {type: string, enum: [put, delete]}
        revision: {$ref: '#/components/schemas/Int64'}
        bytes:
          type: integer
          format: int32
          description: The size of the value.
        key: {$ref: '#/components/schemas/KeyText'}
    QuotaRequest:
      description: The limits to change. A limit that is absent stays as it is, and 0 lifts a limit.
      type: object
      required: [prefix]
      properties:
        prefix: {type: string, description: '1 to 128 bytes. A byte that is not printable is written as `\xNN`.'}
        bytes: {$ref: '#/components/schemas/Int64Input'}
        keys: {$ref: '#/components/schemas/Int64Input'}
        writesPerSecond: {$ref: '#/components/schemas/Int64Input'}
    Quota:
      description: The limits of a key prefix, where 0 means no limit, and its usage. The bytes and versions include the history.
      type: object
      required: [prefix, bytes, keys, writesPerSecond, usedBytes, usedKeys, versions]
      properties:
        prefix: {type: string}
        bytes: {$ref: '#/components/schemas/Int64'}
        keys: {$ref: '#/components/schemas/Int64'}
        writesPerSecond: {$ref: '#/components/schemas/Int64'}
        usedBytes: {$ref: '#/components/schemas/Int64'}
        usedKeys: {$ref: '#/components/schemas/Int64'}
        versions: {$ref: '#/components/schemas/Int64'}
    QuotaList:
      description: Quotas of key prefixes.
      type: object
      required: [quotas, warnings]
      properties:
        quotas:
          type: array
          items: {$ref: '#/components/schemas/Quota'}
        warnings:
          type: array
          items: {type: string}
    SqlTokenRequest:
      description: A request for an SQL token.
      type: object
      required: [database, readOnly]
      properties:
        database: {type: string}
        readOnly: {type: boolean}
        ttlSeconds:
          $ref: '#/components/schemas/Int64Input'
          description: At most 3,650 days. By default, the token does not expire.
        description: {type: string, maxLength: 200}
    SqlToken:
      description: A bearer token for one SQL database.
      type: object
      required: [id, database, readOnly, description, createdAt, expired]
      properties:
        id: {type: string}
        database: {type: string}
        readOnly: {type: boolean}
        description: {type: string}
        createdAt: {type: string, format: date-time}
        expires: {type: string, format: date-time}
        expired: {type: boolean}
        token: {type: string, description: The secret. Only the response that creates the token has it.}
    SqlTokenList:
      description: The SQL tokens, oldest first.
      type: object
      required: [tokens]
      properties:
        tokens:
          type: array
          items: {$ref: '#/components/schemas/SqlToken'}
    DatabaseList:
      description: The names of the SQL databases.
      type: object
      required: [databases]
      properties:
        databases:
          type: array
          items: {type: string}
          description: Sorted.
    BackupSchedule:
      description: The backup schedule in effect.
      type: object
      required: ['on', every, keep, forCluster, hereOn, hereDirectory, status]
      properties:
        'on': {type: boolean}
        every:
          $ref: '#/components/schemas/Int64'
          description: The interval in seconds.
        keep:
          type: integer
          format: int32
          description: The number of backups to keep.
        forCluster:
          type: boolean
          description: Whether the schedule was set for the cluster, rather than by the node's configuration.
        hereOn:
          type: boolean
          description: Whether automatic backups are enabled on the responding node.
        hereDirectory:
          type: string
          description: The responding node's backup directory or S3 URL.
        status: {$ref: '#/components/schemas/BackupStatus'}
    BackupScheduleRequest:
      description: A change to the backup schedule. An absent field keeps its value.
      type: object
      properties:
        'on': {type: boolean}
        every:
          $ref: '#/components/schemas/Int64Input'
          description: The interval in seconds, from 5 seconds to 366 days.
        keep:
          type: integer
          format: int32
          description: The number of backups to keep, at least 1.
    BackupFacts:
      description: The properties of a backup that members need to decide whether they can load it.
      type: object
      required: [revision, bytes]
      properties:
        clusterId:
          $ref: '#/components/schemas/Int64Input'
          description: The source cluster's ID as a signed decimal number, not in hexadecimal. 0 if unknown.
        revision:
          $ref: '#/components/schemas/Int64Input'
          description: The newest revision in the backup. Must be positive.
        bytes:
          $ref: '#/components/schemas/Int64Input'
          description: The size of the backup. Must be positive.
        schema:
          $ref: '#/components/schemas/Int64Input'
          description: The schema version of the backup's tables.
        indexBytes:
          $ref: '#/components/schemas/Int64Input'
          description: The heap that the backup's key index needs. 0 if unknown.
        createdSeconds:
          $ref: '#/components/schemas/Int64Input'
          description: The creation time in seconds since the epoch. 0 if unknown.
    RestorePlan:
      description: A preview of a restore.
      type: object
      required: [revision, currentRevision, currentKeys, sameCluster, silent, obstacles, current]
      properties:
        revision:
          $ref: '#/components/schemas/Int64'
          description: The revision at which the cluster would continue if it were restored now.
        currentRevision: {$ref: '#/components/schemas/Int64'}
        currentKeys: {$ref: '#/components/schemas/Int64'}
        sameCluster:
          type: boolean
          description: Whether the backup is from this cluster. Also true if its cluster is unknown.
        silent:
          type: array
          items: {type: string}
          description: The members that are unreachable.
        obstacles:
          type: array
          items: {type: string}
          description: The reasons why members cannot load the backup.
        current: {$ref: '#/components/schemas/StoreContents'}
    StoreContents:
      description: The users, roles and SQL databases that a restore would replace.
      type: object
      required: [authRecorded, authEnabled, users, roles, databases]
      properties:
        authRecorded:
          type: boolean
          description: Whether users, roles or authentication were ever configured.
        authEnabled: {type: boolean}
        users:
          type: array
          items: {type: string}
        roles:
          type: array
          items: {type: string}
        databases:
          type: array
          items: {type: string}
    RestoreProgress:
      description: The transfer of a backup to this node. Both fields are 0 if no transfer is in progress.
      type: object
      required: [bytes, sentBytes]
      properties:
        bytes:
          $ref: '#/components/schemas/Int64'
          description: The size of the backup.
        sentBytes:
          $ref: '#/components/schemas/Int64'
          description: The number of bytes that this node has received.
    RestoreResult:
      description: The result of a restore.
      type: object
      required: [revision]
      properties:
        revision:
          $ref: '#/components/schemas/Int64'
          description: The revision at which the cluster continues.
    TokenRequest:
      description: A request for a join token.
      type: object
      properties:
        ttlSeconds:
          $ref: '#/components/schemas/Int64Input'
          description: From 1 second to 366 days. Defaults to one hour.
        uses:
          type: integer
          format: int32
          description: From 1 to 100. Defaults to 1.
        role:
          type: string
          description: '`voter`, `standby`, `spare` or `auto`, the default.'
        name:
          type: string
          description: The only node name that may join with the token.
        description:
          type: string
          description: At most 200 characters.
    NewToken:
      description: A new join token. No other response contains its secret.
      type: object
      required: [token, id, endpoints, expires, ttlSeconds, uses]
      properties:
        token:
          type: string
          description: The argument of `node-agent join`.
        id: {type: string}
        endpoints:
          type: array
          items: {type: string}
          description: The admin addresses in the token.
        expires: {type: string, format: date-time}
        ttlSeconds: {$ref: '#/components/schemas/Int64'}
        uses:
          type: integer
          format: int32
          description: The maximum number of uses.
    TokenList:
      description: The join tokens.
      type: object
      required: [tokens]
      properties:
        tokens:
          type: array
          items: {$ref: '#/components/schemas/Token'}
    Token:
      description: A join token without its secret.
      type: object
      required: [id, role, description, createdBy, createdAt, expires, uses, maxUses, usedBy, state]
      properties:
        id: {type: string}
        role: {type: string, enum: [auto, voter, standby, spare]}
        name:
          type: string
          description: The only node name that may join with the token.
        description: {type: string}
        createdBy: {type: string}
        createdAt: {type: string, format: date-time}
        expires: {type: string, format: date-time}
        uses:
          type: integer
          format: int32
          description: The number of uses so far.
        maxUses: {type: integer, format: int32}
        usedBy:
          type: array
          items: {type: string}
        state: {type: string, enum: [valid, used, expired, revoked]}
    JoinRequest:
      description: The request of a joining node.
      type: object
      required: [tokenId, secret, certificateRequest, name, peerAddress, version]
      properties:
        tokenId: {type: string}
        secret:
          type: string
          description: The token's secret in Base64url.
        certificateRequest:
          type: string
          description: A PKCS#10 request as Base64-encoded DER.
        name: {type: string}
        peerAddress:
          type: string
          description: The address at which other members will reach the node.
        hosts:
          type: array
          items: {type: string}
          description: Additional IP addresses and host names for the certificate.
        clientUrls:
          type: array
          items: {type: string}
        version:
          type: string
          description: The version of the node's binary.
        failureDomain: {type: string}
        weight: {type: integer, format: int32}
        clockMillis:
          $ref: '#/components/schemas/Int64Input'
          description: The node's wall clock time, in milliseconds since the epoch.
        diskFreeBytes: {$ref: '#/components/schemas/Int64Input'}
        timeoutSeconds:
          type: integer
          format: int32
          description: The time after which the cluster rolls the join back. Limited to the range 1 to 3600.
        arbiter:
          type: boolean
          description: Whether the node joins as an arbiter.
    JoinGrant:
      description: The identity and credentials of a new member.
      type: object
      required: [clusterId, memberId, certificate, authorities, keyEncryptionKey, version, members]
      properties:
        clusterId: {$ref: '#/components/schemas/Id'}
        memberId: {$ref: '#/components/schemas/Id'}
        certificate:
          type: string
          description: The new member's certificate and its CA's certificate, in PEM.
        authorities:
          type: string
          description: The CAs to trust, in PEM.
        keyEncryptionKey:
          type: string
          description: The key that members store in `pki/kek`.
        version:
          type: string
          description: The version of the responding member.
        members:
          type: array
          items: {$ref: '#/components/schemas/JoinPeer'}
    JoinPeer:
      description: A member of the cluster, possibly the joining node itself.
      type: object
      required: [id, name, peerAddress, voter]
      properties:
        id: {$ref: '#/components/schemas/Id'}
        name: {type: string}
        peerAddress: {type: string}
        voter: {type: boolean}
    Certificates:
      description: The trusted CAs and the issued certificates.
      type: object
      required: [authorities, certificates]
      properties:
        authorities:
          type: array
          items: {$ref: '#/components/schemas/CertificateAuthority'}
        certificates:
          type: array
          items: {$ref: '#/components/schemas/Certificate'}
        rotation:
          $ref: '#/components/schemas/Rotation'
          description: Absent if no CA rotation is in progress.
    CertificateAuthority:
      description: A trusted CA.
      type: object
      required: [pin, subject, notAfter]
      properties:
        pin:
          type: string
          description: The hash of the CA's public key.
        subject: {type: string}
        notAfter: {type: string, format: date-time}
    Certificate:
      description: An issued certificate.
      type: object
      required: [name, role, serial, notAfter, state]
      properties:
        name: {type: string}
        role: {type: string}
        keptOn:
          type: string
          description: The node that owns or stores the certificate.
        serial: {type: string}
        notAfter: {type: string, format: date-time}
        state:
          type: string
          enum: [valid, revoked, expiring, expired, rotating, untrusted, replaced]
          description: Only a certificate with a `location` has a state other than `valid` or `revoked`.
        location:
          type: string
          description: The host and directory that `certs issue` wrote the certificate to. Absent for other certificates.
    IssueRequest:
      description: A request for a certificate.
      type: object
      required: [role, name, certificateRequest]
      properties:
        role: {type: string, enum: [client, metrics, admin]}
        name: {type: string}
        certificateRequest:
          type: string
          description: A PKCS#10 request for a 256-bit EC key, as Base64-encoded DER. Only its key is used.
        lifetimeSeconds:
          $ref: '#/components/schemas/Int64Input'
          description: 10 seconds to 3,650 days. Defaults to the lifetime of the replaced certificate, or else 365 days.
        location:
          type: string
          description: Where the key is stored, for display.
        replaces:
          type: string
          description: The serial number of the certificate that this one renews.
    NewCertificate:
      description: A new certificate.
      type: object
      required: [certificate, authorities, warnings]
      properties:
        certificate:
          type: string
          description: The certificate, then its CA's, in PEM.
        authorities:
          type: string
          description: The CAs to trust, in PEM.
        warnings:
          type: array
          items: {type: string}
    Rotation:
      description: A CA rotation in progress.
      type: object
      required: [phase, from, to, undone, waitingFor, clientFilesReady]
      properties:
        phase:
          type: string
          description: '`believe` while members add the new CA to their trust, and `reissue` while they get new certificates.'
        from:
          type: string
          description: The old CA.
        to:
          type: string
          description: The new CA.
        undone:
          type: boolean
          description: Whether the rotation is being rolled back.
        waitingFor:
          type: array
          items: {type: string}
          description: The members that have not completed this phase.
        keepOldUntil:
          type: string
          format: date-time
          description: The earliest time at which old client certificates stop working.
        clientFilesReady:
          type: boolean
          description: Whether the nodes already issue client certificates from the new CA.
    RotationRequest:
      description: A request to rotate the CA.
      type: object
      properties:
        keepOldSeconds:
          $ref: '#/components/schemas/Int64Input'
          description: The minimum time for which the old CA stays trusted. Defaults to one hour.
    Renewal:
      description: The result of a certificate renewal.
      type: object
      required: [renewed]
      properties:
        renewed:
          type: string
          description: The node's name.
    Revocation:
      description: The result of a revocation.
      type: object
      required: [revoked]
      properties:
        revoked:
          type: string
          description: The name in the request, or the holder's name if the request gave a serial number.
        serial:
          type: string
          description: The serial number, if the request gave one or at least its first 12 digits.
        member:
          type: boolean
          description: True if a current member was revoked, and absent otherwise.
    EtcdVersion:
      description: The etcd versions that the node reports to etcd clients.
      type: object
      required: [etcdserver, etcdcluster, storage]
      properties:
        etcdserver: {type: string}
        etcdcluster: {type: string}
        storage: {type: string}
