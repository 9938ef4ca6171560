# The cluster, namespaces, the tree and errors.
# ApiDescriptions explains the format.

Problem:
  type: The problem type, which is always `about:blank`
  title: A short summary of the error code; the wording may change
  status: The HTTP status code
  code: The stable error code, for programs to match on
  detail: An explanation of this occurrence; the wording may change

Pong:
  pong: Always true

Deleted:
  name: The name of the deleted resource
  revision: The revision of the deletion
  result: "`deleted`, or `deleting` for a bridge that is still removing its copies"
  warnings: The effective configurations that fail after an item's deletion, or the copies that remain after a bridge's; absent if there are none

ChangedMember:
  name: The member that the change applied to

ClusterDigest, ClusterStatus:
  node: The name of the node that responded

ClusterDigest, NodeDigest:
  applied: The Raft log position at which the digest was computed
  sha256: The SHA-256 hash of the node's state, which is equal on nodes at the same `applied` position

ClusterDigest:
  revision: The store revision at that position
  chain: The hash chain over the applied commands, which is equal on nodes at the same `applied` position

ClusterMember, ClusterNode:
  name: The node's name

ClusterMember:
  role: A `voter` counts towards the quorum, a `learner` can become a voter, and a `replica` never does
  leader: Whether the member is the leader
  reachable: Whether the responding node can reach the member
  lag: The number of the leader's log entries that the member lacks; reported only by the leader

ClusterMemberList, ClusterStatus:
  members: The cluster's members, as the responding node sees them

ClusterNode, ClusterStatus:
  version: The Muster version that the node runs
  startedMillis: When the node's process started, in Unix milliseconds
  ready: Whether the node knows a leader and has caught up
  appliedPosition: The last Raft log position that the node has applied
  logBytes: The size of the node's Raft log in bytes
  snapshotBytes: The size of the node's snapshot in bytes
  diskBytes: The size of the node's data disk in bytes; absent if it has none
  diskFreeBytes: The free space on the node's data disk in bytes; absent if it has none

ClusterNode:
  lag: The number of committed log entries that the node has not applied; absent if the leader did not respond
  clockSkewMillis: How far the node's clock is ahead of the cluster's time, negative if it is behind; absent until the node has reported its clock
  digest: The hash of the node's state; only with `digest=true`
  missingMasterKeys: The ids of master keys that the node cannot use, although secrets need them or it lists them; checked only with `digest=true`
  masterKeys: The node's master keys in their order, and then those that it lacks; only with `digest=true`
  productionGaps: What the node lacks for production, out of `authentication`, `https`, `member-tls`, `certificate-renewal`, `master-key`, `backups` and `monitoring`; only with `digest=true`

NodeMasterKey:
  id: The key's id
  fingerprint: The same on all nodes that have this key, whatever its id; absent if the node lacks the key
  wraps: Whether it is the node's first key, which wraps new data keys
  dataKeys: The number of data keys that need it
  usable: Whether the node has the key, and its key command works for it

ClusterNodeList:
  nodes: The status of each node that responded

ClusterStatus:
  leader: The leader's name; null if no leader is known
  term: The current Raft term
  revision: The store revision that this node has reached
  commitPosition: The last Raft log position that this node knows to be committed
  nodes: The number of nodes in the data tree, not of cluster members
  sessions: The number of open sessions
  dataBytes: The size of the data tree in bytes

ClusterSettingsInfo, ClusterStatus:
  dataBudgetBytes: The configured limit on the size of the data tree, in bytes

ClusterSettingsInfo:
  requestsPerSecond: The rate limits that each node enforces
  features: The features that the cluster has enabled because all members support them

SettingsBody:
  dataBudgetBytes: The limit on the size of the data tree, in bytes; keeps its value if omitted
  requestsPerSecond: The rate limits that each node enforces; omitted limits keep their values

RequestsPerSecond:
  identityReads: The reads per second allowed for one token, or one address without authentication; 10,000 by default
  identityWrites: The writes per second allowed for one token, or one address without authentication; 1,000 by default
  namespaceReads: The reads per second allowed in one namespace, across callers; 20,000 by default
  namespaceWrites: The writes per second allowed in one namespace, across callers; 2,000 by default

Namespace, NamespaceWritten:
  name: The namespace's name
  revision: The revision that last modified the namespace's settings

Namespace, NamespaceBody:
  description: A free-text description of the namespace
  history: How many releases of each item are retained, and for how long
  instancesMax: The quota of service instances
  itemsMax: The quota of configuration items
  bytesMax: The quota in bytes for items, releases and schemas; instances do not count
  approvals: The number of approvals that a change request needs; above 0, items change only through change requests
  requireCanary: Whether a write that would skip the default rollout fails with `canary-needed`, unless it has `steps=none`
  appNamedLayers: Whether effective configurations include files named after the application, and those of profiles that the client did not request itself

Namespace:
  created: When the namespace was created (RFC 3339)
  modified: When the settings last changed (RFC 3339)
  freezes: The periods during which items cannot change
  rollout: The default rollout; absent if there is none
  items: The number of configuration items; only with `counts=true`
  services: The number of services; only with `counts=true`
  bytes: The bytes that count towards `bytesMax`; only with `counts=true`

NamespaceBody:
  freezes: The periods during which items cannot change; replaces the whole list
  rollout: The default rollout of commits, requests and imports, and the bake time of all changes. The steps `none` without a `bake` remove it

NamespacePage:
  namespaces: The namespaces on this page
  revision: The revision of the list, which is also its ETag

NamespaceWritten:
  result: "What the write did: `created`, `replaced` or `unchanged`"

Freeze:
  from: The start of the freeze (RFC 3339)
  until: The end of the freeze (RFC 3339), exclusive
  reason: Why items cannot change

HistoryBody, HistoryRetention:
  releasesMax: The number of releases retained per item, 1 to 1,000; 100 by default
  days: The days to retain a superseded release, 1 to 3,650; null, the default, means no limit
  deletedDays: The days to retain a deleted item's history, 1 to 3,650; 30 by default

BasicStat, NodeStat, NodeSummary:
  kind: "The node's lifetime: until deleted (`persistent`), its session ends (`ephemeral`), it is idle (`ttl`) or its last child is gone (`container`)"
  session: The id of the owning session; only for an ephemeral node
  ttlSeconds: The seconds that the node may stay unchanged and childless before it is deleted; only for a TTL node
  modifiedRevision: The revision that last set the node's data or attributes
  version: The number of data writes since the node was created

BasicStat, NodeStat:
  createdRevision: The revision that created the node, which can serve as a fencing token
  createdMillis: When the node was created, in Unix milliseconds
  modifiedMillis: When the data or attributes were last set, in Unix milliseconds
  childrenRevision: The revision that last created or deleted a direct child; initially `createdRevision`
  childrenMillis: When a direct child was last created or deleted, in Unix milliseconds; initially `createdMillis`
  attributesVersion: The number of writes to the attributes or ACL since the node was created
  childrenCreated: The number of direct children ever created, which is the next sequential suffix

NodeStat, NodeSummary:
  bytes: The size of the node's data in bytes
  children: The number of direct children

NodeStat, NodeChildren, NodeDeleted:
  path: The node's absolute path

NodeStat:
  subtreeRevision: The revision of the latest change at or below the node, including deletions
  attributes: The node's attributes, such as `content-type`

NodeSummary:
  name: The last segment of the node's path

NodeChildren:
  children: The direct children on this page, sorted by name
  total: The number of direct children on all pages

NodeDeleted:
  revision: The revision of the deletion

NodeWritten:
  path: The node's absolute path, including the suffix of a sequential node
  revision: The node's revision after the write
  stat: The node's metadata after the write

ProblemList:
  problems: The problems that the caller may see, the most severe first; at most 100 of each kind
  total: The number of problems that the caller may see
  checks: Every check, whether or not it has found a problem

ProblemCheck:
  name: The check's name, as `muster doctor` prints it
  complete: False if a missing permission, or a member that is silent or older, may hide a problem

ListedProblem:
  kind: What is wrong, such as `application-denied`. See docs/reference/problems.md
  check: The check that has found it
  severity: "`critical`, `warning`, `advice` about the setup, or a `notice` that raises no alert. The outage of a service that has callers is critical"
  harm: "`now` if the problem is critical or hurts users already, `soon` for any other warning and for an impaired service, and otherwise `none`. It orders the list, before the severity"
  scope: "What the subject is: `cluster`, `member`, `token`, `zone`, `host`, `namespace`, `application`, `item`, `request`, `service`, `source`, `bridge` or `webhook`"
  namespace: The subject's namespace; absent if it has none
  subject: The name of what has the problem; empty for the whole cluster
  request: The number of the change request, if the problem concerns one that the caller may read
  applications: The affected applications that the caller may see
  summary: The problem as plain text
  remedy: What an operator can do
  causes: The first entries of the timeline that could explain the problem and that the caller may read, the likeliest first. Absent if there are none, and after the first 20 problems that have a timeline

ProblemCause:
  at: When it happened
  actor: Who did it; absent if nobody did, or if that is not known
  summary: What happened, as plain text
  undo: The command that undoes it; absent if none does
