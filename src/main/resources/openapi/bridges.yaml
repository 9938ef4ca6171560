# Bridges to other registries.
# ApiDescriptions explains the format.

BridgeBody, BridgeView:
  type: "The other registry: `consul`, `eureka`, `nacos`, `muster` or `kubernetes`"
  url: Its HTTP or HTTPS base URL within `muster.outbound.allow`, or those of several servers, separated by commas; optional only for the Kubernetes cluster in which Muster runs
  caCertificate: The PEM certificates of a private CA, to trust instead of the JVM's
  direction: "`both` (default), `import` into Muster only, or `export` from Muster only; always `import` for Kubernetes"
  services: The services to copy, by name, in which `*` matches any text; all by default
  retainSeconds: How long copies stay while the two sides cannot reach each other, or 0 for no limit; by default 0 for Muster and Kubernetes, and otherwise 300
  datacenter: The Consul datacenter; the agent's own by default
  remoteNamespace: The namespace in Nacos (the public one by default), in the other Muster cluster (the same name by default) or in Kubernetes
  group: The only Nacos group to copy; all by default
  config: The configuration to follow; absent for none
  labelSelector: Selects the Kubernetes Services to import; all by default
  configMaps: Whether to fill the ConfigMaps that have the label `muster.dev/application`
  secrets: Whether to fill the Secrets that have that label, including secret values
  applications: The applications that those ConfigMaps and Secrets may name, in which `*` matches any text; all by default

BridgeBody:
  credential: A token or `USER:PASSWORD`; kept if omitted, removed if empty, and required again if the bridge would reach anything new

BridgeView:
  name: The bridge's name
  hasCredential: Whether a credential is stored
  revision: The revision that last changed the settings
  status: What the leader has recorded

BridgeList:
  bridges: The namespace's bridges, by name

BridgeConfigBody, ConfigSettings:
  prefixes: The key prefixes to follow; empty for all keys
  intervalSeconds: How often the leader reads the keys; 2 by default
  rollout: The canary that delivers each change of another region; without it, all clients get a change at once
  labels: Whether to follow another region's Spring labels, which needs `admin` on `/namespaces`; by default if the caller has that
  access: Whether to follow its roles, token hashes and credentials. Storing, changing or cutting over such a bridge needs `admin` on `/access`
  overtaking: Whether another region's change may be published before an earlier one, once their common applications have tried it; true for a new standby, and kept if omitted

BridgeProgress:
  state: "The state of the instances: `starting`, `synced`, `incomplete` (there are problems), `failing`, `paused` or `deleting`"
  sinceMillis: Since when the bridge has been working, or failing
  lastSuccessMillis: When a failing bridge last worked; absent if that is unknown
  retainedUntilMillis: When the imported copies are removed, if the other registry cannot be listed until then; absent if they stay
  error: Why the bridge is failing or paused
  imported: The number of copies in Muster
  exported: The number of copies in the other registry, when it was last listed
  problems: The first 20 instances that cannot be copied
  problemsTotal: The number of instances that cannot be copied
  cleanup: The registries from which the bridge still has to remove its copies
  config: The result of following the configuration; absent if it is not followed
  lagMillis: Every configuration change that the followed region acknowledged longer ago than this has been published here; absent if no region is followed, or the bridge has never been complete
  oldPrimary: The region that the bridge followed until its cut-over; absent otherwise

BridgeProblem:
  service: The instance's service
  id: The instance's id, or `*` if the service cannot be read completely
  detail: Why it cannot be copied

BridgeCleanupView:
  url: The registry's URL
  sinceMillis: When the bridge was deleted or pointed elsewhere
  error: Why the first attempt failed; absent if none has

FollowStatus:
  state: Whether all keys are synced, or why not
  keys: The number of selected keys on the other server, without those of locks
  locks: The number of Consul keys that are skipped because they are used for locking
  pending: The number of changes that wait for a review, a canary or a freeze, or that a preview would make
  problemCount: The number of keys that are not followed
  problems: The first 50 of those keys; empty without `read` on all items
  request: The change request with the pending changes
  error: Why the sync has failed or is waiting

KeyProblem, KeyChange:
  item: The item's name

KeyProblem:
  reason: Why it does not have the other server's value

KeyChange:
  action: "`create`, `replace` or `delete`"

BridgePreview:
  instances: The number of instances of the selected services in the other registry, without copies
  problems: The first 20 instances that cannot be read
  changes: The first 1,000 changes to items
  config: The status after a sync, with the changes as `pending`; absent without `config`

ConfigSnapshot:
  epoch: A text that changes when the namespace is created again or its cluster is restored from a backup
  version: A text that changes whenever an item, a schema, `epoch` or `upstream` does
  upstream: The ids of the bridges through which these items arrive from other regions
  items: The published items, and the deleted ones whose history is retained, by name
  schemas: The schemas of the selected items and folders
  setup: What else a standby needs; absent unless it was asked for

SnapshotItem:
  name: The item's name
  revision: The revision of its latest change
  sharedRevisions: The retained revisions that changed both this item and another one
  deleted: Whether the latest change deleted it
  contentType: Its media type; empty if it is deleted
  content: The Base64 of its content, decrypted if it is a secret; absent if it is deleted or withheld
  withheld: Why a secret's content is missing
  owner: Its contact, or empty
  description: Its description, or empty
  labels: Its labels
  secret: Whether it is stored encrypted

SnapshotSchema:
  target: The item or folder that the schema applies to
  coversFolder: Whether the target is a folder
  content: The Base64 of the JSON Schema
  enforcesFormats: Whether the keyword `format` is enforced

BridgeSyncStarted:
  name: The bridge's name
  revision: The revision of the request

NamespaceSetup:
  cluster: The cluster's identity
  settings: The namespace's settings, as they are stored
  source: Its Git source; absent if it has none
  labels: Its Spring labels
  webhooks: Its webhooks
  credentials: The plain text of what the source and the webhooks store encrypted, by owner
  access: The roles and tokens that reach the namespace; absent without consent
  namespaces: The cluster's namespaces that have items, as far as the caller may know them
  gaps: What is left out
  succession: The cut-overs that concern the namespace

SourceCopy:
  progress: The source's settings, status and unpublished changes, in an internal form
  fingerprints: The hashes of the files in its newest commit
  served: The branch or tag that the namespace serves

ServedRef, LabelSnapshot:
  commit: The id of the commit that all clients get
  refNames: The names by which clients can ask for it

ServedRef:
  hasLabels: Whether further branches or tags are served as labels

SetupLabel, LabelSnapshot:
  version: A text that changes with the label's commit and files

SetupLabel:
  name: The branch or tag

LabelSnapshot:
  items: The label's files

SetupWebhook:
  name: The webhook's name
  url: Its URL, or only the origin if the URL is among the credentials
  format: The format of its messages
  events: Its filters; empty for all events

SetupAccess:
  roles: The roles that have grants in the namespace
  tokens: The tokens that have one of those roles
  revoked: The tokens that came with the namespace's cut-over, and have been deleted since
  inheritedRoles: A hash of each role that came with the cut-over, by name. An old primary whose role has this hash follows its later edits
  administrators: The names of the tokens that administer the cluster, which are not followed

SetupRole:
  name: The role's name
  description: Its description
  grants: Its grants in the namespace, each as verbs and an address that is relative to the namespace
  holders: The groups, certificates and service accounts that hold it

SetupToken:
  name: The token's name
  digest: The SHA-256 of its secret
  roles: Those of its roles that have grants in the namespace
  expiresMillis: When it expires; absent if it does not

Succession:
  promotion: The id of the cut-over that made the namespace the primary, or empty
  promotedFrom: Identifies the namespace that it followed until then, or is empty
  knownPromotion: The id of the last cut-over of a standby that it has learned of, or empty
  following: Whether it is a standby itself
  maySupersede: Whether the caller may announce a cut-over

Succession, RegionStatus:
  superseded: Whether the namespace refuses changes, because its standby has become the primary

PromotionNotice:
  promotion: The id of the cut-over

FailoverCheck:
  ready: Whether there are no gaps
  lagMillis: The bridge's lag; absent if it has never been complete
  gaps: What this region would lack, as of the last sync
  standbys: The bridges in all namespaces that follow the same cluster, including this one
  hiddenStandbys: The number of further such bridges, which the caller may not read

StandbyBridge:
  namespace: The namespace in this cluster
  bridge: The bridge's name

FailoverGap:
  kind: "`items`, `settings`, `source`, `label`, `webhook`, `prometheus`, `access`, `namespace` or `old-primary`"
  name: The item, label, webhook, role, token, user, namespace or URL; empty if the gap is general, or the caller may not know the name
  detail: What is missing, and why

OldPrimary:
  state: "`superseded` (it refuses changes), `following` (it is a standby), `resumed` (by an operator), `writable` (it cannot be told) or `unreachable`"
  differenceCount: The number of items that were changed there but not followed, and that differ from this region's
  differences: The first 50 of those items; empty without `read` on all items
