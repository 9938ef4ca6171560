# Change requests, rollouts, and the clients that watch configuration or services.
# ApiDescriptions explains the format.

ChangeRequestBody:
  changes: The changes to publish together, to at most 32 items

ProposedChange, RequestedItem:
  item: The name of the item to change
  rollout: The rollout that publishing starts; without it, all clients get the change at once

ProposedChange:
  contentType: The content's media type; inferred from the name if omitted
  content: The new text; send exactly one of `content`, `contentBase64`, `property` and `delete`, or `properties`
  contentBase64: The new content in base64, for binary items and text that is not UTF-8
  charset: The charset of `contentBase64`, such as `ISO-8859-1` or `GBK`, which is added to its content type
  delete: Deletes the item
  owner: The item's new owner; keeps its value if omitted
  description: The item's new description; keeps its value if omitted
  labels: Replaces all labels of the item; they are kept if omitted
  secret: Makes the item a secret; an existing secret stays one
  base: The item's revision that the change is based on; the current one if omitted
  property: Edits one property of an existing item and preserves the rest of its text
  properties: Edits several properties of `content` or, without it, of the existing item. Their documents and lines refer to the text before any of these edits

PropertyChange:
  key: The property's dotted key
  value: The new value; omit it when deleting
  delete: Deletes the property
  document: The profiles of the document to edit, such as `qa`, or `*` for the one without any
  line: A line of the document to edit. It needs `base` or a content, and excludes `document`

PlannedRollout:
  steps: The percentages of clients with the time at each, such as `5:10m,25:1h,100`; must end with 100. `none` means no canary, whatever the namespace's default is
  where: A label selector that limits the canary clients
  failures: How many processes may fail. With 0 (default), one rejection or half of the canaries count as a failure
  service: The service of the clients that do not reveal their application

PlannedRollout, RolloutSummary:
  untried: "`publish` goes on without the applications that do not use the canary yet; by default the rollout waits for them"
  metric: A Prometheus query whose result must stay within a limit for each application's canaries
  bake: How long after its publication the change is rolled back if it fails, such as `10m`. `0s` declines the namespace's bake time
  retest: "`false` halts or rolls back at the first failure; by default Muster first tries to reproduce it"
  requests: "`ignore` accepts a change that fails requests on purpose; by default Muster judges it by the requests that processes serve"

BakeStatus:
  state: One of `baking`, `passed`, `unverified`, `failed`, `rolled-back` and `ended`
  ends: The planned end (RFC 3339). A retest can take up to 15 minutes longer
  why: Which processes failed, what Muster tried, and what happened then

PrometheusBody, PrometheusConnection:
  url: The server's URL. The other settings apply to the metric checks that have this URL
  tenant: The value of the header `X-Scope-OrgID`
  caCertificate: The PEM certificates to trust instead of the JVM's
  timeoutSeconds: How long a query may take, from 1 to 60; 10 if omitted

PrometheusBody:
  credential: "`USER:PASSWORD` or a bearer token. It is stored encrypted, and removed if omitted"

PrometheusConnection:
  hasCredential: Whether a credential is stored

PlannedMetric:
  url: The URL of the Prometheus server, which `muster.outbound.allow` must allow
  query: PromQL with the placeholders `{{namespace}}`, `{{application}}`, `{{instances}}`, `{{addresses}}`, `{{ids}}` and `{{window}}`
  max: The highest result that passes

RequestedItem:
  delete: Whether the change deletes the item
  contentType: The proposed media type; absent for a deletion and after the request is closed
  content: The proposed text; absent for a deletion, for secret or binary content, and after the request is closed
  contentBase64: The proposed content in base64, instead of `content`, if it is not valid UTF-8
  secret: Whether the content is hidden because it or the item is a secret
  owner: The proposed owner; absent for a deletion and after the request is closed
  description: The proposed description; absent for a deletion and after the request is closed
  labels: The proposed labels; absent for a deletion and after the request is closed
  differs: The names of the metadata fields that differ from the current item
  metadata: The metadata fields that differ from the current item, with their values
  rollback: The number of the release that the change rolls back to; absent if it is not a rollback
  base: The item's revision that the change is based on; 0 for a new item
  moved: Whether the item has changed since `base`, so that the open request needs a rebase
  unified: The unified diff against the current item or, once published, the previous release; absent for secret or binary content, and if the change was never published
  problem: Why the item cannot be published now; absent if it can
  problems: The syntax and schema errors in the proposed content

RequestSummary, RequestWritten:
  number: The change request's number in its namespace
  revision: The revision of the latest change to the request

RequestWritten:
  warnings: The applications that a publication breaks or locks out; absent if there are none

RequestSummary:
  allowed: The harms that the request may do, such as `break`; absent if there are none
  state: One of `open`, `scheduled`, `published`, `rejected` and `withdrawn`
  outcome: "What became of the published request: `rolling-out` (perhaps paused or halted), `promoted`, `untried` (published before every affected application had received it), `aborted` or `rolled-back`; absent without a rollout or rollback"
  version: The version to pass when approving or rejecting; an edit or a rebase increases it
  makers: The identities that created or edited the request, which cannot review it
  author: The request's author; may be empty
  message: The reason given by the author; may be empty
  bake: "`0s` if the request declines the bake time, and so is never rolled back automatically; otherwise absent"
  items: The names of the first 32 items that the request changes
  itemCount: The number of items that the request changes
  approvals: The approvals of the current version
  at: The scheduled publication time (RFC 3339); absent if there is none
  missed: Why the scheduled publication failed; absent unless it did
  created: When the request was created (RFC 3339)
  modified: When the request was last modified (RFC 3339)

Approval:
  by: The reviewer's identity; `said:NAME` if the node has no authentication
  at: When the approval was given (RFC 3339)

RequestComment:
  by: The commenter's identity; `said:NAME` if the node has no authentication
  at: When the comment was made (RFC 3339)
  version: The version of the request that the comment refers to
  action: "The action that the comment came with: `comment`, `approve`, `unapprove`, `reject`, or `commits` for a Git source's list of the commits in a version"
  message: The comment's text

RequestDetail, NamespacedRequest:
  request: The change request, without its contents

RefusedHarm:
  harm: One of `break`, `drop`, `empty`, `delete`, `shared`, `secret` and `overwrite`
  detail: What the change would do
  items: The first 100 items that cause the harm or suffer it
  applications: The first 100 applications that suffer it, as far as the caller may know of them

RequestDetail:
  harms: The harms that publishing the request now would do, and that it does not allow; absent if there are none
  changes: The proposed state of each item on this page
  next: The `after` parameter for the next page of `changes`, which has no `applications` or `warnings`; absent on the last page
  comments: The comments on all versions of the request
  blocked: The error code that publishing the request now would return; absent if nothing blocks it
  why: The message of the error in `blocked`
  warnings: The effective configurations that would fail after publication

RequestPage:
  requests: The change requests on this page, newest first
  next: The `before` parameter for the next page; absent on the last page

RequestPage, RolloutPage, ReportPage:
  revision: The revision of the list, which is also its ETag

AllRequestsPage:
  requests: The change requests on this page, each with its namespace

AllRolloutsPage:
  rollouts: The rollouts on this page, each with its namespace

RolloutPage:
  rollouts: The rollouts on this page

RolloutDetail, ChangeProgress:
  buildKeys: Up to 100 changed keys that a canary applies only with a new build. `…` stands for keys that are secret or were cut from a report
  unreadKeys: Up to 100 changed keys that a canary has not read so far. Keys of secret items are left out

RolloutDetail, NamespacedRollout:
  rollout: The rollout, without its content

RolloutDetail:
  targets: The names of the processes in the rollout's `clients`
  received: The number of clients that received the canary content and have not reported a result
  applied: The number of clients that reported using the canary content
  needsRestart: The number of clients that found the canary content valid, but use it only after a restart
  failed: The number of clients that reported a failure with the canary content
  applications: The applications that the whole change affects, as far as the caller may know of them
  content: The canary content, if it is valid UTF-8; absent for a secret that the caller may not reveal
  contentBase64: The canary content in base64, instead of `content`, if it is not valid UTF-8
  given: Whether the rollout targets the tested client; absent if no client was tested
  why: Why the tested client is targeted or not; absent if no client was tested
  revision: The revision that last modified the rollout, for `If-Match`

ChangeProgress:
  number: The change request's number in its namespace
  state: The request's state or, once it has started a rollout, one of `running`, `paused`, `halted`, `aborted` and `published`
  untried: Whether the change has or had a canary that no process, or no process of an application that it affects, has used
  overtakes: Items of the earlier changes of its source that it is published before, if its applications try it
  untriedApplications: Those applications, during the rollout and for a week after its automatic publication
  bakeEnds: Until when the published change is rolled back if it fails (RFC 3339); absent without a bake time
  rollout: The rollout, as one of its items shows it; absent before it starts and after it ends
  applications: The affected applications, while there is a rollout
  failures: The first 100 failures that clients have reported, while there is a rollout and for a day after it is aborted
  why: Why an aborted rollout had halted or paused
  publishedRevision: The revision that published the whole change, to pass to `rollback`; absent until then
  rolledBack: Whether each published item has been rolled back
  revision: The revision of the progress, which is also its ETag

CanaryApplication:
  verdict: The strongest claim that its reports and instances support. `healthy` and `received` mean that a client has not reported
  name: The application's name; `application` stands for the clients of unknown applications
  items: The changed items that the application is known to read
  received: The number of its canary clients that have not reported a result for every item
  applied: The number of its canary clients that reported using the change
  needsRestart: The number of its canary clients that use the change only after a restart
  failed: The number of its canary clients that reported a failure
  instances: The number of its instances, including those that it registers under another name
  healthyCanaries: The number of those instances that have the canary, have not rejected it and are healthy
  failedCanaries: The number of those instances that run the canary and have turned unhealthy
  processes: The number of its running processes that the change affects
  using: The number of its canaries that use all of the change
  restart: The processes that need a restart to use the change or, once it has been taken from them, to stop using it
  restarting: The processes that still use the change after a halt, and that Muster restarts by itself; absent if there are none

CanaryFailure:
  client: The client's name
  item: The item that the client could not apply
  reason: The client's error message

RolloutSummary, ReportPage, ReportRecorded, ItemReport, RejectedReport:
  name: The item's name

RolloutSummary:
  request: The change request whose items all share this rollout; absent if the item has its own
  delete: Whether the item does not exist for targeted clients; absent otherwise
  revision: The revision of the canary content, as targeted clients receive it
  version: The rollout's ETag, for `If-Match`. It changes with the content, the state and each step
  state: One of `running`, `paused` and `halted`; a halted rollout serves the published content to all clients
  why: Why the rollout is paused or halted, or what it waits for; absent if there is no reason
  whyParts: The statements of `why`, which spaces join. A retest adds one for each of its events
  mayBeIntended: Whether `why` offers to go on with `requests=ignore`; absent otherwise
  waiting: Whether the rollout runs but lacks what `why` names, such as a restart. It goes on once it has that; absent otherwise
  needsAction: Whether it waits for something that a person must do, which `why` names; absent otherwise
  percent: The percentage of matching clients that get the canary content, 0 to 100
  where: The label selector that limits the clients `percent` applies to; empty if there is none
  clients: The names of clients that are targeted regardless of `percent`
  addresses: The source addresses and CIDR ranges that are targeted regardless of `percent`
  steps: The automatic steps, such as `5:10m,25:1h,100`; absent if there are none
  next: The percentage of the next automatic step; absent if none is pending
  nextAt: The earliest time of the next automatic step (RFC 3339); absent if none is pending, or the rollout is waiting
  failures: How many processes may fail. With 0 (default), one rejection or half of the canaries count as a failure
  service: The service of the clients that do not reveal their application; absent if none is named
  author: The rollout's author; may be empty
  message: The reason given by the author; may be empty
  contentType: The canary content's media type
  size: The canary content's size in bytes
  begun: When the rollout of this content started (RFC 3339)
  modified: When the rollout was last modified (RFC 3339)

ClientReport, ReportRecorded, Confirmed, EndDeclared:
  client: The client's name, as in its `Muster-Client` header

ClientReport, DeliveryStatus:
  revision: The item's revision that the client received
  result: "The delivery status: `received`, `applied` (in use), `needs-restart` (valid, and in use after the client's next restart, or for `buildKeys` after a new build), `overridden` (valid, but the client has a higher source for a changed key) or `failed`"
  failure: Why the client could not apply the revision; absent unless it failed
  reported: When the client last received the revision (RFC 3339)

ClientReport:
  behind: Whether the client has neither the published revision nor the canary
  earlier: The client's previous deliveries, newest first

ReportRecorded, ItemReport, RejectedReport:
  revision: The item's revision that the client reported on

ClientReport, ItemReport:
  restartKeys: The keys whose new values the client uses only after a restart. A list that was cut ends with `…`. Keys of secret items are left out
  overriddenKeys: The keys for which the client has a higher source, such as its environment. They are limited like `restartKeys`
  buildKeys: Those of `restartKeys` that only a new build of the application applies. They are limited like `restartKeys`, and `…` also stands for keys of secret items
  unreadKeys: The changed keys that nothing in the process has read so far. They do not affect its status, and are limited like `restartKeys`

UnreadKey:
  key: The key that has changed
  similar: A key that the process does read, and that may have been meant

ReportsBody:
  reports: The reports, up to 1,000

ItemReport:
  failed: The reason the content could not be applied; omit it to report success
  failedStart: The failure is that the application could not start, for which the content may or may not be the cause. Requires `failed`
  restart: The content is valid, but takes effect at the client's next restart
  overridden: The content is valid, but the client has a higher source for a key that it changes. `failed` and `restart` take precedence
  buildOnly: All keys that need a restart also need a new build, so a restart alone applies nothing. Like `buildKeys`, it requires `restart`

ReportRecorded, ReportsRecorded:
  warnings: The reported revisions that are neither published nor a canary, so that the process counts as behind; absent if there are none

ReportsRecorded:
  recorded: The number of reports that were recorded
  rejected: The other reports. Sending them again would not help

RejectedReport:
  code: The error code that a PUT of this report would return
  detail: Why the report was rejected

ReportPage:
  current: The item's published revision; 0 if the item does not exist
  ofRollout: The canary's revision, even if the rollout is halted; absent without a rollout
  revisions: The client counts for each recent revision
  clients: The number of clients with a delivery record, on all pages
  failed: The number of clients whose latest delivery failed
  behind: The number of clients that have neither the published revision nor the canary
  reports: The latest delivery of each client on this page

RevisionCounts:
  revision: A revision of the item
  received: The number of clients that received it, including those in the other counts
  applied: The number of clients that reported using it
  needsRestart: The number of clients that found it valid, but use it only after their next restart
  overridden: The number of clients that found it valid, but have a higher source for a key that it changes
  failed: The number of clients that reported a failure

ClientStatus, Listener, Subscriber:
  client: The name in the client's `Muster-Client` header; absent if it sends none
  address: The client's network address
  node: The node that the client last contacted
  connected: Whether the client has a waiting request or an open stream now
  heardSecondsAgo: The seconds since a request of the client last arrived or ended

ClientStatus, Listener:
  application: The application that the client runs; absent if it is unknown or hidden from the caller

ClientStatus, Listener, Subscriber, ClientReport, CanaryFailure, ProcessTraffic:
  instance: The ID of the instance that the client has registered, which is the name of its process; absent if it has none, several or a hidden one

Listener, Subscriber:
  kind: "How the client watches: `poll` or `stream`. A drain also lists clients that only `read`, with their protocol as the `query`"
  userAgent: The client's `User-Agent` header
  query: Distinguishes the client's subscriptions to the same resource, for example by their filters
  confirmed: The revision that the client has confirmed it has; absent if it has confirmed none
  told: The newest revision sent to the client; absent if none was sent

Listener:
  behind: Whether the client has an older revision; a polling client is behind until its next poll confirms the new one
  status: The item's status in the client's process, such as `current` or `needs-restart`; absent if no process is recorded
  prefix: The prefix through which the client watches the item; absent if it watches the item by name

ClientStatus:
  rejected: The items, as `namespace/item`, whose published content or canary the client has rejected
  kind: "How the client watches: `poll`, `stream`, or `read` if its requests do not wait for changes"
  agent: The client's `User-Agent` header, or the version that a Nacos or Eureka client reports instead
  protocol: "`rest`, `spring`, `eureka`, `consul`, `nacos`, `apollo` or `zookeeper`"
  library: The first product in `agent`, as `name/version`; absent if there is none
  follows: The number of items, prefixes and services that the client watches or has recently read
  behind: The number of subscriptions in which the client has an older revision
  some: A sample of the client's subscriptions

ClientSubscription:
  item: The watched item; absent for a prefix or a service
  prefix: The watched prefix of item names; absent for an item or a service
  service: The watched service, or `*` for all in the namespace; absent for an item or a prefix
  revision: The revision that the client has
  current: The current revision of the item, prefix or service
  behind: Whether the client has an older revision
  sinceMillis: When the revision that the client lacks was written, in Unix milliseconds; only for an item on which it is behind

ClientList:
  clients: The clients, furthest behind first, up to `limit`
  total: The number of matching clients, including those beyond `limit`

ClientList, ListenerList, SubscriberList, WatchedItemPage, DrainStatus:
  notKept: The number of requests that are not tracked because a node's subscriber registry was full

ListenerList:
  item: The item's name
  revision: The item's current revision; 0 if it does not exist
  subscribers: The clients that watch the item, furthest behind first, up to `limit`

ListenerList, SubscriberList:
  total: The number of subscribers, including those beyond `limit`

ListenerList, WatchedItem:
  behind: The number of listeners that have an older revision
  statuses: The number of running processes that read the item, by its status in them; absent if there are none, and for a prefix

WatchedItem:
  name: The watched item or prefix
  prefix: True if `name` is a prefix; otherwise absent
  listeners: The number of listeners; those of a prefix are counted only in the prefix's entry

WatchedItemPage:
  items: The watched items and prefixes on this page

SubscriberList:
  service: The service's name
  subscribers: The clients that watch the service, furthest behind first, up to `limit`

ConfirmationBody:
  revision: The revision up to which the client has applied the stream's events

Confirmed:
  confirmed: The revision that was confirmed
