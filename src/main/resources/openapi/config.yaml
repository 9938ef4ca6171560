# Configuration items, their history, schemas, imports and effective configuration.
# ApiDescriptions explains the format.

Item, ChangedItem, PolledItem, ItemWritten, ItemProperty, Metadata, Diff, HistorySummary, RecentChange, ReleasePage, TransferStep:
  name: The item's hierarchical name, such as `checkout/application.yaml`

Item, Metadata, ItemProperty:
  revision: The revision that last modified the item

Item, Metadata:
  owner: The item's owner; empty if it has none
  description: The item's description; empty if it has none
  labels: The item's labels, by name
  secret: True if the item is a secret; otherwise absent

Item:
  contentType: The content's media type
  size: The content's size in bytes
  created: When the item was created (RFC 3339)
  modified: When the item was last modified (RFC 3339)
  content: The content, if it is valid UTF-8; only with `content=true`, and never for a secret
  contentBase64: The content in base64, instead of `content`, if it is not valid UTF-8
  rollout: True for a rollout's canary content in a stream; otherwise absent

ItemPage:
  items: The items on this page; a filtered page before the last may be empty

ItemPage, HistoryPage, ReleasePage, SchemaPage, ApplicationList:
  revision: The revision of the list, which is also its ETag

ItemWritten:
  revision: The revision of the item or rollout after the write
  release: The number of the release that the write created; absent if it created none
  result: "What the write did: `created`, `replaced` or `unchanged`"
  inPlace: Whether a patch preserved comments and formatting; absent for other writes
  warnings: Problems that did not prevent the write, such as an effective configuration that now fails; absent if there are none

MetadataBody:
  owner: The item's owner; kept if omitted, and cleared if empty
  description: The item's description; kept if omitted, and cleared if empty
  labels: All labels of the item, by name; kept if omitted, and cleared if empty

ItemProperty, EffectiveProperty, EffectiveChange, PropertyDiff, Key:
  key: The property's dotted key, such as `db.url` or `hosts[0]`

ItemProperty, DiffValue:
  value: The value as text; empty for null and for empty collections

ItemProperty, DiffValue, EffectiveProperty:
  kind: The value's type, such as `string`, `integer`, `decimal`, `boolean` or `null`

ItemProperty, DiffValue, EffectiveProperty, Overridden, Place, Unresolved, User:
  line: The line that defines the property, starting at 1; 0 if unknown

PollBody:
  items: The items to watch, up to 3,000 from any namespaces
  watches: Other resources to watch, up to 1,000. The poll needs at least one item or watch
  content: Includes the content of changed items; false by default
  revision: The `revision` of the previous response, so that a lagging node returns no older state

PolledItem:
  revision: The item's revision that the client has; 0 or omitted if it has none

PolledWatch:
  path: The percent-encoded path below `/api/v1/`, with its query, of an effective configuration, a namespace's services, a service's instances, an election or a group
  etag: The `ETag` that the client has; omit it to get the resource at once

WatchResult:
  status: The status that a GET of the path would return, such as 200, 304 or 403. It is 429 if the response has no room for the result
  revision: The store revision that this result reflects; absent for some errors
  etag: The `ETag` to send in the next poll. It can advance with a 304; absent for most errors
  body: The body that the GET would return. It is absent with 304

PollResult:
  watches: The result of each watch, in the request's order; absent if it has none
  revision: The store revision that the items reflect; send it as `revision` in the next poll
  changed: The items that differ from the client's revisions, oldest change first; empty if the wait timed out
  more: Whether changes were left out because the response reached 4 MiB; if so, poll again at once

ChangedItem:
  revision: The revision to send for this item in the next poll; 0 if the item does not exist
  deleted: True if the item does not exist; otherwise absent
  rollout: True for a rollout's canary content; otherwise absent
  contentType: The content's media type; absent if the item does not exist
  size: The content's size in bytes; absent if the item does not exist
  content: The content, if the poll requested it and it is valid UTF-8
  contentBase64: The content in base64, instead of `content`, if it is not valid UTF-8

HistorySummary, RecentChange, ReleaseSummary:
  release: The release's number in the item's history, starting at 1. A release from before a rename has its negated revision if the new name uses its number too
  revision: The revision that created the release
  at: When the release was created (RFC 3339)
  action: "The kind of change: `published`, `described` (metadata only), `rolled-back` or `deleted`"
  author: The release's author; may be empty
  message: The reason given by the author; may be empty

RecentChange, ReleaseSummary:
  origin: The number of the release that a rollback returned to; absent for other actions
  contentType: The media type of the release's content
  size: The size of the release's content in bytes

ReleaseSummary:
  owner: The item's owner in this release; empty if it had none
  description: The item's description in this release; empty if it had none
  labels: The item's labels in this release, by name
  secret: True if the release is a secret; otherwise absent
  formerName: The name that the item had in this release; absent if it is the requested one
  renamedFrom: The item's previous name; absent unless a rename created this release

HistorySummary, ReleaseSummary:
  renamedTo: The item's next name, which has the later releases; absent unless this release is the deletion of a rename

HistorySummary:
  deleted: Whether the item is currently deleted
  restorable: The latest release that has content, to pass as `rollback`; absent if there is none

HistoryPage:
  items: The latest release of each item on this page

RecentChangePage:
  changes: The releases on this page, newest first; a page before the last may be empty

ReleasePage:
  releases: The releases on this page, newest first
  next: The `before` parameter for the next page; absent on the last page

Diff:
  from: The release on the old side; absent if that side is empty
  to: The release on the new side; absent if that side is the request body or empty
  same: Whether both sides are identical
  unified: The differences as a unified diff; absent for binary content
  note: Says so if the texts differ only in their line endings or byte order marks; otherwise absent
  rows: The rows of a side-by-side diff; only with `rows=true` and text content
  keys: The properties that differ, regardless of order and format; absent unless both sides can be read as properties
  problems: The syntax and schema errors in the request body; absent when releases are compared

DiffRow:
  kind: "How the sides compare: `equal`, `added`, `removed` or `changed`"
  oldLine: The line number on the old side, starting at 1; absent for an added line
  oldText: The old line without its line ending; absent for an added line
  newLine: The line number on the new side, starting at 1; absent for a removed line
  newText: The new line without its line ending; absent for a removed line

PropertyDiff:
  change: "How the property differs: `added`, `removed` or `changed`"

EffectiveChange:
  kind: "How the property differs: `added`, `removed` or `changed`"

PropertyDiff, EffectiveChange:
  before: The property before the change; absent if it was added
  after: The property after the change; absent if it was removed

ValidationError:
  line: The line of the error, starting at 1; absent if unknown
  column: The column of the error in code points, starting at 1; absent if unknown
  message: What is wrong
  schema: The target of the violated schema; absent for a syntax error
  pointer: The JSON pointer to the value that violates the schema; absent for a syntax error

SchemaSummary, SchemaWritten:
  target: The item or folder that the schema validates
  scope: Whether the schema covers the named item (`item`) or all items in that folder (`prefix`)
  revision: The revision that last modified the schema

SchemaSummary:
  size: The schema's size in bytes
  created: When the schema was created (RFC 3339)
  modified: When the schema was last modified (RFC 3339)

SchemaWritten:
  result: "What the write did: `created`, `replaced` or `unchanged`"

SchemaPage:
  schemas: The schemas on this page, without their content

Transfer:
  namespace: The destination namespace
  dryRun: Whether this is only a preview and nothing was written
  origin: A description of the source of the items
  opensRequest: Whether the changes go into a change request instead of being published
  request: The number of the change request that was opened; absent in a dry run and for a publication
  rollingOut: True if the namespace's default rollout has started for that request
  blockers: Why the real run would fail now; empty unless this is a dry run
  created: The number of items created, or that a dry run would create
  replaced: The number of items replaced, or that a dry run would replace
  deleted: The number of items deleted, or that a dry run would delete
  unchanged: The number of items that already match the source
  steps: The action for each item
  skipped: The files that were ignored
  warnings: Problems that did not prevent the transfer but should be reviewed

Transfer, RequestDetail:
  applications: The applications whose effective values change, as far as the caller may read them
  applicationsTruncated: Whether a limit or a missing permission left an application out

TransferBlocker:
  code: The kind of blocker, as an error code such as `frozen` or `review-needed`
  detail: What blocks the change, and how to resolve it
  item: The blocked item; absent if the blocker concerns the whole change

MetadataDiff:
  field: "`contentType`, `description`, `owner`, `secret`, or `labels.` and a label's name"
  before: The current value; absent if it is not set
  after: The new value; absent if it is removed

TransferStep:
  base: The revision of the item that the plan is based on; absent if the item does not exist
  metadata: The metadata fields that change; absent if none does
  canary: True if the new content starts as a canary; otherwise absent
  abortsRollout: True if `steps=none` aborts a running rollout of the item; otherwise absent
  action: "The planned action: `create`, `replace`, `delete` or `unchanged`"
  result: The outcome of the action; absent in a dry run, for a change request and for an unchanged item
  revision: The revision that wrote the item; absent if it was not written
  problem: Why the item was not written; absent if there was no error
  unified: The change as a unified diff; only with `diff=true`, and never for a secret
  secret: True if the item is stored as a secret; otherwise absent

SkippedFile:
  file: The file's path in the archive
  why: Why the file was ignored

Configuration, AffectedApplication:
  app: The application's name

Configuration:
  profiles: The profiles that the client requested
  activeProfiles: The profiles that apply, with defaults added and groups expanded
  labels: The client labels used to select variants
  revision: The newest change that the configuration depends on, which is also its ETag
  layers: The merged items and documents, lowest precedence first
  ignored: The items and documents that look like layers but do not apply
  properties: The merged properties, sorted by key
  unresolved: The references to missing keys that have no default, which stay as written
  changes: The properties that a preview changes; only with `diff=true`
  warnings: Says so if the application has no item of its own, as with a misspelt name; otherwise absent
  problemBefore: Why a preview could not be compared with the current configuration; absent if it could

SpringConfiguration:
  layers: The items and documents that were read, lowest precedence first
  sources: The property sources, lowest precedence first

SpringSource:
  item: The item that defines the values; absent for the node's `muster.spring.overrides`
  values: The strings, numbers and booleans by key, with placeholders as written

EffectiveLayer, Ignored:
  item: The item's name

EffectiveLayer:
  revision: The revision of the item's content; 0 for unpublished content in a preview
  contentType: The item's media type
  why: Why the layer applies, such as `defaults`, `application` or `profile prod`
  secret: True if the item is a secret; otherwise absent
  rollout: True for a rollout's canary content; otherwise absent
  envText: The text of an item in `envFiles`, for the client to expand in its own environment; otherwise absent

Ignored:
  reason: Why the item or document does not apply
  withheld: True for a secret that the caller may not reveal, with `partial=true`; otherwise absent
  optIn: True if it would apply with the namespace setting `appNamedLayers`; otherwise absent

EffectiveProperty:
  value: The value as text, with references resolved unless `resolve=false`
  item: The item whose definition takes effect
  revision: That item's revision; 0 for unpublished content in a preview
  document: The profiles of the document that defines it, such as `qa`, or `*` if it has none. An edit selects the document by this name
  raw: The value as written; absent if it equals `value`
  references: The keys that were looked up to resolve the value, in order
  overrides: The definitions in lower layers that this one overrides, nearest first
  path: The names and list indexes that lead to the value; absent unless a name contains a dot
  writtenKey: The key as written, for example with a `%prod.` prefix; absent if it equals `key`
  secret: True if any part of the value comes from a secret; otherwise absent

Overridden, Place, Unresolved, User:
  item: The item that defines the property

Overridden, Place, User:
  value: The value as written in that item

Overridden:
  secret: True if that item is a secret; otherwise absent

Place:
  revision: The revision that last modified that item

Unresolved, User:
  key: The key of the property that contains the reference

Unresolved:
  reference: The reference that could not be resolved

PreviewBody:
  changes: The unpublished changes to preview, up to 60
  appNamedLayers: Previews this value of the namespace setting; the current value if omitted

ItemChange:
  item: The name of the item to change
  contentType: The content's media type; inferred from the name if omitted
  content: The new content; omit it when deleting
  delete: Previews the item's deletion, instead of new `content`

Application, ApplicationDetail:
  name: The application's name
  status: "The worst status of its processes, including hidden ones: `current`, `unknown`, `needs-build`, `needs-restart`, `behind`, `rolling-out`, `rejecting` or `denied`. It is at least `rolling-out` while one of its files has a rollout, and `unknown` without processes"
  loader: "The rules by which it finds its files: `spring`, `muster`, `items` if it reads single items, or `unknown`"
  profiles: The profiles that its files distinguish or its processes request
  items: The names of the application's own items
  counts: The number of its processes with each status
  halted: Whether a rollout that affects it has halted
  rollouts: One item of each rollout that affects it. `GET .../rollouts/{item}` has the details

Application:
  services: The service of its name, and any other that its processes register, as far as the caller may read them

ApplicationHealth:
  service: The service's name
  instances: The number of its instances in this region
  serving: How many of them are serving
  missing: The number of further instances that have crashed in the last hour, and for which no other has registered

ApplicationDetail:
  files: All items that it reads with any profile or label, including shared and imported ones
  absentFiles: The items that it includes or requests by name, but that do not exist. Reading its configuration needs `read` on these too
  processes: Its processes, those with the worst status first; at most 1,000
  restarts: Its automatic restarts; absent unless a process has opted in
  revision: The revision of this result, which is also its ETag

ApplicationList:
  applications: The applications that have items of their own or have read any

ProcessCounts:
  unhealthy: The number of processes whose instance is critical and not drained
  total: The number of processes
  current: Those that run what is published
  unknown: Those about which evidence is missing
  needsBuild: Those that use some of what is published only after a new build, and that no restart helps
  needsRestart: Those that use some of what is published only after a restart
  behind: Those that have not loaded what is published
  rollingOut: Those that run a canary
  rejecting: Those that have reported that they cannot use what they are served
  denied: Those whose credential is no longer valid, or lacks a grant that they need

ApplicationProcess, ProcessItem:
  status: "`current`, `unknown`, `needs-build`, `needs-restart`, `behind`, `rolling-out`, `rejecting` or `denied`"

ApplicationProcess:
  client: The name of its configuration client; absent for an instance without a known client
  protocol: "How it reads its configuration: `rest`, `spring`, `consul`, `nacos` or `apollo`"
  address: Its instance's address, or else the one that its client connected from
  service: The service under which it has registered; absent if it has no instance
  instance: The ID of its instance; absent if it has none
  health: "Its instance's health: `passing`, `warning` or `critical`"
  ended: Whether it has ended. Such a process is listed only because it rejected what is still published
  profiles: The profiles that it requests
  revision: The newest revision of any item that it uses; 0 if there is none
  restartKeys: The keys whose new values it uses only after a restart. A list that was cut ends with `…`. Keys of secret items are left out
  overriddenKeys: The keys for which it has a higher source, such as its environment. They are limited like `restartKeys`
  buildKeys: Those of `restartKeys` that only a new build of the application applies. They are limited like `restartKeys`, and `…` also stands for keys of secret items
  unreadKeys: The changed keys that nothing in the process has read so far. They do not affect its status, and are limited like `restartKeys`
  items: Its items that are not current, those with the worst status first

ProcessItem:
  name: The item's name
  revision: The revision that the process last received; 0 if it has received none
  published: The published revision; 0 if the item does not exist
  failure: Why the process rejected the revision; absent if it did not

RejectionList:
  rejections: The rejected items, sorted by namespace and name; at most 1,000
  total: The number of rejected items

RejectedItem:
  namespace: The item's namespace
  item: The item's name
  revision: The published revision, which processes reject
  applications: The applications of these processes, as far as they are known
  processCount: The number of processes that reject it
  client: The first of them by name
  failure: The reason that this client reported

ApplicationTraffic:
  stepSeconds: The time that each point covers
  points: Every step of the last hour, oldest first
  processes: The processes that have sent counts in the last 90 seconds

TrafficPoint:
  at: The start of the step
  total: The requests of all processes. Absent if this node has no counts for the step
  withChange: During a canary or a retest, the requests of the processes that had the change
  withoutChange: During a canary or a retest, the requests of the other processes

ProcessTraffic:
  client: The process's client name
  seconds: The time that the figures cover. It is about a minute, or less after a change or a start
  figures: The process's latest requests
  sources: The loggers and clients that have failed in that time, with the most failures first. Absent if the process does not count them

SourceFailures:
  kind: "`log` for a logger, or `call` for a client that makes outgoing calls"
  name: The name of the logger or client, or `*` for all that are not counted by name
  failures: The ERROR events or the failed calls
  calls: All calls of a client. Absent for a logger

TrafficFigures:
  requests: The number of requests
  serverErrors: The requests that ended with a status of 500 or above
  clientErrors: The requests that ended with a status from 400 to 499
  perSecond: The rate of requests. Absent until every process has reported on the step
  serverErrorShare: The share of server errors, from 0 to 1. Absent without requests
  clientErrorShare: The share of client errors, from 0 to 1. Absent without requests
  p90Millis: The 90th percentile of the time until the response starts, estimated from buckets and at most 10,000. Absent without requests
  loggedErrors: The ERROR events of all loggers. Absent if none were counted
  failedCalls: The outgoing calls that failed. Absent if none were counted

ApplicationList, ApplicationDetail, Keys:
  truncated: Whether the search stopped at a limit, so that results may be missing

Keys:
  key: The key that was searched for; absent when keys are listed
  definitions: Each item and line that sets the key; only with `key=`
  references: The properties that name the key in a reference; only with `key=`
  affected: The applications and profiles that define or reference the key; only with `key=`
  keys: The keys on this page; absent with `key=`

Key:
  items: The names of the items that define the key

AffectedApplication:
  profile: The profile; absent for clients that request none
  item: The item whose definition takes effect; absent if the key is only referenced
  line: The line of that definition; absent if there is none
  value: The key's effective value; absent if it is not defined
  through: The keys whose values depend on the key, directly or indirectly
  problem: Why the value is unknown, as when the configuration fails to load or has a secret; absent otherwise

TimelinePage:
  changes: The changes, newest first

TimelineEventPage:
  entries: The entries, newest first

TimelineEvent:
  kind: What it is about. `recovery` is the return of instances to traffic, and `rules` a change of approvals, freezes or the required canary
  revision: The revision of its last event; absent if that was not recorded
  at: When its last event happened. Equal events within ten seconds are one entry
  actor: Who has caused it; absent if nobody has, or if that is not known
  service: The service from whose history it comes
  summary: What has happened, or the first items of a change
  before: The state that it has replaced; absent if that is not known. A change has diffs instead
  after: The state that it has left
  undo: The command that undoes it; absent if it has none, or if a later entry has replaced its effect
  mayUndo: Whether it has an `undo` that the caller's permissions allow. A rollback also checks each item
  change: The change, if that is its kind

EntryUndone:
  undone: The revision of the entry that was undone
  revision: A revision at which the undo has taken effect
  warnings: Says so if no instance of the service is serving afterwards; otherwise absent

TimelineChange:
  forced: True if it is a rollback that an administrator has published despite approvals and freezes
  allowed: The harms that the change was allowed to do, such as `break`; absent if there are none
  revision: The revision that published or aborted the change, or that started its running canary
  at: When that happened
  canaryRevision: The revision that started its canary, which tells it from the change that has replaced it; absent if it had no canary
  canaryAt: When its canary started; absent if it had none, or if that was not recorded
  origin: One of `direct`, `request`, `import`, `promotion`, `git`, `region` and `bridge`; `unknown` if that was not recorded
  rollback: Whether it returns to earlier releases
  outcome: One of `rolling-out`, `paused`, `halted`, `aborted`, `replaced`, `published`, `incomplete`, `partly-rolled-back` and `rolled-back`
  untried: Whether it was published although an affected application had not tried its canary
  why: Why its canary waits, has halted or is paused, or which failures it was cleared of
  bake: Its bake time, until 15 minutes after the end, or for a week if there is a `why`
  authors: The authors of its commits and releases
  message: The message of its releases
  commits: The newest of its Git commits, oldest first
  request: The number of its change request
  applications: The first 100 applications that read the listed items now
  items: The first 100 of its items that the filter selects
  itemCount: The number of its items, also beyond the filter; in a filtered list, of those that are visible

TimelineItem:
  name: The item's name
  action: The action of its release; absent if the change is not published
  release: The number of its release; absent if the change is not published
  unified: The diff, if `diff` is set; absent if there is `whyNoDiff`
  whyNoDiff: Why the diff that was asked for is missing, as a sentence

GitCommit:
  id: The commit's full id
  author: The commit's author, as `Name <address>`
  subject: The first line of its message
