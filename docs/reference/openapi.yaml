---
openapi: 3.1.0
components:
  schemas:
    AccessDecision:
      type: object
      properties:
        allowed:
          type: boolean
          description: Whether the caller has the permission
        why:
          type: string
          description: The reason for the decision
      required:
      - allowed
      - why
    Addition:
      type: object
      properties:
        add:
          type: integer
          format: int64
          description: "The amount to add, which may be negative"
      required:
      - add
    Adoption:
      type: object
      properties:
        state:
          type: string
          description: "`applied` if every affected process is current and Muster's\
            \ restarts have finished. Otherwise `pending`, `rejected` by a process,\
            \ `stopped` if restarts have stopped or are paused, `needs-build` if a\
            \ process has that status, `overridden` if every process has its own value\
            \ for a changed key, `rolled-back`, or `unused` without any process. It\
            \ also covers hidden processes"
        processes:
          type: integer
          format: int32
          description: The number of affected processes
        using:
          type: integer
          format: int32
          description: The number of those that are current
        pending:
          type: array
          items:
            $ref: "#/components/schemas/ApplicationProcess"
          description: "The first 10 of the others, worst first"
        restarts:
          $ref: "#/components/schemas/RestartList"
          description: The unfinished restarts for this change or a later one
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - state
      - processes
      - using
      - pending
      - restarts
    AffectedApplication:
      type: object
      properties:
        app:
          type: string
          description: The application's name
        profile:
          type: string
          description: The profile; absent for clients that request none
        item:
          type: string
          description: The item whose definition takes effect; absent if the key is
            only referenced
        line:
          type: integer
          format: int32
          description: The line of that definition; absent if there is none
        value:
          type: string
          description: The key's effective value; absent if it is not defined
        through:
          type: array
          items:
            type: string
          description: "The keys whose values depend on the key, directly or indirectly"
        problem:
          type: string
          description: "Why the value is unknown, as when the configuration fails\
            \ to load or has a secret; absent otherwise"
      required:
      - app
      - through
    AffectedInstance:
      type: object
      properties:
        id:
          type: string
          description: The instance's id
        address:
          type: string
          description: The instance's address
        port:
          type: integer
          format: int32
          description: The instance's main port
        health:
          $ref: "#/components/schemas/Health"
          description: The instance's health
      required:
      - id
      - address
      - port
      - health
    AllRequestsPage:
      type: object
      properties:
        requests:
          type: array
          items:
            $ref: "#/components/schemas/NamespacedRequest"
          description: "The change requests on this page, each with its namespace"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - requests
    AllRolloutsPage:
      type: object
      properties:
        rollouts:
          type: array
          items:
            $ref: "#/components/schemas/NamespacedRollout"
          description: "The rollouts on this page, each with its namespace"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - rollouts
    AllServicesPage:
      type: object
      properties:
        services:
          type: array
          items:
            $ref: "#/components/schemas/NamespacedService"
          description: "The services on this page, with their instance counts"
        total:
          type: integer
          format: int64
          description: The number of services before filtering
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - services
      - total
    Application:
      type: object
      properties:
        name:
          type: string
          description: The application's name
        status:
          type: string
          description: "The worst status of its processes, including hidden ones:\
            \ `current`, `unknown`, `needs-build`, `needs-restart`, `behind`, `rolling-out`,\
            \ `rejecting` or `denied`. It is at least `rolling-out` while one of its\
            \ files has a rollout, and `unknown` without processes"
        loader:
          type: string
          description: "The rules by which it finds its files: `spring`, `muster`,\
            \ `items` if it reads single items, or `unknown`"
        profiles:
          type: array
          items:
            type: string
          description: The profiles that its files distinguish or its processes request
        items:
          type: array
          items:
            type: string
          description: The names of the application's own items
        counts:
          $ref: "#/components/schemas/ProcessCounts"
          description: The number of its processes with each status
        rollouts:
          type: array
          items:
            type: string
          description: "One item of each rollout that affects it. `GET .../rollouts/{item}`\
            \ has the details"
        halted:
          type: boolean
          description: Whether a rollout that affects it has halted
        services:
          type: array
          items:
            $ref: "#/components/schemas/ApplicationHealth"
          description: "The service of its name, and any other that its processes\
            \ register, as far as the caller may read them"
      required:
      - name
      - status
      - loader
      - profiles
      - items
      - counts
      - rollouts
      - halted
      - services
    ApplicationChange:
      type: object
      properties:
        name:
          type: string
          description: The application's name; `application` stands for any application
            without items of its own
        profiles:
          type: array
          items:
            type: string
          description: The profiles with which the application sees this change; `default`
            is a client without one
        labels:
          type: object
          additionalProperties:
            type: string
          description: The client labels that lead to this change; empty for clients
            that no variant treats differently
        keyCount:
          type: integer
          format: int32
          description: The number of keys whose effective value changes
        keys:
          type: array
          items:
            $ref: "#/components/schemas/ValueChange"
          description: "The changed keys, without list entries that an insertion or\
            \ a removal has only moved; fewer than `keyCount` if a limit is reached"
        secrets:
          type: array
          items:
            type: string
          description: "The changed secret items that the application reads. Their\
            \ values are never listed, and their keys only if they are env files that\
            \ the caller may reveal"
        withheld:
          type: array
          items:
            type: string
          description: "The unchanged secrets that the application reads. The comparison\
            \ leaves them out, so they may override any of the `keys`; absent if there\
            \ are none"
        problem:
          type: string
          description: Why the application's configuration would fail to load; absent
            if it loads
        instanceCount:
          type: integer
          format: int32
          description: "The number of registered instances of the service with this\
            \ name that the labels select, without those that are known to run other\
            \ profiles"
        instances:
          type: array
          items:
            $ref: "#/components/schemas/AffectedInstance"
          description: The first of these instances
        mayRestart:
          type: boolean
          description: Whether a process with these profiles has opted in to restarts.
            Muster restarts it if it cannot apply the change while it runs
        downDuringRestart:
          type: boolean
          description: "Whether that process is the only one with its profiles, so\
            \ that a restart takes the application down; absent otherwise"
      required:
      - name
      - profiles
      - labels
      - keyCount
      - keys
      - secrets
      - instanceCount
      - instances
      - mayRestart
    ApplicationDetail:
      type: object
      properties:
        name:
          type: string
          description: The application's name
        status:
          type: string
          description: "The worst status of its processes, including hidden ones:\
            \ `current`, `unknown`, `needs-build`, `needs-restart`, `behind`, `rolling-out`,\
            \ `rejecting` or `denied`. It is at least `rolling-out` while one of its\
            \ files has a rollout, and `unknown` without processes"
        loader:
          type: string
          description: "The rules by which it finds its files: `spring`, `muster`,\
            \ `items` if it reads single items, or `unknown`"
        profiles:
          type: array
          items:
            type: string
          description: The profiles that its files distinguish or its processes request
        items:
          type: array
          items:
            type: string
          description: The names of the application's own items
        files:
          type: array
          items:
            type: string
          description: "All items that it reads with any profile or label, including\
            \ shared and imported ones"
        absentFiles:
          type: array
          items:
            type: string
          description: "The items that it includes or requests by name, but that do\
            \ not exist. Reading its configuration needs `read` on these too"
        counts:
          $ref: "#/components/schemas/ProcessCounts"
          description: The number of its processes with each status
        rollouts:
          type: array
          items:
            type: string
          description: "One item of each rollout that affects it. `GET .../rollouts/{item}`\
            \ has the details"
        halted:
          type: boolean
          description: Whether a rollout that affects it has halted
        processes:
          type: array
          items:
            $ref: "#/components/schemas/ApplicationProcess"
          description: "Its processes, those with the worst status first; at most\
            \ 1,000"
        restarts:
          $ref: "#/components/schemas/RestartList"
          description: Its automatic restarts; absent unless a process has opted in
        truncated:
          type: boolean
          description: "Whether the search stopped at a limit, so that results may\
            \ be missing"
        revision:
          type: integer
          format: int64
          description: "The revision of this result, which is also its ETag"
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - name
      - status
      - loader
      - profiles
      - items
      - files
      - absentFiles
      - counts
      - rollouts
      - halted
      - processes
      - truncated
      - revision
    ApplicationHealth:
      type: object
      properties:
        service:
          type: string
          description: The service's name
        instances:
          type: integer
          format: int32
          description: The number of its instances in this region
        serving:
          type: integer
          format: int32
          description: How many of them are serving
        missing:
          type: integer
          format: int32
          description: "The number of further instances that have crashed in the last\
            \ hour, and for which no other has registered"
      required:
      - service
      - instances
      - serving
      - missing
    ApplicationList:
      type: object
      properties:
        applications:
          type: array
          items:
            $ref: "#/components/schemas/Application"
          description: The applications that have items of their own or have read
            any
        truncated:
          type: boolean
          description: "Whether the search stopped at a limit, so that results may\
            \ be missing"
        revision:
          type: integer
          format: int64
          description: "The revision of the list, which is also its ETag"
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - applications
      - truncated
      - revision
    ApplicationProcess:
      type: object
      properties:
        status:
          type: string
          description: "`current`, `unknown`, `needs-build`, `needs-restart`, `behind`,\
            \ `rolling-out`, `rejecting` or `denied`"
        client:
          type: string
          description: The name of its configuration client; absent for an instance
            without a known client
        protocol:
          type: string
          description: "How it reads its configuration: `rest`, `spring`, `consul`,\
            \ `nacos` or `apollo`"
        address:
          type: string
          description: "Its instance's address, or else the one that its client connected\
            \ from"
        service:
          type: string
          description: The service under which it has registered; absent if it has
            no instance
        instance:
          type: string
          description: The ID of its instance; absent if it has none
        health:
          type: string
          description: "Its instance's health: `passing`, `warning` or `critical`"
        ended:
          type: boolean
          description: Whether it has ended. Such a process is listed only because
            it rejected what is still published
        profiles:
          type: array
          items:
            type: string
          description: The profiles that it requests
        revision:
          type: integer
          format: int64
          description: The newest revision of any item that it uses; 0 if there is
            none
        restartKeys:
          type: array
          items:
            type: string
          description: The keys whose new values it uses only after a restart. A list
            that was cut ends with `…`. Keys of secret items are left out
        overriddenKeys:
          type: array
          items:
            type: string
          description: "The keys for which it has a higher source, such as its environment.\
            \ They are limited like `restartKeys`"
        buildKeys:
          type: array
          items:
            type: string
          description: "Those of `restartKeys` that only a new build of the application\
            \ applies. They are limited like `restartKeys`, and `…` also stands for\
            \ keys of secret items"
        unreadKeys:
          type: array
          items:
            $ref: "#/components/schemas/UnreadKey"
          description: "The changed keys that nothing in the process has read so far.\
            \ They do not affect its status, and are limited like `restartKeys`"
        items:
          type: array
          items:
            $ref: "#/components/schemas/ProcessItem"
          description: "Its items that are not current, those with the worst status\
            \ first"
      required:
      - status
      - ended
      - profiles
      - revision
      - restartKeys
      - overriddenKeys
      - buildKeys
      - unreadKeys
      - items
    ApplicationRestarts:
      type: object
      properties:
        name:
          type: string
          description: The application's name
        profiles:
          type: array
          items:
            type: string
          description: The profiles that the processes request
        state:
          type: string
          description: "`idle`, `running`, `waiting` for something that may end by\
            \ itself, `paused`, `stopped` if a person must look, or `manual` if a\
            \ person must restart the only process"
        hold:
          type: string
          description: "The rule that holds the next restart: `successor`, `capacity`,\
            \ `spare`, `consent`, `other-applications`, `failed-elsewhere`, `confirmation`,\
            \ `rollout`, `freeze` or `pause`"
        restarting:
          type: array
          items:
            type: string
          description: "The processes that are restarting, or whose successors have\
            \ yet to pass"
        left:
          type: integer
          format: int32
          description: The number of processes that wait for their turn
        updated:
          type: integer
          format: int32
          description: The number of processes that run what the restarts are for;
            absent while none are under way
        available:
          type: integer
          format: int32
          description: The number of processes that have served for 30 s; absent while
            no restarts are under way
        expected:
          type: integer
          format: int32
          description: The number of processes that should serve
        canContinue:
          type: boolean
          description: Whether `continue` would have an effect
        why:
          type: string
          description: "What the restarts wait for, or why they have stopped"
      required:
      - name
      - profiles
      - state
      - restarting
      - left
      - canContinue
    ApplicationTraffic:
      type: object
      properties:
        stepSeconds:
          type: integer
          format: int64
          description: The time that each point covers
        points:
          type: array
          items:
            $ref: "#/components/schemas/TrafficPoint"
          description: "Every step of the last hour, oldest first"
        processes:
          type: array
          items:
            $ref: "#/components/schemas/ProcessTraffic"
          description: The processes that have sent counts in the last 90 seconds
      required:
      - stepSeconds
      - points
      - processes
    Approval:
      type: object
      properties:
        by:
          type: string
          description: The reviewer's identity; `said:NAME` if the node has no authentication
        at:
          type: string
          description: When the approval was given (RFC 3339)
      required:
      - by
      - at
    AuditEvent:
      type: object
      properties:
        id:
          type: string
          description: The event's unique id
        atMillis:
          type: integer
          format: int64
          description: "When the event happened, in Unix milliseconds"
        revision:
          type: integer
          format: int64
          description: The revision that made the change and recorded the event
        action:
          type: string
          description: "The action, for example `lock.force-release`"
        subject:
          type: string
          description: "The target resource, relative to `/api/v1/`"
        author:
          type: string
          description: The author of the action; may be empty
        message:
          type: string
          description: The reason given by the caller; may be empty
        from:
          type: string
          description: The caller's address
        facts:
          type: object
          additionalProperties:
            type: string
          description: "Details that depend on the action, such as a token's `roles`"
      required:
      - id
      - atMillis
      - revision
      - action
      - subject
      - author
      - message
      - from
      - facts
    AuditEventPage:
      type: object
      properties:
        records:
          type: array
          items:
            $ref: "#/components/schemas/AuditEvent"
          description: "The replicated events on this page: forced operations and\
            \ access changes"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
      required:
      - records
    AuditPage:
      type: object
      properties:
        records:
          type: array
          items:
            $ref: "#/components/schemas/AuditRecord"
          description: "The records on this page, newest first; a page before the\
            \ last may be empty"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        silentNodes:
          type: array
          items:
            type: string
          description: "Nodes that did not respond, whose records are missing"
      required:
      - records
      - silentNodes
    AuditRecord:
      type: object
      properties:
        node:
          type: string
          description: The node that received the request
        number:
          type: integer
          format: int64
          description: "The sequence number on that node, starting at 1"
        at:
          type: string
          description: When the node wrote the record (RFC 3339)
        who:
          type: string
          description: "The caller's name, if it was authenticated"
        kind:
          type: string
          enum:
          - token
          - user
          - certificate
          - single-sign-on
          - sasl
          - service-account
          description: How the caller authenticated; absent if it did not
        author:
          type: string
          description: The author given by the caller (not verified)
        from:
          type: string
          description: The caller's address
        action:
          type: string
          description: "The action, for example `config.put`"
        subject:
          type: string
          description: "The target resource, relative to `/api/v1/`"
        outcome:
          type: string
          enum:
          - done
          - refused
          - failed
          - unknown
          description: "The result: `refused` means not authenticated or not permitted,\
            \ and `unknown` that the request may have committed, wholly or in part"
        code:
          type: string
          description: The error code
        revision:
          type: integer
          format: int64
          description: The revision created by the action
        message:
          type: string
          description: The reason given by the caller
        items:
          type: array
          items:
            type: string
          description: "The items that the action has changed or revealed, relative\
            \ to `/api/v1/`. A long list continues in further records, which the fact\
            \ `part` numbers"
        facts:
          type: object
          additionalProperties:
            type: string
          description: "Details that depend on the action, such as a token's `roles`"
        previous:
          type: string
          description: The SHA-256 hash of the previous record's line
      required:
      - node
      - number
      - at
      - action
      - subject
      - outcome
      - facts
      - previous
    BakeStatus:
      type: object
      properties:
        state:
          type: string
          description: "One of `baking`, `passed`, `unverified`, `failed`, `rolled-back`\
            \ and `ended`"
        ends:
          type: string
          description: The planned end (RFC 3339). A retest can take up to 15 minutes
            longer
        why:
          type: string
          description: "Which processes failed, what Muster tried, and what happened\
            \ then"
      required:
      - state
      - ends
    BarrierEntered:
      type: object
      properties:
        session:
          type: string
          description: The id of the member's session
        entered:
          type: boolean
          description: Always true
        open:
          type: boolean
          description: Whether the session is in an open round and may proceed
        members:
          type: integer
          format: int32
          description: "The number of sessions in that round or, while this session\
            \ waits, the number waiting"
        needed:
          type: integer
          format: int32
          description: The number of sessions that must enter to open a round
        round:
          type: integer
          format: int64
          description: The revision that opened the session's round; absent while
            it waits
      required:
      - session
      - entered
      - open
      - members
      - needed
    BarrierLeft:
      type: object
      properties:
        session:
          type: string
          description: The id of the member's session
        left:
          type: boolean
          description: Always true
        remaining:
          type: integer
          format: int32
          description: The number of sessions that have not yet left the round
        round:
          type: integer
          format: int64
          description: "The revision that opened the session's round, to pass as `round`\
            \ when waiting again; absent if it left before one opened"
      required:
      - session
      - left
      - remaining
    BarrierMember:
      type: object
      properties:
        session:
          type: string
          description: The id of the member's session
        inside:
          type: boolean
          description: "Whether the session is in the open round, rather than waiting\
            \ for the next"
        enteredMillis:
          type: integer
          format: int64
          description: "When the session entered, in Unix milliseconds"
      required:
      - session
      - inside
      - enteredMillis
    BarrierPage:
      type: object
      properties:
        barriers:
          type: array
          items:
            $ref: "#/components/schemas/BarrierStatus"
          description: The raised barriers on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - barriers
    BarrierStatus:
      type: object
      properties:
        name:
          type: string
          description: The barrier's name
        raised:
          type: boolean
          description: Whether the barrier blocks clients
        revision:
          type: integer
          format: int64
          description: The revision that raised the barrier; 0 if it is not raised
        sinceMillis:
          type: integer
          format: int64
          description: "When the barrier was raised, in Unix milliseconds; absent\
            \ if it is not raised"
      required:
      - name
      - raised
      - revision
    BasicStat:
      type: object
      properties:
        kind:
          type: string
          enum:
          - persistent
          - ephemeral
          - ttl
          - container
          description: "The node's lifetime: until deleted (`persistent`), its session\
            \ ends (`ephemeral`), it is idle (`ttl`) or its last child is gone (`container`)"
        session:
          type: string
          description: The id of the owning session; only for an ephemeral node
        ttlSeconds:
          type: number
          description: The seconds that the node may stay unchanged and childless
            before it is deleted; only for a TTL node
        createdRevision:
          type: integer
          format: int64
          description: "The revision that created the node, which can serve as a fencing\
            \ token"
        createdMillis:
          type: integer
          format: int64
          description: "When the node was created, in Unix milliseconds"
        modifiedRevision:
          type: integer
          format: int64
          description: The revision that last set the node's data or attributes
        modifiedMillis:
          type: integer
          format: int64
          description: "When the data or attributes were last set, in Unix milliseconds"
        childrenRevision:
          type: integer
          format: int64
          description: The revision that last created or deleted a direct child; initially
            `createdRevision`
        childrenMillis:
          type: integer
          format: int64
          description: "When a direct child was last created or deleted, in Unix milliseconds;\
            \ initially `createdMillis`"
        version:
          type: integer
          format: int64
          description: The number of data writes since the node was created
        attributesVersion:
          type: integer
          format: int64
          description: The number of writes to the attributes or ACL since the node
            was created
        childrenCreated:
          type: integer
          format: int64
          description: "The number of direct children ever created, which is the next\
            \ sequential suffix"
      required:
      - createdRevision
      - createdMillis
      - modifiedRevision
      - modifiedMillis
      - childrenRevision
      - childrenMillis
      - version
      - attributesVersion
      - childrenCreated
      - kind
    BridgeBody:
      required:
      - type
      type: object
      properties:
        type:
          type: string
          enum:
          - consul
          - eureka
          - nacos
          - muster
          - kubernetes
          description: "The other registry: `consul`, `eureka`, `nacos`, `muster`\
            \ or `kubernetes`"
        url:
          type: string
          description: "Its HTTP or HTTPS base URL within `muster.outbound.allow`,\
            \ or those of several servers, separated by commas; optional only for\
            \ the Kubernetes cluster in which Muster runs"
        direction:
          type: string
          enum:
          - both
          - import
          - export
          description: "`both` (default), `import` into Muster only, or `export` from\
            \ Muster only; always `import` for Kubernetes"
        services:
          type: array
          items:
            type: string
          description: "The services to copy, by name, in which `*` matches any text;\
            \ all by default"
        credential:
          type: string
          description: "A token or `USER:PASSWORD`; kept if omitted, removed if empty,\
            \ and required again if the bridge would reach anything new"
        retainSeconds:
          type: integer
          format: int32
          maximum: 86400
          minimum: 0
          description: "How long copies stay while the two sides cannot reach each\
            \ other, or 0 for no limit; by default 0 for Muster and Kubernetes, and\
            \ otherwise 300"
        datacenter:
          type: string
          description: The Consul datacenter; the agent's own by default
        remoteNamespace:
          type: string
          description: "The namespace in Nacos (the public one by default), in the\
            \ other Muster cluster (the same name by default) or in Kubernetes"
        group:
          type: string
          description: The only Nacos group to copy; all by default
        config:
          $ref: "#/components/schemas/BridgeConfigBody"
          description: The configuration to follow; absent for none
        caCertificate:
          type: string
          description: "The PEM certificates of a private CA, to trust instead of\
            \ the JVM's"
        labelSelector:
          type: string
          description: Selects the Kubernetes Services to import; all by default
        configMaps:
          type: boolean
          description: Whether to fill the ConfigMaps that have the label `muster.dev/application`
        secrets:
          type: boolean
          description: "Whether to fill the Secrets that have that label, including\
            \ secret values"
        applications:
          type: array
          items:
            type: string
          description: "The applications that those ConfigMaps and Secrets may name,\
            \ in which `*` matches any text; all by default"
    BridgeCleanupView:
      type: object
      properties:
        url:
          type: string
          description: The registry's URL
        sinceMillis:
          type: integer
          format: int64
          description: When the bridge was deleted or pointed elsewhere
        error:
          type: string
          description: Why the first attempt failed; absent if none has
      required:
      - url
      - sinceMillis
    BridgeConfigBody:
      type: object
      properties:
        prefixes:
          type: array
          items:
            type: string
          description: The key prefixes to follow; empty for all keys
        intervalSeconds:
          type: integer
          format: int32
          maximum: 3600
          minimum: 1
          description: How often the leader reads the keys; 2 by default
        rollout:
          $ref: "#/components/schemas/PlannedRollout"
          description: "The canary that delivers each change of another region; without\
            \ it, all clients get a change at once"
        labels:
          type: boolean
          description: "Whether to follow another region's Spring labels, which needs\
            \ `admin` on `/namespaces`; by default if the caller has that"
        access:
          type: boolean
          description: "Whether to follow its roles, token hashes and credentials.\
            \ Storing, changing or cutting over such a bridge needs `admin` on `/access`"
        overtaking:
          type: boolean
          description: "Whether another region's change may be published before an\
            \ earlier one, once their common applications have tried it; true for\
            \ a new standby, and kept if omitted"
    BridgeList:
      type: object
      properties:
        bridges:
          type: array
          items:
            $ref: "#/components/schemas/BridgeView"
          description: "The namespace's bridges, by name"
      required:
      - bridges
    BridgePreview:
      type: object
      properties:
        instances:
          type: integer
          format: int64
          description: "The number of instances of the selected services in the other\
            \ registry, without copies"
        problems:
          type: array
          items:
            $ref: "#/components/schemas/BridgeProblem"
          description: The first 20 instances that cannot be read
        changes:
          type: array
          items:
            $ref: "#/components/schemas/KeyChange"
          description: "The first 1,000 changes to items"
        config:
          $ref: "#/components/schemas/FollowStatus"
          description: "The status after a sync, with the changes as `pending`; absent\
            \ without `config`"
      required:
      - instances
      - problems
      - changes
    BridgeProblem:
      type: object
      properties:
        service:
          type: string
          description: The instance's service
        id:
          type: string
          description: "The instance's id, or `*` if the service cannot be read completely"
        detail:
          type: string
          description: Why it cannot be copied
      required:
      - service
      - id
      - detail
    BridgeProgress:
      type: object
      properties:
        state:
          type: string
          description: "The state of the instances: `starting`, `synced`, `incomplete`\
            \ (there are problems), `failing`, `paused` or `deleting`"
        sinceMillis:
          type: integer
          format: int64
          description: "Since when the bridge has been working, or failing"
        lastSuccessMillis:
          type: integer
          format: int64
          description: When a failing bridge last worked; absent if that is unknown
        retainedUntilMillis:
          type: integer
          format: int64
          description: "When the imported copies are removed, if the other registry\
            \ cannot be listed until then; absent if they stay"
        error:
          type: string
          description: Why the bridge is failing or paused
        imported:
          type: integer
          format: int32
          description: The number of copies in Muster
        exported:
          type: integer
          format: int32
          description: "The number of copies in the other registry, when it was last\
            \ listed"
        problems:
          type: array
          items:
            $ref: "#/components/schemas/BridgeProblem"
          description: The first 20 instances that cannot be copied
        problemsTotal:
          type: integer
          format: int32
          description: The number of instances that cannot be copied
        cleanup:
          type: array
          items:
            $ref: "#/components/schemas/BridgeCleanupView"
          description: The registries from which the bridge still has to remove its
            copies
        config:
          $ref: "#/components/schemas/FollowStatus"
          description: The result of following the configuration; absent if it is
            not followed
        lagMillis:
          type: integer
          format: int64
          description: "Every configuration change that the followed region acknowledged\
            \ longer ago than this has been published here; absent if no region is\
            \ followed, or the bridge has never been complete"
        oldPrimary:
          $ref: "#/components/schemas/OldPrimary"
          description: The region that the bridge followed until its cut-over; absent
            otherwise
      required:
      - state
      - imported
      - exported
      - problems
      - problemsTotal
      - cleanup
    BridgeSyncStarted:
      type: object
      properties:
        name:
          type: string
          description: The bridge's name
        revision:
          type: integer
          format: int64
          description: The revision of the request
      required:
      - name
      - revision
    BridgeView:
      type: object
      properties:
        name:
          type: string
          description: The bridge's name
        type:
          type: string
          description: "The other registry: `consul`, `eureka`, `nacos`, `muster`\
            \ or `kubernetes`"
        url:
          type: string
          description: "Its HTTP or HTTPS base URL within `muster.outbound.allow`,\
            \ or those of several servers, separated by commas; optional only for\
            \ the Kubernetes cluster in which Muster runs"
        direction:
          type: string
          description: "`both` (default), `import` into Muster only, or `export` from\
            \ Muster only; always `import` for Kubernetes"
        services:
          type: array
          items:
            type: string
          description: "The services to copy, by name, in which `*` matches any text;\
            \ all by default"
        retainSeconds:
          type: integer
          format: int32
          description: "How long copies stay while the two sides cannot reach each\
            \ other, or 0 for no limit; by default 0 for Muster and Kubernetes, and\
            \ otherwise 300"
        datacenter:
          type: string
          description: The Consul datacenter; the agent's own by default
        remoteNamespace:
          type: string
          description: "The namespace in Nacos (the public one by default), in the\
            \ other Muster cluster (the same name by default) or in Kubernetes"
        group:
          type: string
          description: The only Nacos group to copy; all by default
        config:
          $ref: "#/components/schemas/ConfigSettings"
          description: The configuration to follow; absent for none
        caCertificate:
          type: string
          description: "The PEM certificates of a private CA, to trust instead of\
            \ the JVM's"
        labelSelector:
          type: string
          description: Selects the Kubernetes Services to import; all by default
        configMaps:
          type: boolean
          description: Whether to fill the ConfigMaps that have the label `muster.dev/application`
        secrets:
          type: boolean
          description: "Whether to fill the Secrets that have that label, including\
            \ secret values"
        applications:
          type: array
          items:
            type: string
          description: "The applications that those ConfigMaps and Secrets may name,\
            \ in which `*` matches any text; all by default"
        hasCredential:
          type: boolean
          description: Whether a credential is stored
        revision:
          type: integer
          format: int64
          description: The revision that last changed the settings
        status:
          $ref: "#/components/schemas/BridgeProgress"
          description: What the leader has recorded
      required:
      - name
      - type
      - url
      - direction
      - services
      - retainSeconds
      - hasCredential
      - revision
      - status
    BulkBody:
      type: object
      properties:
        register:
          type: array
          items:
            $ref: "#/components/schemas/BulkRegister"
          maxItems: 500
          description: The instances to register or update; a request holds up to
            500 entries in total
        renew:
          type: array
          items:
            $ref: "#/components/schemas/BulkRenew"
          maxItems: 500
          description: The leases to renew
        deregister:
          type: array
          items:
            $ref: "#/components/schemas/BulkDeregister"
          maxItems: 500
          description: The instances to deregister
    BulkDeregister:
      type: object
      properties:
        service:
          type: string
          maxLength: 1024
          pattern: "^[A-Za-z0-9][A-Za-z0-9._:@#$-]{0,1023}$"
          description: The service's name
        id:
          type: string
          maxLength: 1024
          pattern: "^[A-Za-z0-9][A-Za-z0-9._:@#$-]{0,1023}$"
          description: "The instance's id, which is unique within its service"
      required:
      - service
      - id
    BulkRegister:
      type: object
      properties:
        service:
          type: string
          maxLength: 1024
          pattern: "^[A-Za-z0-9][A-Za-z0-9._:@#$-]{0,1023}$"
          description: The service's name
        id:
          type: string
          maxLength: 1024
          pattern: "^[A-Za-z0-9][A-Za-z0-9._:@#$-]{0,1023}$"
          description: "The instance's id, which is unique within its service"
        instance:
          $ref: "#/components/schemas/InstanceBody"
          type: object
          description: "The registration, as in a request for a single instance"
      required:
      - service
      - id
      - instance
    BulkRenew:
      type: object
      properties:
        service:
          type: string
          maxLength: 1024
          pattern: "^[A-Za-z0-9][A-Za-z0-9._:@#$-]{0,1023}$"
          description: The service's name
        id:
          type: string
          maxLength: 1024
          pattern: "^[A-Za-z0-9][A-Za-z0-9._:@#$-]{0,1023}$"
          description: "The instance's id, which is unique within its service"
        status:
          type: string
          enum:
          - pass
          - warn
          - fail
          description: The health that the instance reports for itself
        output:
          type: string
          description: The reason for the status; the first 200 bytes are stored
      required:
      - service
      - id
    BulkResult:
      type: object
      properties:
        action:
          type: string
          description: "The entry's list: `register`, `renew` or `deregister`"
        service:
          type: string
          description: The entry's service name; absent if the entry has none
        id:
          type: string
          description: The entry's instance id; absent if the entry has none
        status:
          type: integer
          format: int32
          description: The HTTP status that a single request would have had
        revision:
          type: integer
          format: int64
          description: The revision of a successful registration or deregistration
        session:
          type: string
          description: "The id of the instance's lease or session, after a successful\
            \ registration or renewal"
        heldBackSeconds:
          type: integer
          format: int64
          description: The seconds for which flap damping still ignores a reported
            recovery; absent if it does not
        displaced:
          type: boolean
          description: "True if another process has taken over the id, so that the\
            \ heartbeat has renewed nothing; otherwise absent. Keep sending heartbeats,\
            \ and register again after a 404"
        problem:
          type: object
          additionalProperties: {}
          description: "The error, with the fields of `Problem`; absent on success"
      required:
      - action
      - status
    BulkResults:
      type: object
      properties:
        results:
          type: array
          items:
            $ref: "#/components/schemas/BulkResult"
          description: The result of each entry
        failed:
          type: integer
          format: int64
          description: The number of entries that failed; the response status is 200
            regardless
      required:
      - results
      - failed
    CallerInfo:
      type: object
      properties:
        name:
          type: string
          description: The caller's name
        kind:
          type: string
          description: "How the caller authenticated: `token`, `user`, `certificate`,\
            \ `single-sign-on`, `sasl` or `service-account`; `anyone` without authentication"
        roles:
          type: array
          items:
            type: string
          description: The names of the caller's roles
        lets:
          type: string
          description: "This node's authentication mode: `tokens` (required), `this-machine`\
            \ (off, loopback only) or `everybody` (off)"
        grants:
          type: array
          items:
            $ref: "#/components/schemas/GrantInfo"
          description: The grants of all the caller's roles
        checksAllow:
          type: array
          items:
            type: string
          description: "The address ranges that this node lets health checks reach,\
            \ or `this-machine`. Empty if checks are off; absent unless the caller\
            \ may register instances"
      required:
      - name
      - kind
      - roles
      - lets
      - grants
    CanaryApplication:
      type: object
      properties:
        name:
          type: string
          description: The application's name; `application` stands for the clients
            of unknown applications
        items:
          type: array
          items:
            type: string
          description: The changed items that the application is known to read
        verdict:
          type: string
          enum:
          - failing
          - not-tried
          - needs-restart
          - applied
          - healthy
          - received
          description: The strongest claim that its reports and instances support.
            `healthy` and `received` mean that a client has not reported
        received:
          type: integer
          format: int32
          description: The number of its canary clients that have not reported a result
            for every item
        applied:
          type: integer
          format: int32
          description: The number of its canary clients that reported using the change
        needsRestart:
          type: integer
          format: int32
          description: The number of its canary clients that use the change only after
            a restart
        failed:
          type: integer
          format: int32
          description: The number of its canary clients that reported a failure
        instances:
          type: integer
          format: int32
          description: "The number of its instances, including those that it registers\
            \ under another name"
        healthyCanaries:
          type: integer
          format: int32
          description: "The number of those instances that have the canary, have not\
            \ rejected it and are healthy"
        failedCanaries:
          type: integer
          format: int32
          description: The number of those instances that run the canary and have
            turned unhealthy
        processes:
          type: integer
          format: int32
          description: The number of its running processes that the change affects
        using:
          type: integer
          format: int32
          description: The number of its canaries that use all of the change
        restart:
          type: array
          items:
            type: string
          description: "The processes that need a restart to use the change or, once\
            \ it has been taken from them, to stop using it"
        restarting:
          type: array
          items:
            type: string
          description: "The processes that still use the change after a halt, and\
            \ that Muster restarts by itself; absent if there are none"
      required:
      - name
      - items
      - verdict
      - received
      - applied
      - needsRestart
      - failed
      - instances
      - healthyCanaries
      - failedCanaries
      - processes
      - using
      - restart
    CanaryFailure:
      type: object
      properties:
        client:
          type: string
          description: The client's name
        instance:
          type: string
          description: "The ID of the instance that the client has registered, which\
            \ is the name of its process; absent if it has none, several or a hidden\
            \ one"
        item:
          type: string
          description: The item that the client could not apply
        reason:
          type: string
          description: The client's error message
      required:
      - client
      - item
      - reason
    Candidate:
      type: object
      properties:
        session:
          type: string
          description: The id of the session that made the claim
        owner:
          type: string
          description: The session's `owner`; may be empty
        proclamation:
          $ref: "#/components/schemas/Proclamation"
          description: What the candidate will publish to observers once it leads
        sinceMillis:
          type: integer
          format: int64
          description: "When the session joined the queue, in Unix milliseconds"
        note:
          type: string
          description: The note sent with the claim; absent if there is none
        position:
          type: integer
          format: int64
          description: "The position in the queue, starting at 1"
        together:
          type: array
          items:
            type: string
          description: The names of all locks that the claim acquires atomically;
            absent unless it is for several locks
        waitsFor:
          type: array
          items:
            type: string
          description: "The ids of the sessions that block the claim; behind the first\
            \ position, that of the preceding waiter"
      required:
      - session
      - owner
      - proclamation
      - sinceMillis
      - position
      - waitsFor
    CandidateStatus:
      type: object
      properties:
        session:
          type: string
          description: The id of the session that made the claim
        leads:
          type: boolean
          description: Whether the candidate is the leader
        term:
          type: integer
          format: int64
          description: The leader's fencing token; absent while the candidate waits
        position:
          type: integer
          format: int64
          description: "The position in the queue, starting at 1; absent once the\
            \ claim is granted"
        revision:
          type: integer
          format: int64
          description: The revision that this status reflects
      required:
      - session
      - leads
      - revision
    ChangeProgress:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        number:
          type: integer
          format: int64
          description: The change request's number in its namespace
        state:
          type: string
          description: "The request's state or, once it has started a rollout, one\
            \ of `running`, `paused`, `halted`, `aborted` and `published`"
        untried:
          type: boolean
          description: "Whether the change has or had a canary that no process, or\
            \ no process of an application that it affects, has used"
        untriedApplications:
          type: array
          items:
            type: string
          description: "Those applications, during the rollout and for a week after\
            \ its automatic publication"
        overtakes:
          type: array
          items:
            type: string
          description: "Items of the earlier changes of its source that it is published\
            \ before, if its applications try it"
        rollout:
          $ref: "#/components/schemas/RolloutSummary"
          description: "The rollout, as one of its items shows it; absent before it\
            \ starts and after it ends"
        applications:
          type: array
          items:
            $ref: "#/components/schemas/CanaryApplication"
          description: "The affected applications, while there is a rollout"
        failures:
          type: array
          items:
            $ref: "#/components/schemas/CanaryFailure"
          description: "The first 100 failures that clients have reported, while there\
            \ is a rollout and for a day after it is aborted"
        buildKeys:
          type: array
          items:
            type: string
          description: Up to 100 changed keys that a canary applies only with a new
            build. `…` stands for keys that are secret or were cut from a report
        unreadKeys:
          type: array
          items:
            $ref: "#/components/schemas/UnreadKey"
          description: Up to 100 changed keys that a canary has not read so far. Keys
            of secret items are left out
        why:
          type: string
          description: Why an aborted rollout had halted or paused
        publishedRevision:
          type: integer
          format: int64
          description: "The revision that published the whole change, to pass to `rollback`;\
            \ absent until then"
        bakeEnds:
          type: string
          description: Until when the published change is rolled back if it fails
            (RFC 3339); absent without a bake time
        rolledBack:
          type: boolean
          description: Whether each published item has been rolled back
        revision:
          type: integer
          format: int64
          description: "The revision of the progress, which is also its ETag"
      required:
      - namespace
      - number
      - state
      - untried
      - untriedApplications
      - overtakes
      - applications
      - failures
      - buildKeys
      - unreadKeys
      - rolledBack
      - revision
    ChangeRequestBody:
      type: object
      properties:
        changes:
          type: array
          items:
            $ref: "#/components/schemas/ProposedChange"
          maxItems: 1000
          minItems: 1
          description: "The changes to publish together, to at most 32 items"
      required:
      - changes
    ChangedItem:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        name:
          type: string
          description: "The item's hierarchical name, such as `checkout/application.yaml`"
        revision:
          type: integer
          format: int64
          description: The revision to send for this item in the next poll; 0 if the
            item does not exist
        deleted:
          type: boolean
          description: True if the item does not exist; otherwise absent
        rollout:
          type: boolean
          description: True for a rollout's canary content; otherwise absent
        contentType:
          type: string
          description: The content's media type; absent if the item does not exist
        size:
          type: integer
          format: int32
          description: The content's size in bytes; absent if the item does not exist
        content:
          type: string
          description: "The content, if the poll requested it and it is valid UTF-8"
        contentBase64:
          type: string
          description: "The content in base64, instead of `content`, if it is not\
            \ valid UTF-8"
      required:
      - namespace
      - name
      - revision
    ChangedMember:
      type: object
      properties:
        name:
          type: string
          description: The member that the change applied to
      required:
      - name
    Check:
      oneOf:
      - $ref: "#/components/schemas/HttpCheck"
      - $ref: "#/components/schemas/TcpCheck"
      - $ref: "#/components/schemas/GrpcCheck"
      description: See docs/guides/service-discovery.md
      discriminator:
        propertyName: type
        mapping:
          http: "#/components/schemas/HttpCheck"
          tcp: "#/components/schemas/TcpCheck"
          grpc: "#/components/schemas/GrpcCheck"
      type: object
    CheckTls:
      type: object
      description: TLS settings. An HTTP check accepts them only with the https scheme
      properties:
        verify:
          type: boolean
          description: Verifies the certificate chain and the host name; true by default
        serverName:
          type: string
          maxLength: 253
          description: The name for SNI and verification; the instance's address by
            default
        ca:
          type: string
          maxLength: 16384
          description: The trusted certificates in PEM format; the JVM's trust store
            by default
    CheckedJournal:
      type: object
      properties:
        node:
          type: string
          description: The node's name
        first:
          type: integer
          format: int64
          description: The number of the oldest record; 0 if the log is empty
        last:
          type: integer
          format: int64
          description: The number of the newest record
        intact:
          type: boolean
          description: Whether the node's audit log has neither a fault nor gaps
        fault:
          type: string
          description: How the log was modified or damaged; absent if its hash chain
            is unbroken
        gaps:
          type: array
          items:
            $ref: "#/components/schemas/AuditRecord"
          description: "The newest 100 records that say that others are or may be\
            \ missing: `audit.gap` after an unclean stop, and `audit.lose`"
      required:
      - node
      - first
      - last
      - intact
      - gaps
    CheckedJournals:
      type: object
      properties:
        nodes:
          type: array
          items:
            $ref: "#/components/schemas/CheckedJournal"
          description: The result for each node that responded
        silentNodes:
          type: array
          uniqueItems: true
          items:
            type: string
          description: "The nodes that did not respond, whose data is missing from\
            \ the result"
      required:
      - nodes
      - silentNodes
    ClaimsReleased:
      type: object
      properties:
        session:
          type: string
          description: The id of the session that made the claim
        released:
          type: array
          items:
            type: string
          description: "The names of the locks, election or semaphore that the session\
            \ released or stopped waiting for"
        notHeld:
          type: array
          items:
            type: string
          description: "The requested names on which the session had no claim, or\
            \ none with the given `token`"
        revision:
          type: integer
          format: int64
          description: The revision of the release
      required:
      - session
      - released
      - notHeld
      - revision
    ClientList:
      type: object
      properties:
        clients:
          type: array
          items:
            $ref: "#/components/schemas/ClientStatus"
          description: "The clients, furthest behind first, up to `limit`"
        total:
          type: integer
          format: int32
          description: "The number of matching clients, including those beyond `limit`"
        notKept:
          type: integer
          format: int32
          description: The number of requests that are not tracked because a node's
            subscriber registry was full
        silentNodes:
          type: array
          uniqueItems: true
          items:
            type: string
          description: "The nodes that did not respond, whose data is missing from\
            \ the result"
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - clients
      - total
      - notKept
      - silentNodes
    ClientReport:
      type: object
      properties:
        client:
          type: string
          description: "The client's name, as in its `Muster-Client` header"
        instance:
          type: string
          description: "The ID of the instance that the client has registered, which\
            \ is the name of its process; absent if it has none, several or a hidden\
            \ one"
        revision:
          type: integer
          format: int64
          description: The item's revision that the client received
        result:
          type: string
          description: "The delivery status: `received`, `applied` (in use), `needs-restart`\
            \ (valid, and in use after the client's next restart, or for `buildKeys`\
            \ after a new build), `overridden` (valid, but the client has a higher\
            \ source for a changed key) or `failed`"
        failure:
          type: string
          description: Why the client could not apply the revision; absent unless
            it failed
        restartKeys:
          type: array
          items:
            type: string
          description: The keys whose new values the client uses only after a restart.
            A list that was cut ends with `…`. Keys of secret items are left out
        overriddenKeys:
          type: array
          items:
            type: string
          description: "The keys for which the client has a higher source, such as\
            \ its environment. They are limited like `restartKeys`"
        buildKeys:
          type: array
          items:
            type: string
          description: "Those of `restartKeys` that only a new build of the application\
            \ applies. They are limited like `restartKeys`, and `…` also stands for\
            \ keys of secret items"
        unreadKeys:
          type: array
          items:
            $ref: "#/components/schemas/UnreadKey"
          description: "The changed keys that nothing in the process has read so far.\
            \ They do not affect its status, and are limited like `restartKeys`"
        reported:
          type: string
          description: When the client last received the revision (RFC 3339)
        behind:
          type: boolean
          description: Whether the client has neither the published revision nor the
            canary
        earlier:
          type: array
          items:
            $ref: "#/components/schemas/DeliveryStatus"
          description: "The client's previous deliveries, newest first"
      required:
      - client
      - revision
      - result
      - restartKeys
      - overriddenKeys
      - buildKeys
      - unreadKeys
      - reported
      - behind
      - earlier
    ClientStatus:
      type: object
      properties:
        client:
          type: string
          description: The name in the client's `Muster-Client` header; absent if
            it sends none
        application:
          type: string
          description: The application that the client runs; absent if it is unknown
            or hidden from the caller
        instance:
          type: string
          description: "The ID of the instance that the client has registered, which\
            \ is the name of its process; absent if it has none, several or a hidden\
            \ one"
        address:
          type: string
          description: The client's network address
        agent:
          type: string
          description: "The client's `User-Agent` header, or the version that a Nacos\
            \ or Eureka client reports instead"
        protocol:
          type: string
          description: "`rest`, `spring`, `eureka`, `consul`, `nacos`, `apollo` or\
            \ `zookeeper`"
        library:
          type: string
          description: "The first product in `agent`, as `name/version`; absent if\
            \ there is none"
        node:
          type: string
          description: The node that the client last contacted
        kind:
          type: string
          description: "How the client watches: `poll`, `stream`, or `read` if its\
            \ requests do not wait for changes"
        connected:
          type: boolean
          description: Whether the client has a waiting request or an open stream
            now
        heardSecondsAgo:
          type: integer
          format: int64
          description: The seconds since a request of the client last arrived or ended
        follows:
          type: integer
          format: int32
          description: "The number of items, prefixes and services that the client\
            \ watches or has recently read"
        behind:
          type: integer
          format: int32
          description: The number of subscriptions in which the client has an older
            revision
        rejected:
          type: array
          items:
            type: string
          description: "The items, as `namespace/item`, whose published content or\
            \ canary the client has rejected"
        some:
          type: array
          items:
            $ref: "#/components/schemas/ClientSubscription"
          description: A sample of the client's subscriptions
      required:
      - address
      - agent
      - protocol
      - node
      - kind
      - connected
      - heardSecondsAgo
      - follows
      - behind
      - rejected
      - some
    ClientSubscription:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        item:
          type: string
          description: The watched item; absent for a prefix or a service
        prefix:
          type: string
          description: The watched prefix of item names; absent for an item or a service
        service:
          type: string
          description: "The watched service, or `*` for all in the namespace; absent\
            \ for an item or a prefix"
        revision:
          type: integer
          format: int64
          description: The revision that the client has
        current:
          type: integer
          format: int64
          description: "The current revision of the item, prefix or service"
        behind:
          type: boolean
          description: Whether the client has an older revision
        sinceMillis:
          type: integer
          format: int64
          description: "When the revision that the client lacks was written, in Unix\
            \ milliseconds; only for an item on which it is behind"
      required:
      - namespace
      - revision
      - current
      - behind
    ClusterDigest:
      type: object
      properties:
        node:
          type: string
          description: The name of the node that responded
        applied:
          type: integer
          format: int64
          description: The Raft log position at which the digest was computed
        revision:
          type: integer
          format: int64
          description: The store revision at that position
        chain:
          type: string
          description: "The hash chain over the applied commands, which is equal on\
            \ nodes at the same `applied` position"
        sha256:
          type: string
          description: "The SHA-256 hash of the node's state, which is equal on nodes\
            \ at the same `applied` position"
      required:
      - node
      - applied
      - revision
      - chain
      - sha256
    ClusterMember:
      type: object
      properties:
        name:
          type: string
          description: The node's name
        address:
          type: string
          description: The cluster port; absent on a single node
        role:
          type: string
          enum:
          - voter
          - learner
          - replica
          description: "A `voter` counts towards the quorum, a `learner` can become\
            \ a voter, and a `replica` never does"
        leader:
          type: boolean
          description: Whether the member is the leader
        reachable:
          type: boolean
          description: Whether the responding node can reach the member
        lag:
          type: integer
          format: int64
          description: The number of the leader's log entries that the member lacks;
            reported only by the leader
      required:
      - name
      - role
      - leader
      - reachable
    ClusterMemberBody:
      type: object
      properties:
        address:
          type: string
          description: "The member's cluster port, as `host:port`"
        replica:
          type: boolean
          description: "Adds a replica, which never votes, instead of a learner"
      required:
      - address
    ClusterMemberList:
      type: object
      properties:
        members:
          type: array
          items:
            $ref: "#/components/schemas/ClusterMember"
          description: "The cluster's members, as the responding node sees them"
      required:
      - members
    ClusterNode:
      type: object
      properties:
        name:
          type: string
          description: The node's name
        version:
          type: string
          description: The Muster version that the node runs
        startedMillis:
          type: integer
          format: int64
          description: "When the node's process started, in Unix milliseconds"
        ready:
          type: boolean
          description: Whether the node knows a leader and has caught up
        appliedPosition:
          type: integer
          format: int64
          description: The last Raft log position that the node has applied
        lag:
          type: integer
          format: int64
          description: The number of committed log entries that the node has not applied;
            absent if the leader did not respond
        clockSkewMillis:
          type: integer
          format: int64
          description: "How far the node's clock is ahead of the cluster's time, negative\
            \ if it is behind; absent until the node has reported its clock"
        logBytes:
          type: integer
          format: int64
          description: The size of the node's Raft log in bytes
        snapshotBytes:
          type: integer
          format: int64
          description: The size of the node's snapshot in bytes
        diskBytes:
          type: integer
          format: int64
          description: The size of the node's data disk in bytes; absent if it has
            none
        diskFreeBytes:
          type: integer
          format: int64
          description: The free space on the node's data disk in bytes; absent if
            it has none
        digest:
          $ref: "#/components/schemas/NodeDigest"
          description: The hash of the node's state; only with `digest=true`
        missingMasterKeys:
          type: array
          items:
            type: string
          description: "The ids of master keys that the node cannot use, although\
            \ secrets need them or it lists them; checked only with `digest=true`"
        masterKeys:
          type: array
          items:
            $ref: "#/components/schemas/NodeMasterKey"
          description: "The node's master keys in their order, and then those that\
            \ it lacks; only with `digest=true`"
        productionGaps:
          type: array
          items:
            type: string
          description: "What the node lacks for production, out of `authentication`,\
            \ `https`, `member-tls`, `certificate-renewal`, `master-key`, `backups`\
            \ and `monitoring`; only with `digest=true`"
      required:
      - name
      - version
      - startedMillis
      - ready
      - appliedPosition
      - logBytes
      - snapshotBytes
    ClusterNodeList:
      type: object
      properties:
        nodes:
          type: array
          items:
            $ref: "#/components/schemas/ClusterNode"
          description: The status of each node that responded
        silentNodes:
          type: array
          uniqueItems: true
          items:
            type: string
          description: "The nodes that did not respond, whose data is missing from\
            \ the result"
      required:
      - nodes
      - silentNodes
    ClusterSettingsInfo:
      type: object
      properties:
        dataBudgetBytes:
          type: integer
          format: int64
          description: "The configured limit on the size of the data tree, in bytes"
        requestsPerSecond:
          $ref: "#/components/schemas/RequestsPerSecond"
          description: The rate limits that each node enforces
        features:
          type: array
          items:
            type: string
          description: The features that the cluster has enabled because all members
            support them
        revision:
          type: integer
          format: int64
          description: "The revision that last changed the settings, or 0"
      required:
      - dataBudgetBytes
      - requestsPerSecond
      - features
      - revision
    ClusterStatus:
      type: object
      properties:
        node:
          type: string
          description: The name of the node that responded
        version:
          type: string
          description: The Muster version that the node runs
        startedMillis:
          type: integer
          format: int64
          description: "When the node's process started, in Unix milliseconds"
        ready:
          type: boolean
          description: Whether the node knows a leader and has caught up
        leader:
          type:
          - string
          - "null"
          description: The leader's name; null if no leader is known
        term:
          type: integer
          format: int64
          description: The current Raft term
        revision:
          type: integer
          format: int64
          description: The store revision that this node has reached
        commitPosition:
          type: integer
          format: int64
          description: The last Raft log position that this node knows to be committed
        appliedPosition:
          type: integer
          format: int64
          description: The last Raft log position that the node has applied
        logBytes:
          type: integer
          format: int64
          description: The size of the node's Raft log in bytes
        snapshotBytes:
          type: integer
          format: int64
          description: The size of the node's snapshot in bytes
        nodes:
          type: integer
          format: int64
          description: "The number of nodes in the data tree, not of cluster members"
        sessions:
          type: integer
          format: int64
          description: The number of open sessions
        dataBytes:
          type: integer
          format: int64
          description: The size of the data tree in bytes
        dataBudgetBytes:
          type: integer
          format: int64
          description: "The configured limit on the size of the data tree, in bytes"
        dataCapacityBytes:
          type: integer
          format: int64
          description: "The data budget, limited by the smallest member's heap"
        diskBytes:
          type: integer
          format: int64
          description: The size of the node's data disk in bytes; absent if it has
            none
        diskFreeBytes:
          type: integer
          format: int64
          description: The free space on the node's data disk in bytes; absent if
            it has none
        quorum:
          type: integer
          format: int64
          description: The number of members required for a quorum
        failuresTolerated:
          type: integer
          format: int64
          description: The number of reachable members that can fail without losing
            quorum
        members:
          type: array
          items:
            $ref: "#/components/schemas/ClusterMember"
          description: "The cluster's members, as the responding node sees them"
        upgradeWaitsFor:
          type: array
          items:
            type: string
          description: The members that are down or too old to enable a pending feature;
            absent if none is pending
      required:
      - leader
      - node
      - version
      - startedMillis
      - ready
      - term
      - revision
      - commitPosition
      - appliedPosition
      - logBytes
      - snapshotBytes
      - nodes
      - sessions
      - dataBytes
      - dataBudgetBytes
      - dataCapacityBytes
      - quorum
      - failuresTolerated
      - members
    CompactInstance:
      description: "id, address, port, weight, zone"
      type: array
      maxItems: 5
      minItems: 5
      prefixItems:
      - type: string
      - type: string
      - type: integer
        format: int64
      - type: integer
        format: int64
      - $ref: "#/components/schemas/OptionalZone"
    CompactInstances:
      type: object
      properties:
        service:
          type: string
          description: The service's name
        endpoints:
          type: array
          items:
            $ref: "#/components/schemas/CompactInstance"
          description: "The matching instances, each as an array of id, address, port,\
            \ weight and zone"
      required:
      - service
      - endpoints
    ComponentHealth:
      type: object
      properties:
        health:
          $ref: "#/components/schemas/Health"
          description: The component's current health
        sinceMillis:
          type: integer
          format: int64
          description: "When the component's health last changed, in Unix milliseconds"
        output:
          type: string
          description: The probe's output or the reported reason at that change. A
            probe's output starts with the nodes that saw it
      required:
      - health
      - sinceMillis
      - output
    ConfigSettings:
      type: object
      properties:
        prefixes:
          type: array
          items:
            type: string
          description: The key prefixes to follow; empty for all keys
        intervalSeconds:
          type: integer
          format: int32
          description: How often the leader reads the keys; 2 by default
        rollout:
          $ref: "#/components/schemas/PlannedRollout"
          description: "The canary that delivers each change of another region; without\
            \ it, all clients get a change at once"
        labels:
          type: boolean
          description: "Whether to follow another region's Spring labels, which needs\
            \ `admin` on `/namespaces`; by default if the caller has that"
        access:
          type: boolean
          description: "Whether to follow its roles, token hashes and credentials.\
            \ Storing, changing or cutting over such a bridge needs `admin` on `/access`"
        overtaking:
          type: boolean
          description: "Whether another region's change may be published before an\
            \ earlier one, once their common applications have tried it; true for\
            \ a new standby, and kept if omitted"
      required:
      - prefixes
      - intervalSeconds
    ConfigSnapshot:
      type: object
      properties:
        epoch:
          type: string
          description: A text that changes when the namespace is created again or
            its cluster is restored from a backup
        version:
          type: string
          description: "A text that changes whenever an item, a schema, `epoch` or\
            \ `upstream` does"
        upstream:
          type: array
          items:
            type: string
          description: The ids of the bridges through which these items arrive from
            other regions
        items:
          type: array
          items:
            $ref: "#/components/schemas/SnapshotItem"
          description: "The published items, and the deleted ones whose history is\
            \ retained, by name"
        schemas:
          type: array
          items:
            $ref: "#/components/schemas/SnapshotSchema"
          description: The schemas of the selected items and folders
        setup:
          $ref: "#/components/schemas/NamespaceSetup"
          description: What else a standby needs; absent unless it was asked for
      required:
      - epoch
      - version
      - upstream
      - items
      - schemas
    Configuration:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        app:
          type: string
          description: The application's name
        profiles:
          type: array
          items:
            type: string
          description: The profiles that the client requested
        activeProfiles:
          type: array
          items:
            type: string
          description: "The profiles that apply, with defaults added and groups expanded"
        labels:
          type: object
          additionalProperties:
            type: string
          description: The client labels used to select variants
        revision:
          type: integer
          format: int64
          description: "The newest change that the configuration depends on, which\
            \ is also its ETag"
        layers:
          type: array
          items:
            $ref: "#/components/schemas/EffectiveLayer"
          description: "The merged items and documents, lowest precedence first"
        ignored:
          type: array
          items:
            $ref: "#/components/schemas/Ignored"
          description: The items and documents that look like layers but do not apply
        properties:
          type: array
          items:
            $ref: "#/components/schemas/EffectiveProperty"
          description: "The merged properties, sorted by key"
        unresolved:
          type: array
          items:
            $ref: "#/components/schemas/Unresolved"
          description: "The references to missing keys that have no default, which\
            \ stay as written"
        changes:
          type: array
          items:
            $ref: "#/components/schemas/EffectiveChange"
          description: The properties that a preview changes; only with `diff=true`
        problemBefore:
          type: string
          description: Why a preview could not be compared with the current configuration;
            absent if it could
        warnings:
          type: array
          items:
            type: string
          description: "Says so if the application has no item of its own, as with\
            \ a misspelt name; otherwise absent"
      required:
      - namespace
      - app
      - profiles
      - activeProfiles
      - labels
      - revision
      - layers
      - ignored
      - properties
      - unresolved
    ConfirmationBody:
      type: object
      properties:
        revision:
          type: integer
          format: int64
          minimum: 0
          description: The revision up to which the client has applied the stream's
            events
      required:
      - revision
    Confirmed:
      type: object
      properties:
        client:
          type: string
          description: "The client's name, as in its `Muster-Client` header"
        confirmed:
          type: integer
          format: int64
          description: The revision that was confirmed
      required:
      - client
      - confirmed
    ConsumerGroup:
      type: object
      properties:
        client:
          type: string
          description: The name or address of one of the clients
        service:
          type: string
          description: "The service in the clients' names, or else the only one with\
            \ an instance at their address; absent if there is none"
        protocol:
          type: string
          description: The protocol that the clients use
        library:
          type: string
          description: "The first product in the user agent, as `name/version`; absent\
            \ if there is none"
        clients:
          type: integer
          format: int32
          description: The number of clients
        heardSecondsAgo:
          type: integer
          format: int64
          description: The seconds since the latest request of any of them; 0 while
            one is waiting
      required:
      - client
      - protocol
      - clients
      - heardSecondsAgo
    CounterBody:
      type: object
      properties:
        value:
          type: integer
          format: int64
          description: "The new value, a signed 64-bit integer"
      required:
      - value
    CounterChanged:
      type: object
      properties:
        name:
          type: string
          description: The counter's name
        value:
          type: integer
          format: int64
          description: The value after the change
        previous:
          type: integer
          format: int64
          description: The value before the change
        revision:
          type: integer
          format: int64
          description: The counter's revision after the change
      required:
      - name
      - value
      - previous
      - revision
    CounterDeleted:
      type: object
      properties:
        name:
          type: string
          description: The counter's name
        revision:
          type: integer
          format: int64
          description: The revision after the counter was reset
      required:
      - name
      - revision
    CounterPage:
      type: object
      properties:
        counters:
          type: array
          items:
            $ref: "#/components/schemas/CounterValue"
          description: The counters on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - counters
    CounterValue:
      type: object
      properties:
        name:
          type: string
          description: The counter's name
        value:
          type: integer
          format: int64
          description: The current value; 0 if the counter is not set
        revision:
          type: integer
          format: int64
          description: The revision that last modified the counter; 0 if it is not
            set
      required:
      - name
      - value
      - revision
    Deleted:
      type: object
      properties:
        name:
          type: string
          description: The name of the deleted resource
        revision:
          type: integer
          format: int64
          description: The revision of the deletion
        result:
          type: string
          description: "`deleted`, or `deleting` for a bridge that is still removing\
            \ its copies"
        warnings:
          type: array
          items:
            type: string
          description: "The effective configurations that fail after an item's deletion,\
            \ or the copies that remain after a bridge's; absent if there are none"
      required:
      - name
      - revision
      - result
    DeliveryStatus:
      type: object
      properties:
        revision:
          type: integer
          format: int64
          description: The item's revision that the client received
        result:
          type: string
          description: "The delivery status: `received`, `applied` (in use), `needs-restart`\
            \ (valid, and in use after the client's next restart, or for `buildKeys`\
            \ after a new build), `overridden` (valid, but the client has a higher\
            \ source for a changed key) or `failed`"
        failure:
          type: string
          description: Why the client could not apply the revision; absent unless
            it failed
        reported:
          type: string
          description: When the client last received the revision (RFC 3339)
      required:
      - revision
      - result
      - reported
    Diff:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        name:
          type: string
          description: "The item's hierarchical name, such as `checkout/application.yaml`"
        from:
          $ref: "#/components/schemas/ReleaseSummary"
          description: The release on the old side; absent if that side is empty
        to:
          $ref: "#/components/schemas/ReleaseSummary"
          description: The release on the new side; absent if that side is the request
            body or empty
        same:
          type: boolean
          description: Whether both sides are identical
        unified:
          type: string
          description: The differences as a unified diff; absent for binary content
        note:
          type: string
          description: Says so if the texts differ only in their line endings or byte
            order marks; otherwise absent
        rows:
          type: array
          items:
            $ref: "#/components/schemas/DiffRow"
          description: The rows of a side-by-side diff; only with `rows=true` and
            text content
        keys:
          type: array
          items:
            $ref: "#/components/schemas/PropertyDiff"
          description: "The properties that differ, regardless of order and format;\
            \ absent unless both sides can be read as properties"
        problems:
          type: array
          items:
            $ref: "#/components/schemas/ValidationError"
          description: The syntax and schema errors in the request body; absent when
            releases are compared
      required:
      - namespace
      - name
      - same
    DiffRow:
      type: object
      properties:
        kind:
          type: string
          description: "How the sides compare: `equal`, `added`, `removed` or `changed`"
        oldLine:
          type: integer
          format: int32
          description: "The line number on the old side, starting at 1; absent for\
            \ an added line"
        oldText:
          type: string
          description: The old line without its line ending; absent for an added line
        newLine:
          type: integer
          format: int32
          description: "The line number on the new side, starting at 1; absent for\
            \ a removed line"
        newText:
          type: string
          description: The new line without its line ending; absent for a removed
            line
      required:
      - kind
    DiffValue:
      type: object
      properties:
        value:
          type: string
          description: The value as text; empty for null and for empty collections
        kind:
          type: string
          description: "The value's type, such as `string`, `integer`, `decimal`,\
            \ `boolean` or `null`"
        line:
          type: integer
          format: int32
          description: "The line that defines the property, starting at 1; 0 if unknown"
      required:
      - value
      - kind
      - line
    DoubleBarrierDetail:
      type: object
      properties:
        name:
          type: string
          description: The barrier's name
        open:
          type: boolean
          description: Whether a round is in progress
        needed:
          type: integer
          format: int32
          description: The number of sessions that must enter to open a round
        round:
          type: integer
          format: int64
          description: The revision that opened the current round; absent if none
            is open
        members:
          type: array
          items:
            $ref: "#/components/schemas/BarrierMember"
          description: The sessions in the open round and those waiting for the next
      required:
      - name
      - open
      - needed
      - members
    DoubleBarrierPage:
      type: object
      properties:
        doubleBarriers:
          type: array
          items:
            $ref: "#/components/schemas/DoubleBarrierSummary"
          description: The double barriers on this page that are in use
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - doubleBarriers
    DoubleBarrierSummary:
      type: object
      properties:
        name:
          type: string
          description: The barrier's name
        open:
          type: boolean
          description: Whether a round is in progress
        members:
          type: integer
          format: int32
          description: The number of sessions in the open round or waiting for the
            next
        needed:
          type: integer
          format: int32
          description: The number of sessions that must enter to open a round
      required:
      - name
      - open
      - members
      - needed
    DrainStatus:
      required:
      - id
      - draining
      - revision
      type: object
      properties:
        unconfirmed:
          type: array
          items:
            $ref: "#/components/schemas/Subscriber"
          description: "The subscribers that have not confirmed, up to 256 per node;\
            \ absent unless draining"
        silentNodes:
          type: array
          items:
            type: string
          description: "The nodes that did not respond, or started too recently to\
            \ know their subscribers; absent unless draining"
        drained:
          type: boolean
          description: Whether every subscriber has confirmed a list without the instance;
            absent unless draining
        notKept:
          type: integer
          format: int64
          description: The number of requests that are not tracked because a node's
            subscriber registry was full
        unconfirmedTotal:
          type: integer
          format: int64
          description: The number of subscribers that have not confirmed; absent unless
            draining
        id:
          type: string
          description: "The instance's id, which is unique within its service"
        draining:
          type: boolean
          description: Whether the instance is being drained
        drainingSinceMillis:
          type: integer
          format: int64
          description: "When the drain began, in Unix milliseconds; absent unless\
            \ draining"
        revision:
          type: integer
          format: int64
          description: The revision that last modified the instance
        lastServing:
          type: boolean
          description: "True if no other instance serves in this region, so that a\
            \ drain would take the service down; absent otherwise"
        warnings:
          type: array
          items:
            type: string
          description: Says so if no instance of the service is serving now; otherwise
            absent
    DriftedItem:
      type: object
      properties:
        item:
          type: string
          description: The item's name
        change:
          type: string
          description: "One of `added`, `modified` and `deleted`, compared with the\
            \ commit"
      required:
      - item
      - change
    EffectiveChange:
      type: object
      properties:
        key:
          type: string
          description: "The property's dotted key, such as `db.url` or `hosts[0]`"
        kind:
          type: string
          description: "How the property differs: `added`, `removed` or `changed`"
        before:
          $ref: "#/components/schemas/EffectiveProperty"
          description: The property before the change; absent if it was added
        after:
          $ref: "#/components/schemas/EffectiveProperty"
          description: The property after the change; absent if it was removed
      required:
      - key
      - kind
    EffectiveLayer:
      type: object
      properties:
        item:
          type: string
          description: The item's name
        revision:
          type: integer
          format: int64
          description: The revision of the item's content; 0 for unpublished content
            in a preview
        contentType:
          type: string
          description: The item's media type
        why:
          type: string
          description: "Why the layer applies, such as `defaults`, `application` or\
            \ `profile prod`"
        secret:
          type: boolean
          description: True if the item is a secret; otherwise absent
        rollout:
          type: boolean
          description: True for a rollout's canary content; otherwise absent
        envText:
          type: string
          description: "The text of an item in `envFiles`, for the client to expand\
            \ in its own environment; otherwise absent"
      required:
      - item
      - revision
      - contentType
      - why
    EffectiveProperty:
      type: object
      properties:
        key:
          type: string
          description: "The property's dotted key, such as `db.url` or `hosts[0]`"
        value:
          type: string
          description: "The value as text, with references resolved unless `resolve=false`"
        kind:
          type: string
          description: "The value's type, such as `string`, `integer`, `decimal`,\
            \ `boolean` or `null`"
        item:
          type: string
          description: The item whose definition takes effect
        revision:
          type: integer
          format: int64
          description: That item's revision; 0 for unpublished content in a preview
        line:
          type: integer
          format: int32
          description: "The line that defines the property, starting at 1; 0 if unknown"
        document:
          type: string
          description: "The profiles of the document that defines it, such as `qa`,\
            \ or `*` if it has none. An edit selects the document by this name"
        raw:
          type: string
          description: The value as written; absent if it equals `value`
        references:
          type: array
          items:
            type: string
          description: "The keys that were looked up to resolve the value, in order"
        overrides:
          type: array
          items:
            $ref: "#/components/schemas/Overridden"
          description: "The definitions in lower layers that this one overrides, nearest\
            \ first"
        writtenKey:
          type: string
          description: "The key as written, for example with a `%prod.` prefix; absent\
            \ if it equals `key`"
        path:
          type: array
          items:
            type: string
          description: The names and list indexes that lead to the value; absent unless
            a name contains a dot
        secret:
          type: boolean
          description: True if any part of the value comes from a secret; otherwise
            absent
      required:
      - key
      - value
      - kind
      - item
      - revision
      - line
      - document
      - references
      - overrides
    Election:
      type: object
      properties:
        name:
          type: string
          description: The election's name
        revision:
          type: integer
          format: int64
          description: The revision of the latest change to its claims or settings;
            0 if it has neither
        lockDelaySeconds:
          type: number
          description: The seconds for which a claim still blocks others after its
            session ends without releasing it
        leader:
          $ref: "#/components/schemas/Leader"
          description: The current leader; absent if there is none
        candidates:
          type: array
          items:
            $ref: "#/components/schemas/Candidate"
          description: "The first 100 waiting candidates, in queue order, without\
            \ the leader"
        candidatesTotal:
          type: integer
          format: int64
          description: "The number of waiting candidates, including those not listed"
        keptBack:
          type: array
          items:
            $ref: "#/components/schemas/LockDelay"
          description: The claims of ended sessions that still block others until
            their lock delay has passed
      required:
      - name
      - revision
      - lockDelaySeconds
      - candidates
      - candidatesTotal
      - keptBack
    ElectionPage:
      type: object
      properties:
        elections:
          type: array
          items:
            $ref: "#/components/schemas/SyncSummary"
          description: The elections on this page that are in use or configured
        total:
          type: integer
          format: int64
          description: The number of entries on all pages
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - elections
      - total
    EndDeclared:
      type: object
      properties:
        client:
          type: string
          description: "The client's name, as in its `Muster-Client` header"
      required:
      - client
    EnterBody:
      type: object
      properties:
        members:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          description: "The size of a round including the caller, 1 to 1,000; all\
            \ participants must send the same value"
      required:
      - members
    EntryKind:
      type: string
      enum:
      - change
      - deployment
      - outage
      - weights
      - drain
      - maintenance
      - settings
      - recovery
      - rules
    EntryUndone:
      type: object
      properties:
        undone:
          type: integer
          format: int64
          description: The revision of the entry that was undone
        revision:
          type: integer
          format: int64
          description: A revision at which the undo has taken effect
        warnings:
          type: array
          items:
            type: string
          description: Says so if no instance of the service is serving afterwards;
            otherwise absent
      required:
      - undone
      - revision
    Excerpt:
      type: object
      properties:
        before:
          type: string
          description: "The text before the match, without indentation. Starts with\
            \ `…` if it was shortened"
        match:
          type: string
          description: The matching text
        after:
          type: string
          description: The text after the match. Ends with `…` if it was shortened
      required:
      - before
      - match
      - after
    Exported:
      type: object
      properties:
        version:
          type: integer
          format: int64
          description: "The revision that last changed the namespace's services, including\
            \ this export"
        copies:
          type: integer
          format: int32
          description: How many of the originals have an up-to-date copy now
        problems:
          type: array
          items:
            $ref: "#/components/schemas/RegionProblem"
          description: The originals that cannot be copied
      required:
      - version
      - copies
      - problems
    FailoverCheck:
      type: object
      properties:
        ready:
          type: boolean
          description: Whether there are no gaps
        lagMillis:
          type: integer
          format: int64
          description: The bridge's lag; absent if it has never been complete
        gaps:
          type: array
          items:
            $ref: "#/components/schemas/FailoverGap"
          description: "What this region would lack, as of the last sync"
        standbys:
          type: array
          items:
            $ref: "#/components/schemas/StandbyBridge"
          description: "The bridges in all namespaces that follow the same cluster,\
            \ including this one"
        hiddenStandbys:
          type: integer
          format: int32
          description: "The number of further such bridges, which the caller may not\
            \ read"
      required:
      - ready
      - gaps
      - standbys
      - hiddenStandbys
    FailoverGap:
      type: object
      properties:
        kind:
          type: string
          description: "`items`, `settings`, `source`, `label`, `webhook`, `prometheus`,\
            \ `access`, `namespace` or `old-primary`"
        name:
          type: string
          description: "The item, label, webhook, role, token, user, namespace or\
            \ URL; empty if the gap is general, or the caller may not know the name"
        detail:
          type: string
          description: "What is missing, and why"
      required:
      - kind
      - name
      - detail
    FileProblem:
      type: object
      properties:
        item:
          type: string
          description: The name of the item or file
        detail:
          type: string
          description: Why it cannot be published
      required:
      - item
      - detail
    FlatConfiguration:
      type: object
      additionalProperties:
        type: string
    FollowState:
      type: string
      enum:
      - syncing
      - synced
      - incomplete
      - in-review
      - rolling-out
      - halted
      - rejected
      - blocked
      - failed
    FollowStatus:
      type: object
      properties:
        state:
          $ref: "#/components/schemas/FollowState"
          description: "Whether all keys are synced, or why not"
        keys:
          type: integer
          format: int32
          description: "The number of selected keys on the other server, without those\
            \ of locks"
        locks:
          type: integer
          format: int32
          description: The number of Consul keys that are skipped because they are
            used for locking
        pending:
          type: integer
          format: int32
          description: "The number of changes that wait for a review, a canary or\
            \ a freeze, or that a preview would make"
        problemCount:
          type: integer
          format: int32
          description: The number of keys that are not followed
        problems:
          type: array
          items:
            $ref: "#/components/schemas/KeyProblem"
          description: The first 50 of those keys; empty without `read` on all items
        request:
          type: integer
          format: int64
          description: The change request with the pending changes
        error:
          type: string
          description: Why the sync has failed or is waiting
      required:
      - state
      - keys
      - locks
      - pending
      - problemCount
      - problems
    Freeze:
      required:
      - from
      - until
      - reason
      type: object
      properties:
        from:
          type: string
          description: The start of the freeze (RFC 3339)
        until:
          type: string
          description: "The end of the freeze (RFC 3339), exclusive"
        reason:
          type: string
          maxLength: 200
          description: Why items cannot change
    FurtherRepository:
      type: object
      properties:
        ref:
          type: string
          description: The branch or tag to follow; the default `HEAD` is the repository's
            default branch
        folder:
          type: string
          description: The folder of the repository to read; empty for all of it
        pin:
          type: string
          description: The full id of a commit to stay at; empty for the newest commit
            of `ref`
        patterns:
          type: array
          items:
            type: string
          description: "The applications that read it instead of the layer before\
            \ it, such as `cart*` or `cart/prod`; empty to make it a layer"
        name:
          type: string
          description: "The repository's name; its items are in the folder `@{name}`"
        exclude:
          type: array
          items:
            type: string
          description: "The files to leave out, as patterns of `.gitignore`; a sync\
            \ leaves their items alone"
        hostKeys:
          type: string
          description: "The SSH server's public keys, as `ssh-keyscan` prints them;\
            \ required for SSH"
        caCertificate:
          type: string
          description: "The PEM certificates to trust for HTTPS, instead of the JVM's"
        url:
          type: string
          description: "The repository, as `https://`, `http://`, `ssh://`, `git://`\
            \ or `user@host:path`, without a password"
        username:
          type: string
          description: The HTTP user for `token`; `git` is sent if it is empty
        hasCredential:
          type: boolean
          description: Whether a token or an SSH key is stored
        commit:
          $ref: "#/components/schemas/SourceCommit"
          description: This repository's last commit that reached all clients; absent
            before the first one
      required:
      - name
      - url
      - ref
      - pin
      - folder
      - exclude
      - patterns
      - username
      - hostKeys
      - caCertificate
      - hasCredential
    GitCommit:
      type: object
      properties:
        id:
          type: string
          description: The commit's full id
        author:
          type: string
          description: "The commit's author, as `Name <address>`"
        subject:
          type: string
          description: The first line of its message
      required:
      - id
      - author
      - subject
    GitSource:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        url:
          type: string
          description: "The repository, as `https://`, `http://`, `ssh://`, `git://`\
            \ or `user@host:path`, without a password"
        ref:
          type: string
          description: The branch or tag to follow; the default `HEAD` is the repository's
            default branch
        folder:
          type: string
          description: The folder of the repository to read; empty for all of it
        into:
          type: string
          description: The folder of the namespace that mirrors the files; empty for
            the whole namespace
        intervalSeconds:
          type: integer
          format: int32
          description: How often the leader asks for a new commit; 30 by default
        username:
          type: string
          description: The HTTP user for `token`; `git` is sent if it is empty
        hostKeys:
          type: string
          description: "The SSH server's public keys, as `ssh-keyscan` prints them;\
            \ required for SSH"
        caCertificate:
          type: string
          description: "The PEM certificates to trust for HTTPS, instead of the JVM's"
        hasCredential:
          type: boolean
          description: Whether a token or an SSH key is stored
        hasWebhookSecret:
          type: boolean
          description: Whether a secret for push webhooks is stored
        rollout:
          $ref: "#/components/schemas/PlannedRollout"
          description: "The canary for the items that a commit changes; without it,\
            \ all clients get a commit at once"
        pin:
          type: string
          description: The full id of a commit to stay at; empty for the newest commit
            of `ref`
        exclude:
          type: array
          items:
            type: string
          description: "The files to leave out, as patterns of `.gitignore`; a sync\
            \ leaves their items alone"
        charset:
          type: array
          items:
            type: string
          description: "The charsets of text files that are not valid UTF-8, each\
            \ as a pattern of `.gitignore` and a name, such as `*.properties ISO-8859-1`;\
            \ the last match decides, and it is kept if omitted"
        repositories:
          type: array
          items:
            $ref: "#/components/schemas/FurtherRepository"
          description: "Further repositories, highest precedence first"
        labels:
          type: array
          items:
            type: string
          description: "The branches and tags to serve as Spring labels, as patterns\
            \ with `*`; a leading `!` leaves them out"
        labelsMax:
          type: integer
          format: int32
          description: How many labels get a namespace; 100 by default
        overtaking:
          type: boolean
          description: "Whether a commit may be published before an earlier one, once\
            \ their common applications have tried it; true for a new source, and\
            \ kept if omitted"
        servedLabels:
          type: array
          items:
            $ref: "#/components/schemas/ServedLabel"
          description: The branches and tags that have a namespace because of `labels`
        owner:
          type: string
          description: The namespace whose source has created this one for a label;
            absent otherwise
        state:
          type: string
          description: "One of `syncing`, `synced`, `in-review`, `rolling-out`, `halted`,\
            \ `rejected`, `blocked` and `failed`"
        commit:
          $ref: "#/components/schemas/SourceCommit"
          description: "The last commit that reached all clients, from any of the\
            \ repositories; absent before the first one"
        proposed:
          $ref: "#/components/schemas/SourceCommit"
          description: "A later commit that is in review, is being rolled out or was\
            \ rejected"
        request:
          type: integer
          format: int64
          description: The number of the change request of `proposed`
        error:
          $ref: "#/components/schemas/SourceError"
          description: Why the last sync failed or is waiting; absent if it succeeded
        followed:
          type: string
          description: "The full id of the commit that the parameter `commit` names,\
            \ once a sync has found it"
        changes:
          type: array
          items:
            $ref: "#/components/schemas/UnpublishedChange"
          description: "The first 200 changes that clients do not get, because they\
            \ are under way, waiting or halted"
        warnings:
          type: array
          items:
            type: string
          description: "The files of the last applied commit that were skipped or\
            \ do not parse, and the labels that are not served or lack their newest\
            \ commit; at most 20 of each"
        driftCount:
          type: integer
          format: int32
          description: The number of items whose content differs from `commit`
        drift:
          type: array
          items:
            $ref: "#/components/schemas/DriftedItem"
          description: "The first 200 of those items, by name"
        revision:
          type: integer
          format: int64
          description: The revision that last changed the settings
      required:
      - namespace
      - url
      - ref
      - folder
      - into
      - intervalSeconds
      - username
      - hostKeys
      - caCertificate
      - hasCredential
      - hasWebhookSecret
      - pin
      - exclude
      - charset
      - repositories
      - labels
      - labelsMax
      - overtaking
      - servedLabels
      - state
      - changes
      - warnings
      - driftCount
      - drift
      - revision
    GrantInfo:
      type: object
      properties:
        verbs:
          type: array
          items:
            type: string
          description: "The permissions: `read`, `reveal`, `write`, `publish`, `approve`,\
            \ `register`, `lock` or `admin`"
        "on":
          type: string
          description: "The API path, without `/api/v1`, that the grant covers with\
            \ everything below it; a segment ending in `*` matches by prefix"
      required:
      - verbs
      - "on"
    GroupDetail:
      type: object
      properties:
        name:
          type: string
          description: The group's name
        total:
          type: integer
          format: int64
          description: The number of members on all pages
        members:
          type: array
          items:
            $ref: "#/components/schemas/GroupMember"
          description: The members on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
      required:
      - name
      - total
      - members
    GroupMember:
      type: object
      properties:
        id:
          type: string
          description: "The member's id, which is unique within the group"
        session:
          type: string
          description: The id of the member's session; the member leaves when it ends
        data:
          description: "Any JSON, returned as it was sent"
        joinedMillis:
          type: integer
          format: int64
          description: "When the member joined, in Unix milliseconds"
        joinedRevision:
          type: integer
          format: int64
          description: "The revision at which the member joined, which orders members\
            \ by age"
        revision:
          type: integer
          format: int64
          description: The revision that last modified the member
      required:
      - id
      - session
      - data
      - joinedMillis
      - joinedRevision
      - revision
    GroupPage:
      type: object
      properties:
        groups:
          type: array
          items:
            $ref: "#/components/schemas/GroupSummary"
          description: The groups on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - groups
    GroupSummary:
      type: object
      properties:
        name:
          type: string
          description: The group's name
        members:
          type: integer
          format: int32
          description: The number of members
      required:
      - name
      - members
    GrpcCheck:
      required:
      - id
      - type
      type: object
      properties:
        secondOpinion:
          type: boolean
          description: "Also has another node confirm a failure that has a response,\
            \ such as a 503; false by default. A failure without a response is always\
            \ confirmed"
        address:
          type: string
          description: "Another host to probe, which requires a port number; the instance's\
            \ address by default"
        port:
          oneOf:
          - $ref: "#/components/schemas/PortNumber"
          - type: string
          description: "A port number, or the name of one of the instance's ports;\
            \ the instance's default port if omitted"
        initial:
          $ref: "#/components/schemas/Health"
          description: The health before the first result; `critical` by default
        unhealthyThreshold:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          description: The number of consecutive worse results that degrade the health;
            3 by default
        timeoutMillis:
          type: integer
          format: int32
          maximum: 60000
          minimum: 100
          description: "The milliseconds allowed for DNS, connecting, TLS and the\
            \ response; by default 3,000, capped at the interval"
        id:
          type: string
          maxLength: 32
          minLength: 1
          description: "The check's id, which is unique within the instance"
        healthyThreshold:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          description: The number of consecutive better results that improve the health;
            1 by default
        intervalSeconds:
          type: integer
          format: int32
          maximum: 86400
          minimum: 1
          description: "The seconds between probes, less up to 10% of jitter; 10 by\
            \ default"
        type:
          type: string
          enum:
          - grpc
          description: The kind of probe
        service:
          type: string
          maxLength: 128
          description: The service name to send to `grpc.health.v1.Health/Check`;
            the whole server by default
        tls:
          $ref: "#/components/schemas/CheckTls"
          description: "The TLS options; without them, the probe uses plaintext HTTP/2"
    Health:
      type: string
      enum:
      - passing
      - warning
      - critical
    HealthChange:
      type: object
      properties:
        atMillis:
          type: integer
          format: int64
          description: "When the health changed, in Unix milliseconds"
        health:
          $ref: "#/components/schemas/Health"
          description: The instance's overall health after the change
        component:
          type: string
          description: The component that caused the change
        reason:
          type: string
          description: That component's output
      required:
      - atMillis
      - health
      - component
      - reason
    Heartbeat:
      required:
      - status
      type: object
      properties:
        status:
          type: string
          enum:
          - pass
          - warn
          - fail
          description: The health that the instance reports for itself
        output:
          type: string
          description: The reason for the status; the first 200 bytes are stored
    HistoryBody:
      type: object
      properties:
        releasesMax:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          description: "The number of releases retained per item, 1 to 1,000; 100\
            \ by default"
        days:
          type:
          - integer
          - "null"
          format: int32
          maximum: 3650
          minimum: 1
          description: "The days to retain a superseded release, 1 to 3,650; null,\
            \ the default, means no limit"
        deletedDays:
          type: integer
          format: int32
          maximum: 3650
          minimum: 1
          description: "The days to retain a deleted item's history, 1 to 3,650; 30\
            \ by default"
    HistoryPage:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        items:
          type: array
          items:
            $ref: "#/components/schemas/HistorySummary"
          description: The latest release of each item on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        revision:
          type: integer
          format: int64
          description: "The revision of the list, which is also its ETag"
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - namespace
      - items
      - revision
    HistoryRetention:
      type: object
      properties:
        releasesMax:
          type: integer
          format: int32
          description: "The number of releases retained per item, 1 to 1,000; 100\
            \ by default"
        days:
          type:
          - integer
          - "null"
          format: int32
          description: "The days to retain a superseded release, 1 to 3,650; null,\
            \ the default, means no limit"
        deletedDays:
          type: integer
          format: int32
          description: "The days to retain a deleted item's history, 1 to 3,650; 30\
            \ by default"
      required:
      - days
      - releasesMax
      - deletedDays
    HistorySummary:
      type: object
      properties:
        name:
          type: string
          description: "The item's hierarchical name, such as `checkout/application.yaml`"
        deleted:
          type: boolean
          description: Whether the item is currently deleted
        release:
          type: integer
          format: int64
          description: "The release's number in the item's history, starting at 1.\
            \ A release from before a rename has its negated revision if the new name\
            \ uses its number too"
        action:
          type: string
          description: "The kind of change: `published`, `described` (metadata only),\
            \ `rolled-back` or `deleted`"
        at:
          type: string
          description: When the release was created (RFC 3339)
        revision:
          type: integer
          format: int64
          description: The revision that created the release
        author:
          type: string
          description: The release's author; may be empty
        message:
          type: string
          description: The reason given by the author; may be empty
        restorable:
          type: integer
          format: int64
          description: "The latest release that has content, to pass as `rollback`;\
            \ absent if there is none"
        renamedTo:
          type: string
          description: "The item's next name, which has the later releases; absent\
            \ unless this release is the deletion of a rename"
      required:
      - name
      - deleted
      - release
      - action
      - at
      - revision
      - author
      - message
    Host:
      type: object
      properties:
        address:
          type: string
          description: "The host's IP address or name, in canonical form"
        reason:
          type: string
          description: "Why the host is in maintenance, which its instances show as\
            \ `maintenance`"
        since:
          type: string
          description: When the maintenance began (RFC 3339)
      required:
      - address
      - reason
      - since
    HostPage:
      type: object
      properties:
        hosts:
          type: array
          items:
            $ref: "#/components/schemas/Host"
          description: The hosts in maintenance on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
      required:
      - hosts
    HttpCheck:
      required:
      - id
      - type
      type: object
      properties:
        secondOpinion:
          type: boolean
          description: "Also has another node confirm a failure that has a response,\
            \ such as a 503; false by default. A failure without a response is always\
            \ confirmed"
        address:
          type: string
          description: "Another host to probe, which requires a port number; the instance's\
            \ address by default"
        port:
          oneOf:
          - $ref: "#/components/schemas/PortNumber"
          - type: string
          description: "A port number, or the name of one of the instance's ports;\
            \ the instance's default port if omitted"
        initial:
          $ref: "#/components/schemas/Health"
          description: The health before the first result; `critical` by default
        unhealthyThreshold:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          description: The number of consecutive worse results that degrade the health;
            3 by default
        timeoutMillis:
          type: integer
          format: int32
          maximum: 60000
          minimum: 100
          description: "The milliseconds allowed for DNS, connecting, TLS and the\
            \ response; by default 3,000, capped at the interval"
        id:
          type: string
          maxLength: 32
          minLength: 1
          description: "The check's id, which is unique within the instance"
        healthyThreshold:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          description: The number of consecutive better results that improve the health;
            1 by default
        intervalSeconds:
          type: integer
          format: int32
          maximum: 86400
          minimum: 1
          description: "The seconds between probes, less up to 10% of jitter; 10 by\
            \ default"
        type:
          type: string
          enum:
          - http
          description: The kind of probe
        scheme:
          type: string
          enum:
          - http
          - https
          description: The URL scheme; `http` by default
        path:
          type: string
          maxLength: 8192
          description: "The request path, which may include a query; `/` by default"
        method:
          type: string
          enum:
          - GET
          - HEAD
          - OPTIONS
          - POST
          - PUT
          - PATCH
          - DELETE
          description: The request method; `GET` by default
        body:
          type: string
          maxLength: 65536
          description: "The request body, up to 64 KiB"
        followRedirects:
          type: boolean
          description: "Follows redirects that keep the scheme, host and port"
        headers:
          type: object
          additionalProperties:
            type: string
          maxProperties: 64
          description: "The request headers; `host` overrides the address, `accept`\
            \ is `text/plain, text/*, */*` by default, and connection headers are\
            \ rejected"
        expectedStatus:
          type: string
          description: "The status codes and ranges that pass, such as `200-299,304`;\
            \ `200-299` by default"
        bodyContains:
          type: string
          maxLength: 256
          description: Text that the first 64 KiB of the response body must contain
        tls:
          $ref: "#/components/schemas/CheckTls"
          description: "The TLS options, which require the `https` scheme"
    Ignored:
      type: object
      properties:
        item:
          type: string
          description: The item's name
        reason:
          type: string
          description: Why the item or document does not apply
        withheld:
          type: boolean
          description: "True for a secret that the caller may not reveal, with `partial=true`;\
            \ otherwise absent"
        optIn:
          type: boolean
          description: True if it would apply with the namespace setting `appNamedLayers`;
            otherwise absent
      required:
      - item
      - reason
    Inbox:
      type: object
      properties:
        toReview:
          type: array
          items:
            $ref: "#/components/schemas/InboxEntry"
          description: "The requests that lack approvals, and that the caller may\
            \ approve and has not approved"
        toPublish:
          type: array
          items:
            $ref: "#/components/schemas/InboxEntry"
          description: "The approved, unscheduled requests of others that the caller\
            \ may publish"
        own:
          type: array
          items:
            $ref: "#/components/schemas/InboxEntry"
          description: The requests that the caller created or edited
        truncated:
          type: boolean
          description: Whether a list was cut off at 500 requests
      required:
      - toReview
      - toPublish
      - own
      - truncated
    InboxEntry:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        number:
          type: integer
          format: int64
          description: The request's number in its namespace
        state:
          type: string
          description: '`open` or `scheduled`'
        author:
          type: string
          description: The author of the request
        message:
          type: string
          description: The reason for the request
        firstItem:
          type: string
          description: The name of the first item that the request changes
        itemCount:
          type: integer
          format: int32
          description: The number of items that the request changes
        approvals:
          type: integer
          format: int32
          description: The number of approvals of the current version
        approvalsRequired:
          type: integer
          format: int32
          description: The number of approvals that the namespace requires
        modified:
          type: string
          description: When the request last changed
      required:
      - namespace
      - number
      - state
      - author
      - message
      - firstItem
      - itemCount
      - approvals
      - approvalsRequired
      - modified
    InstanceBody:
      type: object
      properties:
        address:
          type: string
          maxLength: 253
          minLength: 1
          description: The IP address or host name at which consumers reach the instance
        port:
          type: integer
          format: int32
          maximum: 65535
          minimum: 1
          description: "The default port; if omitted, the first of `ports`"
        ports:
          type: array
          items:
            $ref: "#/components/schemas/PortBody"
          maxItems: 16
          description: "The instance's named ports, up to 16"
        weight:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
          description: "The relative share of traffic, 0 (none) to 10,000; 1 by default"
        zone:
          type: string
          maxLength: 63
          description: "The instance's rack, data center or availability zone, if\
            \ any"
        region:
          type: string
          maxLength: 63
          description: "The group of nearby zones that the instance is in, if any"
        version:
          type: string
          maxLength: 128
          description: "The version of the instance's software, if any"
        tags:
          type: array
          items:
            $ref: "#/components/schemas/InstanceTag"
          maxItems: 64
          description: "The instance's tags, an unordered set"
        metadata:
          type: object
          additionalProperties:
            type: string
          maxProperties: 8192
          description: "Free-form text entries, which selectors can match"
        checks:
          type: array
          items:
            $ref: "#/components/schemas/Check"
          maxItems: 8
          description: "The health checks that the cluster runs against the instance,\
            \ up to 8"
        ttlSeconds:
          type: integer
          format: int64
          maximum: 86400
          minimum: 2
          description: "The seconds without a heartbeat after which the instance is\
            \ critical, 2 to 86,400; 15 by default"
        graceSeconds:
          type: integer
          format: int64
          maximum: 86400
          minimum: 0
          description: "The seconds from lease expiry to removal, 0 to 86,400; the\
            \ TTL by default"
        ephemeral:
          type: boolean
          description: "If false, the instance needs no heartbeats and stays until\
            \ it is deregistered; true by default"
        session:
          type: string
          description: "The id of a session to bind the instance to, instead of a\
            \ lease of its own; needs `Muster-Session-Secret`"
      required:
      - address
    InstanceDetail:
      required:
      - id
      - revision
      - createdRevision
      - health
      - traffic
      - components
      - history
      - address
      - port
      - weight
      - tags
      - metadata
      type: object
      properties:
        reason:
          type: string
          description: The output of the least healthy component when its health last
            changed; absent if the instance is passing
        metadata:
          type: object
          additionalProperties:
            type: string
          description: "Free-form text entries, which selectors can match"
        registeredBy:
          $ref: "#/components/schemas/Registrant"
          description: "The client whose registration created or last changed the\
            \ instance; absent for a bridge's copy, or if an earlier release stored\
            \ it"
        session:
          type: string
          description: The id of the instance's lease or shared session; absent if
            the instance is not ephemeral
        remote:
          type: boolean
          description: True if the instance is registered in another region; otherwise
            absent
        ports:
          type: array
          items:
            $ref: "#/components/schemas/PortBody"
          description: "The instance's named ports, up to 16"
        keptBy:
          type: string
          enum:
          - service
          - zone
          description: Whether the protection is that of the `service` or the `zone`;
            absent unless `kept`
        zone:
          type: string
          description: "The instance's rack, data center or availability zone, if\
            \ any"
        draining:
          type: boolean
          description: True if the instance is being drained and gets no traffic;
            otherwise absent
        id:
          type: string
          description: "The instance's id, which is unique within its service"
        ttlSeconds:
          type: number
          description: The seconds within which the next heartbeat must arrive; absent
            if the instance needs none
        traffic:
          $ref: "#/components/schemas/InstanceTraffic"
          description: "Whether the instance gets traffic after the service's weight\
            \ rules, and why not"
        unreachable:
          type: boolean
          description: "True if the instance's region or Kubernetes API server cannot\
            \ be reached, so that it may be out of date; otherwise absent. Consumers\
            \ get such an instance of another region only as a last resort"
        address:
          type: string
          description: The IP address or host name at which consumers reach the instance
        createdRevision:
          type: integer
          format: int64
          description: The revision that first registered the instance
        drainingSinceMillis:
          type: integer
          format: int64
          description: "When the drain began, in Unix milliseconds; absent unless\
            \ draining"
        unchecked:
          type: string
          description: "Why no node can run one of the instance's checks, so that\
            \ its health may be out of date; otherwise absent"
        health:
          $ref: "#/components/schemas/Health"
          description: "The worst health among the instance's lease, heartbeat status\
            \ and checks"
        weight:
          type: integer
          format: int64
          description: "The registered share of traffic, before the service's weight\
            \ rules; 0 gets none"
        kept:
          type: boolean
          description: True if mass-failure protection keeps the instance in traffic
            although its lease expired; otherwise absent
        version:
          type: string
          description: "The version of the instance's software, if any"
        revision:
          type: integer
          format: int64
          description: The revision that last modified the instance
        tags:
          type: array
          items:
            type: string
          description: "The instance's tags, an unordered set"
        port:
          type: integer
          format: int64
          description: The default port; 0 if the instance has none
        region:
          type: string
          description: "The group of nearby zones that the instance is in, if any"
        maintenance:
          type: string
          description: The reason why the instance's host is in maintenance; absent
            if it is not
        graceSeconds:
          type: integer
          format: int64
          description: "The seconds from lease expiry to removal; absent if the registration\
            \ set none, in which case the TTL applies"
        flapping:
          type: boolean
          description: True if the health changes so often that recoveries are delayed;
            otherwise absent
        components:
          type: object
          additionalProperties:
            $ref: "#/components/schemas/ComponentHealth"
          description: "The health of each source (the lease, the heartbeat status\
            \ and each check); one that has always passed may be missing"
        history:
          type: array
          items:
            $ref: "#/components/schemas/HealthChange"
          description: "The last 10 changes of the overall health, oldest first"
        checks:
          type: array
          items:
            $ref: "#/components/schemas/Check"
          description: "The instance's health checks; header values, queries and bodies\
            \ are `<redacted>` without the `register` permission"
    InstanceList:
      oneOf:
      - $ref: "#/components/schemas/InstancePage"
      - $ref: "#/components/schemas/CompactInstances"
      type: object
      properties:
        service:
          type: string
          description: The service's name
        protected:
          $ref: "#/components/schemas/Protection"
          description: The service's active mass-failure protection; absent if there
            is none
        instances:
          type: array
          items:
            $ref: "#/components/schemas/ServiceInstance"
          description: The matching instances on this page; absent with `form=compact`
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        endpoints:
          type: array
          items:
            $ref: "#/components/schemas/CompactInstance"
          description: The matching instances as arrays; only with `form=compact`
      required:
      - service
    InstanceMatch:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        service:
          type: string
          description: The service's name
        id:
          type: string
          description: The instance's ID
        address:
          $ref: "#/components/schemas/Excerpt"
          description: The match in the instance's address and port
      required:
      - namespace
      - service
      - id
      - address
    InstancePage:
      type: object
      properties:
        service:
          type: string
          description: The service's name
        protected:
          $ref: "#/components/schemas/Protection"
          description: The service's active mass-failure protection; absent if there
            is none
        instances:
          type: array
          items:
            $ref: "#/components/schemas/ServiceInstance"
          description: "The matching instances on this page, sorted by id, or nearest\
            \ first with `zone` or `region`"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
      required:
      - service
      - instances
    InstanceRegistered:
      type: object
      properties:
        id:
          type: string
          description: "The instance's id, which is unique within its service"
        revision:
          type: integer
          format: int64
          description: The revision that last modified the instance
        session:
          type: string
          description: The id of the instance's lease or shared session; absent if
            the instance is not ephemeral
        ttlSeconds:
          type: number
          description: The seconds within which the next heartbeat must arrive; absent
            if the instance needs none
      required:
      - id
      - revision
    InstanceRemoved:
      type: object
      properties:
        id:
          type: string
          description: "The instance's id, which is unique within its service"
        revision:
          type: integer
          format: int64
          description: The revision that removed the instance
        warnings:
          type: array
          items:
            type: string
          description: Says so if no instance of the service is serving now; otherwise
            absent
      required:
      - id
      - revision
    InstanceTag:
      maxLength: 128
      pattern: "^[^,]*$"
      type: string
    InstanceTraffic:
      type: object
      properties:
        result:
          $ref: "#/components/schemas/TrafficResult"
          description: '`serving`; `warning` if a check or the heartbeat warns; `kept`
            if mass-failure protection holds the silent instance; `out` if it gets
            no traffic'
        reason:
          $ref: "#/components/schemas/TrafficReason"
          description: The most important reason why the instance is `out`; otherwise
            absent. `offline` and `unhealthy` are set through Nacos's API
      required:
      - result
    Item:
      type: object
      properties:
        name:
          type: string
          description: "The item's hierarchical name, such as `checkout/application.yaml`"
        contentType:
          type: string
          description: The content's media type
        size:
          type: integer
          format: int32
          description: The content's size in bytes
        revision:
          type: integer
          format: int64
          description: The revision that last modified the item
        created:
          type: string
          description: When the item was created (RFC 3339)
        modified:
          type: string
          description: When the item was last modified (RFC 3339)
        owner:
          type: string
          description: The item's owner; empty if it has none
        description:
          type: string
          description: The item's description; empty if it has none
        labels:
          type: object
          additionalProperties:
            type: string
          description: "The item's labels, by name"
        secret:
          type: boolean
          description: True if the item is a secret; otherwise absent
        content:
          type: string
          description: "The content, if it is valid UTF-8; only with `content=true`,\
            \ and never for a secret"
        contentBase64:
          type: string
          description: "The content in base64, instead of `content`, if it is not\
            \ valid UTF-8"
        rollout:
          type: boolean
          description: True for a rollout's canary content in a stream; otherwise
            absent
      required:
      - name
      - contentType
      - size
      - revision
      - created
      - modified
      - owner
      - description
      - labels
    ItemAdded:
      type: object
      properties:
        id:
          type: integer
          format: int64
          description: "The queue item's id, which is the revision that added it"
      required:
      - id
    ItemChange:
      type: object
      properties:
        item:
          type: string
          description: The name of the item to change
        contentType:
          type: string
          description: The content's media type; inferred from the name if omitted
        content:
          type: string
          description: The new content; omit it when deleting
        delete:
          type: boolean
          description: "Previews the item's deletion, instead of new `content`"
      required:
      - item
    ItemHolder:
      type: object
      properties:
        session:
          type: string
          description: The id of the consumer's session
        token:
          type: integer
          format: int64
          description: "The token of this delivery, which acknowledges or requeues\
            \ the item and increases with each delivery"
        sinceMillis:
          type: integer
          format: int64
          description: "When the consumer took the item, in Unix milliseconds"
      required:
      - session
      - token
      - sinceMillis
    ItemMatch:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        item:
          type: string
          description: The item's name
        name:
          $ref: "#/components/schemas/Excerpt"
          description: The match in the item's name; absent if there is none
        lines:
          type: array
          items:
            $ref: "#/components/schemas/LineMatch"
          description: The first 10 matching lines. Always empty for a secret
        moreLines:
          type: integer
          format: int32
          description: The number of further matching lines
      required:
      - namespace
      - item
      - lines
      - moreLines
    ItemPage:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        items:
          type: array
          items:
            $ref: "#/components/schemas/Item"
          description: The items on this page; a filtered page before the last may
            be empty
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        revision:
          type: integer
          format: int64
          description: "The revision of the list, which is also its ETag"
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - namespace
      - items
      - revision
    ItemProperty:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        name:
          type: string
          description: "The item's hierarchical name, such as `checkout/application.yaml`"
        key:
          type: string
          description: "The property's dotted key, such as `db.url` or `hosts[0]`"
        value:
          type: string
          description: The value as text; empty for null and for empty collections
        kind:
          type: string
          description: "The value's type, such as `string`, `integer`, `decimal`,\
            \ `boolean` or `null`"
        line:
          type: integer
          format: int32
          description: "The line that defines the property, starting at 1; 0 if unknown"
        revision:
          type: integer
          format: int64
          description: The revision that last modified the item
      required:
      - namespace
      - name
      - key
      - value
      - kind
      - line
      - revision
    ItemReport:
      type: object
      properties:
        name:
          type: string
          description: The item's name
        revision:
          type: integer
          format: int64
          description: The item's revision that the client reported on
        failed:
          type: string
          description: The reason the content could not be applied; omit it to report
            success
        failedStart:
          type: boolean
          description: "The failure is that the application could not start, for which\
            \ the content may or may not be the cause. Requires `failed`"
        restart:
          type: boolean
          description: "The content is valid, but takes effect at the client's next\
            \ restart"
        overridden:
          type: boolean
          description: "The content is valid, but the client has a higher source for\
            \ a key that it changes. `failed` and `restart` take precedence"
        restartKeys:
          type: array
          items:
            type: string
          description: The keys whose new values the client uses only after a restart.
            A list that was cut ends with `…`. Keys of secret items are left out
        overriddenKeys:
          type: array
          items:
            type: string
          description: "The keys for which the client has a higher source, such as\
            \ its environment. They are limited like `restartKeys`"
        buildOnly:
          type: boolean
          description: "All keys that need a restart also need a new build, so a restart\
            \ alone applies nothing. Like `buildKeys`, it requires `restart`"
        buildKeys:
          type: array
          items:
            type: string
          description: "Those of `restartKeys` that only a new build of the application\
            \ applies. They are limited like `restartKeys`, and `…` also stands for\
            \ keys of secret items"
        unreadKeys:
          type: array
          items:
            $ref: "#/components/schemas/UnreadKey"
          description: "The changed keys that nothing in the process has read so far.\
            \ They do not affect its status, and are limited like `restartKeys`"
      required:
      - name
      - revision
    ItemReturned:
      type: object
      properties:
        session:
          type: string
          description: The id of the consumer's session
        token:
          type: integer
          format: int64
          description: "The token of this delivery, which acknowledges or requeues\
            \ the item and increases with each delivery"
        requeued:
          type: boolean
          description: "Whether the item went back to the queue, instead of being\
            \ acknowledged and removed"
        revision:
          type: integer
          format: int64
          description: The revision that removed or requeued the item
      required:
      - session
      - token
      - requeued
      - revision
    ItemTaken:
      type: object
      properties:
        item:
          $ref: "#/components/schemas/QueueItem"
          description: The item that the session now holds
        token:
          type: integer
          format: int64
          description: "The token of this delivery, which acknowledges or requeues\
            \ the item and increases with each delivery"
      required:
      - item
      - token
    ItemWritten:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        name:
          type: string
          description: "The item's hierarchical name, such as `checkout/application.yaml`"
        revision:
          type: integer
          format: int64
          description: The revision of the item or rollout after the write
        release:
          type: integer
          format: int64
          description: The number of the release that the write created; absent if
            it created none
        result:
          type: string
          description: "What the write did: `created`, `replaced` or `unchanged`"
        inPlace:
          type: boolean
          description: Whether a patch preserved comments and formatting; absent for
            other writes
        warnings:
          type: array
          items:
            type: string
          description: "Problems that did not prevent the write, such as an effective\
            \ configuration that now fails; absent if there are none"
      required:
      - namespace
      - name
      - revision
      - result
    Key:
      type: object
      properties:
        key:
          type: string
          description: "The property's dotted key, such as `db.url` or `hosts[0]`"
        items:
          type: array
          items:
            type: string
          description: The names of the items that define the key
      required:
      - key
      - items
    KeyChange:
      type: object
      properties:
        item:
          type: string
          description: The item's name
        action:
          type: string
          description: "`create`, `replace` or `delete`"
      required:
      - item
      - action
    KeyProblem:
      type: object
      properties:
        item:
          type: string
          description: The item's name
        reason:
          type: string
          description: Why it does not have the other server's value
      required:
      - item
      - reason
    Keys:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        key:
          type: string
          description: The key that was searched for; absent when keys are listed
        definitions:
          type: array
          items:
            $ref: "#/components/schemas/Place"
          description: Each item and line that sets the key; only with `key=`
        references:
          type: array
          items:
            $ref: "#/components/schemas/User"
          description: The properties that name the key in a reference; only with
            `key=`
        affected:
          type: array
          items:
            $ref: "#/components/schemas/AffectedApplication"
          description: The applications and profiles that define or reference the
            key; only with `key=`
        keys:
          type: array
          items:
            $ref: "#/components/schemas/Key"
          description: The keys on this page; absent with `key=`
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        truncated:
          type: boolean
          description: "Whether the search stopped at a limit, so that results may\
            \ be missing"
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - namespace
      - truncated
    LabelSnapshot:
      type: object
      properties:
        version:
          type: string
          description: A text that changes with the label's commit and files
        commit:
          type: string
          description: The id of the commit that all clients get
        refNames:
          type: array
          items:
            type: string
          description: The names by which clients can ask for it
        items:
          type: array
          items:
            $ref: "#/components/schemas/SnapshotItem"
          description: The label's files
      required:
      - version
      - refNames
      - items
    Leader:
      type: object
      properties:
        session:
          type: string
          description: The id of the session that made the claim
        owner:
          type: string
          description: The session's `owner`; may be empty
        proclamation:
          $ref: "#/components/schemas/Proclamation"
          description: What the leader publishes to observers
        term:
          type: integer
          format: int64
          description: "The leader's fencing token, which increases with each new\
            \ leader"
        sinceMillis:
          type: integer
          format: int64
          description: "When the claim was granted, in Unix milliseconds"
        note:
          type: string
          description: The note sent with the claim; absent if there is none
      required:
      - session
      - owner
      - proclamation
      - term
      - sinceMillis
    LeaseRenewed:
      type: object
      properties:
        id:
          type: string
          description: "The instance's id, which is unique within its service"
        session:
          type: string
          description: The id of the instance's lease
        ttlSeconds:
          type: number
          description: The seconds within which the next heartbeat must arrive
        heldBackSeconds:
          type: integer
          format: int64
          description: The seconds for which flap damping still ignores a reported
            recovery; absent if it does not
        displaced:
          type: boolean
          description: "True if another process has taken over the id, so that the\
            \ heartbeat has renewed nothing; otherwise absent. Keep sending heartbeats,\
            \ and register again after a 404"
      required:
      - id
      - session
      - ttlSeconds
    LineMatch:
      type: object
      properties:
        line:
          type: integer
          format: int32
          description: "The line number, starting at 1"
        text:
          $ref: "#/components/schemas/Excerpt"
          description: "The line, or `key=value` if the value matches only as an application\
            \ reads it. Its `match` is empty if only the `key` matches"
        key:
          $ref: "#/components/schemas/Excerpt"
          description: "The match in the line's nested key, such as `db.url`; absent\
            \ if the line itself matches"
      required:
      - line
      - text
    ListedProblem:
      type: object
      properties:
        kind:
          type: string
          description: "What is wrong, such as `application-denied`. See docs/reference/problems.md"
        check:
          type: string
          description: The check that has found it
        severity:
          type: string
          description: "`critical`, `warning`, `advice` about the setup, or a `notice`\
            \ that raises no alert. The outage of a service that has callers is critical"
        harm:
          type: string
          description: "`now` if the problem is critical or hurts users already, `soon`\
            \ for any other warning and for an impaired service, and otherwise `none`.\
            \ It orders the list, before the severity"
        scope:
          type: string
          description: "What the subject is: `cluster`, `member`, `token`, `zone`,\
            \ `host`, `namespace`, `application`, `item`, `request`, `service`, `source`,\
            \ `bridge` or `webhook`"
        namespace:
          type: string
          description: The subject's namespace; absent if it has none
        subject:
          type: string
          description: The name of what has the problem; empty for the whole cluster
        request:
          type: integer
          format: int64
          description: "The number of the change request, if the problem concerns\
            \ one that the caller may read"
        applications:
          type: array
          items:
            type: string
          description: The affected applications that the caller may see
        summary:
          type: string
          description: The problem as plain text
        remedy:
          type: string
          description: What an operator can do
        causes:
          type: array
          items:
            $ref: "#/components/schemas/ProblemCause"
          description: "The first entries of the timeline that could explain the problem\
            \ and that the caller may read, the likeliest first. Absent if there are\
            \ none, and after the first 20 problems that have a timeline"
      required:
      - kind
      - check
      - severity
      - harm
      - scope
      - subject
      - applications
      - summary
      - remedy
    Listener:
      type: object
      properties:
        client:
          type: string
          description: The name in the client's `Muster-Client` header; absent if
            it sends none
        application:
          type: string
          description: The application that the client runs; absent if it is unknown
            or hidden from the caller
        instance:
          type: string
          description: "The ID of the instance that the client has registered, which\
            \ is the name of its process; absent if it has none, several or a hidden\
            \ one"
        kind:
          type: string
          description: "How the client watches: `poll` or `stream`. A drain also lists\
            \ clients that only `read`, with their protocol as the `query`"
        address:
          type: string
          description: The client's network address
        userAgent:
          type: string
          description: The client's `User-Agent` header
        query:
          type: string
          description: "Distinguishes the client's subscriptions to the same resource,\
            \ for example by their filters"
        node:
          type: string
          description: The node that the client last contacted
        confirmed:
          type: integer
          format: int64
          description: The revision that the client has confirmed it has; absent if
            it has confirmed none
        told:
          type: integer
          format: int64
          description: The newest revision sent to the client; absent if none was
            sent
        connected:
          type: boolean
          description: Whether the client has a waiting request or an open stream
            now
        heardSecondsAgo:
          type: integer
          format: int64
          description: The seconds since a request of the client last arrived or ended
        behind:
          type: boolean
          description: Whether the client has an older revision; a polling client
            is behind until its next poll confirms the new one
        status:
          type: string
          description: "The item's status in the client's process, such as `current`\
            \ or `needs-restart`; absent if no process is recorded"
        prefix:
          type: string
          description: The prefix through which the client watches the item; absent
            if it watches the item by name
      required:
      - kind
      - address
      - userAgent
      - query
      - node
      - connected
      - heardSecondsAgo
      - behind
    ListenerList:
      type: object
      properties:
        item:
          type: string
          description: The item's name
        revision:
          type: integer
          format: int64
          description: The item's current revision; 0 if it does not exist
        subscribers:
          type: array
          items:
            $ref: "#/components/schemas/Listener"
          description: "The clients that watch the item, furthest behind first, up\
            \ to `limit`"
        total:
          type: integer
          format: int32
          description: "The number of subscribers, including those beyond `limit`"
        behind:
          type: integer
          format: int32
          description: The number of listeners that have an older revision
        statuses:
          type: object
          additionalProperties:
            type: integer
            format: int64
          description: "The number of running processes that read the item, by its\
            \ status in them; absent if there are none, and for a prefix"
        notKept:
          type: integer
          format: int32
          description: The number of requests that are not tracked because a node's
            subscriber registry was full
        silentNodes:
          type: array
          uniqueItems: true
          items:
            type: string
          description: "The nodes that did not respond, whose data is missing from\
            \ the result"
      required:
      - item
      - revision
      - subscribers
      - total
      - behind
      - notKept
      - silentNodes
    Lock:
      type: object
      properties:
        name:
          type: string
          description: The lock's name
        held:
          type: boolean
          description: Whether at least one session holds it
        holders:
          type: array
          items:
            $ref: "#/components/schemas/LockHolder"
          description: The first 100 holders
        waiters:
          type: array
          items:
            $ref: "#/components/schemas/LockWaiter"
          description: "The first 100 waiters, in queue order"
        revision:
          type: integer
          format: int64
          description: The revision of the latest change to its claims or settings;
            0 if it has neither
        lockDelaySeconds:
          type: number
          description: The seconds for which a claim still blocks others after its
            session ends without releasing it
        holdersTotal:
          type: integer
          format: int64
          description: "The number of holders, including those not listed"
        waitersTotal:
          type: integer
          format: int64
          description: "The number of waiters, including those not listed"
        keptBack:
          type: array
          items:
            $ref: "#/components/schemas/LockDelay"
          description: The claims of ended sessions that still block others until
            their lock delay has passed
      required:
      - name
      - held
      - holders
      - waiters
      - revision
      - lockDelaySeconds
      - holdersTotal
      - waitersTotal
      - keptBack
    LockClaim:
      type: object
      properties:
        mode:
          type: string
          enum:
          - read
          - write
          description: Requests a shared (`read`) or exclusive (`write`) lock; `write`
            by default
        modes:
          type: object
          additionalProperties:
            type: string
          description: "The mode by lock name, which overrides `mode` when several\
            \ locks are acquired together"
        note:
          type: string
          maxLength: 256
          description: "A description of the claim for observers, up to 256 bytes"
    LockClaimStatus:
      type: object
      properties:
        session:
          type: string
          description: The id of the session that made the claim
        held:
          type: boolean
          description: Whether the claim is granted; false while it waits
        token:
          type: integer
          format: int64
          description: "The fencing token, for `Muster-Fence` and for the release;\
            \ absent while the claim waits"
        tokens:
          type: object
          additionalProperties:
            type: integer
            format: int64
          description: "The fencing token of each lock, by name; absent while the\
            \ claim waits"
        position:
          type: integer
          format: int64
          description: "The position in the queue, starting at 1; absent once the\
            \ claim is granted"
        revision:
          type: integer
          format: int64
          description: The revision that this status reflects
      required:
      - session
      - held
      - revision
    LockDelay:
      type: object
      properties:
        session:
          type: string
          description: The id of the session that ended without releasing its claim
        token:
          type: integer
          format: int64
          description: The fencing token that the session held
        lockDelaySeconds:
          type: number
          description: "The full length of the delay in seconds, not the time remaining"
      required:
      - session
      - token
      - lockDelaySeconds
    LockHolder:
      type: object
      properties:
        session:
          type: string
          description: The id of the session that made the claim
        owner:
          type: string
          description: The session's `owner`; may be empty
        mode:
          type: string
          enum:
          - read
          - write
          description: Whether the claim is shared (`read`) or exclusive (`write`)
        token:
          type: integer
          format: int64
          description: "The fencing token, which increases with each acquisition"
        sinceMillis:
          type: integer
          format: int64
          description: "When the claim was granted, in Unix milliseconds"
        note:
          type: string
          description: The note sent with the claim; absent if there is none
      required:
      - session
      - owner
      - mode
      - token
      - sinceMillis
    LockPage:
      type: object
      properties:
        locks:
          type: array
          items:
            $ref: "#/components/schemas/SyncSummary"
          description: The locks on this page that are in use or configured
        total:
          type: integer
          format: int64
          description: The number of entries on all pages
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - locks
      - total
    LockSettings:
      type: object
      properties:
        lockDelaySeconds:
          type: integer
          format: int32
          maximum: 600
          minimum: 0
          description: "The seconds for which a claim still blocks others after its\
            \ session ends without releasing it, up to 600; 0 if omitted"
    LockWaiter:
      type: object
      properties:
        session:
          type: string
          description: The id of the session that made the claim
        owner:
          type: string
          description: The session's `owner`; may be empty
        mode:
          type: string
          enum:
          - read
          - write
          description: Whether the claim is shared (`read`) or exclusive (`write`)
        sinceMillis:
          type: integer
          format: int64
          description: "When the session joined the queue, in Unix milliseconds"
        note:
          type: string
          description: The note sent with the claim; absent if there is none
        position:
          type: integer
          format: int64
          description: "The position in the queue, starting at 1"
        together:
          type: array
          items:
            type: string
          description: The names of all locks that the claim acquires atomically;
            absent unless it is for several locks
        waitsFor:
          type: array
          items:
            type: string
          description: "The ids of the sessions that block the claim; behind the first\
            \ position, that of the preceding waiter"
      required:
      - session
      - owner
      - mode
      - sinceMillis
      - position
      - waitsFor
    Maintenance:
      type: object
      properties:
        reason:
          type: string
          maxLength: 128
          minLength: 1
          description: "Why the host is in maintenance, which its instances show as\
            \ `maintenance`"
        expectedWarnings:
          type: array
          items:
            type: string
          description: The warnings of a preview. The request fails with 412 if the
            maintenance now has another one
      required:
      - reason
    MaintenanceChanged:
      type: object
      properties:
        address:
          type: string
          description: "The host's IP address or name, in canonical form"
        instances:
          type: integer
          format: int32
          description: The number of affected instances
        revision:
          type: integer
          format: int64
          description: A revision at which all affected instances are updated
        warnings:
          type: array
          items:
            type: string
          description: The services that lose every serving instance to the maintenance.
            Up to 20 that the caller may read are named; absent if there are none
      required:
      - address
      - instances
      - revision
    MaintenancePreview:
      type: object
      properties:
        address:
          type: string
          description: "The host's IP address or name, in canonical form"
        instances:
          type: integer
          format: int32
          description: The number of affected instances
        warnings:
          type: array
          items:
            type: string
          description: The services that lose every serving instance to the maintenance.
            Up to 20 that the caller may read are named; absent if there are none
      required:
      - address
      - instances
    MemberBody:
      type: object
      properties:
        session:
          type: string
          description: The id of the member's session; the member leaves when it ends
        data:
          description: "Any JSON, at most 32768 bytes"
      required:
      - session
    MemberJoined:
      type: object
      properties:
        id:
          type: string
          description: "The member's id, which is unique within the group"
        session:
          type: string
          description: The id of the member's session; the member leaves when it ends
        revision:
          type: integer
          format: int64
          description: The revision that last modified the member
      required:
      - id
      - session
      - revision
    MemberLeft:
      type: object
      properties:
        id:
          type: string
          description: "The member's id, which is unique within the group"
        revision:
          type: integer
          format: int64
          description: The revision that removed the member
      required:
      - id
      - revision
    Metadata:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        name:
          type: string
          description: "The item's hierarchical name, such as `checkout/application.yaml`"
        owner:
          type: string
          description: The item's owner; empty if it has none
        description:
          type: string
          description: The item's description; empty if it has none
        labels:
          type: object
          additionalProperties:
            type: string
          description: "The item's labels, by name"
        secret:
          type: boolean
          description: True if the item is a secret; otherwise absent
        revision:
          type: integer
          format: int64
          description: The revision that last modified the item
      required:
      - namespace
      - name
      - owner
      - description
      - labels
      - revision
    MetadataBody:
      type: object
      properties:
        owner:
          type: string
          maxLength: 256
          description: "The item's owner; kept if omitted, and cleared if empty"
        description:
          type: string
          maxLength: 1024
          description: "The item's description; kept if omitted, and cleared if empty"
        labels:
          type: object
          additionalProperties:
            type: string
          maxProperties: 32
          description: "All labels of the item, by name; kept if omitted, and cleared\
            \ if empty"
    MetadataDiff:
      type: object
      properties:
        field:
          type: string
          description: "`contentType`, `description`, `owner`, `secret`, or `labels.`\
            \ and a label's name"
        before:
          type: string
          description: The current value; absent if it is not set
        after:
          type: string
          description: The new value; absent if it is removed
      required:
      - field
    MigratingService:
      type: object
      properties:
        name:
          type: string
          description: The service's name
        onMuster:
          type: integer
          format: int32
          description: The number of instances that are registered with Muster
        onlyRemote:
          type: integer
          format: int32
          description: "The number of instances that are registered only with another\
            \ registry, and copied by a bridge"
        bridges:
          type: object
          additionalProperties:
            type: integer
            format: int32
          description: The number of copies by the name of their bridge
        providers:
          type: array
          items:
            $ref: "#/components/schemas/ProviderGroup"
          description: The instances on Muster by protocol and library; the 50 largest
            groups
        consumers:
          type: array
          items:
            $ref: "#/components/schemas/ConsumerGroup"
          description: "The clients that read this service from Muster, apart from\
            \ `registryConsumers`; the 50 largest groups"
        consumersTotal:
          type: integer
          format: int32
          description: The number of those clients
      required:
      - name
      - onMuster
      - onlyRemote
      - bridges
      - providers
      - consumers
      - consumersTotal
    Migration:
      type: object
      properties:
        totals:
          $ref: "#/components/schemas/MigrationTotals"
          description: "The counts for the whole namespace, regardless of `search`\
            \ and paging"
        services:
          type: array
          items:
            $ref: "#/components/schemas/MigratingService"
          description: "The services with instances on this page, by name"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        registryConsumers:
          type: array
          items:
            $ref: "#/components/schemas/ConsumerGroup"
          description: "The clients that read all services at once, as Eureka's do;\
            \ the 50 largest groups"
        registryConsumersTotal:
          type: integer
          format: int32
          description: The number of those clients
        notKept:
          type: integer
          format: int32
          description: The number of requests and consumers that are not included
            because a limit was reached
        silentNodes:
          type: array
          uniqueItems: true
          items:
            type: string
          description: "The nodes that did not respond, whose data is missing from\
            \ the result"
      required:
      - totals
      - services
      - registryConsumers
      - registryConsumersTotal
      - notKept
      - silentNodes
    MigrationTotals:
      type: object
      properties:
        services:
          type: integer
          format: int32
          description: The number of services with instances
        servicesMoved:
          type: integer
          format: int32
          description: The number of services whose instances are all registered with
            Muster
        onMuster:
          type: integer
          format: int32
          description: The number of instances that are registered with Muster
        onlyRemote:
          type: integer
          format: int32
          description: "The number of instances that are registered only with another\
            \ registry, and copied by a bridge"
        consumers:
          type: integer
          format: int32
          description: The number of clients that read services from Muster
      required:
      - services
      - servicesMoved
      - onMuster
      - onlyRemote
      - consumers
    Namespace:
      type: object
      properties:
        name:
          type: string
          description: The namespace's name
        description:
          type: string
          description: A free-text description of the namespace
        revision:
          type: integer
          format: int64
          description: The revision that last modified the namespace's settings
        created:
          type: string
          description: When the namespace was created (RFC 3339)
        modified:
          type: string
          description: When the settings last changed (RFC 3339)
        history:
          $ref: "#/components/schemas/HistoryRetention"
          description: "How many releases of each item are retained, and for how long"
        instancesMax:
          type: integer
          format: int64
          description: The quota of service instances
        itemsMax:
          type: integer
          format: int64
          description: The quota of configuration items
        bytesMax:
          type: integer
          format: int64
          description: "The quota in bytes for items, releases and schemas; instances\
            \ do not count"
        approvals:
          type: integer
          format: int32
          description: "The number of approvals that a change request needs; above\
            \ 0, items change only through change requests"
        freezes:
          type: array
          items:
            $ref: "#/components/schemas/Freeze"
          description: The periods during which items cannot change
        appNamedLayers:
          type: boolean
          description: "Whether effective configurations include files named after\
            \ the application, and those of profiles that the client did not request\
            \ itself"
        rollout:
          $ref: "#/components/schemas/PlannedRollout"
          description: The default rollout; absent if there is none
        requireCanary:
          type: boolean
          description: "Whether a write that would skip the default rollout fails\
            \ with `canary-needed`, unless it has `steps=none`"
        items:
          type: integer
          format: int32
          description: The number of configuration items; only with `counts=true`
        services:
          type: integer
          format: int32
          description: The number of services; only with `counts=true`
        bytes:
          type: integer
          format: int64
          description: The bytes that count towards `bytesMax`; only with `counts=true`
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - name
      - description
      - revision
      - created
      - modified
      - history
      - instancesMax
      - itemsMax
      - bytesMax
      - approvals
      - freezes
      - appNamedLayers
      - requireCanary
    NamespaceBody:
      type: object
      properties:
        description:
          type: string
          maxLength: 1024
          description: A free-text description of the namespace
        history:
          $ref: "#/components/schemas/HistoryBody"
          description: "How many releases of each item are retained, and for how long"
        instancesMax:
          type: integer
          format: int64
          maximum: 2000000
          minimum: 0
          description: The quota of service instances
        itemsMax:
          type: integer
          format: int64
          maximum: 10000000
          minimum: 0
          description: The quota of configuration items
        bytesMax:
          type: integer
          format: int64
          maximum: 1099511627776
          minimum: 0
          description: "The quota in bytes for items, releases and schemas; instances\
            \ do not count"
        approvals:
          type: integer
          format: int32
          maximum: 10
          minimum: 0
          description: "The number of approvals that a change request needs; above\
            \ 0, items change only through change requests"
        freezes:
          type: array
          items:
            $ref: "#/components/schemas/Freeze"
          maxItems: 16
          description: The periods during which items cannot change; replaces the
            whole list
        appNamedLayers:
          type: boolean
          description: "Whether effective configurations include files named after\
            \ the application, and those of profiles that the client did not request\
            \ itself"
        rollout:
          $ref: "#/components/schemas/PlannedRollout"
          description: "The default rollout of commits, requests and imports, and\
            \ the bake time of all changes. The steps `none` without a `bake` remove\
            \ it"
        requireCanary:
          type: boolean
          description: "Whether a write that would skip the default rollout fails\
            \ with `canary-needed`, unless it has `steps=none`"
    NamespacePage:
      type: object
      properties:
        namespaces:
          type: array
          items:
            $ref: "#/components/schemas/Namespace"
          description: The namespaces on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        revision:
          type: integer
          format: int64
          description: "The revision of the list, which is also its ETag"
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - namespaces
      - revision
    NamespaceSetup:
      type: object
      properties:
        cluster:
          type: string
          description: The cluster's identity
        settings:
          type: object
          additionalProperties:
            type: string
          description: "The namespace's settings, as they are stored"
        source:
          $ref: "#/components/schemas/SourceCopy"
          description: Its Git source; absent if it has none
        labels:
          type: array
          items:
            $ref: "#/components/schemas/SetupLabel"
          description: Its Spring labels
        webhooks:
          type: array
          items:
            $ref: "#/components/schemas/SetupWebhook"
          description: Its webhooks
        credentials:
          type: object
          additionalProperties:
            type: string
          description: "The plain text of what the source and the webhooks store encrypted,\
            \ by owner"
        access:
          $ref: "#/components/schemas/SetupAccess"
          description: The roles and tokens that reach the namespace; absent without
            consent
        namespaces:
          type: array
          items:
            type: string
          description: "The cluster's namespaces that have items, as far as the caller\
            \ may know them"
        gaps:
          type: array
          items:
            $ref: "#/components/schemas/FailoverGap"
          description: What is left out
        succession:
          $ref: "#/components/schemas/Succession"
          description: The cut-overs that concern the namespace
      required:
      - cluster
      - settings
      - labels
      - webhooks
      - credentials
      - namespaces
      - gaps
      - succession
    NamespaceWritten:
      type: object
      properties:
        name:
          type: string
          description: The namespace's name
        revision:
          type: integer
          format: int64
          description: The revision that last modified the namespace's settings
        result:
          type: string
          description: "What the write did: `created`, `replaced` or `unchanged`"
      required:
      - name
      - revision
      - result
    NamespacedRequest:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        request:
          $ref: "#/components/schemas/RequestSummary"
          description: "The change request, without its contents"
      required:
      - namespace
      - request
    NamespacedRollout:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        rollout:
          $ref: "#/components/schemas/RolloutSummary"
          description: "The rollout, without its content"
      required:
      - namespace
      - rollout
    NamespacedService:
      required:
      - namespace
      - name
      - status
      - instances
      - serving
      - passing
      - revision
      type: object
      properties:
        owner:
          type: string
          description: "The team or person responsible for the service, if set"
        instances:
          type: integer
          format: int64
          description: The number of registered instances
        drained:
          type: integer
          format: int64
          description: The number of instances that are drained or in maintenance
        description:
          type: string
          description: "A free-text description of the service, if set"
        protected:
          $ref: "#/components/schemas/Protection"
          description: The service's active mass-failure protection; absent if there
            is none
        lostMillis:
          type: integer
          format: int64
          description: "When its last instance was lost, in Unix milliseconds; absent\
            \ unless it is down and has no instance left"
        kept:
          type: integer
          format: int64
          description: The number of instances that pass only because of mass-failure
            protection
        remote:
          type: integer
          format: int64
          description: "The number of instances in other regions, which no other count\
            \ includes"
        degraded:
          type: boolean
          description: True if fewer than half of its expected instances have been
            serving for 20 seconds; otherwise absent
        serving:
          type: integer
          format: int64
          description: The number of healthy instances that get traffic. The service
            is down while this is 0
        revision:
          type: integer
          format: int64
          description: The revision of the latest change to the service or its instances;
            0 if it has neither instances nor settings
        unhealthy:
          type: integer
          format: int64
          description: "The number of instances that warn, fail or are kept, and that\
            \ nobody has taken out"
        name:
          type: string
          description: The service's name
        missing:
          type: integer
          format: int64
          description: "The number of crashed instances of the last hour that have\
            \ been removed, and for which no other has registered; absent if there\
            \ are none"
        passing:
          type: integer
          format: int64
          description: "The number of instances that `health=passing` lists, which\
            \ includes kept ones and those of weight 0"
        maintenance:
          type: integer
          format: int64
          description: "The number of instances in maintenance, which `drained` includes"
        status:
          $ref: "#/components/schemas/ServiceStatus"
          description: '`up`; `impaired` if at least a third of its expected instances
            do not serve; `degraded`; `down` if none serves; or `empty` if it has
            no instance and no outage'
        namespace:
          type: string
          description: The namespace's name
    NewToken:
      type: object
      properties:
        name:
          type: string
          description: "The token's name, to which its writes are attributed"
        token:
          type: string
          description: "The bearer token, which only this response contains"
        revision:
          type: integer
          format: int64
          description: The revision that created the token
      required:
      - name
      - token
      - revision
    NodeChildren:
      type: object
      properties:
        path:
          type: string
          description: The node's absolute path
        children:
          type: array
          items:
            $ref: "#/components/schemas/NodeSummary"
          description: "The direct children on this page, sorted by name"
        total:
          type: integer
          format: int64
          description: The number of direct children on all pages
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - path
      - children
      - total
    NodeDeleted:
      type: object
      properties:
        path:
          type: string
          description: The node's absolute path
        revision:
          type: integer
          format: int64
          description: The revision of the deletion
      required:
      - path
      - revision
    NodeDigest:
      type: object
      properties:
        applied:
          type: integer
          format: int64
          description: The Raft log position at which the digest was computed
        sha256:
          type: string
          description: "The SHA-256 hash of the node's state, which is equal on nodes\
            \ at the same `applied` position"
      required:
      - applied
      - sha256
    NodeMasterKey:
      type: object
      properties:
        id:
          type: string
          description: The key's id
        fingerprint:
          type: string
          description: "The same on all nodes that have this key, whatever its id;\
            \ absent if the node lacks the key"
        wraps:
          type: boolean
          description: "Whether it is the node's first key, which wraps new data keys"
        dataKeys:
          type: integer
          format: int32
          description: The number of data keys that need it
        usable:
          type: boolean
          description: "Whether the node has the key, and its key command works for\
            \ it"
      required:
      - id
      - wraps
      - dataKeys
      - usable
    NodeStat:
      type: object
      properties:
        childrenMillis:
          type: integer
          format: int64
          description: "When a direct child was last created or deleted, in Unix milliseconds;\
            \ initially `createdMillis`"
        modifiedMillis:
          type: integer
          format: int64
          description: "When the data or attributes were last set, in Unix milliseconds"
        kind:
          type: string
          enum:
          - persistent
          - ephemeral
          - ttl
          - container
          description: "The node's lifetime: until deleted (`persistent`), its session\
            \ ends (`ephemeral`), it is idle (`ttl`) or its last child is gone (`container`)"
        session:
          type: string
          description: The id of the owning session; only for an ephemeral node
        createdRevision:
          type: integer
          format: int64
          description: "The revision that created the node, which can serve as a fencing\
            \ token"
        attributesVersion:
          type: integer
          format: int64
          description: The number of writes to the attributes or ACL since the node
            was created
        childrenRevision:
          type: integer
          format: int64
          description: The revision that last created or deleted a direct child; initially
            `createdRevision`
        version:
          type: integer
          format: int64
          description: The number of data writes since the node was created
        createdMillis:
          type: integer
          format: int64
          description: "When the node was created, in Unix milliseconds"
        modifiedRevision:
          type: integer
          format: int64
          description: The revision that last set the node's data or attributes
        childrenCreated:
          type: integer
          format: int64
          description: "The number of direct children ever created, which is the next\
            \ sequential suffix"
        ttlSeconds:
          type: number
          description: The seconds that the node may stay unchanged and childless
            before it is deleted; only for a TTL node
        path:
          type: string
          description: The node's absolute path
        subtreeRevision:
          type: integer
          format: int64
          description: "The revision of the latest change at or below the node, including\
            \ deletions"
        bytes:
          type: integer
          format: int64
          description: The size of the node's data in bytes
        children:
          type: integer
          format: int64
          description: The number of direct children
        attributes:
          type: object
          additionalProperties:
            type: string
          description: "The node's attributes, such as `content-type`"
      required:
      - path
      - createdRevision
      - createdMillis
      - modifiedRevision
      - modifiedMillis
      - childrenRevision
      - childrenMillis
      - version
      - attributesVersion
      - childrenCreated
      - kind
      - subtreeRevision
      - bytes
      - children
      - attributes
    NodeSummary:
      type: object
      properties:
        kind:
          type: string
          enum:
          - persistent
          - ephemeral
          - ttl
          - container
          description: "The node's lifetime: until deleted (`persistent`), its session\
            \ ends (`ephemeral`), it is idle (`ttl`) or its last child is gone (`container`)"
        session:
          type: string
          description: The id of the owning session; only for an ephemeral node
        ttlSeconds:
          type: number
          description: The seconds that the node may stay unchanged and childless
            before it is deleted; only for a TTL node
        name:
          type: string
          description: The last segment of the node's path
        modifiedRevision:
          type: integer
          format: int64
          description: The revision that last set the node's data or attributes
        version:
          type: integer
          format: int64
          description: The number of data writes since the node was created
        bytes:
          type: integer
          format: int64
          description: The size of the node's data in bytes
        children:
          type: integer
          format: int64
          description: The number of direct children
      required:
      - name
      - modifiedRevision
      - version
      - bytes
      - children
      - kind
    NodeWritten:
      type: object
      properties:
        path:
          type: string
          description: "The node's absolute path, including the suffix of a sequential\
            \ node"
        revision:
          type: integer
          format: int64
          description: The node's revision after the write
        stat:
          $ref: "#/components/schemas/BasicStat"
          description: The node's metadata after the write
      required:
      - path
      - revision
      - stat
    OldPrimary:
      type: object
      properties:
        state:
          $ref: "#/components/schemas/OldPrimaryState"
          description: "`superseded` (it refuses changes), `following` (it is a standby),\
            \ `resumed` (by an operator), `writable` (it cannot be told) or `unreachable`"
        differenceCount:
          type: integer
          format: int32
          description: "The number of items that were changed there but not followed,\
            \ and that differ from this region's"
        differences:
          type: array
          items:
            type: string
          description: The first 50 of those items; empty without `read` on all items
      required:
      - state
      - differenceCount
      - differences
    OldPrimaryState:
      type: string
      enum:
      - unreachable
      - writable
      - superseded
      - resumed
      - following
    OptionalZone:
      type:
      - string
      - "null"
    OutageDismissed:
      type: object
      properties:
        service:
          type: string
          description: The service's name
        revision:
          type: integer
          format: int64
          description: A revision at which no crashed instance is expected
      required:
      - service
      - revision
    Overridden:
      type: object
      properties:
        item:
          type: string
          description: The item that defines the property
        line:
          type: integer
          format: int32
          description: "The line that defines the property, starting at 1; 0 if unknown"
        value:
          type: string
          description: The value as written in that item
        secret:
          type: boolean
          description: True if that item is a secret; otherwise absent
      required:
      - item
      - line
      - value
    PasswordBody:
      type: object
      properties:
        old:
          type: string
          description: The current password
        password:
          type: string
          description: "The new password, 12 to 128 characters"
      required:
      - old
      - password
    PermitHolder:
      type: object
      properties:
        session:
          type: string
          description: The id of the session that made the claim
        owner:
          type: string
          description: The session's `owner`; may be empty
        permits:
          type: integer
          format: int64
          description: The number of permits claimed
        token:
          type: integer
          format: int64
          description: "The fencing token, which increases with each acquisition"
        sinceMillis:
          type: integer
          format: int64
          description: "When the claim was granted, in Unix milliseconds"
        note:
          type: string
          description: The note sent with the claim; absent if there is none
      required:
      - session
      - owner
      - permits
      - token
      - sinceMillis
    PermitStatus:
      type: object
      properties:
        session:
          type: string
          description: The id of the session that made the claim
        held:
          type: boolean
          description: Whether the claim is granted; false while it waits
        token:
          type: integer
          format: int64
          description: "The fencing token, for `Muster-Fence` and for the release;\
            \ absent while the claim waits"
        position:
          type: integer
          format: int64
          description: "The position in the queue, starting at 1; absent once the\
            \ claim is granted"
        revision:
          type: integer
          format: int64
          description: The revision that this status reflects
      required:
      - session
      - held
      - revision
    PermitWaiter:
      type: object
      properties:
        session:
          type: string
          description: The id of the session that made the claim
        owner:
          type: string
          description: The session's `owner`; may be empty
        permits:
          type: integer
          format: int64
          description: The number of permits claimed
        sinceMillis:
          type: integer
          format: int64
          description: "When the session joined the queue, in Unix milliseconds"
        note:
          type: string
          description: The note sent with the claim; absent if there is none
        position:
          type: integer
          format: int64
          description: "The position in the queue, starting at 1"
        together:
          type: array
          items:
            type: string
          description: The names of all locks that the claim acquires atomically;
            absent unless it is for several locks
        waitsFor:
          type: array
          items:
            type: string
          description: "The ids of the sessions that block the claim; behind the first\
            \ position, that of the preceding waiter"
      required:
      - session
      - owner
      - permits
      - sinceMillis
      - position
      - waitsFor
    Place:
      type: object
      properties:
        item:
          type: string
          description: The item that defines the property
        line:
          type: integer
          format: int32
          description: "The line that defines the property, starting at 1; 0 if unknown"
        value:
          type: string
          description: The value as written in that item
        revision:
          type: integer
          format: int64
          description: The revision that last modified that item
      required:
      - item
      - line
      - value
      - revision
    PlannedMetric:
      type: object
      required:
      - url
      - query
      - max
      properties:
        url:
          type: string
          description: "The URL of the Prometheus server, which `muster.outbound.allow`\
            \ must allow"
        query:
          type: string
          description: "PromQL with the placeholders `{{namespace}}`, `{{application}}`,\
            \ `{{instances}}`, `{{addresses}}`, `{{ids}}` and `{{window}}`"
        max:
          type: number
          format: double
          description: The highest result that passes
    PlannedRollout:
      type: object
      required:
      - steps
      properties:
        steps:
          type: string
          description: "The percentages of clients with the time at each, such as\
            \ `5:10m,25:1h,100`; must end with 100. `none` means no canary, whatever\
            \ the namespace's default is"
        where:
          type: string
          description: A label selector that limits the canary clients
        failures:
          type: integer
          format: int32
          description: "How many processes may fail. With 0 (default), one rejection\
            \ or half of the canaries count as a failure"
        service:
          type: string
          description: The service of the clients that do not reveal their application
        untried:
          type: string
          enum:
          - wait
          - publish
          description: '`publish` goes on without the applications that do not use
            the canary yet; by default the rollout waits for them'
        metric:
          $ref: "#/components/schemas/PlannedMetric"
          description: A Prometheus query whose result must stay within a limit for
            each application's canaries
        bake:
          type: string
          description: "How long after its publication the change is rolled back if\
            \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        retest:
          type: boolean
          description: '`false` halts or rolls back at the first failure; by default
            Muster first tries to reproduce it'
        requests:
          type: string
          enum:
          - judge
          - ignore
          description: '`ignore` accepts a change that fails requests on purpose;
            by default Muster judges it by the requests that processes serve'
    PollBody:
      type: object
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/PolledItem"
          maxItems: 3000
          description: "The items to watch, up to 3,000 from any namespaces"
        watches:
          type: array
          items:
            $ref: "#/components/schemas/PolledWatch"
          maxItems: 1000
          description: "Other resources to watch, up to 1,000. The poll needs at least\
            \ one item or watch"
        content:
          type: boolean
          description: Includes the content of changed items; false by default
        revision:
          type: integer
          format: int64
          description: "The `revision` of the previous response, so that a lagging\
            \ node returns no older state"
    PollResult:
      type: object
      properties:
        revision:
          type: integer
          format: int64
          description: The store revision that the items reflect; send it as `revision`
            in the next poll
        changed:
          type: array
          items:
            $ref: "#/components/schemas/ChangedItem"
          description: "The items that differ from the client's revisions, oldest\
            \ change first; empty if the wait timed out"
        more:
          type: boolean
          description: "Whether changes were left out because the response reached\
            \ 4 MiB; if so, poll again at once"
        watches:
          type: array
          items:
            $ref: "#/components/schemas/WatchResult"
          description: "The result of each watch, in the request's order; absent if\
            \ it has none"
      required:
      - revision
      - changed
      - more
    PolledItem:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        name:
          type: string
          description: "The item's hierarchical name, such as `checkout/application.yaml`"
        revision:
          type: integer
          format: int64
          description: The item's revision that the client has; 0 or omitted if it
            has none
      required:
      - namespace
      - name
    PolledWatch:
      type: object
      properties:
        path:
          type: string
          description: "The percent-encoded path below `/api/v1/`, with its query,\
            \ of an effective configuration, a namespace's services, a service's instances,\
            \ an election or a group"
        etag:
          type: integer
          format: int64
          description: The `ETag` that the client has; omit it to get the resource
            at once
    Pong:
      type: object
      properties:
        pong:
          type: boolean
          description: Always true
      required:
      - pong
    PortBody:
      type: object
      required:
      - name
      - port
      properties:
        name:
          type: string
          pattern: "^(?=.{1,15}$)(?=.*[a-z])[a-z0-9]+(-[a-z0-9]+)*$"
          description: "The port's name, 1 to 15 characters of `a-z`, `0-9` and `-`"
        port:
          type: integer
          format: int32
          maximum: 65535
          minimum: 1
          description: The port number
        protocol:
          type: string
          pattern: "^[a-z][a-z0-9+.-]{0,31}$"
          description: "The protocol that the port serves, such as `grpc`"
    PortNumber:
      maximum: 65535
      minimum: 1
      format: int32
      type: integer
    PreviewBody:
      type: object
      properties:
        changes:
          type: array
          items:
            $ref: "#/components/schemas/ItemChange"
          maxItems: 60
          description: "The unpublished changes to preview, up to 60"
        appNamedLayers:
          type: boolean
          description: Previews this value of the namespace setting; the current value
            if omitted
    ProblemCause:
      type: object
      properties:
        at:
          type: string
          description: When it happened
        actor:
          type: string
          description: "Who did it; absent if nobody did, or if that is not known"
        summary:
          type: string
          description: "What happened, as plain text"
        undo:
          type: string
          description: The command that undoes it; absent if none does
      required:
      - at
      - summary
    ProblemCheck:
      type: object
      properties:
        name:
          type: string
          description: "The check's name, as `muster doctor` prints it"
        complete:
          type: boolean
          description: "False if a missing permission, or a member that is silent\
            \ or older, may hide a problem"
      required:
      - name
      - complete
    ProblemList:
      type: object
      properties:
        problems:
          type: array
          items:
            $ref: "#/components/schemas/ListedProblem"
          description: "The problems that the caller may see, the most severe first;\
            \ at most 100 of each kind"
        total:
          type: integer
          format: int32
          description: The number of problems that the caller may see
        checks:
          type: array
          items:
            $ref: "#/components/schemas/ProblemCheck"
          description: "Every check, whether or not it has found a problem"
      required:
      - problems
      - total
      - checks
    ProcessCounts:
      type: object
      properties:
        total:
          type: integer
          format: int32
          description: The number of processes
        current:
          type: integer
          format: int32
          description: Those that run what is published
        unknown:
          type: integer
          format: int32
          description: Those about which evidence is missing
        needsBuild:
          type: integer
          format: int32
          description: "Those that use some of what is published only after a new\
            \ build, and that no restart helps"
        needsRestart:
          type: integer
          format: int32
          description: Those that use some of what is published only after a restart
        behind:
          type: integer
          format: int32
          description: Those that have not loaded what is published
        rollingOut:
          type: integer
          format: int32
          description: Those that run a canary
        rejecting:
          type: integer
          format: int32
          description: Those that have reported that they cannot use what they are
            served
        denied:
          type: integer
          format: int32
          description: "Those whose credential is no longer valid, or lacks a grant\
            \ that they need"
        unhealthy:
          type: integer
          format: int32
          description: The number of processes whose instance is critical and not
            drained
      required:
      - total
      - current
      - unknown
      - needsBuild
      - needsRestart
      - behind
      - rollingOut
      - rejecting
      - denied
      - unhealthy
    ProcessItem:
      type: object
      properties:
        name:
          type: string
          description: The item's name
        status:
          type: string
          description: "`current`, `unknown`, `needs-build`, `needs-restart`, `behind`,\
            \ `rolling-out`, `rejecting` or `denied`"
        revision:
          type: integer
          format: int64
          description: The revision that the process last received; 0 if it has received
            none
        published:
          type: integer
          format: int64
          description: The published revision; 0 if the item does not exist
        failure:
          type: string
          description: Why the process rejected the revision; absent if it did not
      required:
      - name
      - status
      - revision
      - published
    ProcessTraffic:
      type: object
      properties:
        client:
          type: string
          description: The process's client name
        instance:
          type: string
          description: "The ID of the instance that the client has registered, which\
            \ is the name of its process; absent if it has none, several or a hidden\
            \ one"
        seconds:
          type: integer
          format: int64
          description: "The time that the figures cover. It is about a minute, or\
            \ less after a change or a start"
        figures:
          $ref: "#/components/schemas/TrafficFigures"
          description: The process's latest requests
        sources:
          type: array
          items:
            $ref: "#/components/schemas/SourceFailures"
          description: "The loggers and clients that have failed in that time, with\
            \ the most failures first. Absent if the process does not count them"
      required:
      - client
      - seconds
      - figures
    Proclaimed:
      type: object
      properties:
        name:
          type: string
          description: The election's name
        revision:
          type: integer
          format: int64
          description: The revision after the proclamation was written
      required:
      - name
      - revision
    Proclamation:
      type: object
      properties:
        address:
          type: string
          description: The address at which observers can reach the leader
        data:
          description: Any JSON for observers; the whole proclamation is limited to
            32 KiB
    PrometheusBody:
      required:
      - url
      type: object
      properties:
        url:
          type: string
          description: The server's URL. The other settings apply to the metric checks
            that have this URL
        credential:
          type: string
          description: "`USER:PASSWORD` or a bearer token. It is stored encrypted,\
            \ and removed if omitted"
        tenant:
          type: string
          description: The value of the header `X-Scope-OrgID`
        caCertificate:
          type: string
          description: The PEM certificates to trust instead of the JVM's
        timeoutSeconds:
          type: integer
          format: int32
          description: "How long a query may take, from 1 to 60; 10 if omitted"
    PrometheusConnection:
      type: object
      properties:
        url:
          type: string
          description: The server's URL. The other settings apply to the metric checks
            that have this URL
        hasCredential:
          type: boolean
          description: Whether a credential is stored
        tenant:
          type: string
          description: The value of the header `X-Scope-OrgID`
        caCertificate:
          type: string
          description: The PEM certificates to trust instead of the JVM's
        timeoutSeconds:
          type: integer
          format: int32
          description: "How long a query may take, from 1 to 60; 10 if omitted"
      required:
      - url
      - hasCredential
      - tenant
      - caCertificate
      - timeoutSeconds
    PrometheusTarget:
      type: object
      properties:
        targets:
          type: array
          items:
            type: string
          description: "The instance's `host:port`, with the requested port, else\
            \ the one named `metrics`, else the management port, else the default\
            \ port"
        labels:
          type: object
          additionalProperties:
            type: string
          description: "The instance's properties as `__meta_muster_*` labels, for\
            \ relabeling"
      required:
      - targets
      - labels
    PromotedItem:
      type: object
      properties:
        name:
          type: string
          description: The item's name in both namespaces
        keys:
          type: array
          items:
            type: string
          description: "The dotted keys to promote, such as `pool.size`; absent for\
            \ the whole content. A key without a value of its own selects all keys\
            \ below it"
        document:
          type: string
          description: "Limits `keys` to the document with these profiles, such as\
            \ `qa`, or `*` for the one without any"
      required:
      - name
    PromotionBody:
      type: object
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/PromotedItem"
          maxItems: 10000
          minItems: 1
          description: "The items to promote, each listed once, or once for each `document`"
      required:
      - items
    PromotionNotice:
      required:
      - promotion
      type: object
      properties:
        promotion:
          type: string
          description: The id of the cut-over
    PropertyChange:
      required:
      - key
      type: object
      properties:
        key:
          type: string
          description: The property's dotted key
        value:
          type: string
          description: The new value; omit it when deleting
        delete:
          type: boolean
          description: Deletes the property
        document:
          type: string
          description: "The profiles of the document to edit, such as `qa`, or `*`\
            \ for the one without any"
        line:
          type: integer
          format: int32
          description: "A line of the document to edit. It needs `base` or a content,\
            \ and excludes `document`"
    PropertyDiff:
      type: object
      properties:
        key:
          type: string
          description: "The property's dotted key, such as `db.url` or `hosts[0]`"
        change:
          type: string
          description: "How the property differs: `added`, `removed` or `changed`"
        before:
          $ref: "#/components/schemas/DiffValue"
          description: The property before the change; absent if it was added
        after:
          $ref: "#/components/schemas/DiffValue"
          description: The property after the change; absent if it was removed
      required:
      - key
      - change
    ProposedChange:
      type: object
      properties:
        item:
          type: string
          description: The name of the item to change
        contentType:
          type: string
          description: The content's media type; inferred from the name if omitted
        content:
          type: string
          description: "The new text; send exactly one of `content`, `contentBase64`,\
            \ `property` and `delete`, or `properties`"
        contentBase64:
          type: string
          description: "The new content in base64, for binary items and text that\
            \ is not UTF-8"
        charset:
          type: string
          description: "The charset of `contentBase64`, such as `ISO-8859-1` or `GBK`,\
            \ which is added to its content type"
        delete:
          type: boolean
          description: Deletes the item
        owner:
          type: string
          description: The item's new owner; keeps its value if omitted
        description:
          type: string
          description: The item's new description; keeps its value if omitted
        labels:
          type: object
          additionalProperties:
            type: string
          description: Replaces all labels of the item; they are kept if omitted
        secret:
          type: boolean
          description: Makes the item a secret; an existing secret stays one
        base:
          type: integer
          format: int64
          description: The item's revision that the change is based on; the current
            one if omitted
        rollout:
          $ref: "#/components/schemas/PlannedRollout"
          description: "The rollout that publishing starts; without it, all clients\
            \ get the change at once"
        property:
          $ref: "#/components/schemas/PropertyChange"
          description: Edits one property of an existing item and preserves the rest
            of its text
        properties:
          type: array
          items:
            $ref: "#/components/schemas/PropertyChange"
          maxItems: 100
          minItems: 1
          description: "Edits several properties of `content` or, without it, of the\
            \ existing item. Their documents and lines refer to the text before any\
            \ of these edits"
      required:
      - item
    Protection:
      type: object
      properties:
        sinceMillis:
          type: integer
          format: int64
          description: "When the protection began, in Unix milliseconds"
        lost:
          type: integer
          format: int32
          description: The number of serving instances whose leases expired
        of:
          type: integer
          format: int32
          description: The number of instances that were serving before
        threshold:
          type: number
          format: double
          description: The fraction of expired instances above which the protection
            began
        untilMillis:
          type: integer
          format: int64
          description: "When the protection ends at the latest, in Unix milliseconds"
      required:
      - sinceMillis
      - lost
      - of
      - threshold
      - untilMillis
    ProviderGroup:
      type: object
      properties:
        protocol:
          type: string
          description: The protocol that the instances registered through; absent
            if an earlier release stored them
        library:
          type: string
          description: "The first product in the user agent, as `name/version`; absent\
            \ if there is none"
        instances:
          type: integer
          format: int32
          description: The number of instances
      required:
      - instances
    QueueDetail:
      type: object
      properties:
        name:
          type: string
          description: The queue's name
        length:
          type: integer
          format: int32
          description: "The number of items, including those that consumers hold"
        held:
          type: integer
          format: int32
          description: The number of items that consumers have taken and not yet acknowledged
        items:
          type: array
          items:
            $ref: "#/components/schemas/QueueItemSummary"
          description: "The items on this page, oldest first, without their content"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
      required:
      - name
      - length
      - held
      - items
    QueueItem:
      type: object
      properties:
        id:
          type: integer
          format: int64
          description: "The queue item's id, which is the revision that added it"
        contentType:
          type: string
          description: The media type that the item was enqueued with
        addedMillis:
          type: integer
          format: int64
          description: "When the item was enqueued, in Unix milliseconds"
        content:
          type: string
          description: "The content, if it is valid UTF-8"
        contentBase64:
          type: string
          description: "The content in base64, instead of `content`, if it is not\
            \ valid UTF-8"
      required:
      - id
      - contentType
      - addedMillis
    QueueItemSummary:
      type: object
      properties:
        id:
          type: integer
          format: int64
          description: "The queue item's id, which is the revision that added it"
        contentType:
          type: string
          description: The media type that the item was enqueued with
        size:
          type: integer
          format: int32
          description: The content's size in bytes
        addedMillis:
          type: integer
          format: int64
          description: "When the item was enqueued, in Unix milliseconds"
        holder:
          $ref: "#/components/schemas/ItemHolder"
          description: The consumer that has taken the item; absent if the item is
            free
      required:
      - id
      - contentType
      - size
      - addedMillis
    QueuePage:
      type: object
      properties:
        queues:
          type: array
          items:
            $ref: "#/components/schemas/QueueSummary"
          description: The queues on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - queues
    QueueSummary:
      type: object
      properties:
        name:
          type: string
          description: The queue's name
        length:
          type: integer
          format: int32
          description: "The number of items, including those that consumers hold"
        held:
          type: integer
          format: int32
          description: The number of items that consumers have taken and not yet acknowledged
      required:
      - name
      - length
      - held
    RecentChange:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        name:
          type: string
          description: "The item's hierarchical name, such as `checkout/application.yaml`"
        release:
          type: integer
          format: int64
          description: "The release's number in the item's history, starting at 1.\
            \ A release from before a rename has its negated revision if the new name\
            \ uses its number too"
        revision:
          type: integer
          format: int64
          description: The revision that created the release
        at:
          type: string
          description: When the release was created (RFC 3339)
        action:
          type: string
          description: "The kind of change: `published`, `described` (metadata only),\
            \ `rolled-back` or `deleted`"
        origin:
          type: integer
          format: int64
          description: The number of the release that a rollback returned to; absent
            for other actions
        author:
          type: string
          description: The release's author; may be empty
        message:
          type: string
          description: The reason given by the author; may be empty
        contentType:
          type: string
          description: The media type of the release's content
        size:
          type: integer
          format: int32
          description: The size of the release's content in bytes
      required:
      - namespace
      - name
      - release
      - revision
      - at
      - action
      - author
      - message
      - contentType
      - size
    RecentChangePage:
      type: object
      properties:
        changes:
          type: array
          items:
            $ref: "#/components/schemas/RecentChange"
          description: "The releases on this page, newest first; a page before the\
            \ last may be empty"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - changes
    RefusedHarm:
      type: object
      properties:
        harm:
          type: string
          description: "One of `break`, `drop`, `empty`, `delete`, `shared`, `secret`\
            \ and `overwrite`"
        detail:
          type: string
          description: What the change would do
        items:
          type: array
          items:
            type: string
          description: The first 100 items that cause the harm or suffer it
        applications:
          type: array
          items:
            type: string
          description: "The first 100 applications that suffer it, as far as the caller\
            \ may know of them"
      required:
      - harm
      - detail
      - items
      - applications
    RegionBridge:
      type: object
      properties:
        id:
          type: string
          description: The bridge's random id
      required:
      - id
    RegionExport:
      type: object
      properties:
        bridgeId:
          type: string
          description: The random id of the bridge that exports
        retainSeconds:
          type: integer
          format: int32
          description: How long the copies stay after the bridge has been silent for
            10 seconds
        put:
          type: array
          items:
            $ref: "#/components/schemas/RegionInstance"
          description: "The originals to copy, each with the bridge's `muster-origin`\
            \ in its metadata"
        remove:
          type: array
          items:
            $ref: "#/components/schemas/RemovedCopy"
          description: The copies to remove
      required:
      - bridgeId
      - retainSeconds
      - put
      - remove
    RegionInstance:
      type: object
      properties:
        service:
          type: string
          description: The name of the service
        id:
          type: string
          description: The id of the instance
        kind:
          $ref: "#/components/schemas/RegionInstanceKind"
          description: "`original`, `dead` (an original without a sign of life), `copy`\
            \ (from another registry), `remote` (from another region) or `unreachable`\
            \ (from a silent region)"
        health:
          $ref: "#/components/schemas/Health"
          description: The health for a copy to show
        drained:
          type: boolean
          description: Whether the original is drained or its host is in maintenance
        instance:
          description: "The address, ports, effective weight and labels, as in a registration,\
            \ and a Curator registration's JSON as `original`"
      required:
      - service
      - id
      - kind
      - health
      - drained
      - instance
    RegionInstanceKind:
      type: string
      enum:
      - original
      - dead
      - copy
      - remote
      - unreachable
    RegionListing:
      type: object
      properties:
        bridges:
          type: array
          items:
            $ref: "#/components/schemas/RegionBridge"
          description: "The namespace's own bridges, by which a bridge recognizes\
            \ that it points at its own cluster"
        instances:
          type: array
          items:
            $ref: "#/components/schemas/RegionInstance"
          description: "Every instance of the namespace, including copies"
      required:
      - bridges
      - instances
    RegionProblem:
      type: object
      properties:
        service:
          type: string
          description: The name of the service
        id:
          type: string
          description: The id of the instance
        detail:
          type: string
          description: Why the instance cannot be copied
    RegionStatus:
      type: object
      properties:
        superseded:
          type: boolean
          description: "Whether the namespace refuses changes, because its standby\
            \ has become the primary"
      required:
      - superseded
    Registrant:
      type: object
      properties:
        protocol:
          type: string
          description: "`rest`, `eureka`, `consul`, `nacos` or `zookeeper`"
        address:
          type: string
          description: The address that the registration came from; absent for ZooKeeper
        library:
          type: string
          description: "The first product in the client's user agent, as `name/version`;\
            \ absent if it sent none"
        client:
          type: string
          description: The name in the registration's `Muster-Client` header; absent
            if it had none
      required:
      - protocol
    RejectedItem:
      type: object
      properties:
        namespace:
          type: string
          description: The item's namespace
        item:
          type: string
          description: The item's name
        revision:
          type: integer
          format: int64
          description: "The published revision, which processes reject"
        applications:
          type: array
          items:
            type: string
          description: "The applications of these processes, as far as they are known"
        processCount:
          type: integer
          format: int32
          description: The number of processes that reject it
        client:
          type: string
          description: The first of them by name
        failure:
          type: string
          description: The reason that this client reported
      required:
      - namespace
      - item
      - revision
      - applications
      - processCount
      - client
      - failure
    RejectedReport:
      type: object
      properties:
        name:
          type: string
          description: The item's name
        revision:
          type: integer
          format: int64
          description: The item's revision that the client reported on
        code:
          type: string
          description: The error code that a PUT of this report would return
        detail:
          type: string
          description: Why the report was rejected
      required:
      - name
      - revision
      - code
      - detail
    RejectionList:
      type: object
      properties:
        rejections:
          type: array
          items:
            $ref: "#/components/schemas/RejectedItem"
          description: "The rejected items, sorted by namespace and name; at most\
            \ 1,000"
        total:
          type: integer
          format: int32
          description: The number of rejected items
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - rejections
      - total
    ReleasePage:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        name:
          type: string
          description: "The item's hierarchical name, such as `checkout/application.yaml`"
        releases:
          type: array
          items:
            $ref: "#/components/schemas/ReleaseSummary"
          description: "The releases on this page, newest first"
        next:
          type: integer
          format: int64
          description: The `before` parameter for the next page; absent on the last
            page
        revision:
          type: integer
          format: int64
          description: "The revision of the list, which is also its ETag"
      required:
      - namespace
      - name
      - releases
      - revision
    ReleaseSummary:
      type: object
      properties:
        release:
          type: integer
          format: int64
          description: "The release's number in the item's history, starting at 1.\
            \ A release from before a rename has its negated revision if the new name\
            \ uses its number too"
        revision:
          type: integer
          format: int64
          description: The revision that created the release
        at:
          type: string
          description: When the release was created (RFC 3339)
        action:
          type: string
          description: "The kind of change: `published`, `described` (metadata only),\
            \ `rolled-back` or `deleted`"
        origin:
          type: integer
          format: int64
          description: The number of the release that a rollback returned to; absent
            for other actions
        author:
          type: string
          description: The release's author; may be empty
        message:
          type: string
          description: The reason given by the author; may be empty
        contentType:
          type: string
          description: The media type of the release's content
        size:
          type: integer
          format: int32
          description: The size of the release's content in bytes
        owner:
          type: string
          description: The item's owner in this release; empty if it had none
        description:
          type: string
          description: The item's description in this release; empty if it had none
        labels:
          type: object
          additionalProperties:
            type: string
          description: "The item's labels in this release, by name"
        secret:
          type: boolean
          description: True if the release is a secret; otherwise absent
        formerName:
          type: string
          description: The name that the item had in this release; absent if it is
            the requested one
        renamedFrom:
          type: string
          description: The item's previous name; absent unless a rename created this
            release
        renamedTo:
          type: string
          description: "The item's next name, which has the later releases; absent\
            \ unless this release is the deletion of a rename"
      required:
      - release
      - revision
      - at
      - action
      - author
      - message
      - contentType
      - size
      - owner
      - description
      - labels
    RemovedCopy:
      type: object
      properties:
        service:
          type: string
          description: The name of the service
        id:
          type: string
          description: The id of the instance
      required:
      - service
      - id
    ReportPage:
      type: object
      properties:
        name:
          type: string
          description: The item's name
        current:
          type: integer
          format: int64
          description: The item's published revision; 0 if the item does not exist
        ofRollout:
          type: integer
          format: int64
          description: "The canary's revision, even if the rollout is halted; absent\
            \ without a rollout"
        revisions:
          type: array
          items:
            $ref: "#/components/schemas/RevisionCounts"
          description: The client counts for each recent revision
        clients:
          type: integer
          format: int32
          description: "The number of clients with a delivery record, on all pages"
        failed:
          type: integer
          format: int32
          description: The number of clients whose latest delivery failed
        behind:
          type: integer
          format: int32
          description: The number of clients that have neither the published revision
            nor the canary
        reports:
          type: array
          items:
            $ref: "#/components/schemas/ClientReport"
          description: The latest delivery of each client on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        revision:
          type: integer
          format: int64
          description: "The revision of the list, which is also its ETag"
      required:
      - name
      - current
      - revisions
      - clients
      - failed
      - behind
      - reports
      - revision
    ReportRecorded:
      type: object
      properties:
        name:
          type: string
          description: The item's name
        client:
          type: string
          description: "The client's name, as in its `Muster-Client` header"
        revision:
          type: integer
          format: int64
          description: The item's revision that the client reported on
        warnings:
          type: array
          items:
            type: string
          description: "The reported revisions that are neither published nor a canary,\
            \ so that the process counts as behind; absent if there are none"
      required:
      - name
      - client
      - revision
    ReportsBody:
      type: object
      properties:
        reports:
          type: array
          items:
            $ref: "#/components/schemas/ItemReport"
          maxItems: 1000
          description: "The reports, up to 1,000"
      required:
      - reports
    ReportsRecorded:
      type: object
      properties:
        recorded:
          type: integer
          format: int32
          description: The number of reports that were recorded
        rejected:
          type: array
          items:
            $ref: "#/components/schemas/RejectedReport"
          description: The other reports. Sending them again would not help
        warnings:
          type: array
          items:
            type: string
          description: "The reported revisions that are neither published nor a canary,\
            \ so that the process counts as behind; absent if there are none"
      required:
      - recorded
      - rejected
    RepositoryBody:
      type: object
      required:
      - name
      - url
      properties:
        name:
          type: string
          description: "The repository's name; its items are in the folder `@{name}`"
        url:
          type: string
          description: "The repository, as `https://`, `http://`, `ssh://`, `git://`\
            \ or `user@host:path`, without a password"
        ref:
          type: string
          description: The branch or tag to follow; the default `HEAD` is the repository's
            default branch
        pin:
          type: string
          description: The full id of a commit to stay at; empty for the newest commit
            of `ref`
        folder:
          type: string
          description: The folder of the repository to read; empty for all of it
        exclude:
          type: array
          items:
            type: string
          description: "The files to leave out, as patterns of `.gitignore`; a sync\
            \ leaves their items alone"
        patterns:
          type: array
          items:
            type: string
          description: "The applications that read it instead of the layer before\
            \ it, such as `cart*` or `cart/prod`; empty to make it a layer"
        username:
          type: string
          description: The HTTP user for `token`; `git` is sent if it is empty
        token:
          type: string
          description: "The HTTP password or access token; kept if omitted and the\
            \ server is the same, removed if empty, and required again to read other\
            \ files"
        sshKey:
          type: string
          description: "The SSH private key, without a passphrase; kept if omitted,\
            \ and required again to read other files"
        hostKeys:
          type: string
          description: "The SSH server's public keys, as `ssh-keyscan` prints them;\
            \ required for SSH"
        caCertificate:
          type: string
          description: "The PEM certificates to trust for HTTPS, instead of the JVM's"
    RequestComment:
      type: object
      properties:
        by:
          type: string
          description: The commenter's identity; `said:NAME` if the node has no authentication
        at:
          type: string
          description: When the comment was made (RFC 3339)
        version:
          type: integer
          format: int64
          description: The version of the request that the comment refers to
        action:
          type: string
          description: "The action that the comment came with: `comment`, `approve`,\
            \ `unapprove`, `reject`, or `commits` for a Git source's list of the commits\
            \ in a version"
        message:
          type: string
          description: The comment's text
      required:
      - by
      - at
      - version
      - action
      - message
    RequestDetail:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        request:
          $ref: "#/components/schemas/RequestSummary"
          description: "The change request, without its contents"
        changes:
          type: array
          items:
            $ref: "#/components/schemas/RequestedItem"
          description: The proposed state of each item on this page
        next:
          type: string
          description: "The `after` parameter for the next page of `changes`, which\
            \ has no `applications` or `warnings`; absent on the last page"
        comments:
          type: array
          items:
            $ref: "#/components/schemas/RequestComment"
          description: The comments on all versions of the request
        blocked:
          type: string
          description: The error code that publishing the request now would return;
            absent if nothing blocks it
        why:
          type: string
          description: The message of the error in `blocked`
        harms:
          type: array
          items:
            $ref: "#/components/schemas/RefusedHarm"
          description: "The harms that publishing the request now would do, and that\
            \ it does not allow; absent if there are none"
        applications:
          type: array
          items:
            $ref: "#/components/schemas/ApplicationChange"
          description: "The applications whose effective values change, as far as\
            \ the caller may read them"
        applicationsTruncated:
          type: boolean
          description: Whether a limit or a missing permission left an application
            out
        warnings:
          type: array
          items:
            type: string
          description: The effective configurations that would fail after publication
      required:
      - namespace
      - request
      - changes
      - comments
      - applications
      - applicationsTruncated
      - warnings
    RequestPage:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        requests:
          type: array
          items:
            $ref: "#/components/schemas/RequestSummary"
          description: "The change requests on this page, newest first"
        next:
          type: integer
          format: int64
          description: The `before` parameter for the next page; absent on the last
            page
        revision:
          type: integer
          format: int64
          description: "The revision of the list, which is also its ETag"
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - namespace
      - requests
      - revision
    RequestSummary:
      type: object
      properties:
        number:
          type: integer
          format: int64
          description: The change request's number in its namespace
        state:
          type: string
          description: "One of `open`, `scheduled`, `published`, `rejected` and `withdrawn`"
        outcome:
          type: string
          description: "What became of the published request: `rolling-out` (perhaps\
            \ paused or halted), `promoted`, `untried` (published before every affected\
            \ application had received it), `aborted` or `rolled-back`; absent without\
            \ a rollout or rollback"
        version:
          type: integer
          format: int64
          description: The version to pass when approving or rejecting; an edit or
            a rebase increases it
        makers:
          type: array
          items:
            type: string
          description: "The identities that created or edited the request, which cannot\
            \ review it"
        author:
          type: string
          description: The request's author; may be empty
        message:
          type: string
          description: The reason given by the author; may be empty
        bake:
          type: string
          description: "`0s` if the request declines the bake time, and so is never\
            \ rolled back automatically; otherwise absent"
        allowed:
          type: array
          items:
            type: string
          description: "The harms that the request may do, such as `break`; absent\
            \ if there are none"
        items:
          type: array
          items:
            type: string
          description: The names of the first 32 items that the request changes
        itemCount:
          type: integer
          format: int32
          description: The number of items that the request changes
        approvals:
          type: array
          items:
            $ref: "#/components/schemas/Approval"
          description: The approvals of the current version
        at:
          type: string
          description: The scheduled publication time (RFC 3339); absent if there
            is none
        missed:
          type: string
          description: Why the scheduled publication failed; absent unless it did
        created:
          type: string
          description: When the request was created (RFC 3339)
        modified:
          type: string
          description: When the request was last modified (RFC 3339)
        revision:
          type: integer
          format: int64
          description: The revision of the latest change to the request
      required:
      - number
      - state
      - version
      - makers
      - author
      - message
      - items
      - itemCount
      - approvals
      - created
      - modified
      - revision
    RequestWritten:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        number:
          type: integer
          format: int64
          description: The change request's number in its namespace
        revision:
          type: integer
          format: int64
          description: The revision of the latest change to the request
        warnings:
          type: array
          items:
            type: string
          description: The applications that a publication breaks or locks out; absent
            if there are none
      required:
      - namespace
      - number
      - revision
    RequestedItem:
      type: object
      properties:
        item:
          type: string
          description: The name of the item to change
        delete:
          type: boolean
          description: Whether the change deletes the item
        contentType:
          type: string
          description: The proposed media type; absent for a deletion and after the
            request is closed
        content:
          type: string
          description: "The proposed text; absent for a deletion, for secret or binary\
            \ content, and after the request is closed"
        contentBase64:
          type: string
          description: "The proposed content in base64, instead of `content`, if it\
            \ is not valid UTF-8"
        secret:
          type: boolean
          description: Whether the content is hidden because it or the item is a secret
        owner:
          type: string
          description: The proposed owner; absent for a deletion and after the request
            is closed
        description:
          type: string
          description: The proposed description; absent for a deletion and after the
            request is closed
        labels:
          type: object
          additionalProperties:
            type: string
          description: The proposed labels; absent for a deletion and after the request
            is closed
        differs:
          type: array
          items:
            type: string
          description: The names of the metadata fields that differ from the current
            item
        metadata:
          type: array
          items:
            $ref: "#/components/schemas/MetadataDiff"
          description: "The metadata fields that differ from the current item, with\
            \ their values"
        rollout:
          $ref: "#/components/schemas/PlannedRollout"
          description: "The rollout that publishing starts; without it, all clients\
            \ get the change at once"
        rollback:
          type: integer
          format: int64
          description: The number of the release that the change rolls back to; absent
            if it is not a rollback
        base:
          type: integer
          format: int64
          description: The item's revision that the change is based on; 0 for a new
            item
        moved:
          type: boolean
          description: "Whether the item has changed since `base`, so that the open\
            \ request needs a rebase"
        unified:
          type: string
          description: "The unified diff against the current item or, once published,\
            \ the previous release; absent for secret or binary content, and if the\
            \ change was never published"
        problem:
          type: string
          description: Why the item cannot be published now; absent if it can
        problems:
          type: array
          items:
            $ref: "#/components/schemas/ValidationError"
          description: The syntax and schema errors in the proposed content
      required:
      - item
      - delete
      - secret
      - differs
      - metadata
      - base
      - moved
      - problems
    RequestsPerSecond:
      type: object
      properties:
        identityReads:
          type: integer
          format: int64
          maximum: 10000000
          minimum: 1
          description: "The reads per second allowed for one token, or one address\
            \ without authentication; 10,000 by default"
        identityWrites:
          type: integer
          format: int64
          maximum: 10000000
          minimum: 1
          description: "The writes per second allowed for one token, or one address\
            \ without authentication; 1,000 by default"
        namespaceReads:
          type: integer
          format: int64
          maximum: 10000000
          minimum: 1
          description: "The reads per second allowed in one namespace, across callers;\
            \ 20,000 by default"
        namespaceWrites:
          type: integer
          format: int64
          maximum: 10000000
          minimum: 1
          description: "The writes per second allowed in one namespace, across callers;\
            \ 2,000 by default"
    RestartConsent:
      type: object
      properties:
        run:
          type: string
          description: "1 to 16 hexadecimal digits, chosen at random for each start\
            \ of the process"
        single:
          type: boolean
          description: Whether the process may be restarted while no other one serves
        ready:
          type: boolean
          description: "The application's own readiness, regardless of a restart in\
            \ progress"
        holdsLocks:
          type: boolean
          description: "Whether it needs a restart and holds a lock, a permit or a\
            \ leadership. It then restarts last"
        startedWithCanary:
          type: boolean
          description: Whether the configuration that it started on was a canary
        losesKeys:
          type: boolean
          description: Whether a key that had a value from Muster at the start would
            have none after a restart
        exiting:
          type: boolean
          description: Whether it has drained. It may exit only if the response to
            this request says `restart`
      required:
      - run
    RestartDecision:
      type: object
      properties:
        restart:
          type: boolean
          description: "Whether the process should restart. If it is false, a draining\
            \ process goes back into service"
        quiet:
          type: boolean
          description: "True if the process may ask only once a minute, until its\
            \ consent or its configuration changes; otherwise absent"
      required:
      - restart
    RestartList:
      type: object
      properties:
        paused:
          type: string
          description: "Why all restarts of the namespace are paused: `operator`,\
            \ `restore` or `failover`; absent if they are not"
        applications:
          type: array
          items:
            $ref: "#/components/schemas/ApplicationRestarts"
          description: An entry for each application and set of profiles of which
            a process has opted in
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - applications
    RestartsChanged:
      type: object
      properties:
        changed:
          type: boolean
          description: False if there was nothing to pause or to continue
        paused:
          type: boolean
          description: Whether the namespace's restarts are now paused
        why:
          type: string
          description: "If continuing an application has changed nothing, what its\
            \ restarts are doing or waiting for"
      required:
      - changed
      - paused
    RevisionCounts:
      type: object
      properties:
        revision:
          type: integer
          format: int64
          description: A revision of the item
        received:
          type: integer
          format: int32
          description: "The number of clients that received it, including those in\
            \ the other counts"
        applied:
          type: integer
          format: int32
          description: The number of clients that reported using it
        needsRestart:
          type: integer
          format: int32
          description: "The number of clients that found it valid, but use it only\
            \ after their next restart"
        overridden:
          type: integer
          format: int32
          description: "The number of clients that found it valid, but have a higher\
            \ source for a key that it changes"
        failed:
          type: integer
          format: int32
          description: The number of clients that reported a failure
      required:
      - revision
      - received
      - applied
      - needsRestart
      - overridden
      - failed
    RoleBody:
      type: object
      properties:
        description:
          type: string
          description: A free-text description of the role
        grants:
          type: array
          items:
            $ref: "#/components/schemas/RoleGrant"
          description: The permissions that the role gives
        holders:
          type: array
          items:
            type: string
          description: "The external identities that have the role, such as `dns:payment.shop`\
            \ or `group:shop-devs`; tokens and users list their own roles"
    RoleGrant:
      type: object
      properties:
        verbs:
          type: array
          items:
            type: string
          description: "The permissions: `read`, `reveal`, `write`, `publish`, `approve`,\
            \ `register`, `lock` or `admin`"
        "on":
          type: string
          description: "The API path, without `/api/v1`, that the grant covers with\
            \ everything below it; a segment ending in `*` matches by prefix"
    RoleInfo:
      type: object
      properties:
        name:
          type: string
          description: The role's name
        description:
          type: string
          description: A free-text description of the role
        grants:
          type: array
          items:
            $ref: "#/components/schemas/GrantInfo"
          description: The permissions that the role gives
        holders:
          type: array
          items:
            type: string
          description: "The external identities that have the role, such as `dns:payment.shop`\
            \ or `group:shop-devs`; tokens and users list their own roles"
        builtIn:
          type: boolean
          description: Whether the role is built in and cannot be changed
        revision:
          type: integer
          format: int64
          description: The revision that last modified the role; 0 for a built-in
            role
        warnings:
          type: array
          items:
            type: string
          description: "The grants that can never match a resource, each with the\
            \ reason"
      required:
      - name
      - description
      - grants
      - holders
      - builtIn
      - revision
      - warnings
    RoleList:
      type: object
      properties:
        roles:
          type: array
          items:
            $ref: "#/components/schemas/RoleInfo"
          description: "All roles, including the built-in ones"
      required:
      - roles
    RolloutDetail:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        rollout:
          $ref: "#/components/schemas/RolloutSummary"
          description: "The rollout, without its content"
        targets:
          type: array
          items:
            type: string
          description: The names of the processes in the rollout's `clients`
        received:
          type: integer
          format: int32
          description: The number of clients that received the canary content and
            have not reported a result
        applied:
          type: integer
          format: int32
          description: The number of clients that reported using the canary content
        needsRestart:
          type: integer
          format: int32
          description: "The number of clients that found the canary content valid,\
            \ but use it only after a restart"
        failed:
          type: integer
          format: int32
          description: The number of clients that reported a failure with the canary
            content
        applications:
          type: array
          items:
            $ref: "#/components/schemas/CanaryApplication"
          description: "The applications that the whole change affects, as far as\
            \ the caller may know of them"
        buildKeys:
          type: array
          items:
            type: string
          description: Up to 100 changed keys that a canary applies only with a new
            build. `…` stands for keys that are secret or were cut from a report
        unreadKeys:
          type: array
          items:
            $ref: "#/components/schemas/UnreadKey"
          description: Up to 100 changed keys that a canary has not read so far. Keys
            of secret items are left out
        content:
          type: string
          description: "The canary content, if it is valid UTF-8; absent for a secret\
            \ that the caller may not reveal"
        contentBase64:
          type: string
          description: "The canary content in base64, instead of `content`, if it\
            \ is not valid UTF-8"
        given:
          type: boolean
          description: Whether the rollout targets the tested client; absent if no
            client was tested
        why:
          type: string
          description: Why the tested client is targeted or not; absent if no client
            was tested
        revision:
          type: integer
          format: int64
          description: "The revision that last modified the rollout, for `If-Match`"
      required:
      - namespace
      - rollout
      - targets
      - received
      - applied
      - needsRestart
      - failed
      - applications
      - buildKeys
      - unreadKeys
      - revision
    RolloutPage:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        rollouts:
          type: array
          items:
            $ref: "#/components/schemas/RolloutSummary"
          description: The rollouts on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        revision:
          type: integer
          format: int64
          description: "The revision of the list, which is also its ETag"
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - namespace
      - rollouts
      - revision
    RolloutSummary:
      type: object
      properties:
        name:
          type: string
          description: The item's name
        request:
          type: integer
          format: int64
          description: The change request whose items all share this rollout; absent
            if the item has its own
        delete:
          type: boolean
          description: Whether the item does not exist for targeted clients; absent
            otherwise
        revision:
          type: integer
          format: int64
          description: "The revision of the canary content, as targeted clients receive\
            \ it"
        version:
          type: integer
          format: int64
          description: "The rollout's ETag, for `If-Match`. It changes with the content,\
            \ the state and each step"
        state:
          type: string
          description: "One of `running`, `paused` and `halted`; a halted rollout\
            \ serves the published content to all clients"
        why:
          type: string
          description: "Why the rollout is paused or halted, or what it waits for;\
            \ absent if there is no reason"
        whyParts:
          type: array
          items:
            type: string
          description: "The statements of `why`, which spaces join. A retest adds\
            \ one for each of its events"
        mayBeIntended:
          type: boolean
          description: Whether `why` offers to go on with `requests=ignore`; absent
            otherwise
        waiting:
          type: boolean
          description: "Whether the rollout runs but lacks what `why` names, such\
            \ as a restart. It goes on once it has that; absent otherwise"
        needsAction:
          type: boolean
          description: "Whether it waits for something that a person must do, which\
            \ `why` names; absent otherwise"
        percent:
          type: integer
          format: int32
          description: "The percentage of matching clients that get the canary content,\
            \ 0 to 100"
        where:
          type: string
          description: The label selector that limits the clients `percent` applies
            to; empty if there is none
        clients:
          type: array
          items:
            type: string
          description: The names of clients that are targeted regardless of `percent`
        addresses:
          type: array
          items:
            type: string
          description: The source addresses and CIDR ranges that are targeted regardless
            of `percent`
        steps:
          type: string
          description: "The automatic steps, such as `5:10m,25:1h,100`; absent if\
            \ there are none"
        next:
          type: integer
          format: int32
          description: The percentage of the next automatic step; absent if none is
            pending
        nextAt:
          type: string
          description: "The earliest time of the next automatic step (RFC 3339); absent\
            \ if none is pending, or the rollout is waiting"
        failures:
          type: integer
          format: int32
          description: "How many processes may fail. With 0 (default), one rejection\
            \ or half of the canaries count as a failure"
        service:
          type: string
          description: The service of the clients that do not reveal their application;
            absent if none is named
        untried:
          type: string
          description: '`publish` goes on without the applications that do not use
            the canary yet; by default the rollout waits for them'
        metric:
          $ref: "#/components/schemas/PlannedMetric"
          description: A Prometheus query whose result must stay within a limit for
            each application's canaries
        bake:
          type: string
          description: "How long after its publication the change is rolled back if\
            \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        retest:
          type: boolean
          description: '`false` halts or rolls back at the first failure; by default
            Muster first tries to reproduce it'
        requests:
          type: string
          description: '`ignore` accepts a change that fails requests on purpose;
            by default Muster judges it by the requests that processes serve'
        author:
          type: string
          description: The rollout's author; may be empty
        message:
          type: string
          description: The reason given by the author; may be empty
        contentType:
          type: string
          description: The canary content's media type
        size:
          type: integer
          format: int32
          description: The canary content's size in bytes
        begun:
          type: string
          description: When the rollout of this content started (RFC 3339)
        modified:
          type: string
          description: When the rollout was last modified (RFC 3339)
      required:
      - name
      - revision
      - version
      - state
      - percent
      - where
      - clients
      - addresses
      - failures
      - author
      - message
      - contentType
      - size
      - begun
      - modified
    SchemaPage:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        schemas:
          type: array
          items:
            $ref: "#/components/schemas/SchemaSummary"
          description: "The schemas on this page, without their content"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        revision:
          type: integer
          format: int64
          description: "The revision of the list, which is also its ETag"
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - namespace
      - schemas
      - revision
    SchemaSummary:
      type: object
      properties:
        target:
          type: string
          description: The item or folder that the schema validates
        scope:
          type: string
          description: Whether the schema covers the named item (`item`) or all items
            in that folder (`prefix`)
        size:
          type: integer
          format: int32
          description: The schema's size in bytes
        revision:
          type: integer
          format: int64
          description: The revision that last modified the schema
        created:
          type: string
          description: When the schema was created (RFC 3339)
        modified:
          type: string
          description: When the schema was last modified (RFC 3339)
      required:
      - target
      - scope
      - size
      - revision
      - created
      - modified
    SchemaWritten:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        target:
          type: string
          description: The item or folder that the schema validates
        scope:
          type: string
          description: Whether the schema covers the named item (`item`) or all items
            in that folder (`prefix`)
        revision:
          type: integer
          format: int64
          description: The revision that last modified the schema
        result:
          type: string
          description: "What the write did: `created`, `replaced` or `unchanged`"
      required:
      - namespace
      - target
      - scope
      - revision
      - result
    SearchPage:
      type: object
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/ItemMatch"
          description: The items whose name or content matches
        instances:
          type: array
          items:
            $ref: "#/components/schemas/InstanceMatch"
          description: The instances whose address matches
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - items
      - instances
    Semaphore:
      type: object
      properties:
        name:
          type: string
          description: The semaphore's name
        held:
          type: boolean
          description: Whether at least one session holds it
        holders:
          type: array
          items:
            $ref: "#/components/schemas/PermitHolder"
          description: The first 100 holders
        waiters:
          type: array
          items:
            $ref: "#/components/schemas/PermitWaiter"
          description: "The first 100 waiters, in queue order"
        permits:
          type: integer
          format: int64
          description: The total number of permits
        free:
          type: integer
          format: int64
          description: The number of permits that are available
        revision:
          type: integer
          format: int64
          description: The revision of the latest change to its claims or settings;
            0 if it has neither
        lockDelaySeconds:
          type: number
          description: The seconds for which a claim still blocks others after its
            session ends without releasing it
        holdersTotal:
          type: integer
          format: int64
          description: "The number of holders, including those not listed"
        waitersTotal:
          type: integer
          format: int64
          description: "The number of waiters, including those not listed"
        keptBack:
          type: array
          items:
            $ref: "#/components/schemas/LockDelay"
          description: The claims of ended sessions that still block others until
            their lock delay has passed
      required:
      - name
      - held
      - holders
      - waiters
      - permits
      - free
      - revision
      - lockDelaySeconds
      - holdersTotal
      - waitersTotal
      - keptBack
    SemaphoreClaim:
      type: object
      properties:
        permits:
          type: integer
          format: int32
          maximum: 1000000
          minimum: 1
          description: The number of permits to acquire; 1 by default
        note:
          type: string
          maxLength: 256
          description: "A description of the claim for observers, up to 256 bytes"
    SemaphorePage:
      type: object
      properties:
        semaphores:
          type: array
          items:
            $ref: "#/components/schemas/SemaphoreSummary"
          description: The semaphores on this page
        total:
          type: integer
          format: int64
          description: The number of entries on all pages
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - semaphores
      - total
    SemaphoreSettings:
      type: object
      properties:
        permits:
          type: integer
          format: int32
          maximum: 1000000
          minimum: 1
          description: "The total number of permits, up to 1,000,000"
        lockDelaySeconds:
          type: integer
          format: int32
          maximum: 600
          minimum: 0
          description: "The seconds for which a claim still blocks others after its\
            \ session ends without releasing it, up to 600; 0 if omitted"
      required:
      - permits
    SemaphoreSummary:
      type: object
      properties:
        name:
          type: string
          description: The semaphore's name
        held:
          type: boolean
          description: Whether at least one session holds it
        holders:
          type: integer
          format: int64
          description: The number of sessions that hold it
        waiters:
          type: integer
          format: int64
          description: The number of sessions in the queue
        permits:
          type: integer
          format: int64
          description: The total number of permits
        free:
          type: integer
          format: int64
          description: The number of permits that are available
        revision:
          type: integer
          format: int64
          description: The revision of the latest change to its claims or settings;
            0 if it has neither
      required:
      - name
      - held
      - holders
      - waiters
      - permits
      - free
      - revision
    ServedLabel:
      type: object
      properties:
        label:
          type: string
          description: The branch or tag
        namespace:
          type: string
          description: The namespace that holds its items
        state:
          type: string
          description: The state of that namespace's source
        fetched:
          type: string
          description: The ID of the newest commit that a sync has accepted for it;
            absent before the first one
      required:
      - label
      - namespace
      - state
    ServedRef:
      type: object
      properties:
        commit:
          type: string
          description: The id of the commit that all clients get
        refNames:
          type: array
          items:
            type: string
          description: The names by which clients can ask for it
        hasLabels:
          type: boolean
          description: Whether further branches or tags are served as labels
      required:
      - commit
      - refNames
      - hasLabels
    Service:
      type: object
      properties:
        name:
          type: string
          description: The service's name
        revision:
          type: integer
          format: int64
          description: The revision that last modified the settings; 0 if they are
            the defaults
        owner:
          type: string
          description: "The team or person responsible for the service, if set"
        description:
          type: string
          description: "A free-text description of the service, if set"
        metadata:
          type: object
          additionalProperties:
            type: string
          description: Free-form text entries about the service
        protectionThreshold:
          type: number
          format: double
          description: "Mass-failure protection starts when more than this fraction\
            \ of the serving instances expires within one TTL; 1 disables it. By default\
            \ it is 0.5, and at least three must expire. Null restores that default"
        protectionMaxSeconds:
          type: integer
          format: int64
          description: "The maximum duration of a mass-failure protection, in seconds"
        weights:
          type: array
          items:
            $ref: "#/components/schemas/Weight"
          description: "Up to 16 rules, of which the first that matches overrides\
            \ an instance's registered weight"
        failoverBelow:
          type: integer
          format: int32
          description: "Consumers also get other regions' instances while fewer than\
            \ this many of this region's are passing. The default is 1, and 0 never\
            \ fails over"
        warnings:
          type: array
          items:
            type: string
          description: Says so if the weight rules that were just written leave no
            instance serving; otherwise absent
      required:
      - name
      - revision
      - owner
      - description
      - metadata
      - protectionThreshold
      - protectionMaxSeconds
      - weights
      - failoverBelow
    ServiceBody:
      type: object
      properties:
        owner:
          type: string
          maxLength: 256
          description: "The team or person responsible for the service, if set"
        description:
          type: string
          maxLength: 1024
          description: "A free-text description of the service, if set"
        metadata:
          type: object
          additionalProperties:
            type: string
          maxProperties: 64
          description: Free-form text entries about the service
        protectionThreshold:
          type:
          - number
          - "null"
          format: double
          maximum: 1
          exclusiveMinimum: 0
          description: "Mass-failure protection starts when more than this fraction\
            \ of the serving instances expires within one TTL; 1 disables it. By default\
            \ it is 0.5, and at least three must expire. Null restores that default"
        protectionMaxSeconds:
          type: integer
          format: int64
          maximum: 86400
          minimum: 10
          description: "The maximum duration of a mass-failure protection, in seconds"
        weights:
          type: array
          items:
            $ref: "#/components/schemas/Weight"
          maxItems: 16
          description: "Up to 16 rules, of which the first that matches overrides\
            \ an instance's registered weight"
        failoverBelow:
          type: integer
          format: int32
          maximum: 2147483647
          minimum: 0
          description: "Consumers also get other regions' instances while fewer than\
            \ this many of this region's are passing. The default is 1, and 0 never\
            \ fails over"
    ServiceEvent:
      type: object
      properties:
        atMillis:
          type: integer
          format: int64
          description: "When the first of the events happened, in Unix milliseconds"
        untilMillis:
          type: integer
          format: int64
          description: When the last one happened
        type:
          type: string
          description: "`arrived`, `left`, `serving` or `removed` for instances, and\
            \ `degraded`, `restored`, `dismissed` or `settings` for the service"
        cause:
          type: string
          description: "Why the instances do not serve, or were removed; absent if\
            \ they serve. See docs/reference/discovery.md#history"
        summary:
          type: string
          description: "What happened and why, for people"
        actor:
          type: string
          description: "The caller or bridge that caused it; absent if there is none,\
            \ or if merged events had several"
        count:
          type: integer
          format: int32
          description: The number of events in this entry
        instances:
          type: object
          additionalProperties:
            type: string
          description: "The address and port of each instance, by its id"
        complete:
          type: boolean
          description: Whether `instances` names every instance of the events
      required:
      - atMillis
      - untilMillis
      - type
      - summary
      - count
      - instances
      - complete
    ServiceHistory:
      type: object
      properties:
        service:
          type: string
          description: The service's name
        status:
          $ref: "#/components/schemas/ServiceStatus"
          description: '`up`; `impaired` if at least a third of its expected instances
            do not serve; `degraded`; `down` if none serves; or `empty` if it has
            no instance and no outage'
        serving:
          type: integer
          format: int32
          description: The number of serving instances
        expected:
          type: integer
          format: int32
          description: "The registered instances that have served and that nobody\
            \ has taken out, and the crashed ones of the last hour that no new one\
            \ has replaced"
        degraded:
          type: boolean
          description: Whether fewer than half of at least three expected instances
            have been serving for 20 seconds
        lostMillis:
          type: integer
          format: int64
          description: "When its last instance was lost, in Unix milliseconds; absent\
            \ unless it is down and has no instance left"
        missing:
          type: boolean
          description: Whether `expected` includes instances that have been removed
        samples:
          type: array
          items:
            $ref: "#/components/schemas/ServiceSample"
          description: "The counts after each change, oldest first. Where a long history\
            \ has merged two, it keeps the lower one"
        events:
          type: array
          items:
            $ref: "#/components/schemas/ServiceEvent"
          description: "The events of the last week, newest first. The leader writes\
            \ them about a second after they happen"
      required:
      - service
      - status
      - serving
      - expected
      - degraded
      - missing
      - samples
      - events
    ServiceInstance:
      type: object
      properties:
        id:
          type: string
          description: "The instance's id, which is unique within its service"
        revision:
          type: integer
          format: int64
          description: The revision that last modified the instance
        createdRevision:
          type: integer
          format: int64
          description: The revision that first registered the instance
        session:
          type: string
          description: The id of the instance's lease or shared session; absent if
            the instance is not ephemeral
        ttlSeconds:
          type: number
          description: The seconds within which the next heartbeat must arrive; absent
            if the instance needs none
        health:
          $ref: "#/components/schemas/Health"
          description: "The worst health among the instance's lease, heartbeat status\
            \ and checks"
        reason:
          type: string
          description: The output of the least healthy component when its health last
            changed; absent if the instance is passing
        unchecked:
          type: string
          description: "Why no node can run one of the instance's checks, so that\
            \ its health may be out of date; otherwise absent"
        traffic:
          $ref: "#/components/schemas/InstanceTraffic"
          description: "Whether the instance gets traffic after the service's weight\
            \ rules, and why not"
        kept:
          type: boolean
          description: True if mass-failure protection keeps the instance in traffic
            although its lease expired; otherwise absent
        keptBy:
          type: string
          enum:
          - service
          - zone
          description: Whether the protection is that of the `service` or the `zone`;
            absent unless `kept`
        draining:
          type: boolean
          description: True if the instance is being drained and gets no traffic;
            otherwise absent
        drainingSinceMillis:
          type: integer
          format: int64
          description: "When the drain began, in Unix milliseconds; absent unless\
            \ draining"
        maintenance:
          type: string
          description: The reason why the instance's host is in maintenance; absent
            if it is not
        remote:
          type: boolean
          description: True if the instance is registered in another region; otherwise
            absent
        unreachable:
          type: boolean
          description: "True if the instance's region or Kubernetes API server cannot\
            \ be reached, so that it may be out of date; otherwise absent. Consumers\
            \ get such an instance of another region only as a last resort"
        registeredBy:
          $ref: "#/components/schemas/Registrant"
          description: "The client whose registration created or last changed the\
            \ instance; absent for a bridge's copy, or if an earlier release stored\
            \ it"
        address:
          type: string
          description: The IP address or host name at which consumers reach the instance
        port:
          type: integer
          format: int64
          description: The default port; 0 if the instance has none
        ports:
          type: array
          items:
            $ref: "#/components/schemas/PortBody"
          description: "The instance's named ports, up to 16"
        weight:
          type: integer
          format: int64
          description: "The relative share of traffic, after the service's weight\
            \ rules; 0 gets none. If a Nacos instance has a fractional weight, all\
            \ weights of the service are multiplied by a power of ten"
        zone:
          type: string
          description: "The instance's rack, data center or availability zone, if\
            \ any"
        region:
          type: string
          description: "The group of nearby zones that the instance is in, if any"
        version:
          type: string
          description: "The version of the instance's software, if any"
        tags:
          type: array
          items:
            type: string
          description: "The instance's tags, an unordered set"
        metadata:
          type: object
          additionalProperties:
            type: string
          description: "Free-form text entries, which selectors can match"
        graceSeconds:
          type: integer
          format: int64
          description: "The seconds from lease expiry to removal; absent if the registration\
            \ set none, in which case the TTL applies"
      required:
      - id
      - revision
      - createdRevision
      - health
      - traffic
      - address
      - port
      - weight
      - tags
      - metadata
    ServicePage:
      type: object
      properties:
        services:
          type: array
          items:
            $ref: "#/components/schemas/ServiceSummary"
          description: "The services on this page, with their instance counts"
        total:
          type: integer
          format: int64
          description: The number of services before filtering
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - services
      - total
    ServiceProtectionEnded:
      type: object
      properties:
        service:
          type: string
          description: The service's name
        revision:
          type: integer
          format: int64
          description: A revision at which the protection has ended
      required:
      - service
      - revision
    ServiceReset:
      type: object
      properties:
        name:
          type: string
          description: The service's name
        revision:
          type: integer
          format: int64
          description: The revision that reset the settings
      required:
      - name
      - revision
    ServiceSample:
      type: object
      properties:
        atMillis:
          type: integer
          format: int64
          description: "When these counts began to hold, in Unix milliseconds"
        serving:
          type: integer
          format: int32
          description: The number of serving instances
        expected:
          type: integer
          format: int32
          description: "The registered instances that have served and that nobody\
            \ has taken out, and the crashed ones of the last hour that no new one\
            \ has replaced"
      required:
      - atMillis
      - serving
      - expected
    ServiceStatus:
      type: string
      enum:
      - up
      - impaired
      - degraded
      - down
      - empty
    ServiceSummary:
      type: object
      properties:
        name:
          type: string
          description: The service's name
        owner:
          type: string
          description: "The team or person responsible for the service, if set"
        description:
          type: string
          description: "A free-text description of the service, if set"
        status:
          $ref: "#/components/schemas/ServiceStatus"
          description: '`up`; `impaired` if at least a third of its expected instances
            do not serve; `degraded`; `down` if none serves; or `empty` if it has
            no instance and no outage'
        instances:
          type: integer
          format: int64
          description: The number of registered instances
        serving:
          type: integer
          format: int64
          description: The number of healthy instances that get traffic. The service
            is down while this is 0
        passing:
          type: integer
          format: int64
          description: "The number of instances that `health=passing` lists, which\
            \ includes kept ones and those of weight 0"
        kept:
          type: integer
          format: int64
          description: The number of instances that pass only because of mass-failure
            protection
        drained:
          type: integer
          format: int64
          description: The number of instances that are drained or in maintenance
        maintenance:
          type: integer
          format: int64
          description: "The number of instances in maintenance, which `drained` includes"
        unhealthy:
          type: integer
          format: int64
          description: "The number of instances that warn, fail or are kept, and that\
            \ nobody has taken out"
        remote:
          type: integer
          format: int64
          description: "The number of instances in other regions, which no other count\
            \ includes"
        missing:
          type: integer
          format: int64
          description: "The number of crashed instances of the last hour that have\
            \ been removed, and for which no other has registered; absent if there\
            \ are none"
        protected:
          $ref: "#/components/schemas/Protection"
          description: The service's active mass-failure protection; absent if there
            is none
        degraded:
          type: boolean
          description: True if fewer than half of its expected instances have been
            serving for 20 seconds; otherwise absent
        lostMillis:
          type: integer
          format: int64
          description: "When its last instance was lost, in Unix milliseconds; absent\
            \ unless it is down and has no instance left"
        revision:
          type: integer
          format: int64
          description: The revision of the latest change to the service or its instances;
            0 if it has neither instances nor settings
      required:
      - name
      - status
      - instances
      - serving
      - passing
      - revision
    SessionBody:
      type: object
      properties:
        ttlSeconds:
          type: integer
          format: int64
          maximum: 86400
          minimum: 2
          description: "The seconds without a heartbeat after which the session expires,\
            \ 2 to 86,400; 15 by default"
        owner:
          type: string
          maxLength: 256
          description: "A free-text name for the client, up to 256 bytes, shown with\
            \ the session's claims"
    SessionClosed:
      type: object
      properties:
        id:
          type: string
          description: The session's id
        revision:
          type: integer
          format: int64
          description: The revision that closed the session and deleted its nodes
      required:
      - id
      - revision
    SessionDetail:
      required:
      - id
      - owner
      - ttlSeconds
      - openedMillis
      - nodes
      - paths
      type: object
      properties:
        owner:
          type: string
          description: The name that the client gave when it created the session;
            may be empty
        millisLeft:
          type: integer
          format: int64
          description: The milliseconds until the session expires without a heartbeat;
            reported only by the leader
        nodes:
          type: integer
          format: int64
          description: The number of ephemeral tree nodes that the session owns
        openedMillis:
          type: integer
          format: int64
          description: "When the session was created, in Unix milliseconds"
        id:
          type: string
          description: The session's id
        ttlSeconds:
          type: number
          description: The seconds without a heartbeat after which the session expires
        paths:
          type: array
          items:
            type: string
          description: The paths of the first 100 ephemeral nodes that the session
            owns
    SessionOpened:
      type: object
      properties:
        id:
          type: string
          description: The session's id
        secret:
          type: string
          description: "The value for the `Muster-Session-Secret` header, which only\
            \ this response contains"
        ttlSeconds:
          type: number
          description: The seconds without a heartbeat after which the session expires
        revision:
          type: integer
          format: int64
          description: The revision that created the session
      required:
      - id
      - secret
      - ttlSeconds
      - revision
    SessionPage:
      type: object
      properties:
        sessions:
          type: array
          items:
            $ref: "#/components/schemas/SessionSummary"
          description: "The sessions on this page, sorted by id"
        total:
          type: integer
          format: int64
          description: The number of sessions on all pages
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
      required:
      - sessions
      - total
    SessionRenewed:
      type: object
      properties:
        id:
          type: string
          description: The session's id
        ttlSeconds:
          type: number
          description: The seconds without a heartbeat after which the session expires
      required:
      - id
      - ttlSeconds
    SessionSummary:
      type: object
      properties:
        id:
          type: string
          description: The session's id
        owner:
          type: string
          description: The name that the client gave when it created the session;
            may be empty
        ttlSeconds:
          type: number
          description: The seconds without a heartbeat after which the session expires
        openedMillis:
          type: integer
          format: int64
          description: "When the session was created, in Unix milliseconds"
        nodes:
          type: integer
          format: int64
          description: The number of ephemeral tree nodes that the session owns
        millisLeft:
          type: integer
          format: int64
          description: The milliseconds until the session expires without a heartbeat;
            reported only by the leader
      required:
      - id
      - owner
      - ttlSeconds
      - openedMillis
      - nodes
    SettingsBody:
      minProperties: 1
      type: object
      properties:
        dataBudgetBytes:
          type: integer
          format: int64
          maximum: 1099511627776
          minimum: 1048576
          description: "The limit on the size of the data tree, in bytes; keeps its\
            \ value if omitted"
        requestsPerSecond:
          $ref: "#/components/schemas/RequestsPerSecond"
          description: The rate limits that each node enforces; omitted limits keep
            their values
    SetupAccess:
      type: object
      properties:
        roles:
          type: array
          items:
            $ref: "#/components/schemas/SetupRole"
          description: The roles that have grants in the namespace
        tokens:
          type: array
          items:
            $ref: "#/components/schemas/SetupToken"
          description: The tokens that have one of those roles
        revoked:
          type: array
          items:
            $ref: "#/components/schemas/SetupToken"
          description: "The tokens that came with the namespace's cut-over, and have\
            \ been deleted since"
        inheritedRoles:
          type: object
          additionalProperties:
            type: string
          description: "A hash of each role that came with the cut-over, by name.\
            \ An old primary whose role has this hash follows its later edits"
        administrators:
          type: array
          items:
            type: string
          description: "The names of the tokens that administer the cluster, which\
            \ are not followed"
      required:
      - roles
      - tokens
      - revoked
      - inheritedRoles
      - administrators
    SetupLabel:
      type: object
      properties:
        name:
          type: string
          description: The branch or tag
        version:
          type: string
          description: A text that changes with the label's commit and files
      required:
      - name
      - version
    SetupRole:
      type: object
      properties:
        name:
          type: string
          description: The role's name
        description:
          type: string
          description: Its description
        grants:
          type: array
          items:
            type: string
          description: "Its grants in the namespace, each as verbs and an address\
            \ that is relative to the namespace"
        holders:
          type: array
          items:
            type: string
          description: "The groups, certificates and service accounts that hold it"
      required:
      - name
      - description
      - grants
      - holders
    SetupToken:
      type: object
      properties:
        name:
          type: string
          description: The token's name
        digest:
          type: string
          description: The SHA-256 of its secret
        roles:
          type: array
          items:
            type: string
          description: Those of its roles that have grants in the namespace
        expiresMillis:
          type: integer
          format: int64
          description: When it expires; absent if it does not
      required:
      - name
      - digest
      - roles
    SetupWebhook:
      type: object
      properties:
        name:
          type: string
          description: The webhook's name
        url:
          type: string
          description: "Its URL, or only the origin if the URL is among the credentials"
        format:
          type: string
          description: The format of its messages
        events:
          type: array
          items:
            type: string
          description: Its filters; empty for all events
      required:
      - name
      - url
      - format
      - events
    SignIn:
      type: object
      properties:
        token:
          type: string
          description: "An API token, instead of `name` and `password`"
        name:
          type: string
          description: The user's name
        password:
          type: string
          description: The user's password
    SkippedFile:
      type: object
      properties:
        file:
          type: string
          description: The file's path in the archive
        why:
          type: string
          description: Why the file was ignored
      required:
      - file
      - why
    SnapshotItem:
      type: object
      properties:
        name:
          type: string
          description: The item's name
        revision:
          type: integer
          format: int64
          description: The revision of its latest change
        sharedRevisions:
          type: array
          items:
            type: integer
            format: int64
          description: The retained revisions that changed both this item and another
            one
        deleted:
          type: boolean
          description: Whether the latest change deleted it
        contentType:
          type: string
          description: Its media type; empty if it is deleted
        content:
          type: string
          description: "The Base64 of its content, decrypted if it is a secret; absent\
            \ if it is deleted or withheld"
        withheld:
          type: string
          description: Why a secret's content is missing
        owner:
          type: string
          description: "Its contact, or empty"
        description:
          type: string
          description: "Its description, or empty"
        labels:
          type: object
          additionalProperties:
            type: string
          description: Its labels
        secret:
          type: boolean
          description: Whether it is stored encrypted
      required:
      - name
      - revision
      - sharedRevisions
      - deleted
      - contentType
      - owner
      - description
      - labels
      - secret
    SnapshotSchema:
      type: object
      properties:
        target:
          type: string
          description: The item or folder that the schema applies to
        coversFolder:
          type: boolean
          description: Whether the target is a folder
        content:
          type: string
          description: The Base64 of the JSON Schema
        enforcesFormats:
          type: boolean
          description: Whether the keyword `format` is enforced
      required:
      - target
      - coversFolder
      - content
      - enforcesFormats
    SourceBody:
      required:
      - url
      type: object
      properties:
        url:
          type: string
          description: "The repository, as `https://`, `http://`, `ssh://`, `git://`\
            \ or `user@host:path`, without a password"
        ref:
          type: string
          description: The branch or tag to follow; the default `HEAD` is the repository's
            default branch
        folder:
          type: string
          description: The folder of the repository to read; empty for all of it
        into:
          type: string
          description: The folder of the namespace that mirrors the files; empty for
            the whole namespace
        intervalSeconds:
          type: integer
          format: int32
          maximum: 86400
          minimum: 1
          description: How often the leader asks for a new commit; 30 by default
        username:
          type: string
          description: The HTTP user for `token`; `git` is sent if it is empty
        token:
          type: string
          description: "The HTTP password or access token; kept if omitted and the\
            \ server is the same, removed if empty, and required again to read other\
            \ files"
        sshKey:
          type: string
          description: "The SSH private key, without a passphrase; kept if omitted,\
            \ and required again to read other files"
        hostKeys:
          type: string
          description: "The SSH server's public keys, as `ssh-keyscan` prints them;\
            \ required for SSH"
        caCertificate:
          type: string
          description: "The PEM certificates to trust for HTTPS, instead of the JVM's"
        webhookSecret:
          type: string
          description: "The secret that signs push webhooks; kept if omitted, removed\
            \ if empty"
        rollout:
          $ref: "#/components/schemas/PlannedRollout"
          description: "The canary for the items that a commit changes; without it,\
            \ all clients get a commit at once"
        pin:
          type: string
          description: The full id of a commit to stay at; empty for the newest commit
            of `ref`
        exclude:
          type: array
          items:
            type: string
          description: "The files to leave out, as patterns of `.gitignore`; a sync\
            \ leaves their items alone"
        repositories:
          type: array
          items:
            $ref: "#/components/schemas/RepositoryBody"
          description: "Further repositories, highest precedence first"
        labels:
          type: array
          items:
            type: string
          description: "The branches and tags to serve as Spring labels, as patterns\
            \ with `*`; a leading `!` leaves them out"
        labelsMax:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          description: How many labels get a namespace; 100 by default
        overtaking:
          type: boolean
          description: "Whether a commit may be published before an earlier one, once\
            \ their common applications have tried it; true for a new source, and\
            \ kept if omitted"
        charset:
          type: array
          items:
            type: string
          description: "The charsets of text files that are not valid UTF-8, each\
            \ as a pattern of `.gitignore` and a name, such as `*.properties ISO-8859-1`;\
            \ the last match decides, and it is kept if omitted"
    SourceCommit:
      type: object
      properties:
        id:
          type: string
          description: The commit's full id
        author:
          type: string
          description: The author's name and email address
        subject:
          type: string
          description: "The first paragraph of the commit message, shortened"
        time:
          type: string
          description: When it was committed
      required:
      - id
      - author
      - subject
      - time
    SourceCopy:
      type: object
      properties:
        progress:
          type: string
          description: "The source's settings, status and unpublished changes, in\
            \ an internal form"
        fingerprints:
          type: string
          description: The hashes of the files in its newest commit
        served:
          $ref: "#/components/schemas/ServedRef"
          description: The branch or tag that the namespace serves
      required:
      - progress
      - fingerprints
      - served
    SourceError:
      type: object
      properties:
        message:
          type: string
          description: What went wrong
        commit:
          $ref: "#/components/schemas/SourceCommit"
          description: The commit that could not be applied; absent if none could
            be read
        problems:
          type: array
          items:
            $ref: "#/components/schemas/FileProblem"
          description: "The invalid files, at most 20"
        harms:
          type: array
          items:
            $ref: "#/components/schemas/RefusedHarm"
          description: "What the waiting commits would do, and what a sync can name\
            \ in `allow`; absent if none waits for that"
        since:
          type: string
          description: When this failure first occurred
      required:
      - message
      - problems
      - since
    SourceFailures:
      type: object
      properties:
        kind:
          type: string
          description: "`log` for a logger, or `call` for a client that makes outgoing\
            \ calls"
        name:
          type: string
          description: "The name of the logger or client, or `*` for all that are\
            \ not counted by name"
        failures:
          type: integer
          format: int64
          description: The ERROR events or the failed calls
        calls:
          type: integer
          format: int64
          description: All calls of a client. Absent for a logger
      required:
      - kind
      - name
      - failures
    SourcePage:
      type: object
      properties:
        sources:
          type: array
          items:
            $ref: "#/components/schemas/SourceSummary"
          description: "The sources on this page, sorted by namespace"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - sources
    SourcePreview:
      type: object
      properties:
        commit:
          type: string
          description: The id of the commit that was planned
        created:
          type: array
          items:
            type: string
          description: The items that the sync would create
        replaced:
          type: array
          items:
            type: string
          description: The items whose content or metadata it would change
        deleted:
          type: array
          items:
            type: string
          description: The items that it would delete
        unchanged:
          type: integer
          format: int32
          description: The number of items that equal their files
        opensRequest:
          type: boolean
          description: Whether the commit would become a change request
        mayRestart:
          type: array
          items:
            type: string
          description: The applications that read a changed item and have opted in
            to restarts
        downDuringRestart:
          type: array
          items:
            type: string
          description: "Those of them that have only one process with some profiles,\
            \ and are down while Muster restarts it"
        warnings:
          type: array
          items:
            type: string
          description: "The files that would be skipped or do not parse, and what\
            \ the sync would wait for"
      required:
      - commit
      - created
      - replaced
      - deleted
      - unchanged
      - opensRequest
      - mayRestart
      - downDuringRestart
      - warnings
    SourceSummary:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        url:
          type: string
          description: The repository
        ref:
          type: string
          description: The branch or tag that the namespace follows
        failure:
          type: string
          description: Why the last sync failed; absent if it succeeded or only waits
            for a freeze or rollout
      required:
      - namespace
      - url
      - ref
    SpringConfiguration:
      type: object
      properties:
        layers:
          type: array
          items:
            $ref: "#/components/schemas/EffectiveLayer"
          description: "The items and documents that were read, lowest precedence\
            \ first"
        sources:
          type: array
          items:
            $ref: "#/components/schemas/SpringSource"
          description: "The property sources, lowest precedence first"
      required:
      - layers
      - sources
    SpringSource:
      type: object
      properties:
        item:
          type: string
          description: The item that defines the values; absent for the node's `muster.spring.overrides`
        values:
          type: object
          additionalProperties: {}
          description: "The strings, numbers and booleans by key, with placeholders\
            \ as written"
      required:
      - values
    StandbyBridge:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace in this cluster
        bridge:
          type: string
          description: The bridge's name
      required:
      - namespace
      - bridge
    Subscriber:
      type: object
      properties:
        client:
          type: string
          description: The name in the client's `Muster-Client` header; absent if
            it sends none
        instance:
          type: string
          description: "The ID of the instance that the client has registered, which\
            \ is the name of its process; absent if it has none, several or a hidden\
            \ one"
        kind:
          type: string
          enum:
          - poll
          - stream
          - read
          description: "How the client watches: `poll` or `stream`. A drain also lists\
            \ clients that only `read`, with their protocol as the `query`"
        address:
          type: string
          description: The client's network address
        userAgent:
          type: string
          description: The client's `User-Agent` header
        query:
          type: string
          description: "Distinguishes the client's subscriptions to the same resource,\
            \ for example by their filters"
        node:
          type: string
          description: The node that the client last contacted
        confirmed:
          type: integer
          format: int64
          description: The revision that the client has confirmed it has; absent if
            it has confirmed none
        told:
          type: integer
          format: int64
          description: The newest revision sent to the client; absent if none was
            sent
        connected:
          type: boolean
          description: Whether the client has a waiting request or an open stream
            now
        heardSecondsAgo:
          type: integer
          format: int64
          description: The seconds since a request of the client last arrived or ended
      required:
      - kind
      - address
      - userAgent
      - query
      - node
      - connected
      - heardSecondsAgo
    SubscriberList:
      type: object
      properties:
        service:
          type: string
          description: The service's name
        subscribers:
          type: array
          items:
            $ref: "#/components/schemas/Subscriber"
          description: "The clients that watch the service, furthest behind first,\
            \ up to `limit`"
        total:
          type: integer
          format: int64
          description: "The number of subscribers, including those beyond `limit`"
        notKept:
          type: integer
          format: int64
          description: The number of requests that are not tracked because a node's
            subscriber registry was full
        silentNodes:
          type: array
          items:
            type: string
          description: "The nodes that did not respond, whose data is missing from\
            \ the result"
      required:
      - service
      - subscribers
      - total
      - notKept
      - silentNodes
    Succession:
      type: object
      properties:
        promotion:
          type: string
          description: "The id of the cut-over that made the namespace the primary,\
            \ or empty"
        promotedFrom:
          type: string
          description: "Identifies the namespace that it followed until then, or is\
            \ empty"
        knownPromotion:
          type: string
          description: "The id of the last cut-over of a standby that it has learned\
            \ of, or empty"
        superseded:
          type: boolean
          description: "Whether the namespace refuses changes, because its standby\
            \ has become the primary"
        following:
          type: boolean
          description: Whether it is a standby itself
        maySupersede:
          type: boolean
          description: Whether the caller may announce a cut-over
      required:
      - promotion
      - promotedFrom
      - knownPromotion
      - superseded
      - following
      - maySupersede
    SyncConfigured:
      type: object
      properties:
        name:
          type: string
          description: "The name of the lock, election or semaphore"
        permits:
          type: integer
          format: int64
          description: The total number of permits; only for a semaphore
        lockDelaySeconds:
          type: number
          description: The seconds for which a claim still blocks others after its
            session ends without releasing it
        revision:
          type: integer
          format: int64
          description: The revision after the settings were written
      required:
      - name
      - lockDelaySeconds
      - revision
    SyncDeleted:
      type: object
      properties:
        name:
          type: string
          description: "The name of the lock, election or semaphore"
        revision:
          type: integer
          format: int64
          description: The revision after the settings were deleted
      required:
      - name
      - revision
    SyncSummary:
      type: object
      properties:
        name:
          type: string
          description: The name of the lock or election
        held:
          type: boolean
          description: Whether at least one session holds it
        holders:
          type: integer
          format: int64
          description: The number of sessions that hold it
        waiters:
          type: integer
          format: int64
          description: The number of sessions in the queue
        revision:
          type: integer
          format: int64
          description: The revision of the latest change to its claims or settings;
            0 if it has neither
      required:
      - name
      - held
      - holders
      - waiters
      - revision
    SyncTriggered:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        revision:
          type: integer
          format: int64
          description: The revision that recorded the trigger
      required:
      - namespace
      - revision
    TcpCheck:
      required:
      - id
      - type
      type: object
      properties:
        secondOpinion:
          type: boolean
          description: "Also has another node confirm a failure that has a response,\
            \ such as a 503; false by default. A failure without a response is always\
            \ confirmed"
        address:
          type: string
          description: "Another host to probe, which requires a port number; the instance's\
            \ address by default"
        port:
          oneOf:
          - $ref: "#/components/schemas/PortNumber"
          - type: string
          description: "A port number, or the name of one of the instance's ports;\
            \ the instance's default port if omitted"
        initial:
          $ref: "#/components/schemas/Health"
          description: The health before the first result; `critical` by default
        unhealthyThreshold:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          description: The number of consecutive worse results that degrade the health;
            3 by default
        timeoutMillis:
          type: integer
          format: int32
          maximum: 60000
          minimum: 100
          description: "The milliseconds allowed for DNS, connecting, TLS and the\
            \ response; by default 3,000, capped at the interval"
        id:
          type: string
          maxLength: 32
          minLength: 1
          description: "The check's id, which is unique within the instance"
        healthyThreshold:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          description: The number of consecutive better results that improve the health;
            1 by default
        intervalSeconds:
          type: integer
          format: int32
          maximum: 86400
          minimum: 1
          description: "The seconds between probes, less up to 10% of jitter; 10 by\
            \ default"
        type:
          type: string
          enum:
          - tcp
          description: The kind of probe
    TimelineChange:
      type: object
      properties:
        revision:
          type: integer
          format: int64
          description: "The revision that published or aborted the change, or that\
            \ started its running canary"
        at:
          type: string
          description: When that happened
        canaryRevision:
          type: integer
          format: int64
          description: "The revision that started its canary, which tells it from\
            \ the change that has replaced it; absent if it had no canary"
        canaryAt:
          type: string
          description: "When its canary started; absent if it had none, or if that\
            \ was not recorded"
        origin:
          type: string
          description: "One of `direct`, `request`, `import`, `promotion`, `git`,\
            \ `region` and `bridge`; `unknown` if that was not recorded"
        rollback:
          type: boolean
          description: Whether it returns to earlier releases
        forced:
          type: boolean
          description: True if it is a rollback that an administrator has published
            despite approvals and freezes
        outcome:
          type: string
          description: "One of `rolling-out`, `paused`, `halted`, `aborted`, `replaced`,\
            \ `published`, `incomplete`, `partly-rolled-back` and `rolled-back`"
        untried:
          type: boolean
          description: Whether it was published although an affected application had
            not tried its canary
        why:
          type: string
          description: "Why its canary waits, has halted or is paused, or which failures\
            \ it was cleared of"
        bake:
          $ref: "#/components/schemas/BakeStatus"
          description: "Its bake time, until 15 minutes after the end, or for a week\
            \ if there is a `why`"
        authors:
          type: array
          items:
            type: string
          description: The authors of its commits and releases
        message:
          type: string
          description: The message of its releases
        allowed:
          type: array
          items:
            type: string
          description: "The harms that the change was allowed to do, such as `break`;\
            \ absent if there are none"
        commits:
          type: array
          items:
            $ref: "#/components/schemas/GitCommit"
          description: "The newest of its Git commits, oldest first"
        request:
          type: integer
          format: int64
          description: The number of its change request
        applications:
          type: array
          items:
            type: string
          description: The first 100 applications that read the listed items now
        items:
          type: array
          items:
            $ref: "#/components/schemas/TimelineItem"
          description: The first 100 of its items that the filter selects
        itemCount:
          type: integer
          format: int32
          description: "The number of its items, also beyond the filter; in a filtered\
            \ list, of those that are visible"
      required:
      - revision
      - at
      - origin
      - rollback
      - outcome
      - untried
      - authors
      - message
      - commits
      - applications
      - items
      - itemCount
    TimelineEvent:
      type: object
      properties:
        kind:
          $ref: "#/components/schemas/EntryKind"
          description: "What it is about. `recovery` is the return of instances to\
            \ traffic, and `rules` a change of approvals, freezes or the required\
            \ canary"
        revision:
          type: integer
          format: int64
          description: The revision of its last event; absent if that was not recorded
        at:
          type: string
          description: When its last event happened. Equal events within ten seconds
            are one entry
        actor:
          type: string
          description: "Who has caused it; absent if nobody has, or if that is not\
            \ known"
        service:
          type: string
          description: The service from whose history it comes
        summary:
          type: string
          description: "What has happened, or the first items of a change"
        before:
          type: string
          description: The state that it has replaced; absent if that is not known.
            A change has diffs instead
        after:
          type: string
          description: The state that it has left
        undo:
          type: string
          description: "The command that undoes it; absent if it has none, or if a\
            \ later entry has replaced its effect"
        mayUndo:
          type: boolean
          description: Whether it has an `undo` that the caller's permissions allow.
            A rollback also checks each item
        change:
          $ref: "#/components/schemas/TimelineChange"
          description: "The change, if that is its kind"
      required:
      - kind
      - at
      - summary
      - mayUndo
    TimelineEventPage:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        entries:
          type: array
          items:
            $ref: "#/components/schemas/TimelineEvent"
          description: "The entries, newest first"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - namespace
      - entries
    TimelineItem:
      type: object
      properties:
        name:
          type: string
          description: The item's name
        action:
          type: string
          description: The action of its release; absent if the change is not published
        release:
          type: integer
          format: int64
          description: The number of its release; absent if the change is not published
        unified:
          type: string
          description: "The diff, if `diff` is set; absent if there is `whyNoDiff`"
        whyNoDiff:
          type: string
          description: "Why the diff that was asked for is missing, as a sentence"
      required:
      - name
    TimelinePage:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace's name
        changes:
          type: array
          items:
            $ref: "#/components/schemas/TimelineChange"
          description: "The changes, newest first"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - namespace
      - changes
    TokenBody:
      type: object
      properties:
        name:
          type: string
          description: "The token's name, to which its writes are attributed"
        roles:
          type: array
          items:
            type: string
          description: The names of the token's roles
        expiresInSeconds:
          type: integer
          format: int64
          description: "The token's lifetime in seconds; without it, the token never\
            \ expires"
      required:
      - name
      - roles
    TokenInfo:
      type: object
      properties:
        name:
          type: string
          description: "The token's name, to which its writes are attributed"
        roles:
          type: array
          items:
            type: string
          description: The names of the token's roles
        created:
          type: string
          description: When the token was created (RFC 3339)
        createdBy:
          type: string
          description: The creator's name; empty if the creator was not authenticated
        expires:
          type: string
          description: When the token expires (RFC 3339); absent if it never does
        lastUsed:
          type: string
          description: "When the token was last used (RFC 3339), accurate to an hour;\
            \ absent if no use is recorded"
        revision:
          type: integer
          format: int64
          description: "The revision that last changed the token, for `If-Match`"
      required:
      - name
      - roles
      - created
      - createdBy
      - revision
    TokenPage:
      type: object
      properties:
        tokens:
          type: array
          items:
            $ref: "#/components/schemas/TokenInfo"
          description: "The tokens on this page, without their secrets"
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
      required:
      - tokens
    TrafficFigures:
      type: object
      properties:
        requests:
          type: integer
          format: int64
          description: The number of requests
        serverErrors:
          type: integer
          format: int64
          description: The requests that ended with a status of 500 or above
        clientErrors:
          type: integer
          format: int64
          description: The requests that ended with a status from 400 to 499
        perSecond:
          type: number
          format: double
          description: The rate of requests. Absent until every process has reported
            on the step
        serverErrorShare:
          type: number
          format: double
          description: "The share of server errors, from 0 to 1. Absent without requests"
        clientErrorShare:
          type: number
          format: double
          description: "The share of client errors, from 0 to 1. Absent without requests"
        p90Millis:
          type: integer
          format: int64
          description: "The 90th percentile of the time until the response starts,\
            \ estimated from buckets and at most 10,000. Absent without requests"
        loggedErrors:
          type: integer
          format: int64
          description: The ERROR events of all loggers. Absent if none were counted
        failedCalls:
          type: integer
          format: int64
          description: The outgoing calls that failed. Absent if none were counted
      required:
      - requests
      - serverErrors
      - clientErrors
    TrafficPoint:
      type: object
      properties:
        at:
          type: string
          description: The start of the step
        total:
          $ref: "#/components/schemas/TrafficFigures"
          description: The requests of all processes. Absent if this node has no counts
            for the step
        withChange:
          $ref: "#/components/schemas/TrafficFigures"
          description: "During a canary or a retest, the requests of the processes\
            \ that had the change"
        withoutChange:
          $ref: "#/components/schemas/TrafficFigures"
          description: "During a canary or a retest, the requests of the other processes"
      required:
      - at
    TrafficReason:
      type: string
      enum:
      - maintenance
      - drained
      - offline
      - critical
      - unhealthy
      - weight
    TrafficResult:
      type: string
      enum:
      - serving
      - warning
      - kept
      - out
    Transfer:
      type: object
      properties:
        namespace:
          type: string
          description: The destination namespace
        dryRun:
          type: boolean
          description: Whether this is only a preview and nothing was written
        origin:
          type: string
          description: A description of the source of the items
        opensRequest:
          type: boolean
          description: Whether the changes go into a change request instead of being
            published
        request:
          type: integer
          format: int64
          description: The number of the change request that was opened; absent in
            a dry run and for a publication
        rollingOut:
          type: boolean
          description: True if the namespace's default rollout has started for that
            request
        created:
          type: integer
          format: int32
          description: "The number of items created, or that a dry run would create"
        replaced:
          type: integer
          format: int32
          description: "The number of items replaced, or that a dry run would replace"
        deleted:
          type: integer
          format: int32
          description: "The number of items deleted, or that a dry run would delete"
        unchanged:
          type: integer
          format: int32
          description: The number of items that already match the source
        steps:
          type: array
          items:
            $ref: "#/components/schemas/TransferStep"
          description: The action for each item
        blockers:
          type: array
          items:
            $ref: "#/components/schemas/TransferBlocker"
          description: Why the real run would fail now; empty unless this is a dry
            run
        applications:
          type: array
          items:
            $ref: "#/components/schemas/ApplicationChange"
          description: "The applications whose effective values change, as far as\
            \ the caller may read them"
        applicationsTruncated:
          type: boolean
          description: Whether a limit or a missing permission left an application
            out
        skipped:
          type: array
          items:
            $ref: "#/components/schemas/SkippedFile"
          description: The files that were ignored
        warnings:
          type: array
          items:
            type: string
          description: Problems that did not prevent the transfer but should be reviewed
      required:
      - namespace
      - dryRun
      - origin
      - opensRequest
      - created
      - replaced
      - deleted
      - unchanged
      - steps
      - blockers
      - applications
      - applicationsTruncated
      - skipped
      - warnings
    TransferBlocker:
      type: object
      properties:
        code:
          type: string
          description: "The kind of blocker, as an error code such as `frozen` or\
            \ `review-needed`"
        detail:
          type: string
          description: "What blocks the change, and how to resolve it"
        item:
          type: string
          description: The blocked item; absent if the blocker concerns the whole
            change
      required:
      - code
      - detail
    TransferStep:
      type: object
      properties:
        name:
          type: string
          description: "The item's hierarchical name, such as `checkout/application.yaml`"
        action:
          type: string
          description: "The planned action: `create`, `replace`, `delete` or `unchanged`"
        base:
          type: integer
          format: int64
          description: The revision of the item that the plan is based on; absent
            if the item does not exist
        result:
          type: string
          description: "The outcome of the action; absent in a dry run, for a change\
            \ request and for an unchanged item"
        revision:
          type: integer
          format: int64
          description: The revision that wrote the item; absent if it was not written
        problem:
          type: string
          description: Why the item was not written; absent if there was no error
        unified:
          type: string
          description: "The change as a unified diff; only with `diff=true`, and never\
            \ for a secret"
        metadata:
          type: array
          items:
            $ref: "#/components/schemas/MetadataDiff"
          description: The metadata fields that change; absent if none does
        canary:
          type: boolean
          description: True if the new content starts as a canary; otherwise absent
        secret:
          type: boolean
          description: True if the item is stored as a secret; otherwise absent
        abortsRollout:
          type: boolean
          description: True if `steps=none` aborts a running rollout of the item;
            otherwise absent
      required:
      - name
      - action
    UnpublishedChange:
      type: object
      properties:
        state:
          type: string
          description: "One of `syncing`, `queued`, `in-review`, `rolling-out`, `blocked`,\
            \ `failed`, `halted`, `aborted`, `rejected`, `overridden` and `rolled-back`"
        commits:
          type: array
          items:
            $ref: "#/components/schemas/GitCommit"
          description: "Its commits, oldest first"
        items:
          type: array
          items:
            type: string
          description: The first 20 of its items that the caller may read
        itemCount:
          type: integer
          format: int32
          description: The number of its items
        request:
          type: integer
          format: int64
          description: The number of its change request
        reason:
          type: string
          description: "Why it does not go on by itself, or what its canary waits\
            \ for"
        overtakes:
          type: array
          items:
            type: string
          description: "Items of the earlier changes that it is published before,\
            \ if its applications try it"
      required:
      - state
      - commits
      - items
      - itemCount
      - overtakes
    UnreadKey:
      type: object
      properties:
        key:
          type: string
          description: The key that has changed
        similar:
          type: string
          description: "A key that the process does read, and that may have been meant"
      required:
      - key
    Unresolved:
      type: object
      properties:
        key:
          type: string
          description: The key of the property that contains the reference
        reference:
          type: string
          description: The reference that could not be resolved
        item:
          type: string
          description: The item that defines the property
        line:
          type: integer
          format: int32
          description: "The line that defines the property, starting at 1; 0 if unknown"
      required:
      - key
      - reference
      - item
      - line
    Unsubscribed:
      type: object
      properties:
        client:
          type: string
          description: "The client's name, as in its `Muster-Client` header"
        silentNodes:
          type: array
          items:
            type: string
          description: "The nodes that did not respond, and may wait for the client\
            \ for another 65 seconds"
      required:
      - client
      - silentNodes
    User:
      type: object
      properties:
        key:
          type: string
          description: The key of the property that contains the reference
        item:
          type: string
          description: The item that defines the property
        line:
          type: integer
          format: int32
          description: "The line that defines the property, starting at 1; 0 if unknown"
        value:
          type: string
          description: The value as written in that item
      required:
      - key
      - item
      - line
      - value
    UserBody:
      type: object
      properties:
        roles:
          type: array
          items:
            type: string
          description: The complete list of the user's roles
        disabled:
          type: boolean
          description: Blocks sign-in; keeps its value if omitted
        password:
          type: string
          description: "The new password, 12 to 128 characters; if omitted, an existing\
            \ user keeps theirs and a new user gets a generated one"
        drawPassword:
          type: boolean
          description: Generates a new password and returns it in the response
      required:
      - roles
    UserInfo:
      type: object
      properties:
        name:
          type: string
          description: The user's name
        roles:
          type: array
          items:
            type: string
          description: The names of the user's roles
        disabled:
          type: boolean
          description: Whether sign-in is blocked
        created:
          type: string
          description: When the user was created (RFC 3339)
        createdBy:
          type: string
          description: The creator's name; empty if the creator was not authenticated
        lastSignIn:
          type: string
          description: When the user last signed in (RFC 3339); absent if never
        revision:
          type: integer
          format: int64
          description: "The revision that last modified the user, which includes signing\
            \ in"
      required:
      - name
      - roles
      - disabled
      - created
      - createdBy
      - revision
    UserPage:
      type: object
      properties:
        users:
          type: array
          items:
            $ref: "#/components/schemas/UserInfo"
          description: The users on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
      required:
      - users
    ValidationError:
      type: object
      properties:
        line:
          type: integer
          format: int32
          description: "The line of the error, starting at 1; absent if unknown"
        column:
          type: integer
          format: int32
          description: "The column of the error in code points, starting at 1; absent\
            \ if unknown"
        message:
          type: string
          description: What is wrong
        schema:
          type: string
          description: The target of the violated schema; absent for a syntax error
        pointer:
          type: string
          description: The JSON pointer to the value that violates the schema; absent
            for a syntax error
      required:
      - message
    ValueChange:
      type: object
      properties:
        key:
          type: string
          description: The property's key
        before:
          type: string
          description: "The resolved value before the change, or `********` if it\
            \ depends on a secret; absent if the key is added"
        after:
          type: string
          description: "The resolved value after the change, masked in the same way;\
            \ absent if the key is removed"
      required:
      - key
    WatchResult:
      type: object
      properties:
        status:
          type: integer
          format: int32
          description: "The status that a GET of the path would return, such as 200,\
            \ 304 or 403. It is 429 if the response has no room for the result"
        revision:
          type: integer
          format: int64
          description: The store revision that this result reflects; absent for some
            errors
        etag:
          type: integer
          format: int64
          description: The `ETag` to send in the next poll. It can advance with a
            304; absent for most errors
        body:
          type: object
          additionalProperties: {}
          description: The body that the GET would return. It is absent with 304
      required:
      - status
    WatchedItem:
      type: object
      properties:
        name:
          type: string
          description: The watched item or prefix
        prefix:
          type: boolean
          description: True if `name` is a prefix; otherwise absent
        listeners:
          type: integer
          format: int32
          description: The number of listeners; those of a prefix are counted only
            in the prefix's entry
        behind:
          type: integer
          format: int32
          description: The number of listeners that have an older revision
        statuses:
          type: object
          additionalProperties:
            type: integer
            format: int64
          description: "The number of running processes that read the item, by its\
            \ status in them; absent if there are none, and for a prefix"
      required:
      - name
      - listeners
      - behind
    WatchedItemPage:
      type: object
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/WatchedItem"
          description: The watched items and prefixes on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
        notKept:
          type: integer
          format: int32
          description: The number of requests that are not tracked because a node's
            subscriber registry was full
        silentNodes:
          type: array
          uniqueItems: true
          items:
            type: string
          description: "The nodes that did not respond, whose data is missing from\
            \ the result"
        filtered:
          type: boolean
          description: "True if the caller's grants cover only part of the collection,\
            \ so that entries and counts leave out the rest; otherwise absent"
      required:
      - items
      - notKept
      - silentNodes
    WebhookBody:
      type: object
      properties:
        url:
          type: string
          maxLength: 2048
          description: "The HTTP or HTTPS URL, within `muster.outbound.allow`; required\
            \ to create a webhook or change its format"
        format:
          type: string
          enum:
          - standard
          - slack
          description: "`standard` (default) for a Standard Webhooks event, or `slack`\
            \ for a Slack-compatible message"
        events:
          type: array
          items:
            type: string
          description: "The event types to send, such as `rollout.halted` or `review.*`;\
            \ empty for all"
        secret:
          type: string
          description: "The signing secret, `whsec_` followed by 24 to 64 bytes in\
            \ base64; empty to stop signing, and required again for another URL"
    WebhookDelivery:
      type: object
      properties:
        id:
          type: string
          description: "The `webhook-id` header, which is the same for every attempt"
        type:
          type: string
          description: The event type
        summary:
          type: string
          description: The event in a sentence
        revision:
          type: integer
          format: int64
          description: The revision of the event
        created:
          type: string
          description: When the event happened
        status:
          type: string
          description: "`pending`, `delivered`, or `failed` if Muster has given up"
        attempts:
          type: integer
          format: int32
          description: The number of completed attempts
        attempted:
          type: string
          description: When the latest attempt started
        httpStatus:
          type: integer
          format: int32
          description: The status code of the latest response; absent if there was
            no response
        error:
          type: string
          description: Why the latest attempt failed
      required:
      - id
      - type
      - summary
      - revision
      - created
      - status
      - attempts
    WebhookDeliveryPage:
      type: object
      properties:
        deliveries:
          type: array
          items:
            $ref: "#/components/schemas/WebhookDelivery"
          description: "The pending and the recently finished deliveries, newest first"
        next:
          type: string
          description: The cursor of the next page; absent on the last page
      required:
      - deliveries
    WebhookInfo:
      type: object
      properties:
        name:
          type: string
          description: The webhook's name
        url:
          type: string
          description: "The URL; absent for the `slack` format, whose URL is a credential,\
            \ and on a node that cannot decrypt it"
        origin:
          type: string
          description: "The URL's scheme, host and port"
        format:
          type: string
          description: "`standard` (default) for a Standard Webhooks event, or `slack`\
            \ for a Slack-compatible message"
        events:
          type: array
          items:
            type: string
          description: "The event types to send, such as `rollout.halted` or `review.*`;\
            \ empty for all"
        signed:
          type: boolean
          description: Whether the webhook has a signing secret
        disabled:
          type: boolean
          description: "Whether the receiver has responded with 410 or the cluster\
            \ was restored, so that it gets no requests until the webhook is retried\
            \ or saved again"
        pending:
          type: integer
          format: int32
          description: The number of events in the queue
        dropped:
          type: integer
          format: int64
          description: The number of events that found the queue full since the webhook
            was created
        failed:
          type: integer
          format: int32
          description: "The number of events that were given up and can be sent again,\
            \ up to 100"
        failure:
          type: string
          description: Why the newest of the `failed` events was given up; absent
            if there is none
        error:
          type: string
          description: Why the latest attempt failed; absent if it succeeded or there
            has been none
        revision:
          type: integer
          format: int64
          description: The revision that last changed the settings
      required:
      - name
      - origin
      - format
      - events
      - signed
      - disabled
      - pending
      - dropped
      - failed
      - revision
    WebhookList:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace
        webhooks:
          type: array
          items:
            $ref: "#/components/schemas/WebhookInfo"
          description: "The webhooks, sorted by name"
      required:
      - namespace
      - webhooks
    WebhookWritten:
      type: object
      properties:
        namespace:
          type: string
          description: The namespace
        name:
          type: string
          description: The webhook's name
        revision:
          type: integer
          format: int64
          description: "The revision that last changed the webhook, or that queued\
            \ the event"
        result:
          type: string
          description: "`created`, `replaced` or `unchanged`; `queued` for an event,\
            \ or `resumed` for a retry"
      required:
      - namespace
      - name
      - revision
      - result
    Weight:
      type: object
      properties:
        where:
          type: string
          description: "The selector for the instances that the rule applies to, such\
            \ as `version=2.1`"
        weight:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
          description: The relative share of traffic for each matching instance; 0
            gets none
      required:
      - where
      - weight
    Weights:
      type: object
      properties:
        weights:
          type: array
          items:
            $ref: "#/components/schemas/Weight"
          maxItems: 16
          description: "Up to 16 rules, of which the first that matches overrides\
            \ an instance's registered weight"
      required:
      - weights
    WrittenUser:
      type: object
      properties:
        name:
          type: string
          description: The user's name
        password:
          type: string
          description: "The generated password, which only this response contains;\
            \ absent if none was generated"
        revision:
          type: integer
          format: int64
          description: The user's revision after the write
      required:
      - name
      - revision
    Zone:
      type: object
      properties:
        zone:
          type: string
          description: The zone's name
        instances:
          type: integer
          format: int32
          description: "The number of instances in the zone, across all services and\
            \ namespaces"
        serving:
          type: integer
          format: int32
          description: "The number of instances whose traffic is `serving`, which\
            \ excludes the kept ones"
        kept:
          type: integer
          format: int32
          description: The number of expired instances that mass-failure protection
            keeps in traffic
        protected:
          $ref: "#/components/schemas/Protection"
          description: The zone's active mass-failure protection; absent if there
            is none
      required:
      - zone
      - instances
      - serving
      - kept
    ZonePage:
      type: object
      properties:
        zones:
          type: array
          items:
            $ref: "#/components/schemas/Zone"
          description: The zones on this page
        next:
          type: string
          description: The `cursor` for the next page; absent on the last page
      required:
      - zones
    ZoneProtectionEnded:
      type: object
      properties:
        zone:
          type: string
          description: The zone's name
        revision:
          type: integer
          format: int64
          description: A revision at which the protection has ended
      required:
      - zone
      - revision
    Problem:
      type: object
      description: "RFC 9457; `code` is stable, see docs/reference/errors.md"
      properties:
        type:
          type: string
          description: "The problem type, which is always `about:blank`"
        title:
          type: string
          description: A short summary of the error code; the wording may change
        status:
          type: integer
          format: int64
          description: The HTTP status code
        code:
          type: string
          enum:
          - invalid-percent-encoding
          - invalid-utf8
          - encoded-slash
          - dot-segment
          - empty-segment
          - path-parameters
          - invalid-character
          - invalid-path
          - invalid-name
          - invalid-target
          - uri-too-long
          - unknown-parameter
          - repeated-parameter
          - invalid-parameter
          - invalid-cursor
          - invalid-header
          - invalid-fence
          - fence-not-supported
          - invalid-etag
          - headers-too-large
          - wait-too-long
          - bad-request
          - malformed-request
          - invalid-content-length
          - ambiguous-length
          - invalid-json
          - unknown-field
          - invalid-field
          - missing-field
          - unsupported-media-type
          - unsupported-content-encoding
          - body-too-large
          - body-timeout
          - malformed-body
          - invalid-permits
          - invalid-members
          - invalid-content
          - schema-violation
          - invalid-schema
          - unsupported-format
          - inapplicable-change
          - invalid-archive
          - reference-cycle
          - unknown-include
          - unreadable-layer
          - effective-too-large
          - limit-exceeded
          - subtree-too-large
          - queue-full
          - too-many-contenders
          - too-many-ephemerals
          - too-many-instances
          - too-many-members
          - too-many-requests
          - too-many-searches
          - too-many-sessions
          - too-many-transfers
          - too-many-watchers
          - data-budget-exceeded
          - namespace-full
          - no-master-key
          - damaged-secret
          - token-needed
          - invalid-token
          - not-allowed
          - foreign-host
          - foreign-origin
          - built-in-role
          - role-in-use
          - last-administrator
          - wrong-password
          - invalid-signature
          - weak-password
          - no-password
          - too-many-sign-ins
          - too-many-tokens
          - not-found
          - unknown-namespace
          - unknown-item
          - unknown-application
          - unknown-release
          - unknown-entry
          - unknown-property
          - unknown-schema
          - unknown-source
          - unknown-cluster-member
          - unknown-rollout
          - unknown-change-request
          - unknown-service
          - unknown-instance
          - unknown-subscriber
          - unknown-host
          - unknown-node
          - unknown-session
          - unknown-semaphore
          - unknown-member
          - unknown-token
          - unknown-user
          - unknown-role
          - unknown-bridge
          - unknown-webhook
          - unknown-delivery
          - queue-empty
          - method-not-allowed
          - revision-gone
          - namespace-not-empty
          - namespace-has-bridges
          - namespace-not-filled
          - namespace-not-gone
          - items-violate-schema
          - membership-rejected
          - rollout-under-way
          - review-needed
          - canary-needed
          - harmful-change
          - frozen
          - base-moved
          - change-request-ended
          - change-request-changed
          - own-change-request
          - not-empty
          - no-parent
          - ephemeral-parent
          - protected-path
          - reserved-branch
          - no-lease
          - instance-taken-over
          - session-exists
          - not-acquired
          - not-held
          - claim-differs
          - in-use
          - counter-overflow
          - member-taken
          - members-differ
          - contention
          - incomplete-transfer
          - sync-failed
          - sync-blocked
          - already-exists
          - revision-conflict
          - version-conflict
          - stale-token
          - wrong-cluster
          - invalid-secret
          - revision-not-reached
          - check-incomplete
          - unavailable
          - internal-error
          description: "The stable error code, for programs to match on"
        detail:
          type: string
          description: An explanation of this occurrence; the wording may change
      required:
      - title
      - status
      - code
      - detail
  securitySchemes:
    bearer:
      type: http
      scheme: bearer
      description: An API token. A node without authentication needs none
  responses:
    Status400:
      description: "Malformed request: path, parameter, header, body or limit"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status401:
      description: The token is missing or invalid
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status403:
      description: "Permission denied, wrong session secret, or a protected path"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status404:
      description: The resource does not exist
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status408:
      description: The request body did not arrive in time
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status409:
      description: The request conflicts with the current state
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status410:
      description: The changes after the requested revision were compacted
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status412:
      description: "A precondition failed, for example the expected revision"
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
          example:
            type: about:blank
            title: Revision conflict
            status: 412
            code: revision-conflict
            detail: The current revision is 42
            actual: 42
    Status413:
      description: The request body exceeds the size limit
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status415:
      description: The Content-Type or Content-Encoding is not supported
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status422:
      description: The content is invalid; `problems` lists the errors
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status429:
      description: A rate limit or a quota was reached
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status500:
      description: An unexpected error
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status503:
      description: Temporarily unavailable. A write's `outcome` is `not-done` or `unknown`
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status507:
      description: The storage quota is used up
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Status304:
      description: "Not modified, or the long poll timed out"
      headers:
        Muster-Revision:
          $ref: "#/components/headers/Muster-Revision"
        ETag:
          $ref: "#/components/headers/ETag"
  headers:
    Muster-Revision:
      description: The store revision that the response reflects
      schema:
        type: integer
        format: int64
    ETag:
      description: "The revision that last modified the resource, in quotes"
      schema:
        type: string
  parameters:
    MIN_REVISION:
      name: Muster-Min-Revision
      in: header
      required: false
      description: Delays the response until this node has applied the revision
      schema:
        type: integer
        format: int64
    IF_NONE_MATCH:
      name: If-None-Match
      in: header
      required: false
      description: The ETag of the client's cached copy
      schema:
        type: string
    PREFER:
      name: Prefer
      in: header
      required: false
      description: '`wait=30` waits up to 30 seconds. A GET also needs If-None-Match'
      schema:
        type: string
    LAST_EVENT_ID:
      name: Last-Event-ID
      in: header
      required: false
      description: Resumes a stream after this event. Overrides `from`
      schema:
        type: integer
        format: int64
    IF_MATCH:
      name: If-Match
      in: header
      required: false
      description: '`"17"` requires revision 17; `*` requires that the resource exists'
      schema:
        type: string
    IF_ABSENT:
      name: If-None-Match
      in: header
      required: false
      description: '`*` requires that the resource does not exist'
      schema:
        type: string
        enum:
        - '*'
    FENCE:
      name: Muster-Fence
      in: header
      required: false
      description: "Comma-separated fencing tokens, for example `orders=4711`. The\
        \ write succeeds only while each lock is held with its token"
      schema:
        type: string
    CLIENT_NAME:
      name: Muster-Client
      in: header
      required: false
      description: "A unique client name, for subscriber lists, canaries and draining"
      schema:
        type: string
    CLIENT_LABELS:
      name: Muster-Labels
      in: header
      required: false
      description: "The client's labels for canaries, for example `zone=a,tier=gold`"
      schema:
        type: string
    REQUEST_COUNTS:
      name: Muster-Requests
      in: header
      required: false
      description: The requests that the process named in `Muster-Client` has served.
        See docs/reference/api.md#request-counts
      schema:
        type: string
    SOURCE_COUNTS:
      name: Muster-Sources
      in: header
      required: false
      description: "The errors that this process has logged, and its outgoing calls.\
        \ See docs/reference/api.md#request-counts"
      schema:
        type: string
    APPLIED:
      name: Muster-Applied
      in: header
      required: false
      description: "Reports that the client named in `Muster-Client` has applied an\
        \ item, as in `default application.yaml 42`. See docs/reference/api.md"
      schema:
        type: string
    CHECK_OUTPUT:
      name: Muster-Check-Output
      in: header
      required: false
      description: The names of the failing checks of a process that is not ready.
        A halt quotes up to 256 characters
      schema:
        type: string
    LEASE_SESSION:
      name: Muster-Lease-Session
      in: header
      required: false
      description: "The session of the lease that the caller holds, or `new` in a\
        \ registration. The request then cannot affect another process that has taken\
        \ over the id"
      schema:
        type: string
    SESSION_EPOCH:
      name: Muster-Session-Epoch
      in: header
      required: false
      description: A number that the client raises when it gives up on a request.
        The session's requests with a lower one then fail with `contention`
      schema:
        type: string
    SESSION_SECRET:
      name: Muster-Session-Secret
      in: header
      required: true
      description: The secret returned when the session was created
      schema:
        type: string
    SESSION_SECRET_IF_BOUND:
      name: Muster-Session-Secret
      in: header
      required: false
      description: Required if the request names a session
      schema:
        type: string
    SESSION_SECRET_UNLESS_FORCED:
      name: Muster-Session-Secret
      in: header
      required: false
      description: The session's secret; not needed with `force`
      schema:
        type: string
tags:
- name: Access
- name: Change requests
- name: Cluster
- name: Configuration
- name: Coordination
- name: Namespaces
- name: Ping
- name: Services
- name: Sessions
- name: Tree
paths:
  /api/v1/access/can:
    get:
      summary: Check a permission and explain the decision
      operationId: canI
      tags:
      - Access
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: "A resource address, for example `/namespaces/shop/configs/web`"
        required: true
        name: "on"
        in: query
        schema:
          type: string
      - description: The name of a token to check instead of the caller
        name: token
        in: query
        schema:
          type: string
      - description: The name of a user to check instead of the caller
        name: user
        in: query
        schema:
          type: string
      - description: "read, reveal, write, publish, approve, register, lock or admin"
        required: true
        name: verb
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccessDecision"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/access/me:
    get:
      summary: Read the caller's identity and the authentication mode
      operationId: whoAmI
      tags:
      - Access
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CallerInfo"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/access/password:
    put:
      summary: Change the caller's password and end their other sessions
      operationId: changePassword
      tags:
      - Access
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PasswordBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CallerInfo"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/access/roles:
    get:
      summary: "List roles, built-in roles first"
      operationId: listRoles
      tags:
      - Access
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RoleList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/access/roles/{role}:
    put:
      summary: Create or replace a role
      operationId: putRole
      tags:
      - Access
      parameters:
      - name: role
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RoleBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RoleInfo"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RoleInfo"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Read a role
      operationId: getRole
      tags:
      - Access
      parameters:
      - name: role
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RoleInfo"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Delete a role that no token or user has
      operationId: deleteRole
      tags:
      - Access
      parameters:
      - name: role
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/access/session:
    delete:
      summary: Sign a browser out
      operationId: signOut
      tags:
      - Access
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CallerInfo"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    post:
      summary: Sign in with a token or password and set a cookie
      operationId: signIn
      tags:
      - Access
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SignIn"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CallerInfo"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/access/sign-on:
    get:
      summary: Start or complete single sign-on
      operationId: signOn
      tags:
      - Access
      responses:
        "302":
          description: Redirects to the identity provider
        "303":
          description: Sign-on succeeded. Redirects to the dashboard
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/access/tokens:
    get:
      summary: "List tokens by name, without their secrets"
      operationId: listTokens
      tags:
      - Access
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TokenPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    post:
      summary: Create a token and return its secret once
      operationId: createToken
      tags:
      - Access
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TokenBody"
            example:
              name: ci
              roles:
              - reader
              expiresInSeconds: 7776000
        required: true
      responses:
        "201":
          description: Created
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NewToken"
              example:
                name: ci
                token: muster_ci_EXAMPLE
                revision: 23
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/access/tokens/{token}:
    delete:
      summary: Revoke and delete a token
      operationId: deleteToken
      tags:
      - Access
      parameters:
      - name: token
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/access/users:
    get:
      summary: List users by name
      operationId: listUsers
      tags:
      - Access
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/UserPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/access/users/{user}:
    put:
      summary: "Create or update a user, and return the password if one was generated"
      operationId: putUser
      tags:
      - Access
      parameters:
      - name: user
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/UserBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WrittenUser"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WrittenUser"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Read a user
      operationId: getUser
      tags:
      - Access
      parameters:
      - name: user
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/UserInfo"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Delete a user and end their sessions
      operationId: deleteUser
      tags:
      - Access
      parameters:
      - name: user
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/audit:
    get:
      summary: "List audit records, newest first"
      description: Each node scans up to 32 MiB per page. Follow `next` even if a
        page is empty.
      operationId: listAudit
      tags:
      - Cluster
      parameters:
      - description: "Part of an action, such as `config.put` or `reveal`, in any\
          \ case"
        name: action
        in: query
        schema:
          type: string
      - description: "Part of the author given by the caller, in any case"
        name: author
        in: query
        schema:
          type: string
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The caller's address
        name: from
        in: query
        schema:
          type: string
      - description: The kind of identity. A token and a user can have the same name
        schema:
          type: string
          enum:
          - token
          - user
          - certificate
          - single-sign-on
          - sasl
          - service-account
        name: kind
        in: query
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: The result of the action
        schema:
          type: string
          enum:
          - done
          - refused
          - failed
          - unknown
        name: outcome
        in: query
      - description: "The start of the time range, such as `2027-01-31T08:00:00Z`,\
          \ or its first day in UTC, such as `2027-01-31`"
        name: since
        in: query
        schema:
          type: string
      - description: "Part of a subject or an item, such as `cart.yml` or `shop/cart.yml`,\
          \ in any case. A path such as `namespaces/shop` selects that resource and\
          \ everything under it"
        name: subject
        in: query
        schema:
          type: string
      - description: "The end of the time range, or its last day in UTC"
        name: until
        in: query
        schema:
          type: string
      - description: "Part of the caller's name, in any case"
        name: who
        in: query
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AuditPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/audit/acts:
    get:
      summary: "List forced operations and access changes, newest first"
      description: These events are replicated in the same revision as the change
        they record.
      operationId: listActs
      tags:
      - Cluster
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AuditEventPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/audit/check:
    get:
      summary: "Verify that no audit records were modified, removed or reordered"
      description: Each node reads its whole audit log and compares it with the cluster's
        checkpoint. This can take several seconds.
      operationId: checkAudit
      tags:
      - Cluster
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CheckedJournals"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/audit/export:
    get:
      summary: "Export audit records as JSON Lines, grouped by node, oldest first"
      description: "Lines are returned exactly as stored, each with the SHA-256 hash\
        \ of the previous line. A node that does not respond is reported in a line\
        \ with its name and `silent`."
      operationId: exportAudit
      tags:
      - Cluster
      parameters:
      - description: "Part of an action, such as `config.put` or `reveal`, in any\
          \ case"
        name: action
        in: query
        schema:
          type: string
      - description: "Part of the author given by the caller, in any case"
        name: author
        in: query
        schema:
          type: string
      - description: The caller's address
        name: from
        in: query
        schema:
          type: string
      - description: The kind of identity. A token and a user can have the same name
        schema:
          type: string
          enum:
          - token
          - user
          - certificate
          - single-sign-on
          - sasl
          - service-account
        name: kind
        in: query
      - description: Exports only this node's records
        name: node
        in: query
        schema:
          type: string
      - description: The result of the action
        schema:
          type: string
          enum:
          - done
          - refused
          - failed
          - unknown
        name: outcome
        in: query
      - description: "The start of the time range, such as `2027-01-31T08:00:00Z`,\
          \ or its first day in UTC, such as `2027-01-31`"
        name: since
        in: query
        schema:
          type: string
      - description: "Part of a subject or an item, such as `cart.yml` or `shop/cart.yml`,\
          \ in any case. A path such as `namespaces/shop` selects that resource and\
          \ everything under it"
        name: subject
        in: query
        schema:
          type: string
      - description: "The end of the time range, or its last day in UTC"
        name: until
        in: query
        schema:
          type: string
      - description: "Part of the caller's name, in any case"
        name: who
        in: query
        schema:
          type: string
      responses:
        "200":
          description: "The audit records, one per line"
          content:
            application/x-ndjson:
              schema:
                type: string
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/change-requests:
    get:
      summary: "List or long-poll the change requests of all namespaces, oldest first\
        \ in each"
      description: "Each page scans at most 10,000 entries. Follow `next` even if\
        \ a page is empty."
      operationId: listAllChangeRequests
      tags:
      - Change requests
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Only requests whose scheduled publication failed
        name: missed
        in: query
        schema:
          type: boolean
      - description: Only open and scheduled requests
        name: open
        in: query
        schema:
          type: boolean
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AllRequestsPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/changes:
    get:
      summary: "List or long-poll changes to all items, newest first"
      description: "Each page scans at most 10,000 entries. Follow `next` even if\
        \ a page is empty."
      operationId: listChanges
      tags:
      - Configuration
      parameters:
      - description: Filters by author (exact match)
        name: author
        in: query
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Filters by namespace
        name: namespace
        in: query
        schema:
          type: string
      - description: Filters by item name prefix
        name: prefix
        in: query
        schema:
          type: string
      - description: Searches item names and messages (case-insensitive)
        name: search
        in: query
        schema:
          maxLength: 256
          minLength: 1
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RecentChangePage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/clients:
    get:
      summary: "Lists clients that watch or read configuration or services, most out\
        \ of date first"
      description: "Covers all nodes. Each client has a sample of its subscriptions,\
        \ with outdated ones first."
      operationId: listClients
      tags:
      - Cluster
      parameters:
      - description: Includes only clients that are out of date
        name: behind
        in: query
        schema:
          type: boolean
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: "Searches client names, addresses, user agents and protocols\
          \ (case-insensitive)"
        name: search
        in: query
        schema:
          maxLength: 256
          minLength: 1
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClientList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/cluster:
    get:
      summary: "Read the leader, members, log positions and sizes"
      operationId: clusterStatus
      tags:
      - Cluster
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/cluster/backup:
    get:
      summary: Download a backup of the whole cluster
      operationId: getBackup
      tags:
      - Cluster
      parameters:
      - description: "`local` works without a quorum, but may miss acknowledged writes"
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
          default: linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: The backup file
          content:
            application/octet-stream:
              schema:
                format: binary
                type: string
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/cluster/digest:
    get:
      summary: "Hash this node's state, for comparing nodes at the same `applied`\
        \ position"
      operationId: clusterDigest
      tags:
      - Cluster
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterDigest"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/cluster/leader:
    post:
      summary: Transfer leadership
      operationId: transferLeadership
      tags:
      - Cluster
      parameters:
      - description: The new leader. The default is any other up-to-date voter
        name: to
        in: query
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ChangedMember"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/cluster/members:
    get:
      summary: List the members of the cluster
      operationId: clusterMembers
      tags:
      - Cluster
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterMemberList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/cluster/members/{name}:
    delete:
      summary: "Remove a member, which then exits"
      operationId: removeClusterMember
      tags:
      - Cluster
      parameters:
      - name: name
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ChangedMember"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    put:
      summary: Add a learner or a replica
      operationId: addClusterMember
      tags:
      - Cluster
      parameters:
      - name: name
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ClusterMemberBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ChangedMember"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/cluster/members/{name}/promote:
    post:
      summary: Make a learner that has caught up a voter
      operationId: promoteClusterMember
      tags:
      - Cluster
      parameters:
      - name: name
        in: path
        required: true
        schema:
          type: string
      - description: A voter to remove once the learner has become one
        name: replace
        in: query
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ChangedMember"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/cluster/nodes:
    get:
      summary: Read the status of every node
      description: A node that does not respond within 2 s (30 s with `digest`) is
        reported as silent.
      operationId: clusterNodes
      tags:
      - Cluster
      parameters:
      - description: "Includes a digest of each node's state, which requires reading\
          \ all of it. Nodes at the same `applied` position must have the same digest"
        name: digest
        in: query
        schema:
          type: boolean
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterNodeList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/cluster/settings:
    get:
      summary: Read the cluster settings
      operationId: clusterSettings
      tags:
      - Cluster
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterSettingsInfo"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    put:
      summary: Set the storage quota and rate limits
      operationId: setClusterSettings
      tags:
      - Cluster
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SettingsBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterSettingsInfo"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
      parameters:
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
  /api/v1/hosts:
    get:
      summary: List hosts in maintenance
      operationId: listHosts
      tags:
      - Services
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/HostPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/hosts/{address}/maintenance:
    delete:
      summary: End the maintenance of a host
      operationId: endMaintenance
      tags:
      - Services
      parameters:
      - name: address
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MaintenanceChanged"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    put:
      summary: Take a host's current and future instances out of traffic
      operationId: beginMaintenance
      tags:
      - Services
      parameters:
      - name: address
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Maintenance"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MaintenanceChanged"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/hosts/{address}/maintenance/preview:
    get:
      summary: Show what a host's maintenance would take out of traffic
      operationId: previewMaintenance
      tags:
      - Services
      parameters:
      - name: address
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MaintenancePreview"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/inbox:
    get:
      summary: List the open change requests that the caller made or can review or
        publish
      description: Covers all namespaces. The caller must be able to read each item
        of a request.
      operationId: getInbox
      tags:
      - Change requests
      parameters:
      - description: "The caller's name, on a node without authentication"
        name: author
        in: query
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Inbox"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces:
    get:
      summary: List namespaces
      operationId: listNamespaces
      tags:
      - Namespaces
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: Includes usage counts. The response has no ETag and cannot be
          long-polled
        name: counts
        in: query
        schema:
          type: boolean
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NamespacePage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}:
    put:
      summary: Create a namespace or update its settings
      operationId: putNamespace
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NamespaceBody"
            example:
              description: Web shop
              history:
                releasesMax: 50
                days: 90
        required: false
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NamespaceWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NamespaceWritten"
              example:
                name: shop
                revision: 2
                result: created
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Get a namespace
      operationId: getNamespace
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: Includes usage counts. The response has no ETag and cannot be
          long-polled
        name: counts
        in: query
        schema:
          type: boolean
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Namespace"
              example:
                name: shop
                description: Web shop
                revision: 2
                created: 2026-01-31T14:00:00Z
                modified: 2026-01-31T14:00:00Z
                history:
                  releasesMax: 50
                  days: 90
                  deletedDays: 30
                instancesMax: 5000
                itemsMax: 10000
                bytesMax: 104857600
                approvals: 0
                freezes: []
                requireCanary: false
                appNamedLayers: true
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Delete a namespace
      operationId: deleteNamespace
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: Also deletes its contents. Otherwise it must be empty
        name: force
        in: query
        schema:
          type: boolean
      - description: Requires that it has this many items
        name: items
        in: query
        schema:
          type: integer
          format: int32
      - description: Requires that it has this many services
        name: services
        in: query
        schema:
          type: integer
          format: int32
      - $ref: "#/components/parameters/IF_MATCH"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/adoption:
    get:
      summary: Get whether every running process uses a published change
      operationId: getAdoption
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: "The revision that published the change. Without it, all items\
          \ that the caller may read count"
        name: revision
        in: query
        schema:
          type: integer
          format: int64
          minimum: 1
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Adoption"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/applications:
    get:
      summary: "List applications with their profiles, items and statuses"
      description: Lists the applications that have items of their own or have read
        any. Supports long polling.
      operationId: listApplications
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ApplicationList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/applications/{app}:
    get:
      summary: "Get an application's files, processes and status"
      description: Supports long polling. See docs/guides/applications.md.
      operationId: getApplication
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: app
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ApplicationDetail"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/barriers:
    get:
      summary: Lists raised barriers (supports long polling)
      operationId: listBarriers
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BarrierPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/barriers/{barrier}:
    put:
      summary: Raises a barrier (idempotent)
      operationId: raiseBarrier
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: barrier
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BarrierStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BarrierStatus"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    delete:
      summary: Lifts a barrier and releases all waiters (idempotent)
      operationId: liftBarrier
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: barrier
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BarrierStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: "Returns whether a barrier is raised, optionally waiting until it is\
        \ lifted"
      description: "With only `Prefer: wait=30`, the request waits until the barrier\
        \ is lifted or the time runs out; check `raised` in the response. With `If-None-Match`\
        \ as well, it is a long poll for any change."
      operationId: getBarrier
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: barrier
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BarrierStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/bridges:
    get:
      summary: List a namespace's bridges
      operationId: listBridges
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BridgeList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/bridges/{bridge}:
    put:
      summary: Link a namespace to another registry or region
      description: "Stores the bridge even if the server fails. The response waits\
        \ up to 5 seconds for the first result, which is in `status`."
      operationId: putBridge
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: bridge
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/BridgeBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BridgeView"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BridgeView"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Get a bridge and its status
      operationId: getBridge
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: bridge
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BridgeView"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Delete a bridge and its copies on both sides
      description: 202 means that some copies remain. The bridge has the state `deleting`
        until they are removed.
      operationId: deleteBridge
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: bridge
        in: path
        required: true
        schema:
          type: string
      - description: "Leaves the copies in the other registry, which may be gone"
        name: force
        in: query
        schema:
          type: boolean
      - $ref: "#/components/parameters/IF_MATCH"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/bridges/{bridge}/failover:
    get:
      summary: List what a standby would lack after a cut-over
      description: "To make it the primary, store the bridge without `config`."
      operationId: checkFailover
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: bridge
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FailoverCheck"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/bridges/{bridge}/preview:
    post:
      summary: Preview a bridge
      description: "Reads the other server with these settings, and changes nothing.\
        \ Fails if it cannot be read. The namespace need not exist."
      operationId: previewBridge
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: bridge
        in: path
        required: true
        schema:
          type: string
      - description: Plans a forced sync
        name: force
        in: query
        schema:
          type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/BridgeBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BridgePreview"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/bridges/{bridge}/sync:
    post:
      summary: Sync a bridge's configuration now
      description: Responds with 202. `status.config.state` is `syncing` until the
        sync has ended.
      operationId: syncBridge
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: bridge
        in: path
        required: true
        schema:
          type: string
      - description: "Overwrites the edits made on Muster, and confirms a mass deletion"
        name: force
        in: query
        schema:
          type: boolean
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BridgeSyncStarted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BridgeSyncStarted"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/change-requests:
    get:
      summary: "List or long-poll change requests, newest first"
      operationId: listChangeRequests
      tags:
      - Change requests
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: Includes only the entries before this number. Pass `next` of
          the previous page
        name: before
        in: query
        schema:
          type: integer
          format: int64
          minimum: -9223372036854775807
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Only open and scheduled requests
        name: open
        in: query
        schema:
          type: boolean
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RequestPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    post:
      summary: Create a change request for one or more items
      description: "Validates the contents as publishing would. Requires `publish`\
        \ permission on each item. A `property` edit also requires `read`, and `reveal`\
        \ if the item is secret. A dry run requires `read`."
      operationId: createChangeRequest
      tags:
      - Change requests
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "`0s` declines the namespace's bake time, so that the change\
          \ is never rolled back automatically"
        name: bake
        in: query
        schema:
          type: string
          enum:
          - 0s
      - description: Includes a diff of each text item in a dry run
        name: diff
        in: query
        schema:
          type: boolean
      - description: Returns the plan without creating the request
        name: dryRun
        in: query
        schema:
          type: boolean
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ChangeRequestBody"
        required: true
      responses:
        "200":
          description: The plan of a dry run
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "201":
          description: Created
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RequestWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/change-requests/{number}:
    delete:
      summary: Withdraw a change request
      operationId: withdrawChangeRequest
      tags:
      - Change requests
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: number
        in: path
        required: true
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: The expected version of the request
        name: version
        in: query
        schema:
          type: integer
          format: int64
          minimum: 1
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RequestWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    put:
      summary: Replace the changes of a change request and reset its approvals
      description: Requires `publish` permission on each old and new item.
      operationId: replaceChangeRequest
      tags:
      - Change requests
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: number
        in: path
        required: true
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "`0s` declines the namespace's bake time, so that the change\
          \ is never rolled back automatically"
        name: bake
        in: query
        schema:
          type: string
          enum:
          - 0s
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: The expected version of the request
        name: version
        in: query
        schema:
          type: integer
          format: int64
          minimum: 1
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ChangeRequestBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RequestWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: "Get a change request with its diffs, comments and status"
      description: Requires `read` permission on each item. Never returns secret content.
      operationId: getChangeRequest
      tags:
      - Change requests
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: number
        in: path
        required: true
        schema:
          type: string
      - description: The `next` of the previous page of a large request
        name: after
        in: query
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RequestDetail"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    post:
      summary: "Review, rebase, publish or schedule a change request"
      description: "`approve`, `unapprove` and `reject` require `approve` permission\
        \ on each item; `rebase` and `publish` require `publish`; `comment` requires\
        \ either. `reject` and `comment` need a `message`. `approve` and `reject`\
        \ need a `version`."
      operationId: advanceChangeRequest
      tags:
      - Change requests
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: number
        in: path
        required: true
        schema:
          type: string
      - description: The action to perform
        required: true
        name: action
        in: query
        schema:
          type: string
          enum:
          - approve
          - unapprove
          - reject
          - comment
          - rebase
          - publish
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "Schedules the publication, for example `2027-01-31T06:00:00Z`"
        name: at
        in: query
        schema:
          format: date-time
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: Publishes during a freeze. Requires `admin` on the namespace
        name: force
        in: query
        schema:
          type: boolean
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: The expected version of the request
        name: version
        in: query
        schema:
          type: integer
          format: int64
          minimum: 1
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RequestWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/change-requests/{number}/progress:
    get:
      summary: "Get or long-poll a change's state, and its canary in each application"
      description: Requires `read` permission on each item.
      operationId: getChangeProgress
      tags:
      - Change requests
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: number
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ChangeProgress"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/changes:
    get:
      summary: "List or long-poll the changes of a namespace or an application, newest\
        \ first"
      description: "Has the changes that have reached clients, also as a canary. To\
        \ go back to one, pass its `revision` to `rollback` as `to`."
      operationId: listTimeline
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "Lists only what concerns this application, including its shared\
          \ items"
        name: app
        in: query
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: Includes a diff of each text item in `unified`
        name: diff
        in: query
        schema:
          type: boolean
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: "Starts after this revision, or a time such as `2027-01-31T14:00:00Z`"
        name: since
        in: query
        schema:
          type: string
      - description: Ends with this revision or time
        name: until
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TimelinePage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/changes/{number}/bake:
    delete:
      summary: "End a change's bake time, so that it is not rolled back automatically"
      operationId: endBake
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: The revision that published the change
        name: number
        in: path
        required: true
        schema:
          type: integer
          format: int64
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/configs:
    get:
      summary: "List, search or watch items"
      description: "A page ends early at 4 MiB of content, and a search after scanning\
        \ 10,000 items or 8 MiB of content. Follow `next` even if a page is empty.\
        \ With `Accept: text/event-stream`, streams `put` and `delete` events after\
        \ the revision in `from` or `Last-Event-ID`."
      operationId: listConfigs
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: "Includes `content`, or `contentBase64` if the content is not\
          \ UTF-8"
        name: content
        in: query
        schema:
          type: boolean
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: Starts the stream after this revision
        name: from
        in: query
        schema:
          type: integer
          format: int64
      - description: "Filters by labels, such as `zone=eu,team` (`team` with any value).\
          \ A page may then be short or empty and still have `next`"
        name: label
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Includes only items whose names start with this prefix
        name: prefix
        in: query
        schema:
          type: string
      - description: "Filters by a substring of the name, ignoring case"
        name: search
        in: query
        schema:
          maxLength: 256
          minLength: 1
          type: string
      - description: Filters by an exact substring of the content
        name: searchContent
        in: query
        schema:
          maxLength: 256
          minLength: 1
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/LAST_EVENT_ID"
      - $ref: "#/components/parameters/CLIENT_NAME"
      - $ref: "#/components/parameters/CLIENT_LABELS"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemPage"
              example:
                namespace: shop
                items:
                - name: checkout/application.yaml
                  contentType: application/yaml
                  size: 13
                  revision: 3
                  created: 2026-01-31T14:05:00Z
                  modified: 2026-01-31T14:05:00Z
                  owner: team-pay
                  description: ""
                  labels:
                    team: pay
                revision: 3
            text/event-stream:
              schema:
                type: string
                description: "Events: `put` (an `Item`), `delete` (`name`, `revision`).\
                  \ Also `bookmark` (`revision`): all changes up to this revision\
                  \ were sent; `reset` (`oldest`): the change history was compacted,\
                  \ so read the resource again; `problem`: an error body, after which\
                  \ the stream ends. Each event's id is its revision; use it to resume."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "410":
          $ref: "#/components/responses/Status410"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/configs/{item}:
    put:
      summary: Publish an item
      description: "Any media type is accepted. With `application/octet-stream`, the\
        \ extension of the name decides it. `If-Match: \"17\"` requires revision 17,\
        \ and `If-None-Match: *` only creates. Publishing the same content and type\
        \ again changes nothing and notifies no watchers."
      operationId: putConfig
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "`0s` declines the namespace's bake time, so that the change\
          \ is never rolled back automatically"
        name: bake
        in: query
        schema:
          type: string
          enum:
          - 0s
      - description: "The body's charset, such as `ISO-8859-1` or `GBK`, which is\
          \ added to its content type. Default: the one in `Content-Type`, or the\
          \ byte order mark's, or UTF-8"
        name: charset
        in: query
        schema:
          type: string
      - description: A description of the item. Unchanged if omitted
        name: description
        in: query
        schema:
          type: string
      - description: "Replaces all labels, such as `team=pay,zone=eu`. Unchanged if\
          \ omitted"
        name: labels
        in: query
        schema:
          type: string
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: The owner of the item; empty clears it. Unchanged if omitted
        name: owner
        in: query
        schema:
          type: string
      - description: Encrypts the item and requires the reveal permission to read
          it. Unchanged if omitted
        name: secret
        in: query
        schema:
          type: boolean
      - description: "`none` publishes even if the namespace requires a canary, and\
          \ aborts a rollout of the item. The audit log records it"
        name: steps
        in: query
        schema:
          type: string
          enum:
          - none
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      - $ref: "#/components/parameters/FENCE"
      - $ref: "#/components/parameters/CLIENT_NAME"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemWritten"
              example:
                namespace: shop
                name: checkout/application.yaml
                revision: 7
                release: 2
                result: replaced
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemWritten"
              example:
                namespace: shop
                name: checkout/application.yaml
                revision: 3
                release: 1
                result: created
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
          application/yaml:
            schema:
              type: string
              format: binary
            example: "payment: card"
          text/x-java-properties:
            schema:
              type: string
              format: binary
            example: payment=card
          text/plain:
            schema:
              type: string
              format: binary
    patch:
      summary: Patch a JSON or YAML item
      description: Applies a JSON merge patch (RFC 7396). Concurrent patches are applied
        in sequence. `inPlace` reports whether comments and formatting were preserved.
      operationId: patchConfig
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "`0s` declines the namespace's bake time, so that the change\
          \ is never rolled back automatically"
        name: bake
        in: query
        schema:
          type: string
          enum:
          - 0s
      - description: "Selects a document by its profiles, such as `qa`, or `*` for\
          \ the one without any"
        name: document
        in: query
        schema:
          type: string
      - description: Selects the document that contains this line. A write then needs
          `If-Match` with the item's revision
        name: line
        in: query
        schema:
          type: integer
          format: int32
          minimum: 1
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "`none` publishes even if the namespace requires a canary, and\
          \ aborts a rollout of the item. The audit log records it"
        name: steps
        in: query
        schema:
          type: string
          enum:
          - none
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      requestBody:
        content:
          application/merge-patch+json:
            schema:
              type: object
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Read or watch an item
      description: "Supports HEAD and long polling. With `Accept: text/event-stream`,\
        \ streams `put` and `delete` events."
      operationId: getConfig
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "Returns the content at this time, such as `2026-01-31T14:05:00Z`"
        name: at
        in: query
        schema:
          format: date-time
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: Includes `content` or `contentBase64` in stream events
        name: content
        in: query
        schema:
          type: boolean
      - description: Starts the stream after this revision
        name: from
        in: query
        schema:
          type: integer
          format: int64
      - description: Returns the content of this release
        name: release
        in: query
        schema:
          type: integer
          format: int64
          maximum: 2147483647
          minimum: -9223372036854775807
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/LAST_EVENT_ID"
      - $ref: "#/components/parameters/CLIENT_NAME"
      - $ref: "#/components/parameters/CLIENT_LABELS"
      responses:
        "200":
          description: "The content, with the type that it was published with"
          content:
            application/octet-stream:
              schema:
                format: binary
                type: string
            '*/*':
              schema:
                format: binary
                type: string
              example: "payment: card"
            text/event-stream:
              schema:
                type: string
                description: "Events: `put` (an `Item`), `delete` (`name`, `revision`).\
                  \ Also `bookmark` (`revision`): all changes up to this revision\
                  \ were sent; `reset` (`oldest`): the change history was compacted,\
                  \ so read the resource again; `problem`: an error body, after which\
                  \ the stream ends. Each event's id is its revision; use it to resume."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "410":
          $ref: "#/components/responses/Status410"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Delete an item
      operationId: deleteConfig
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "`0s` declines the namespace's bake time, so that the change\
          \ is never rolled back automatically"
        name: bake
        in: query
        schema:
          type: string
          enum:
          - 0s
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "`none` publishes even if the namespace requires a canary, and\
          \ aborts a rollout of the item. The audit log records it"
        name: steps
        in: query
        schema:
          type: string
          enum:
          - none
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    head:
      operationId: getConfigHead
      summary: Returns the headers of the GET response without the body
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "Returns the content at this time, such as `2026-01-31T14:05:00Z`"
        name: at
        in: query
        schema:
          format: date-time
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: Includes `content` or `contentBase64` in stream events
        name: content
        in: query
        schema:
          type: boolean
      - description: Returns the content of this release
        name: release
        in: query
        schema:
          type: integer
          format: int64
          maximum: 2147483647
          minimum: -9223372036854775807
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/CLIENT_NAME"
      - $ref: "#/components/parameters/CLIENT_LABELS"
      responses:
        "200":
          description: The resource exists
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/copy:
    post:
      summary: Copy items from another namespace
      description: Works like an import. The `ETag` of a dry run covers both namespaces.
      operationId: copyConfigs
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "How long after its publication the change is rolled back if\
          \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        name: bake
        in: query
        schema:
          type: string
      - description: Includes a diff of each text item in `unified`
        name: diff
        in: query
        schema:
          type: boolean
      - description: Reports the changes and their `blockers` without applying them
        name: dryRun
        in: query
        schema:
          type: boolean
      - description: "How many processes may fail. With 0 (default), one rejection\
          \ or half of the canaries count as a failure"
        name: failures
        in: query
        schema:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
      - description: The namespace to copy from
        required: true
        name: from
        in: query
        schema:
          type: string
      - description: '`keep` stores files that do not parse as opaque items and skips
          those that cannot be stored; `reject` (default) fails on them'
        name: invalid
        in: query
        schema:
          type: string
          enum:
          - reject
          - keep
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "The highest result of the query that passes, such as `0.01`"
        name: metricMax
        in: query
        schema:
          type: string
      - description: "The metric check's query, with placeholders such as `{{instances}}`"
        name: metricQuery
        in: query
        schema:
          type: string
      - description: The URL of a Prometheus server for the metric check; empty to
          remove the check
        name: metricUrl
        in: query
        schema:
          type: string
      - description: '`mirror` deletes items missing from the source; `merge` (default)
          keeps them'
        name: mode
        in: query
        schema:
          type: string
          enum:
          - merge
          - mirror
      - description: Includes only items whose names start with this prefix
        name: prefix
        in: query
        schema:
          type: string
      - description: '`ignore` accepts a change that fails requests on purpose; `judge`
          (default) halts it'
        name: requests
        in: query
        schema:
          type: string
          enum:
          - judge
          - ignore
      - description: "`false` halts or rolls back at the first failure, without reproducing\
          \ it"
        name: retest
        in: query
        schema:
          type: boolean
      - description: '`always` opens a change request instead of publishing; `auto`
          does so if the namespace requires approvals; `never` (default) fails in
          that case'
        name: review
        in: query
        schema:
          type: string
          enum:
          - never
          - auto
          - always
      - description: The service of the clients that do not reveal their application
        name: service
        in: query
        schema:
          type: string
      - description: "Opens a change request whose changes start as one canary, with\
          \ steps such as `5:10m,25:1h,100`. `none` declines the namespace's default\
          \ rollout, and aborts the rollouts of the items"
        name: steps
        in: query
        schema:
          type: string
      - description: '`publish` goes on without the applications that do not use the
          canary yet; `wait` (default) waits for them'
        name: untried
        in: query
        schema:
          type: string
          enum:
          - wait
          - publish
      - description: "Limits the canary to clients with these labels, such as `zone\
          \ = a`"
        name: where
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/counters:
    get:
      summary: List counters by name
      operationId: listCounters
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CounterPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/counters/{counter}:
    put:
      summary: Set or compare-and-set a counter
      operationId: putCounter
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: counter
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      - $ref: "#/components/parameters/FENCE"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/CounterBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CounterChanged"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CounterChanged"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: "Read a counter, which is 0 if it is not set"
      operationId: getCounter
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: counter
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CounterValue"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: "Delete a counter, which resets it to 0"
      operationId: deleteCounter
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: counter
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CounterDeleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    post:
      summary: Add to or subtract from a counter atomically
      operationId: addToCounter
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: counter
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/FENCE"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Addition"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CounterChanged"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/delete-folder/{item}:
    post:
      summary: "Delete the items of a folder, or preview that"
      description: "Deletes everything below the name in one transaction. To restore\
        \ the folder, roll that revision back."
      operationId: deleteFolder
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "How long after its publication the change is rolled back if\
          \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        name: bake
        in: query
        schema:
          type: string
      - description: Includes a diff of each text item in `unified`
        name: diff
        in: query
        schema:
          type: boolean
      - description: Reports the changes and their `blockers` without applying them
        name: dryRun
        in: query
        schema:
          type: boolean
      - description: "How many processes may fail. With 0 (default), one rejection\
          \ or half of the canaries count as a failure"
        name: failures
        in: query
        schema:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "The highest result of the query that passes, such as `0.01`"
        name: metricMax
        in: query
        schema:
          type: string
      - description: "The metric check's query, with placeholders such as `{{instances}}`"
        name: metricQuery
        in: query
        schema:
          type: string
      - description: The URL of a Prometheus server for the metric check; empty to
          remove the check
        name: metricUrl
        in: query
        schema:
          type: string
      - description: '`ignore` accepts a change that fails requests on purpose; `judge`
          (default) halts it'
        name: requests
        in: query
        schema:
          type: string
          enum:
          - judge
          - ignore
      - description: "`false` halts or rolls back at the first failure, without reproducing\
          \ it"
        name: retest
        in: query
        schema:
          type: boolean
      - description: '`always` opens a change request instead of publishing; `auto`
          does so if the namespace requires approvals; `never` (default) fails in
          that case'
        name: review
        in: query
        schema:
          type: string
          enum:
          - never
          - auto
          - always
      - description: The service of the clients that do not reveal their application
        name: service
        in: query
        schema:
          type: string
      - description: "Opens a change request whose changes start as one canary, with\
          \ steps such as `5:10m,25:1h,100`. `none` declines the namespace's default\
          \ rollout, and aborts the rollouts of the items"
        name: steps
        in: query
        schema:
          type: string
      - description: '`publish` goes on without the applications that do not use the
          canary yet; `wait` (default) waits for them'
        name: untried
        in: query
        schema:
          type: string
          enum:
          - wait
          - publish
      - description: "Limits the canary to clients with these labels, such as `zone\
          \ = a`"
        name: where
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/diff/{item}:
    post:
      summary: Preview and validate new content
      description: "Compares the body with a release, by default the latest, without\
        \ publishing it. `problems` lists syntax errors and schema violations."
      operationId: diffConfig
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The body's charset, such as `ISO-8859-1` or `GBK`, which is\
          \ added to its content type. Default: the one in `Content-Type`, or the\
          \ byte order mark's, or UTF-8"
        name: charset
        in: query
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The number of context lines around each change in `unified`
        name: context
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          default: 3
      - description: "A release number, or 0 for no content. Default: the preceding\
          \ one"
        name: from
        in: query
        schema:
          type: integer
          format: int64
          minimum: -9223372036854775807
      - description: Includes a side-by-side diff in `rows`
        name: rows
        in: query
        schema:
          type: boolean
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Diff"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
    get:
      summary: Compare two releases of an item
      description: "`unified` is a unified diff, or null if either side is binary.\
        \ `keys` lists changed properties per document, or is null if either side\
        \ is not structured."
      operationId: diffReleases
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The number of context lines around each change in `unified`
        name: context
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          default: 3
      - description: "A release number, or 0 for no content. Default: the preceding\
          \ one"
        name: from
        in: query
        schema:
          type: integer
          format: int64
          minimum: -9223372036854775807
      - description: Includes a side-by-side diff in `rows`
        name: rows
        in: query
        schema:
          type: boolean
      - description: "A release number, or 0 for no content. Default: the latest one"
        name: to
        in: query
        schema:
          type: integer
          format: int64
          minimum: -9223372036854775807
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Diff"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/double-barriers:
    get:
      summary: Lists double barriers that have members (supports long polling)
      operationId: listDoubleBarriers
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DoubleBarrierPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/double-barriers/{barrier}:
    get:
      summary: Returns a double barrier's members and whether it is open (supports
        long polling)
      operationId: getDoubleBarrier
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: barrier
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DoubleBarrierDetail"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/double-barriers/{barrier}/members/{session}:
    delete:
      summary: "Leaves a double barrier, optionally waiting for the other members\
        \ to leave"
      description: The request is idempotent; repeat it to keep waiting.
      operationId: leaveDoubleBarrier
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: barrier
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: The round to wait for after leaving. Defaults to the open round
        name: round
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BarrierLeft"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    put:
      summary: "Enters a double barrier, optionally waiting for the other members"
      description: The request is idempotent; repeat it to keep waiting. A session
        that arrives during an open round waits for the next round.
      operationId: enterDoubleBarrier
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: barrier
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/EnterBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BarrierEntered"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BarrierEntered"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/effective/{app}:
    post:
      summary: "Preview the effective configuration after changes, without writing\
        \ them"
      operationId: previewEffective
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: app
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The output format. Only `json` includes the origin of each value.\
          \ `typed` is nested JSON with numbers and booleans, and `env` a `.env` file.\
          \ `spring` returns the property sources that Spring Cloud Config Server\
          \ would"
        name: as
        in: query
        schema:
          type: string
          enum:
          - json
          - properties
          - yaml
          - flat
          - typed
          - env
          - spring
          default: json
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: Lists the changed keys with their old and new values. Requires
          `as=json`
        name: diff
        in: query
        schema:
          type: boolean
      - description: "Comma-separated items to read as `.env` files, above all layers"
        name: envFiles
        in: query
        schema:
          type: string
      - description: "The start of each variable's name, such as `APP_`. Requires\
          \ `as=env`"
        name: envPrefix
        in: query
        schema:
          type: string
      - description: "File extensions of the application's layers, lowest first, or\
          \ `none`"
        name: extensions
        in: query
        schema:
          type: string
      - description: Comma-separated items to use below the application's layers;
          `name?` is optional
        name: items
        in: query
        schema:
          type: string
      - description: "The client's labels, for example `zone=a,tier=gold`"
        name: labels
        in: query
        schema:
          type: string
      - description: "`true` leaves out the secrets that the caller may not reveal,\
          \ and lists them in `ignored`. They may override any value. Requires `as=json`"
        name: partial
        in: query
        schema:
          type: boolean
      - description: Comma-separated profiles. Later profiles override earlier ones
        name: profile
        in: query
        schema:
          type: string
      - description: '`false` leaves references unresolved'
        name: resolve
        in: query
        schema:
          type: boolean
          default: true
      - $ref: "#/components/parameters/MIN_REVISION"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PreviewBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Configuration"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Get an application's effective configuration
      description: Merges the application's layers and resolves references. Supports
        long polling. A client that sends `Muster-Client` takes part in rollouts.
        See docs/guides/effective-configuration.md.
      operationId: getEffective
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: app
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The output format. Only `json` includes the origin of each value.\
          \ `typed` is nested JSON with numbers and booleans, and `env` a `.env` file.\
          \ `spring` returns the property sources that Spring Cloud Config Server\
          \ would"
        name: as
        in: query
        schema:
          type: string
          enum:
          - json
          - properties
          - yaml
          - flat
          - typed
          - env
          - spring
          default: json
      - description: "`true` shows what the application gets: it uses the loader and\
          \ the items with which its processes read"
        name: asApplication
        in: query
        schema:
          type: boolean
      - description: '`true` previews the configuration with all canaries published'
        name: canaries
        in: query
        schema:
          type: boolean
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: "Comma-separated items to read as `.env` files, above all layers"
        name: envFiles
        in: query
        schema:
          type: string
      - description: "The start of each variable's name, such as `APP_`. Requires\
          \ `as=env`"
        name: envPrefix
        in: query
        schema:
          type: string
      - description: "File extensions of the application's layers, lowest first, or\
          \ `none`"
        name: extensions
        in: query
        schema:
          type: string
      - description: Comma-separated items to use below the application's layers;
          `name?` is optional
        name: items
        in: query
        schema:
          type: string
      - description: "The client's labels, for example `zone=a,tier=gold`"
        name: labels
        in: query
        schema:
          type: string
      - description: "`true` masks the secret values, and is audited as `secret.inspect`.\
          \ Requires `as=json`"
        name: masked
        in: query
        schema:
          type: boolean
      - description: "`true` leaves out the secrets that the caller may not reveal,\
          \ and lists them in `ignored`. They may override any value. Requires `as=json`"
        name: partial
        in: query
        schema:
          type: boolean
      - description: Comma-separated profiles. Later profiles override earlier ones
        name: profile
        in: query
        schema:
          type: string
      - description: '`false` leaves references unresolved'
        name: resolve
        in: query
        schema:
          type: boolean
          default: true
      - description: "`false` returns published content only, even to a canary client"
        name: rollouts
        in: query
        schema:
          type: boolean
          default: true
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/CLIENT_NAME"
      - $ref: "#/components/parameters/CLIENT_LABELS"
      - $ref: "#/components/parameters/REQUEST_COUNTS"
      - $ref: "#/components/parameters/SOURCE_COUNTS"
      responses:
        "200":
          description: The configuration
          headers:
            Muster-Warning:
              description: "Says so, in every format, if the application has no item\
                \ of its own"
              schema:
                type: string
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                oneOf:
                - $ref: "#/components/schemas/Configuration"
                - $ref: "#/components/schemas/FlatConfiguration"
                - $ref: "#/components/schemas/SpringConfiguration"
                type: object
                properties:
                  layers:
                    type: array
                    items:
                      $ref: "#/components/schemas/EffectiveLayer"
                    description: "The merged items, with `as=json` or `as=spring`"
                  properties:
                    type: array
                    items:
                      $ref: "#/components/schemas/EffectiveProperty"
                    description: "The merged properties, with `as=json`"
              example:
                namespace: shop
                app: checkout
                profiles:
                - prod
                activeProfiles:
                - prod
                labels: {}
                revision: 6
                layers:
                - item: application.yaml
                  revision: 5
                  contentType: application/yaml
                  why: defaults
                - item: checkout-prod.yaml
                  revision: 6
                  contentType: application/yaml
                  why: profile prod
                ignored: []
                properties:
                - key: db.host
                  value: prod-db
                  kind: string
                  item: checkout-prod.yaml
                  revision: 6
                  line: 1
                  document: '*'
                  references: []
                  overrides:
                  - item: application.yaml
                    line: 1
                    value: db1
                unresolved: []
            text/x-java-properties:
              schema:
                type: string
              example: db.host=prod-db
            text/plain:
              schema:
                type: string
            application/yaml:
              schema:
                type: string
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/elections:
    get:
      summary: Lists elections that are in use or configured (supports long polling)
      operationId: listElections
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ElectionPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/elections/{election}:
    put:
      summary: Sets the delay before a new leader is elected after the leader's session
        expires
      operationId: putElection
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: election
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LockSettings"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SyncConfigured"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: "Returns an election's leader, term, proclamation and candidates (supports\
        \ long polling and SSE)"
      operationId: getElection
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: election
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: Starts the stream after this revision
        name: from
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/LAST_EVENT_ID"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Election"
            text/event-stream:
              schema:
                type: string
                description: "Events: `elected`, `proclaimed`, `gone` (`session`,\
                  \ `term`, `proclamation`), `queued`, `left`, `settings`. Also `bookmark`\
                  \ (`revision`): all changes up to this revision were sent; `reset`\
                  \ (`oldest`): the change history was compacted, so read the resource\
                  \ again; `problem`: an error body, after which the stream ends.\
                  \ Each event's id is its revision; use it to resume."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "410":
          $ref: "#/components/responses/Status410"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Deletes an unused election and its settings
      operationId: deleteElection
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: election
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SyncDeleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/elections/{election}/candidates/{session}:
    delete:
      summary: Resigns leadership or withdraws a candidate. Operators can force this
      operationId: resign
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: election
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: Releases without the session's secret. Requires `admin`
        name: force
        in: query
        schema:
          type: boolean
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: Requires that the claim is held with this fencing token or term.
          0 requires that it is only queued
        name: token
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET_UNLESS_FORCED"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClaimsReleased"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: "Returns whether a session is the leader, or its position in the queue"
      operationId: getCandidate
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: election
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CandidateStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CandidateStatus"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    put:
      summary: "Enters a session as a candidate, optionally waiting until it is elected"
      description: "Works like acquiring a lock. Use `stay=true` to remain a candidate\
        \ after the request ends. The body is the value to proclaim once elected;\
        \ until then, a new request replaces it."
      operationId: campaign
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: election
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: Keeps the session in the queue after the request ends
        name: stay
        in: query
        schema:
          type: boolean
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Proclamation"
        required: false
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CandidateStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CandidateStatus"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/elections/{election}/candidates/{session}/proclamation:
    put:
      summary: Updates the leader's proclamation
      operationId: proclaim
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: election
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: Requires that the claim is held with this fencing token or term
        name: token
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Proclamation"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Proclaimed"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/export:
    get:
      summary: Export items as a zip archive with a muster.json manifest
      description: Exports of an unchanged namespace are identical. Secrets are omitted.
      operationId: exportConfigs
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: Includes only items whose names start with this prefix
        name: prefix
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: The archive
          content:
            application/zip:
              schema:
                format: binary
                type: string
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/groups:
    get:
      summary: Lists groups that have members (supports long polling)
      operationId: listGroups
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GroupPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/groups/{group}:
    get:
      summary: Lists a group's members and their data (supports long polling and SSE)
      description: A page contains at most 4 MiB of member data. Follow `next` for
        the rest.
      operationId: getGroup
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: group
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: Starts the stream after this revision
        name: from
        in: query
        schema:
          type: integer
          format: int64
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/LAST_EVENT_ID"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GroupDetail"
            text/event-stream:
              schema:
                type: string
                description: "Events: `joined`, `changed` (a `GroupMember`), `left`\
                  \ (`id`, `revision`). Also `bookmark` (`revision`): all changes\
                  \ up to this revision were sent; `reset` (`oldest`): the change\
                  \ history was compacted, so read the resource again; `problem`:\
                  \ an error body, after which the stream ends. Each event's id is\
                  \ its revision; use it to resume."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "410":
          $ref: "#/components/responses/Status410"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/groups/{group}/members/{id}:
    delete:
      summary: Leaves a group. Requires the secret of the session that joined
      operationId: leaveGroup
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: group
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MemberLeft"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    put:
      summary: "Joins a group for the lifetime of a session, or updates a member's\
        \ data"
      operationId: joinGroup
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: group
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/MemberBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MemberJoined"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MemberJoined"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Returns a group member (supports long polling)
      operationId: getMember
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: group
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GroupMember"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/history:
    get:
      summary: List or long-poll the latest change to each item
      description: "Each page scans at most 10,000 entries. Follow `next` even if\
        \ a page is empty."
      operationId: listHistories
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: Includes only deleted items
        name: deleted
        in: query
        schema:
          type: boolean
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/HistoryPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/history/{item}:
    post:
      summary: "Roll an item back to an earlier release, even if it was deleted"
      operationId: rollBackConfig
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: The release number
        required: true
        name: rollback
        in: query
        schema:
          type: integer
          format: int64
          minimum: -9223372036854775807
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemWritten"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: "List or long-poll releases, newest first"
      operationId: listReleases
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: Includes only the entries before this number. Pass `next` of
          the previous page
        name: before
        in: query
        schema:
          type: integer
          format: int64
          minimum: -9223372036854775807
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReleasePage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: "Permanently delete an item's earlier releases, or a deleted item's\
        \ history"
      operationId: purgeHistory
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/import:
    post:
      summary: Import items from an archive
      description: "Validates all entries, then publishes the changed items or opens\
        \ a change request. Send a dry run's `ETag` as `If-Match` to require an unchanged\
        \ namespace."
      operationId: importConfigs
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "How long after its publication the change is rolled back if\
          \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        name: bake
        in: query
        schema:
          type: string
      - description: The charset of text files and file names that are not valid UTF-8
        name: charset
        in: query
        schema:
          type: string
          default: UTF-8
      - description: Includes a diff of each text item in `unified`
        name: diff
        in: query
        schema:
          type: boolean
      - description: Reports the changes and their `blockers` without applying them
        name: dryRun
        in: query
        schema:
          type: boolean
      - description: The environment to import from an Apollo export
        name: environment
        in: query
        schema:
          type: string
      - description: "How many processes may fail. With 0 (default), one rejection\
          \ or half of the canaries count as a failure"
        name: failures
        in: query
        schema:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
      - description: The archive format; detected by default
        name: format
        in: query
        schema:
          type: string
          enum:
          - auto
          - muster
          - directory
          - nacos
          - consul
          - apollo
          default: auto
      - description: '`keep` stores files that do not parse as opaque items and skips
          those that cannot be stored; `reject` (default) fails on them'
        name: invalid
        in: query
        schema:
          type: string
          enum:
          - reject
          - keep
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "The highest result of the query that passes, such as `0.01`"
        name: metricMax
        in: query
        schema:
          type: string
      - description: "The metric check's query, with placeholders such as `{{instances}}`"
        name: metricQuery
        in: query
        schema:
          type: string
      - description: The URL of a Prometheus server for the metric check; empty to
          remove the check
        name: metricUrl
        in: query
        schema:
          type: string
      - description: '`mirror` deletes items missing from the source; `merge` (default)
          keeps them'
        name: mode
        in: query
        schema:
          type: string
          enum:
          - merge
          - mirror
      - description: '`ignore` accepts a change that fails requests on purpose; `judge`
          (default) halts it'
        name: requests
        in: query
        schema:
          type: string
          enum:
          - judge
          - ignore
      - description: "`false` halts or rolls back at the first failure, without reproducing\
          \ it"
        name: retest
        in: query
        schema:
          type: boolean
      - description: '`always` opens a change request instead of publishing; `auto`
          does so if the namespace requires approvals; `never` (default) fails in
          that case'
        name: review
        in: query
        schema:
          type: string
          enum:
          - never
          - auto
          - always
      - description: "Import only this folder of the archive, with names relative\
          \ to it"
        name: root
        in: query
        schema:
          type: string
      - description: The service of the clients that do not reveal their application
        name: service
        in: query
        schema:
          type: string
      - description: "Opens a change request whose changes start as one canary, with\
          \ steps such as `5:10m,25:1h,100`. `none` declines the namespace's default\
          \ rollout, and aborts the rollouts of the items"
        name: steps
        in: query
        schema:
          type: string
      - description: The destination folder
        name: under
        in: query
        schema:
          type: string
      - description: '`publish` goes on without the applications that do not use the
          canary yet; `wait` (default) waits for them'
        name: untried
        in: query
        schema:
          type: string
          enum:
          - wait
          - publish
      - description: "Limits the canary to clients with these labels, such as `zone\
          \ = a`"
        name: where
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
  /api/v1/namespaces/{namespace}/instances:
    post:
      summary: "Register, renew and deregister instances; entries fail independently"
      operationId: bulkInstances
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/SESSION_SECRET_IF_BOUND"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/BulkBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BulkResults"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/keys:
    get:
      summary: "Find the uses of a key, or list keys"
      description: "With `key`, returns its definitions, the properties that refer\
        \ to it, and the applications and profiles it affects. Otherwise returns a\
        \ page of keys."
      operationId: findKeys
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: "A dotted key, such as `db.url`"
        name: key
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Lists the keys with this prefix. Cannot be combined with `key`
        name: prefix
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Keys"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/listeners:
    get:
      summary: Lists watched items with their listener counts across all nodes
      description: "A client that watches a listing is counted once under its prefix\
        \ (`prefix` is true), not under each item."
      operationId: listListened
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Includes only items whose names start with this prefix
        name: prefix
        in: query
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WatchedItemPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/listeners/{item}:
    get:
      summary: "Lists an item's listeners on all nodes with their revisions, most\
        \ out of date first"
      description: "Includes clients that poll the item (alone or in a batch), stream\
        \ it, or watch a listing that contains it. An item that does not exist yet\
        \ can have listeners."
      operationId: listListeners
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ListenerList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/locks:
    get:
      summary: Lists locks that are in use or configured (supports long polling)
      operationId: listLocks
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LockPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/locks/{locks}/claims/{session}:
    delete:
      summary: Releases a session's locks or cancels its wait. Operators can force
        this
      description: "`force=true` does not require the session secret, and records\
        \ `author` and `message` in the audit log."
      operationId: releaseLock
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: locks
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: Releases without the session's secret. Requires `admin`
        name: force
        in: query
        schema:
          type: boolean
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: Requires that the claim is held with this fencing token or term.
          0 requires that it is only queued
        name: token
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET_UNLESS_FORCED"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClaimsReleased"
              example:
                session: 3fa90c17b6e2d845
                released:
                - orders
                notHeld: []
                revision: 22
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Returns whether a session holds or is waiting for locks
      operationId: getLockClaim
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: locks
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LockClaimStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LockClaimStatus"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    put:
      summary: "Acquires one or more locks atomically for a session, optionally waiting"
      description: "Separate lock names with commas: `orders,stock`. The request is\
        \ idempotent, and returns immediately unless it has `Prefer: wait=30`. If\
        \ the locks are not acquired in time, the request fails and the session leaves\
        \ the queue. With `stay=true` the session keeps its place until it repeats\
        \ the request, releases the locks or ends."
      operationId: acquireLock
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: locks
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: Keeps the session in the queue after the request ends
        name: stay
        in: query
        schema:
          type: boolean
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LockClaim"
            example:
              mode: write
              note: nightly run
        required: false
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LockClaimStatus"
              example:
                session: 3fa90c17b6e2d845
                held: true
                token: 21
                tokens:
                  orders: 21
                revision: 21
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LockClaimStatus"
              example:
                session: 3fa90c17b6e2d845
                held: false
                position: 1
                revision: 21
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/locks/{lock}:
    put:
      summary: Sets the lock delay that applies after a holder's session expires
      operationId: putLock
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: lock
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LockSettings"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SyncConfigured"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: "Returns a lock's holders, fencing tokens and waiters (supports long\
        \ polling and SSE)"
      operationId: getLock
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: lock
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: Starts the stream after this revision
        name: from
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/LAST_EVENT_ID"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Lock"
            text/event-stream:
              schema:
                type: string
                description: "Events: `granted`, `gone` (`session`, `mode`, `token`),\
                  \ `queued`, `left`, `settings`. Also `bookmark` (`revision`): all\
                  \ changes up to this revision were sent; `reset` (`oldest`): the\
                  \ change history was compacted, so read the resource again; `problem`:\
                  \ an error body, after which the stream ends. Each event's id is\
                  \ its revision; use it to resume."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "410":
          $ref: "#/components/responses/Status410"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Deletes an unused lock and its settings
      operationId: deleteLock
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: lock
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SyncDeleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/metadata/{item}:
    put:
      summary: "Updates an item's owner, description and labels; omitted fields keep\
        \ their values"
      description: Creates a `described` release with unchanged content.
      operationId: putMetadata
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "`0s` declines the namespace's bake time, so that the change\
          \ is never rolled back automatically"
        name: bake
        in: query
        schema:
          type: string
          enum:
          - 0s
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "`none` publishes even if the namespace requires a canary, and\
          \ aborts a rollout of the item. The audit log records it"
        name: steps
        in: query
        schema:
          type: string
          enum:
          - none
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/MetadataBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Returns an item's metadata (supports long polling)
      operationId: getMetadata
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Metadata"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/migration:
    get:
      summary: Show which instances and consumers of each service have moved to Muster
      description: Instances on another registry are known only if a bridge imports
        them.
      operationId: getMigration
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Searches service names (case-insensitive)
        name: search
        in: query
        schema:
          maxLength: 256
          minLength: 1
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Migration"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/processes/{client}:
    delete:
      summary: Declare that a client's process has ended
      description: The process counts as running again if it reads its configuration
        or has an instance.
      operationId: endProcess
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: client
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EndDeclared"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/prometheus:
    put:
      summary: Set the connection of metric checks
      operationId: putPrometheus
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PrometheusBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PrometheusConnection"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Get the connection of metric checks
      operationId: getPrometheus
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PrometheusConnection"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Remove the connection of metric checks
      operationId: deletePrometheus
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/promote:
    post:
      summary: Promote selected items and keys from another namespace
      description: "Leaves everything else as it is, and deletes a selected item or\
        \ key that the source lacks. The `ETag` of a dry run covers both namespaces."
      operationId: promoteConfigs
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "How long after its publication the change is rolled back if\
          \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        name: bake
        in: query
        schema:
          type: string
      - description: Includes a diff of each text item in `unified`
        name: diff
        in: query
        schema:
          type: boolean
      - description: Reports the changes and their `blockers` without applying them
        name: dryRun
        in: query
        schema:
          type: boolean
      - description: "How many processes may fail. With 0 (default), one rejection\
          \ or half of the canaries count as a failure"
        name: failures
        in: query
        schema:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
      - description: The namespace to promote from
        required: true
        name: from
        in: query
        schema:
          type: string
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "The highest result of the query that passes, such as `0.01`"
        name: metricMax
        in: query
        schema:
          type: string
      - description: "The metric check's query, with placeholders such as `{{instances}}`"
        name: metricQuery
        in: query
        schema:
          type: string
      - description: The URL of a Prometheus server for the metric check; empty to
          remove the check
        name: metricUrl
        in: query
        schema:
          type: string
      - description: '`ignore` accepts a change that fails requests on purpose; `judge`
          (default) halts it'
        name: requests
        in: query
        schema:
          type: string
          enum:
          - judge
          - ignore
      - description: "`false` halts or rolls back at the first failure, without reproducing\
          \ it"
        name: retest
        in: query
        schema:
          type: boolean
      - description: '`always` opens a change request instead of publishing; `auto`
          does so if the namespace requires approvals; `never` (default) fails in
          that case'
        name: review
        in: query
        schema:
          type: string
          enum:
          - never
          - auto
          - always
      - description: The service of the clients that do not reveal their application
        name: service
        in: query
        schema:
          type: string
      - description: "Opens a change request whose changes start as one canary, with\
          \ steps such as `5:10m,25:1h,100`. `none` declines the namespace's default\
          \ rollout, and aborts the rollouts of the items"
        name: steps
        in: query
        schema:
          type: string
      - description: '`publish` goes on without the applications that do not use the
          canary yet; `wait` (default) waits for them'
        name: untried
        in: query
        schema:
          type: string
          enum:
          - wait
          - publish
      - description: "Limits the canary to clients with these labels, such as `zone\
          \ = a`"
        name: where
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PromotionBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/properties/{item}:
    put:
      summary: "Set a property, preserving the rest of the file"
      description: "Supports properties, YAML and JSON. A missing key is added. Concurrent\
        \ edits are applied in sequence."
      operationId: putProperty
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "`0s` declines the namespace's bake time, so that the change\
          \ is never rolled back automatically"
        name: bake
        in: query
        schema:
          type: string
          enum:
          - 0s
      - description: "Selects a document by its profiles, such as `qa`, or `*` for\
          \ the one without any"
        name: document
        in: query
        schema:
          type: string
      - description: "The property key, for example `db.url` or `hosts[0]`"
        required: true
        name: key
        in: query
        schema:
          type: string
      - description: Selects the document that contains this line. A write then needs
          `If-Match` with the item's revision
        name: line
        in: query
        schema:
          type: integer
          format: int32
          minimum: 1
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "`none` publishes even if the namespace requires a canary, and\
          \ aborts a rollout of the item. The audit log records it"
        name: steps
        in: query
        schema:
          type: string
          enum:
          - none
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      requestBody:
        content:
          text/plain:
            schema:
              type: string
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Get a property of an item
      description: "Supports YAML, JSON, TOML, HOCON, XML and properties."
      operationId: getProperty
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: "Selects a document by its profiles, such as `qa`, or `*` for\
          \ the one without any"
        name: document
        in: query
        schema:
          type: string
      - description: "The property key, for example `db.url` or `hosts[0]`"
        required: true
        name: key
        in: query
        schema:
          type: string
      - description: Selects the document that contains this line. A write then needs
          `If-Match` with the item's revision
        name: line
        in: query
        schema:
          type: integer
          format: int32
          minimum: 1
      - description: "`true` masks a secret's value, and is audited as `secret.inspect`"
        name: masked
        in: query
        schema:
          type: boolean
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemProperty"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: "Remove a property, preserving the rest of the file"
      description: "Supports properties, YAML and JSON. List elements cannot be removed."
      operationId: deleteProperty
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "`0s` declines the namespace's bake time, so that the change\
          \ is never rolled back automatically"
        name: bake
        in: query
        schema:
          type: string
          enum:
          - 0s
      - description: "Selects a document by its profiles, such as `qa`, or `*` for\
          \ the one without any"
        name: document
        in: query
        schema:
          type: string
      - description: "The property key, for example `db.url` or `hosts[0]`"
        required: true
        name: key
        in: query
        schema:
          type: string
      - description: Selects the document that contains this line. A write then needs
          `If-Match` with the item's revision
        name: line
        in: query
        schema:
          type: integer
          format: int32
          minimum: 1
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "`none` publishes even if the namespace requires a canary, and\
          \ aborts a rollout of the item. The audit log records it"
        name: steps
        in: query
        schema:
          type: string
          enum:
          - none
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/queues:
    get:
      summary: Lists non-empty queues (supports long polling)
      operationId: listQueues
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/QueuePage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/queues/{queue}:
    get:
      summary: "Lists a queue's items and their holders, oldest first (supports long\
        \ polling)"
      operationId: getQueue
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: queue
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/QueueDetail"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/queues/{queue}/consumers/{session}:
    put:
      summary: "Claims the oldest unclaimed item for a session, optionally waiting\
        \ for one"
      description: "Until the item is acknowledged, repeating the request returns\
        \ the same item and token, so it is safe to retry. With `Prefer: wait=30`\
        \ the request waits for an item; waiters are served in no particular order.\
        \ Returns 404 `queue-empty` if no item is available."
      operationId: takeItem
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: queue
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemTaken"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    delete:
      summary: Acknowledges or requeues the item that a session holds
      operationId: acknowledgeItem
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: queue
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: Returns the item to its original position instead of removing
          it
        name: requeue
        in: query
        schema:
          type: boolean
      - description: The token returned with the item
        required: true
        name: token
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemReturned"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/queues/{queue}/items:
    post:
      summary: Appends an item to a queue
      operationId: addItem
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: queue
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/FENCE"
      responses:
        "201":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemAdded"
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
          '*/*':
            schema:
              type: string
              format: binary
  /api/v1/namespaces/{namespace}/region/instances:
    get:
      summary: "List or watch all instances of a namespace, for another region's bridge"
      operationId: listRegionInstances
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: Starts the stream after this revision
        name: from
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/LAST_EVENT_ID"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RegionListing"
            text/event-stream:
              schema:
                type: string
                description: "Events: `put` (a `RegionInstance`), `deleted` (`service`,\
                  \ `id`). Also `bookmark` (`revision`): all changes up to this revision\
                  \ were sent; `reset` (`oldest`): the change history was compacted,\
                  \ so read the resource again; `problem`: an error body, after which\
                  \ the stream ends. Each event's id is its revision; use it to resume."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "410":
          $ref: "#/components/responses/Status410"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    post:
      summary: "Write the copies of another region's bridge, and renew their lease"
      operationId: exportRegionInstances
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RegionExport"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Exported"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/region/superseded:
    put:
      summary: "Refuse changes, because the standby has become the primary"
      description: The new primary's bridge sends this. A cut-over that is known already
        has no effect. `admin` on the namespace can replace `admin` on `/standby`.
      operationId: supersedeNamespace
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PromotionNotice"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RegionStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: "Get whether a namespace refuses changes, because its standby has become\
        \ the primary"
      operationId: getSuperseded
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RegionStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: "Accept changes again, although the standby has become the primary"
      operationId: resumeNamespace
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RegionStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/rename/{item}:
    post:
      summary: "Rename an item or a folder, or preview that"
      description: "Moves the item and everything below its name in one transaction,\
        \ with types, metadata, secrecy, schemas and history. It rewrites the includes\
        \ of those items, and overwrites nothing. Each secret also requires `reveal`\
        \ permission on its old name."
      operationId: renameConfigs
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "How long after its publication the change is rolled back if\
          \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        name: bake
        in: query
        schema:
          type: string
      - description: Includes a diff of each text item in `unified`
        name: diff
        in: query
        schema:
          type: boolean
      - description: Reports the changes and their `blockers` without applying them
        name: dryRun
        in: query
        schema:
          type: boolean
      - description: "How many processes may fail. With 0 (default), one rejection\
          \ or half of the canaries count as a failure"
        name: failures
        in: query
        schema:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "The highest result of the query that passes, such as `0.01`"
        name: metricMax
        in: query
        schema:
          type: string
      - description: "The metric check's query, with placeholders such as `{{instances}}`"
        name: metricQuery
        in: query
        schema:
          type: string
      - description: The URL of a Prometheus server for the metric check; empty to
          remove the check
        name: metricUrl
        in: query
        schema:
          type: string
      - description: '`ignore` accepts a change that fails requests on purpose; `judge`
          (default) halts it'
        name: requests
        in: query
        schema:
          type: string
          enum:
          - judge
          - ignore
      - description: "`false` halts or rolls back at the first failure, without reproducing\
          \ it"
        name: retest
        in: query
        schema:
          type: boolean
      - description: '`always` opens a change request instead of publishing; `auto`
          does so if the namespace requires approvals; `never` (default) fails in
          that case'
        name: review
        in: query
        schema:
          type: string
          enum:
          - never
          - auto
          - always
      - description: The service of the clients that do not reveal their application
        name: service
        in: query
        schema:
          type: string
      - description: "Opens a change request whose changes start as one canary, with\
          \ steps such as `5:10m,25:1h,100`. `none` declines the namespace's default\
          \ rollout, and aborts the rollouts of the items"
        name: steps
        in: query
        schema:
          type: string
      - description: The whole new name
        required: true
        name: to
        in: query
        schema:
          type: string
      - description: '`publish` goes on without the applications that do not use the
          canary yet; `wait` (default) waits for them'
        name: untried
        in: query
        schema:
          type: string
          enum:
          - wait
          - publish
      - description: "Limits the canary to clients with these labels, such as `zone\
          \ = a`"
        name: where
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/reports:
    post:
      summary: Reports whether a client applied several items
      description: "Each report is recorded or rejected on its own, as by a PUT of\
        \ the item's report."
      operationId: postReports
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/CLIENT_NAME"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ReportsBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReportsRecorded"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/reports/{item}:
    put:
      summary: Reports whether a client applied an item
      description: The `Muster-Client` header identifies the client. A later report
        for the same revision replaces this one. Reports expire after a day.
      operationId: putReport
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: The reason the content could not be applied. Omit it to report
          success
        name: failed
        in: query
        schema:
          type: string
      - description: "The content is valid, but takes effect at the client's next\
          \ restart"
        name: restart
        in: query
        schema:
          type: boolean
      - description: "The item's `ETag`, or its `revision` in the `layers` of an effective\
          \ configuration"
        required: true
        name: revision
        in: query
        schema:
          type: integer
          format: int64
          minimum: 1
      - $ref: "#/components/parameters/CLIENT_NAME"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReportRecorded"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Lists the delivery status of an item per client (supports long polling)
      description: "Lists clients that identified themselves with `Muster-Client`\
        \ in the last day, sorted by name, including disconnected ones. For the clients\
        \ currently watching the item, list its listeners."
      operationId: listReports
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: Includes only clients whose latest revision is out of date
        name: behind
        in: query
        schema:
          type: boolean
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: "Includes only clients that failed to apply their latest revision,\
          \ or the given `revision`"
        name: failed
        in: query
        schema:
          type: boolean
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Includes only clients that received this revision
        name: revision
        in: query
        schema:
          type: integer
          format: int64
          minimum: 1
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReportPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/restarts:
    get:
      summary: List the restarts of the applications that have opted in
      operationId: listRestarts
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RestartList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/restarts/continue:
    post:
      summary: End the pause of a namespace's restarts
      operationId: continueRestarts
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RestartsChanged"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/restarts/pause:
    post:
      summary: Pause all restarts of a namespace
      operationId: pauseRestarts
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RestartsChanged"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/restarts/{app}/consent:
    put:
      summary: "Agree to restarts, and ask whether to restart now"
      description: "A process sends this every 5 seconds, or every minute while it\
        \ is `quiet`, with the `Muster-Client` that reads its configuration. A repeated\
        \ body writes nothing."
      operationId: consentToRestart
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: app
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - $ref: "#/components/parameters/CLIENT_NAME"
      - $ref: "#/components/parameters/CHECK_OUTPUT"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RestartConsent"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RestartDecision"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/restarts/{app}/continue:
    post:
      summary: Override what has stopped or holds an application's restarts
      description: Needs `publish` on all of the application's own items. The namespace's
        pause and the need for a spare process stay.
      operationId: continueApplicationRestarts
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: app
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RestartsChanged"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/restore:
    post:
      summary: Restore a namespace from a backup
      description: "Works like an import, and includes secrets. `warnings` lists the\
        \ changes to schemas and settings."
      operationId: restoreNamespace
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "How long after its publication the change is rolled back if\
          \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        name: bake
        in: query
        schema:
          type: string
      - description: Includes a diff of each text item in `unified`
        name: diff
        in: query
        schema:
          type: boolean
      - description: Reports the changes and their `blockers` without applying them
        name: dryRun
        in: query
        schema:
          type: boolean
      - description: "How many processes may fail. With 0 (default), one rejection\
          \ or half of the canaries count as a failure"
        name: failures
        in: query
        schema:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
      - description: '`keep` stores files that do not parse as opaque items and skips
          those that cannot be stored; `reject` (default) fails on them'
        name: invalid
        in: query
        schema:
          type: string
          enum:
          - reject
          - keep
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "The highest result of the query that passes, such as `0.01`"
        name: metricMax
        in: query
        schema:
          type: string
      - description: "The metric check's query, with placeholders such as `{{instances}}`"
        name: metricQuery
        in: query
        schema:
          type: string
      - description: The URL of a Prometheus server for the metric check; empty to
          remove the check
        name: metricUrl
        in: query
        schema:
          type: string
      - description: '`mirror` deletes items missing from the source; `merge` (default)
          keeps them'
        name: mode
        in: query
        schema:
          type: string
          enum:
          - merge
          - mirror
      - description: "Restores only the items with this prefix, and no schemas or\
          \ settings"
        name: prefix
        in: query
        schema:
          type: string
      - description: '`ignore` accepts a change that fails requests on purpose; `judge`
          (default) halts it'
        name: requests
        in: query
        schema:
          type: string
          enum:
          - judge
          - ignore
      - description: "`false` halts or rolls back at the first failure, without reproducing\
          \ it"
        name: retest
        in: query
        schema:
          type: boolean
      - description: '`always` opens a change request instead of publishing; `auto`
          does so if the namespace requires approvals; `never` (default) fails in
          that case'
        name: review
        in: query
        schema:
          type: string
          enum:
          - never
          - auto
          - always
      - description: The service of the clients that do not reveal their application
        name: service
        in: query
        schema:
          type: string
      - description: "Opens a change request whose changes start as one canary, with\
          \ steps such as `5:10m,25:1h,100`. `none` declines the namespace's default\
          \ rollout, and aborts the rollouts of the items"
        name: steps
        in: query
        schema:
          type: string
      - description: '`publish` goes on without the applications that do not use the
          canary yet; `wait` (default) waits for them'
        name: untried
        in: query
        schema:
          type: string
          enum:
          - wait
          - publish
      - description: "Limits the canary to clients with these labels, such as `zone\
          \ = a`"
        name: where
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
  /api/v1/namespaces/{namespace}/rollback:
    post:
      summary: "Go back to a point, or roll back one revision, or preview that"
      description: "Rolls the items back in one transaction, deletes those that did\
        \ not exist, and aborts the rollouts of their applications. It is complete\
        \ or refused. Requires `read` and `publish` permission on each of these items.\
        \ With the ETag of a dry run in `If-Match`, it fails if it would undo anything\
        \ newer."
      operationId: rollBackChange
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "Limits `to` to the items of this application, including shared\
          \ ones"
        name: app
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "How long after its publication the change is rolled back if\
          \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        name: bake
        in: query
        schema:
          type: string
      - description: Includes a diff of each text item in `unified`
        name: diff
        in: query
        schema:
          type: boolean
      - description: Reports the changes and their `blockers` without applying them
        name: dryRun
        in: query
        schema:
          type: boolean
      - description: "How many processes may fail. With 0 (default), one rejection\
          \ or half of the canaries count as a failure"
        name: failures
        in: query
        schema:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
      - description: "Publishes despite approvals and freezes. Requires `admin`, and\
          \ undoes only the namespace's latest change, within a day, unless that is\
          \ a secret's"
        name: force
        in: query
        schema:
          type: boolean
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "The highest result of the query that passes, such as `0.01`"
        name: metricMax
        in: query
        schema:
          type: string
      - description: "The metric check's query, with placeholders such as `{{instances}}`"
        name: metricQuery
        in: query
        schema:
          type: string
      - description: The URL of a Prometheus server for the metric check; empty to
          remove the check
        name: metricUrl
        in: query
        schema:
          type: string
      - description: '`ignore` accepts a change that fails requests on purpose; `judge`
          (default) halts it'
        name: requests
        in: query
        schema:
          type: string
          enum:
          - judge
          - ignore
      - description: "`false` halts or rolls back at the first failure, without reproducing\
          \ it"
        name: retest
        in: query
        schema:
          type: boolean
      - description: '`always` opens a change request instead of publishing; `auto`
          does so if the namespace requires approvals; `never` (default) fails in
          that case'
        name: review
        in: query
        schema:
          type: string
          enum:
          - never
          - auto
          - always
      - description: Rolls back what this revision published. Fails if a later change
          of its items stands
        name: revision
        in: query
        schema:
          type: integer
          format: int64
          minimum: 1
      - description: The service of the clients that do not reveal their application
        name: service
        in: query
        schema:
          type: string
      - description: "With `app`, `false` leaves the shared files as they are"
        name: shared
        in: query
        schema:
          type: boolean
      - description: "Opens a change request whose changes start as one canary, with\
          \ steps such as `5:10m,25:1h,100`. `none` declines the namespace's default\
          \ rollout, and aborts the rollouts of the items"
        name: steps
        in: query
        schema:
          type: string
      - description: "Goes back to the state after this revision, or at a time such\
          \ as `2027-01-31T14:00:00Z`"
        name: to
        in: query
        schema:
          type: string
      - description: '`publish` goes on without the applications that do not use the
          canary yet; `wait` (default) waits for them'
        name: untried
        in: query
        schema:
          type: string
          enum:
          - wait
          - publish
      - description: "Limits the canary to clients with these labels, such as `zone\
          \ = a`"
        name: where
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/rollback/{item}:
    post:
      summary: "Preview a rollback, publish it or submit it for review"
      description: "Works like an import of an earlier release, and so also requires\
        \ `read` permission."
      operationId: rollBackWithPlan
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "How long after its publication the change is rolled back if\
          \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        name: bake
        in: query
        schema:
          type: string
      - description: Includes a diff of each text item in `unified`
        name: diff
        in: query
        schema:
          type: boolean
      - description: Reports the changes and their `blockers` without applying them
        name: dryRun
        in: query
        schema:
          type: boolean
      - description: "How many processes may fail. With 0 (default), one rejection\
          \ or half of the canaries count as a failure"
        name: failures
        in: query
        schema:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "The highest result of the query that passes, such as `0.01`"
        name: metricMax
        in: query
        schema:
          type: string
      - description: "The metric check's query, with placeholders such as `{{instances}}`"
        name: metricQuery
        in: query
        schema:
          type: string
      - description: The URL of a Prometheus server for the metric check; empty to
          remove the check
        name: metricUrl
        in: query
        schema:
          type: string
      - description: The release number
        required: true
        name: release
        in: query
        schema:
          type: integer
          format: int64
          minimum: -9223372036854775807
      - description: '`ignore` accepts a change that fails requests on purpose; `judge`
          (default) halts it'
        name: requests
        in: query
        schema:
          type: string
          enum:
          - judge
          - ignore
      - description: "`false` halts or rolls back at the first failure, without reproducing\
          \ it"
        name: retest
        in: query
        schema:
          type: boolean
      - description: '`always` opens a change request instead of publishing; `auto`
          does so if the namespace requires approvals; `never` (default) fails in
          that case'
        name: review
        in: query
        schema:
          type: string
          enum:
          - never
          - auto
          - always
      - description: The service of the clients that do not reveal their application
        name: service
        in: query
        schema:
          type: string
      - description: "Opens a change request whose changes start as one canary, with\
          \ steps such as `5:10m,25:1h,100`. `none` declines the namespace's default\
          \ rollout, and aborts the rollouts of the items"
        name: steps
        in: query
        schema:
          type: string
      - description: '`publish` goes on without the applications that do not use the
          canary yet; `wait` (default) waits for them'
        name: untried
        in: query
        schema:
          type: string
          enum:
          - wait
          - publish
      - description: "Limits the canary to clients with these labels, such as `zone\
          \ = a`"
        name: where
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Transfer"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/rollouts:
    get:
      summary: List or long-poll rollouts
      operationId: listRollouts
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RolloutPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/rollouts/{item}:
    put:
      summary: "Start a canary rollout of new content, or replace its content"
      description: The item cannot be changed until the rollout is published or aborted.
        `If-Match` and `If-None-Match` apply to the rollout.
      operationId: putRollout
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "Comma-separated addresses or ranges, for example `10.1.0.0/16`"
        name: addresses
        in: query
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "How long after its publication the change is rolled back if\
          \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        name: bake
        in: query
        schema:
          type: string
      - description: The revision that the item must have
        name: base
        in: query
        schema:
          type: integer
          format: int64
          minimum: 1
      - description: "The body's charset, such as `ISO-8859-1` or `GBK`, which is\
          \ added to its content type. Default: the one in `Content-Type`, or the\
          \ byte order mark's, or UTF-8"
        name: charset
        in: query
        schema:
          type: string
      - description: Comma-separated client names
        name: clients
        in: query
        schema:
          type: string
      - description: Targets this many of the named clients currently watching the
          item
        name: count
        in: query
        schema:
          type: integer
          format: int32
          maximum: 100
          minimum: 1
      - description: "How many processes may fail. With 0 (default), one rejection\
          \ or half of the canaries count as a failure"
        name: failures
        in: query
        schema:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "The highest result of the query that passes, such as `0.01`"
        name: metricMax
        in: query
        schema:
          type: string
      - description: "The metric check's query, with placeholders such as `{{instances}}`"
        name: metricQuery
        in: query
        schema:
          type: string
      - description: The URL of a Prometheus server for the metric check; empty to
          remove the check
        name: metricUrl
        in: query
        schema:
          type: string
      - description: "The percentage of clients to target, among those matching `where`"
        name: percent
        in: query
        schema:
          type: integer
          format: int32
          maximum: 100
          minimum: 0
      - description: '`ignore` accepts a change that fails requests on purpose; `judge`
          (default) halts it'
        name: requests
        in: query
        schema:
          type: string
          enum:
          - judge
          - ignore
      - description: "`false` halts or rolls back at the first failure, without reproducing\
          \ it"
        name: retest
        in: query
        schema:
          type: boolean
      - description: The service of the clients that do not reveal their application
        name: service
        in: query
        schema:
          type: string
      - description: '`paused` stays at the current step; `halted` returns all clients
          to the published content'
        name: state
        in: query
        schema:
          type: string
          enum:
          - running
          - paused
          - halted
      - description: "Percentages with durations, such as `5:10m,25:1h,100`. 100 publishes"
        name: steps
        in: query
        schema:
          type: string
      - description: '`publish` goes on without the applications that do not use the
          canary yet; `wait` (default) waits for them'
        name: untried
        in: query
        schema:
          type: string
          enum:
          - wait
          - publish
      - description: "A label selector, for example `zone in (a, b), version != 1`"
        name: where
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemWritten"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
    get:
      summary: Get or long-poll an item's rollout
      description: "To test targeting, describe a client with `client`, `address`\
        \ and `labels`."
      operationId: getRollout
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: The client's IP address
        name: address
        in: query
        schema:
          type: string
      - description: The client's name
        name: client
        in: query
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: "The client's labels, for example `zone=eu,version=2.1`"
        name: labels
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RolloutDetail"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    post:
      summary: Update or publish a rollout
      description: Omitted parameters keep their values.
      operationId: changeRollout
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "Comma-separated addresses or ranges, for example `10.1.0.0/16`"
        name: addresses
        in: query
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "How long after its publication the change is rolled back if\
          \ it fails, such as `10m`. `0s` declines the namespace's bake time"
        name: bake
        in: query
        schema:
          type: string
      - description: Comma-separated client names
        name: clients
        in: query
        schema:
          type: string
      - description: Targets this many of the named clients currently watching the
          item
        name: count
        in: query
        schema:
          type: integer
          format: int32
          maximum: 100
          minimum: 1
      - description: "How many processes may fail. With 0 (default), one rejection\
          \ or half of the canaries count as a failure"
        name: failures
        in: query
        schema:
          type: integer
          format: int32
          maximum: 10000
          minimum: 0
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: "The highest result of the query that passes, such as `0.01`"
        name: metricMax
        in: query
        schema:
          type: string
      - description: "The metric check's query, with placeholders such as `{{instances}}`"
        name: metricQuery
        in: query
        schema:
          type: string
      - description: The URL of a Prometheus server for the metric check; empty to
          remove the check
        name: metricUrl
        in: query
        schema:
          type: string
      - description: "The percentage of clients to target, among those matching `where`"
        name: percent
        in: query
        schema:
          type: integer
          format: int32
          maximum: 100
          minimum: 0
      - description: Publishes the content as a release
        name: promote
        in: query
        schema:
          type: boolean
      - description: '`ignore` accepts a change that fails requests on purpose; `judge`
          (default) halts it'
        name: requests
        in: query
        schema:
          type: string
          enum:
          - judge
          - ignore
      - description: "`false` halts or rolls back at the first failure, without reproducing\
          \ it"
        name: retest
        in: query
        schema:
          type: boolean
      - description: The service of the clients that do not reveal their application
        name: service
        in: query
        schema:
          type: string
      - description: '`paused` stays at the current step; `halted` returns all clients
          to the published content'
        name: state
        in: query
        schema:
          type: string
          enum:
          - running
          - paused
          - halted
      - description: "Percentages with durations, such as `5:10m,25:1h,100`. 100 publishes"
        name: steps
        in: query
        schema:
          type: string
      - description: '`publish` goes on without the applications that do not use the
          canary yet; `wait` (default) waits for them'
        name: untried
        in: query
        schema:
          type: string
          enum:
          - wait
          - publish
      - description: "A label selector, for example `zone in (a, b), version != 1`"
        name: where
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ItemWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    delete:
      summary: Abort a rollout and return all clients to the published content
      operationId: dropRollout
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: A hierarchical name. Slashes may be encoded as %2F
        name: item
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/schemas:
    get:
      summary: List or long-poll schemas
      operationId: listSchemas
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SchemaPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/schemas/{target}:
    put:
      summary: Set the schema of an item or folder
      description: "Fails with 409 `items-violate-schema` if existing items violate\
        \ it, unless `existing=allow`: then they must satisfy it when they are published\
        \ next."
      operationId: putSchema
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: target
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: "`check` (default) or `allow`: whether existing items may violate\
          \ it"
        name: existing
        in: query
        schema:
          type: string
          enum:
          - check
          - allow
      - description: "`item` (default): the named item; `prefix`: all items in the\
          \ folder"
        name: scope
        in: query
        schema:
          type: string
          enum:
          - item
          - prefix
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      - $ref: "#/components/parameters/FENCE"
      requestBody:
        content:
          application/schema+json:
            schema:
              type: object
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SchemaWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SchemaWritten"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Get or long-poll a schema
      operationId: getSchema
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: target
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: "The stored schema, with its scope in `Muster-Schema-Scope`"
          content:
            application/schema+json:
              schema:
                type: object
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Delete a schema
      operationId: deleteSchema
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: target
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/semaphores:
    get:
      summary: Lists semaphores that are in use or configured (supports long polling)
      operationId: listSemaphores
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SemaphorePage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/semaphores/{semaphore}:
    put:
      summary: Sets a semaphore's number of permits
      operationId: putSemaphore
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: semaphore
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SemaphoreSettings"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SyncConfigured"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Returns a semaphore's holders and waiters (supports long polling and
        SSE)
      operationId: getSemaphore
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: semaphore
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: Starts the stream after this revision
        name: from
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/LAST_EVENT_ID"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Semaphore"
            text/event-stream:
              schema:
                type: string
                description: "Events: `granted`, `gone` (`session`, `permits`, `token`),\
                  \ `queued`, `left`, `settings`. Also `bookmark` (`revision`): all\
                  \ changes up to this revision were sent; `reset` (`oldest`): the\
                  \ change history was compacted, so read the resource again; `problem`:\
                  \ an error body, after which the stream ends. Each event's id is\
                  \ its revision; use it to resume."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "410":
          $ref: "#/components/responses/Status410"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Deletes an unused semaphore and its settings
      operationId: deleteSemaphore
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: semaphore
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SyncDeleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/semaphores/{semaphore}/claims/{session}:
    delete:
      summary: Releases a session's permits or cancels its wait. Operators can force
        this
      operationId: releasePermits
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: semaphore
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: Releases without the session's secret. Requires `admin`
        name: force
        in: query
        schema:
          type: boolean
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - description: Requires that the claim is held with this fencing token or term.
          0 requires that it is only queued
        name: token
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET_UNLESS_FORCED"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClaimsReleased"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Returns whether a session holds or is waiting for permits
      operationId: getPermits
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: semaphore
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PermitStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PermitStatus"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    put:
      summary: "Acquires semaphore permits for a session, optionally waiting"
      description: Works like acquiring a lock. The body sets the number of permits
        (default 1).
      operationId: acquirePermits
      tags:
      - Coordination
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: semaphore
        in: path
        required: true
        schema:
          type: string
      - name: session
        in: path
        required: true
        schema:
          type: string
      - description: Keeps the session in the queue after the request ends
        name: stay
        in: query
        schema:
          type: boolean
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/SESSION_EPOCH"
      - $ref: "#/components/parameters/SESSION_SECRET"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SemaphoreClaim"
        required: false
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PermitStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PermitStatus"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/services:
    get:
      summary: List or watch services and their instance counts
      description: "With `failing` or `search`, a page ends after scanning 10,000\
        \ services. Follow `next` even if the page is empty."
      operationId: listServices
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: "Includes only services with unhealthy instances, even if served"
        name: failing
        in: query
        schema:
          type: boolean
      - description: Starts the stream after this revision
        name: from
        in: query
        schema:
          type: integer
          format: int64
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Case-insensitive substring of the service name
        name: search
        in: query
        schema:
          maxLength: 256
          minLength: 1
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/LAST_EVENT_ID"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ServicePage"
            text/event-stream:
              schema:
                type: string
                description: "Events: `created`, `deleted` (`name`, `revision`). Also\
                  \ `bookmark` (`revision`): all changes up to this revision were\
                  \ sent; `reset` (`oldest`): the change history was compacted, so\
                  \ read the resource again; `problem`: an error body, after which\
                  \ the stream ends. Each event's id is its revision; use it to resume."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "410":
          $ref: "#/components/responses/Status410"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/services/{service}:
    delete:
      summary: Reset a service's settings; its instances stay
      operationId: deleteService
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ServiceReset"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    put:
      summary: Update a service's settings; omitted fields keep their values
      operationId: putService
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      - $ref: "#/components/parameters/FENCE"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ServiceBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Service"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Service"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Read a service's settings or the defaults
      operationId: getService
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Service"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/services/{service}/history:
    get:
      summary: Read what has happened to a service's instances in the last week
      operationId: getServiceHistory
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: "Returns only the events that name this instance, or that do\
          \ not name all of theirs"
        name: instance
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ServiceHistory"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/services/{service}/instances:
    get:
      summary: List or watch a service's instances
      operationId: listInstances
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - description: "The consumer's name, which determines its `subset`"
        name: client
        in: query
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: "`compact` returns each instance as an array of id, address,\
          \ port, weight and zone. It omits critical and drained instances, and is\
          \ not paginated"
        name: form
        in: query
        schema:
          type: string
          enum:
          - compact
      - description: Starts the stream after this revision
        name: from
        in: query
        schema:
          type: integer
          format: int64
      - description: "`passing` returns instances that accept new traffic; `warning`\
          \ also returns those with a warning. The default is all instances, including\
          \ those taken out of traffic (except in the compact form)"
        name: health
        in: query
        schema:
          type: string
          enum:
          - passing
          - warning
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
      - description: Requires this named port. The compact form returns that port
        name: port
        in: query
        schema:
          type: string
      - description: The consumer's region. Its zones are preferred over others
        name: region
        in: query
        schema:
          type: string
      - description: "`own` returns only this region's instances, and `all` also those\
          \ of other regions. By default, a list has other regions' instances only\
          \ during a failover, and Prometheus' targets never do"
        name: regions
        in: query
        schema:
          type: string
          enum:
          - own
          - all
      - description: Omits more distant instances if this many nearer ones get traffic
        name: spillBelow
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
      - description: Returns a stable subset of at most this size for each `client`
        name: subset
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
      - description: Comma-separated tags. An instance must have all of them
        name: tag
        in: query
        schema:
          type: string
      - description: "A selector over id, address, zone, region, version, tag.NAME\
          \ and the metadata: `version in (2.0, 2.1), team=cart, !canary`"
        name: where
        in: query
        schema:
          type: string
      - description: The consumer's zone. The nearest instances are listed first
        name: zone
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/LAST_EVENT_ID"
      - $ref: "#/components/parameters/CLIENT_NAME"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/InstanceList"
              example:
                service: cart
                instances:
                - id: cart-1
                  revision: 12
                  createdRevision: 12
                  session: 7be1c04a9d52f368
                  ttlSeconds: 15
                  health: passing
                  traffic:
                    result: serving
                  address: 10.0.0.1
                  port: 8080
                  weight: 1
                  zone: eu-1a
                  version: "2.1"
                  tags:
                  - new
                  metadata: {}
            text/event-stream:
              schema:
                type: string
                description: "Events: `created`, `changed` (a `ServiceInstance`),\
                  \ `deleted` (`id`, `revision`), `service` (`revision`): the service\
                  \ settings changed. Also `bookmark` (`revision`): all changes up\
                  \ to this revision were sent; `reset` (`oldest`): the change history\
                  \ was compacted, so read the resource again; `problem`: an error\
                  \ body, after which the stream ends. Each event's id is its revision;\
                  \ use it to resume."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "410":
          $ref: "#/components/responses/Status410"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/services/{service}/instances/{id}:
    put:
      summary: Register an instance; repeating the request renews its lease
      operationId: registerInstance
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/CLIENT_NAME"
      - $ref: "#/components/parameters/LEASE_SESSION"
      - $ref: "#/components/parameters/SESSION_SECRET_IF_BOUND"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/InstanceBody"
            example:
              address: 10.0.0.1
              port: 8080
              zone: eu-1a
              version: "2.1"
              tags:
              - new
              ttlSeconds: 15
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/InstanceRegistered"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/InstanceRegistered"
              example:
                id: cart-1
                revision: 12
                session: 7be1c04a9d52f368
                ttlSeconds: 15
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Read an instance
      operationId: getInstance
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/InstanceDetail"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Deregister an instance
      operationId: deregisterInstance
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/LEASE_SESSION"
      - $ref: "#/components/parameters/CLIENT_NAME"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/InstanceRemoved"
              example:
                id: cart-1
                revision: 19
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/services/{service}/instances/{id}/drain:
    delete:
      summary: Cancel a drain
      operationId: undrainInstance
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/LEASE_SESSION"
      - $ref: "#/components/parameters/CLIENT_NAME"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DrainStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Read a drain's status and unconfirmed subscribers
      operationId: getDrain
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/CLIENT_NAME"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DrainStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    put:
      summary: Drain an instance and optionally wait for subscribers to confirm
      description: "With `Prefer: wait=30`, waits up to 30 seconds for every subscriber\
        \ to confirm a list without the instance. `drained` is true if all did; otherwise\
        \ `unconfirmed` lists the rest. Repeat the request to keep waiting. `draining`\
        \ is false if the drain was cancelled meanwhile."
      operationId: drainInstance
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/LEASE_SESSION"
      - $ref: "#/components/parameters/CLIENT_NAME"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DrainStatus"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/services/{service}/instances/{id}/lease:
    get:
      summary: Renew a lease while a stream is open
      operationId: streamLease
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - description: "On disconnect, `expire` (default) starts the TTL and `end` ends\
          \ the session"
        name: onClose
        in: query
        schema:
          type: string
          enum:
          - expire
          - end
      - $ref: "#/components/parameters/LEASE_SESSION"
      - $ref: "#/components/parameters/CLIENT_NAME"
      responses:
        "200":
          description: OK
          content:
            text/event-stream:
              schema:
                type: string
                description: "Events: `kept` (`session`, `ttlSeconds`): the stream\
                  \ has started; `moved` (`session`): this node is stopping, so reconnect;\
                  \ `ended` (`session`): the session has ended; `problem`: an error\
                  \ body. An idle stream sends keep-alive comments."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    put:
      summary: "Renew a lease and optionally report health; on 404, register again"
      operationId: renewLease
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/REQUEST_COUNTS"
      - $ref: "#/components/parameters/SOURCE_COUNTS"
      - $ref: "#/components/parameters/APPLIED"
      - $ref: "#/components/parameters/LEASE_SESSION"
      - $ref: "#/components/parameters/CLIENT_NAME"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Heartbeat"
            example:
              status: warn
              output: queue is 80% full
        required: false
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LeaseRenewed"
              example:
                id: cart-1
                session: 7be1c04a9d52f368
                ttlSeconds: 15
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/services/{service}/outage:
    delete:
      summary: "Stop expecting a service's crashed instances, and listing it for their\
        \ sake"
      operationId: dismissOutage
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OutageDismissed"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/services/{service}/protection:
    delete:
      summary: "End a service's mass-failure protection, so unresponsive instances\
        \ expire"
      operationId: endProtection
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - description: Requires that the protection has this `sinceMillis`
        name: sinceMillis
        in: query
        schema:
          type: integer
          format: int64
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ServiceProtectionEnded"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/services/{service}/subscribers:
    get:
      summary: "List a service's subscribers on all nodes, oldest revision first"
      operationId: listSubscribers
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SubscriberList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/services/{service}/subscribers/{subscriber}:
    delete:
      summary: "Declare that a client no longer calls a service, so that no drain\
        \ waits for it"
      operationId: endSubscription
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - name: subscriber
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Unsubscribed"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    put:
      summary: Confirm the revision that a client has applied to all its views of
        a service
      operationId: confirmSubscription
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - name: subscriber
        in: path
        required: true
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ConfirmationBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Confirmed"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/services/{service}/weights:
    put:
      summary: Replace a service's weight rules atomically
      operationId: putWeights
      tags:
      - Services
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: service
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Weights"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Service"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/snapshot:
    get:
      summary: Get all items and schemas at one revision
      description: A bridge of type `muster` follows the configuration with this request.
        The read is always linearizable. Secrets are included if the caller may reveal
        them.
      operationId: getConfigSnapshot
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The prefixes of the items, one on each line; all items by default"
        name: prefixes
        in: query
        schema:
          type: string
      - description: Leaves out the items and schemas
        name: versionOnly
        in: query
        schema:
          type: boolean
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConfigSnapshot"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/snapshot/label:
    get:
      summary: "Get the files of a Spring label, for a standby"
      operationId: getLabelSnapshot
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: The branch or tag
        name: name
        in: query
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/LabelSnapshot"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/snapshot/standby:
    get:
      summary: "Get all items and schemas with the namespace's setup, for a standby"
      description: "Roles, token hashes and the credentials of the Git source and\
        \ webhooks also need `reveal` on all items and `admin` on `/standby`."
      operationId: getStandbySnapshot
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "Asks for roles, token hashes and credentials"
        name: access
        in: query
        schema:
          type: boolean
      - description: "Leaves out the items, schemas and setup"
        name: versionOnly
        in: query
        schema:
          type: boolean
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConfigSnapshot"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/source:
    put:
      summary: Make a namespace follow a Git branch
      description: "Responds with 409, and stores nothing, if the first sync would\
        \ do harm, such as deleting items that have no file. That sync runs in the\
        \ background."
      operationId: putSource
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SourceBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GitSource"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GitSource"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: "Get a Git source, its status and its drift"
      operationId: getSource
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "A commit id, or `newest`. Reports only on that commit and those\
          \ of its author that arrived with it"
        name: commit
        in: query
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GitSource"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Stop following Git and keep the items
      operationId: deleteSource
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/source/preview:
    post:
      summary: "Show what connecting a Git source would create, replace and delete"
      description: Fetches the commit and stores nothing. Responds with 409 if the
        sync would fail or do harm.
      operationId: previewSource
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SourceBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SourcePreview"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/source/sync:
    post:
      summary: Sync a Git source now
      description: "Responds with 200 if the newest commit is published, and with\
        \ 409 if the sync failed or is blocked. 202 means that the commit waits for\
        \ a review or a rollout, or that the sync has not ended after 8 seconds. `allow`\
        \ covers the commits that wait already, or the one that `commit` names."
      operationId: syncSource
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "The harms that the change may do, separated by commas: `break`,\
          \ `drop`, `empty`, `delete`, `shared`, `secret` or `overwrite`. The change\
          \ and the audit log record them"
        name: allow
        in: query
        schema:
          type: string
      - description: "A commit id, or `newest`. Reports only on that commit and those\
          \ of its author that arrived with it"
        name: commit
        in: query
        schema:
          type: string
      - description: "Applies the commit even if it is not new, which reverts drift"
        name: reapply
        in: query
        schema:
          type: boolean
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GitSource"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GitSource"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/source/webhook:
    post:
      summary: Receive a Git host's push webhook
      description: "Starts a sync. If the source has a `webhookSecret`, the request\
        \ needs no token but that in `X-Gitlab-Token`, a Standard Webhooks signature\
        \ in `webhook-signature`, or the event's HMAC-SHA256 in `X-Hub-Signature-256`,\
        \ `X-Gitea-Signature` or `X-Hub-Signature`."
      operationId: notifySource
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SyncTriggered"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "202":
          description: "Accepted, but still waiting"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SyncTriggered"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: string
              format: binary
  /api/v1/namespaces/{namespace}/timeline:
    get:
      summary: "List the changes, deployments, outages and operators' actions, newest\
        \ first"
      description: "An application's timeline also has the entries of the services\
        \ that its processes watch, apart from their deployments."
      operationId: listTimelineEntries
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: "Lists only what concerns this application, including its shared\
          \ items"
        name: app
        in: query
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: Includes a diff of each text item in `unified`
        name: diff
        in: query
        schema:
          type: boolean
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: "Starts after this revision, or a time such as `2027-01-31T14:00:00Z`"
        name: since
        in: query
        schema:
          type: string
      - description: Ends with this revision or time
        name: until
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TimelineEventPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/timeline/{number}/undo:
    post:
      summary: "Undo a change of weights, settings or rules for reviews, a drain or\
        \ a maintenance"
      description: "Requires the permission of the same write without an undo. Fails\
        \ unless things are still as the entry has left them. To undo a change of\
        \ items, pass its revision to `rollback`."
      operationId: undoTimelineEntry
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: The entry's revision
        name: number
        in: path
        required: true
        schema:
          type: integer
          format: int64
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EntryUndone"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/traffic/{app}:
    get:
      summary: "Get an application's requests, errors and latency in the last hour"
      description: "The counts are in the node's memory, so a restart leaves a gap.\
        \ See docs/reference/api.md#request-counts."
      operationId: getTraffic
      tags:
      - Configuration
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: app
        in: path
        required: true
        schema:
          type: string
          pattern: .+
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ApplicationTraffic"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/webhooks:
    get:
      summary: List a namespace's webhooks
      operationId: listWebhooks
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WebhookList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/webhooks/{webhook}:
    put:
      summary: Create or change a webhook
      description: Omitted fields keep their values.
      operationId: putWebhook
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: webhook
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/WebhookBody"
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WebhookWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WebhookWritten"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: "Read a webhook, without its credentials"
      operationId: getWebhook
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: webhook
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WebhookInfo"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Delete a webhook and its pending deliveries
      operationId: deleteWebhook
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: webhook
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/IF_MATCH"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Deleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/webhooks/{webhook}/deliveries:
    get:
      summary: "List a webhook's pending and recent deliveries, newest first"
      operationId: listWebhookDeliveries
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: webhook
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WebhookDeliveryPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/namespaces/{namespace}/webhooks/{webhook}/deliveries/{id}/resend:
    post:
      summary: Queue a failed event again
      description: "The event keeps its id and its body, and follows the pending events."
      operationId: resendWebhookDelivery
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: webhook
        in: path
        required: true
        schema:
          type: string
      - name: id
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WebhookWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "422":
          $ref: "#/components/responses/Status422"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/webhooks/{webhook}/retry:
    post:
      summary: Send a webhook's pending events now
      description: Also resumes a disabled webhook. The webhook gets a new `revision`.
      operationId: retryWebhook
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: webhook
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WebhookWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/namespaces/{namespace}/webhooks/{webhook}/test:
    post:
      summary: Queue a test event
      description: "The result appears in the webhook's deliveries, with the same\
        \ `revision`."
      operationId: testWebhook
      tags:
      - Namespaces
      parameters:
      - name: namespace
        in: path
        required: true
        schema:
          type: string
      - name: webhook
        in: path
        required: true
        schema:
          type: string
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WebhookWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/ping:
    get:
      summary: Check that the API is reachable
      operationId: ping
      tags:
      - Ping
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Pong"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/poll:
    post:
      summary: Polls multiple items and other resources for changes
      description: "With `Prefer: wait=30`, returns as soon as an item changes, or\
        \ with an empty `changed` on timeout. A missing item has revision 0, even\
        \ if its namespace is missing too. Send the `revision` of the previous response\
        \ so that no node returns older state. If `more` is true, the response is\
        \ partial: poll again immediately with the updated revisions. Each of the\
        \ `watches` is served like a long poll of its path, and the first one to end\
        \ ends the request."
      operationId: pollConfigs
      tags:
      - Configuration
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/CLIENT_NAME"
      - $ref: "#/components/parameters/CLIENT_LABELS"
      - $ref: "#/components/parameters/REQUEST_COUNTS"
      - $ref: "#/components/parameters/SOURCE_COUNTS"
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PollBody"
            example:
              content: true
              items:
              - namespace: shop
                name: checkout/application.yaml
                revision: 3
              - namespace: shop
                name: shared/db.yaml
        required: true
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PollResult"
              example:
                revision: 4
                changed:
                - namespace: shop
                  name: shared/db.yaml
                  revision: 4
                  contentType: application/yaml
                  size: 9
                  content: "url: db-1"
                more: false
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/problems:
    get:
      summary: List the problems that the caller may see
      operationId: listProblems
      tags:
      - Cluster
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ProblemList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/prometheus/sd:
    get:
      summary: List instances as Prometheus http_sd targets
      operationId: prometheusTargets
      tags:
      - Services
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: "`passing` returns instances that accept new traffic; `warning`\
          \ also returns those with a warning. The default is all instances, including\
          \ those taken out of traffic (except in the compact form)"
        name: health
        in: query
        schema:
          type: string
          enum:
          - passing
          - warning
      - description: Filters by namespace
        name: namespace
        in: query
        schema:
          type: string
      - description: Requires this named port. The compact form returns that port
        name: port
        in: query
        schema:
          type: string
      - description: "`own` returns only this region's instances, and `all` also those\
          \ of other regions. By default, a list has other regions' instances only\
          \ during a failover, and Prometheus' targets never do"
        name: regions
        in: query
        schema:
          type: string
          enum:
          - own
          - all
      - description: Filters by service. Requires `namespace`
        name: service
        in: query
        schema:
          type: string
      - description: Comma-separated tags. An instance must have all of them
        name: tag
        in: query
        schema:
          type: string
      - description: "A selector over id, address, zone, region, version, tag.NAME\
          \ and the metadata: `version in (2.0, 2.1), team=cart, !canary`"
        name: where
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                type: array
                items:
                  $ref: "#/components/schemas/PrometheusTarget"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/rejections:
    get:
      summary: "List the published items that processes reject, in all namespaces"
      operationId: listRejections
      tags:
      - Configuration
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RejectionList"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/rollouts:
    get:
      summary: List or long-poll the rollouts of all namespaces
      description: "Each page scans at most 10,000 entries. Follow `next` even if\
        \ a page is empty."
      operationId: listAllRollouts
      tags:
      - Configuration
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Filters by state
        name: state
        in: query
        schema:
          type: string
          enum:
          - running
          - paused
          - halted
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AllRolloutsPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/search:
    get:
      summary: "Search item names, keys, values and instance addresses in all namespaces"
      description: "Covers the items and services that the caller may read, except\
        \ the content of secrets. A page that reaches a scan limit is short or empty,\
        \ and has a `next` cursor."
      operationId: search
      tags:
      - Namespaces
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Searches only this namespace
        name: namespace
        in: query
        schema:
          type: string
      - description: "The literal text to find, ignoring case"
        required: true
        name: q
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SearchPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/services:
    get:
      summary: List the services of all namespaces
      description: "With `failing` or `search`, a page ends after scanning 10,000\
        \ services. Follow `next` even if the page is empty."
      operationId: listAllServices
      tags:
      - Services
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: "Includes only services with unhealthy instances, even if served"
        name: failing
        in: query
        schema:
          type: boolean
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Case-insensitive substring of the service name
        name: search
        in: query
        schema:
          maxLength: 256
          minLength: 1
          type: string
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AllServicesPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/sessions:
    post:
      summary: Open a session. Its secret is returned only once
      operationId: openSession
      tags:
      - Sessions
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SessionBody"
            example:
              ttlSeconds: 30
              owner: billing-7
        required: false
      responses:
        "201":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SessionOpened"
              example:
                id: 3fa90c17b6e2d845
                secret: EXAMPLE-SECRET
                ttlSeconds: 30
                revision: 20
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: List sessions by id
      operationId: listSessions
      tags:
      - Sessions
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SessionPage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/sessions/{id}:
    put:
      summary: Renew a session's TTL
      operationId: keepSession
      tags:
      - Sessions
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      - $ref: "#/components/parameters/SESSION_SECRET"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SessionRenewed"
              example:
                id: 3fa90c17b6e2d845
                ttlSeconds: 30
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    get:
      summary: Read a session and the nodes it owns
      operationId: getSession
      tags:
      - Sessions
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SessionDetail"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: End a session and delete its ephemeral nodes
      description: "`force=true` requires `admin` on `/sessions` instead of the session's\
        \ secret, and records `author` and `message` in the audit log."
      operationId: closeSession
      tags:
      - Sessions
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      - description: "The author of the change, recorded in the history"
        name: author
        in: query
        schema:
          type: string
      - description: Ends the session without its secret
        name: force
        in: query
        schema:
          type: boolean
      - description: "The reason for the change, recorded in the history"
        name: message
        in: query
        schema:
          type: string
      - $ref: "#/components/parameters/SESSION_SECRET_UNLESS_FORCED"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SessionClosed"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
  /api/v1/sessions/{id}/stream:
    get:
      summary: Keep a session alive while a stream is open
      operationId: streamSession
      tags:
      - Sessions
      parameters:
      - name: id
        in: path
        required: true
        schema:
          type: string
      - description: "On disconnect, `expire` (default) starts the TTL and `end` ends\
          \ the session"
        name: onClose
        in: query
        schema:
          type: string
          enum:
          - expire
          - end
      - $ref: "#/components/parameters/SESSION_SECRET"
      responses:
        "200":
          description: OK
          content:
            text/event-stream:
              schema:
                type: string
                description: "Events: `kept` (`session`, `ttlSeconds`): the stream\
                  \ has started; `moved` (`session`): this node is stopping, so reconnect;\
                  \ `ended` (`session`): the session has ended; `problem`: an error\
                  \ body. An idle stream sends keep-alive comments."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/sources:
    get:
      summary: List the Git sources of all namespaces
      operationId: listAllSources
      tags:
      - Configuration
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: Only sources whose last sync failed
        name: failed
        in: query
        schema:
          type: boolean
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SourcePage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/tree/{path}:
    put:
      summary: Create a node or set its data. Writing identical data changes nothing
      operationId: writeNode
      tags:
      - Tree
      parameters:
      - name: path
        in: path
        required: true
        schema:
          type: string
          pattern: .*
      - description: Creates a node that is deleted after its last child
        name: container
        in: query
        schema:
          type: boolean
      - description: Creates missing ancestors
        name: parents
        in: query
        schema:
          type: boolean
      - description: Appends a sequence number to the name
        name: sequential
        in: query
        schema:
          type: boolean
      - description: Creates an ephemeral node in this session
        name: session
        in: query
        schema:
          type: string
      - description: Creates a node that expires
        name: ttlSeconds
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/IF_ABSENT"
      - $ref: "#/components/parameters/FENCE"
      - $ref: "#/components/parameters/SESSION_SECRET_IF_BOUND"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NodeWritten"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "201":
          description: Created
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NodeWritten"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "408":
          $ref: "#/components/responses/Status408"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "413":
          $ref: "#/components/responses/Status413"
        "415":
          $ref: "#/components/responses/Status415"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
      requestBody:
        required: true
        content:
          application/octet-stream:
            schema:
              type: string
              format: binary
    get:
      summary: "Read or watch a node's data, stat or children"
      operationId: readNode
      tags:
      - Tree
      parameters:
      - name: path
        in: path
        required: true
        schema:
          type: string
          pattern: .*
      - description: Lists or watches the children
        name: children
        in: query
        schema:
          type: boolean
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: Starts the stream after this revision
        name: from
        in: query
        schema:
          type: integer
          format: int64
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Watches the whole subtree
        name: recursive
        in: query
        schema:
          type: boolean
      - description: Returns the node's metadata
        name: stat
        in: query
        schema:
          type: boolean
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      - $ref: "#/components/parameters/LAST_EVENT_ID"
      responses:
        "200":
          description: "The data, or JSON with `stat` or `children`"
          content:
            application/octet-stream:
              schema:
                format: binary
                type: string
            application/json:
              schema:
                oneOf:
                - $ref: "#/components/schemas/NodeStat"
                - $ref: "#/components/schemas/NodeChildren"
            text/event-stream:
              schema:
                type: string
                description: "Events: `created`, `changed`, `attributes`, `deleted`\
                  \ (`path`, `revision`, `kind`; also `version` and `bytes` if the\
                  \ node exists). Also `bookmark` (`revision`): all changes up to\
                  \ this revision were sent; `reset` (`oldest`): the change history\
                  \ was compacted, so read the resource again; `problem`: an error\
                  \ body, after which the stream ends. Each event's id is its revision;\
                  \ use it to resume."
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "410":
          $ref: "#/components/responses/Status410"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
    delete:
      summary: Delete a node or a subtree
      operationId: deleteNode
      tags:
      - Tree
      parameters:
      - name: path
        in: path
        required: true
        schema:
          type: string
          pattern: .*
      - description: Also deletes the descendants
        name: recursive
        in: query
        schema:
          type: boolean
      - description: Requires that the node's `subtreeRevision` is at most this
        name: unchangedSince
        in: query
        schema:
          type: integer
          format: int64
      - $ref: "#/components/parameters/IF_MATCH"
      - $ref: "#/components/parameters/FENCE"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NodeDeleted"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "412":
          $ref: "#/components/responses/Status412"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
    head:
      operationId: readNodeHead
      summary: Returns the headers of the GET response without the body
      tags:
      - Tree
      parameters:
      - name: path
        in: path
        required: true
        schema:
          type: string
          pattern: .*
      - description: Lists or watches the children
        name: children
        in: query
        schema:
          type: boolean
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - description: Watches the whole subtree
        name: recursive
        in: query
        schema:
          type: boolean
      - description: Returns the node's metadata
        name: stat
        in: query
        schema:
          type: boolean
      - $ref: "#/components/parameters/MIN_REVISION"
      - $ref: "#/components/parameters/IF_NONE_MATCH"
      - $ref: "#/components/parameters/PREFER"
      responses:
        "200":
          description: The resource exists
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "304":
          $ref: "#/components/responses/Status304"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/zones:
    get:
      summary: List the zones of registered instances
      operationId: listZones
      tags:
      - Services
      parameters:
      - description: '`local` (default) reads this node''s state; `linearizable` includes
          every acknowledged write'
        name: consistency
        in: query
        schema:
          type: string
          enum:
          - local
          - linearizable
      - description: The `next` value of the previous page
        name: cursor
        in: query
        schema:
          type: string
      - description: The maximum number of results
        name: limit
        in: query
        schema:
          type: integer
          format: int32
          maximum: 1000
          minimum: 1
          default: 100
      - $ref: "#/components/parameters/MIN_REVISION"
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ZonePage"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
  /api/v1/zones/{zone}/protection:
    delete:
      summary: "End a zone's mass-failure protection, so unresponsive instances expire"
      operationId: endProtectionOfZone
      tags:
      - Services
      parameters:
      - name: zone
        in: path
        required: true
        schema:
          type: string
      - description: Requires that the protection has this `sinceMillis`
        name: sinceMillis
        in: query
        schema:
          type: integer
          format: int64
      responses:
        "200":
          description: OK
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ZoneProtectionEnded"
          headers:
            Muster-Revision:
              $ref: "#/components/headers/Muster-Revision"
            ETag:
              $ref: "#/components/headers/ETag"
        "400":
          $ref: "#/components/responses/Status400"
        "401":
          $ref: "#/components/responses/Status401"
        "403":
          $ref: "#/components/responses/Status403"
        "404":
          $ref: "#/components/responses/Status404"
        "409":
          $ref: "#/components/responses/Status409"
        "429":
          $ref: "#/components/responses/Status429"
        "500":
          $ref: "#/components/responses/Status500"
        "503":
          $ref: "#/components/responses/Status503"
        "507":
          $ref: "#/components/responses/Status507"
security:
- bearer: []
info:
  title: Muster
  version: 0.10.0
  description: Configuration and service discovery on one replicated tree
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0.txt
servers:
- url: http://127.0.0.1:8080
  description: Auto generated value
