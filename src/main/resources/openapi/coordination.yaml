# Sessions, locks, elections, semaphores, counters, queues, groups and barriers.
# ApiDescriptions explains the format.

SessionBody:
  ttlSeconds: The seconds without a heartbeat after which the session expires, 2 to 86,400; 15 by default
  owner: A free-text name for the client, up to 256 bytes, shown with the session's claims

SessionOpened, SessionRenewed, SessionClosed, SessionSummary, SessionDetail:
  id: The session's id

SessionOpened, SessionRenewed, SessionSummary, SessionDetail:
  ttlSeconds: The seconds without a heartbeat after which the session expires

SessionOpened:
  secret: The value for the `Muster-Session-Secret` header, which only this response contains
  revision: The revision that created the session

SessionClosed:
  revision: The revision that closed the session and deleted its nodes

SessionSummary, SessionDetail:
  owner: The name that the client gave when it created the session; may be empty
  openedMillis: When the session was created, in Unix milliseconds
  nodes: The number of ephemeral tree nodes that the session owns
  millisLeft: The milliseconds until the session expires without a heartbeat; reported only by the leader

SessionDetail:
  paths: The paths of the first 100 ephemeral nodes that the session owns

SessionPage:
  sessions: The sessions on this page, sorted by id
  total: The number of sessions on all pages

LockHolder, LockWaiter, PermitHolder, PermitWaiter, Leader, Candidate, LockClaimStatus, PermitStatus, CandidateStatus, ClaimsReleased:
  session: The id of the session that made the claim

LockHolder, LockWaiter, PermitHolder, PermitWaiter, Leader, Candidate:
  owner: The session's `owner`; may be empty
  note: The note sent with the claim; absent if there is none

LockHolder, PermitHolder:
  token: The fencing token, which increases with each acquisition

LockHolder, PermitHolder, Leader:
  sinceMillis: When the claim was granted, in Unix milliseconds

LockHolder, LockWaiter:
  mode: Whether the claim is shared (`read`) or exclusive (`write`)

PermitHolder, PermitWaiter:
  permits: The number of permits claimed

LockWaiter, PermitWaiter, Candidate:
  sinceMillis: When the session joined the queue, in Unix milliseconds
  position: The position in the queue, starting at 1
  together: The names of all locks that the claim acquires atomically; absent unless it is for several locks
  waitsFor: The ids of the sessions that block the claim; behind the first position, that of the preceding waiter

Lock:
  name: The lock's name

Semaphore, SemaphoreSummary:
  name: The semaphore's name
  permits: The total number of permits
  free: The number of permits that are available

Election, Proclaimed:
  name: The election's name

SyncSummary:
  name: The name of the lock or election

SyncConfigured, SyncDeleted:
  name: The name of the lock, election or semaphore

Lock, Semaphore, SemaphoreSummary, SyncSummary:
  held: Whether at least one session holds it

Lock, Semaphore, Election, SemaphoreSummary, SyncSummary:
  revision: The revision of the latest change to its claims or settings; 0 if it has neither

Lock, Semaphore:
  holders: The first 100 holders
  waiters: The first 100 waiters, in queue order
  holdersTotal: The number of holders, including those not listed
  waitersTotal: The number of waiters, including those not listed

Lock, Semaphore, Election:
  keptBack: The claims of ended sessions that still block others until their lock delay has passed

Lock, Semaphore, Election, SyncConfigured:
  lockDelaySeconds: The seconds for which a claim still blocks others after its session ends without releasing it

LockSettings, SemaphoreSettings:
  lockDelaySeconds: The seconds for which a claim still blocks others after its session ends without releasing it, up to 600; 0 if omitted

SemaphoreSettings:
  permits: The total number of permits, up to 1,000,000

SyncSummary, SemaphoreSummary:
  holders: The number of sessions that hold it
  waiters: The number of sessions in the queue

SyncConfigured:
  permits: The total number of permits; only for a semaphore
  revision: The revision after the settings were written

SyncDeleted:
  revision: The revision after the settings were deleted

LockDelay:
  session: The id of the session that ended without releasing its claim
  token: The fencing token that the session held
  lockDelaySeconds: The full length of the delay in seconds, not the time remaining

LockClaim:
  mode: Requests a shared (`read`) or exclusive (`write`) lock; `write` by default
  modes: The mode by lock name, which overrides `mode` when several locks are acquired together

LockClaim, SemaphoreClaim:
  note: A description of the claim for observers, up to 256 bytes

SemaphoreClaim:
  permits: The number of permits to acquire; 1 by default

LockClaimStatus, PermitStatus:
  held: Whether the claim is granted; false while it waits
  token: The fencing token, for `Muster-Fence` and for the release; absent while the claim waits

LockClaimStatus:
  tokens: The fencing token of each lock, by name; absent while the claim waits

LockClaimStatus, PermitStatus, CandidateStatus:
  position: The position in the queue, starting at 1; absent once the claim is granted
  revision: The revision that this status reflects

CandidateStatus:
  leads: Whether the candidate is the leader
  term: The leader's fencing token; absent while the candidate waits

ClaimsReleased:
  released: The names of the locks, election or semaphore that the session released or stopped waiting for
  notHeld: The requested names on which the session had no claim, or none with the given `token`
  revision: The revision of the release

LockPage:
  locks: The locks on this page that are in use or configured

ElectionPage:
  elections: The elections on this page that are in use or configured

SemaphorePage:
  semaphores: The semaphores on this page

LockPage, ElectionPage, SemaphorePage:
  total: The number of entries on all pages

Election:
  leader: The current leader; absent if there is none
  candidates: The first 100 waiting candidates, in queue order, without the leader
  candidatesTotal: The number of waiting candidates, including those not listed

Leader:
  proclamation: What the leader publishes to observers
  term: The leader's fencing token, which increases with each new leader

Candidate:
  proclamation: What the candidate will publish to observers once it leads

Proclamation:
  address: The address at which observers can reach the leader
  data: Any JSON for observers; the whole proclamation is limited to 32 KiB

Proclaimed:
  revision: The revision after the proclamation was written

Addition:
  add: The amount to add, which may be negative

CounterBody:
  value: The new value, a signed 64-bit integer

CounterValue, CounterChanged, CounterDeleted:
  name: The counter's name

CounterValue:
  value: The current value; 0 if the counter is not set
  revision: The revision that last modified the counter; 0 if it is not set

CounterChanged:
  value: The value after the change
  previous: The value before the change
  revision: The counter's revision after the change

CounterDeleted:
  revision: The revision after the counter was reset

CounterPage:
  counters: The counters on this page

QueueDetail, QueueSummary:
  name: The queue's name
  length: The number of items, including those that consumers hold
  held: The number of items that consumers have taken and not yet acknowledged

QueueDetail:
  items: The items on this page, oldest first, without their content

QueuePage:
  queues: The queues on this page

QueueItem, QueueItemSummary, ItemAdded:
  id: The queue item's id, which is the revision that added it

QueueItem, QueueItemSummary:
  contentType: The media type that the item was enqueued with
  addedMillis: When the item was enqueued, in Unix milliseconds

QueueItem:
  content: The content, if it is valid UTF-8
  contentBase64: The content in base64, instead of `content`, if it is not valid UTF-8

QueueItemSummary:
  size: The content's size in bytes
  holder: The consumer that has taken the item; absent if the item is free

ItemHolder, ItemReturned:
  session: The id of the consumer's session

ItemHolder, ItemTaken, ItemReturned:
  token: The token of this delivery, which acknowledges or requeues the item and increases with each delivery

ItemHolder:
  sinceMillis: When the consumer took the item, in Unix milliseconds

ItemTaken:
  item: The item that the session now holds

ItemReturned:
  requeued: Whether the item went back to the queue, instead of being acknowledged and removed
  revision: The revision that removed or requeued the item

GroupDetail, GroupSummary:
  name: The group's name

GroupDetail:
  total: The number of members on all pages
  members: The members on this page

GroupSummary:
  members: The number of members

GroupPage:
  groups: The groups on this page

GroupMember, MemberJoined, MemberLeft:
  id: The member's id, which is unique within the group

GroupMember, MemberJoined, MemberBody:
  session: The id of the member's session; the member leaves when it ends

GroupMember, MemberJoined:
  revision: The revision that last modified the member

GroupMember:
  joinedMillis: When the member joined, in Unix milliseconds
  joinedRevision: The revision at which the member joined, which orders members by age

MemberLeft:
  revision: The revision that removed the member

BarrierStatus, DoubleBarrierDetail, DoubleBarrierSummary:
  name: The barrier's name

BarrierStatus:
  raised: Whether the barrier blocks clients
  revision: The revision that raised the barrier; 0 if it is not raised
  sinceMillis: When the barrier was raised, in Unix milliseconds; absent if it is not raised

BarrierPage:
  barriers: The raised barriers on this page

DoubleBarrierPage:
  doubleBarriers: The double barriers on this page that are in use

DoubleBarrierDetail, DoubleBarrierSummary:
  open: Whether a round is in progress

DoubleBarrierDetail, DoubleBarrierSummary, BarrierEntered:
  needed: The number of sessions that must enter to open a round

DoubleBarrierDetail:
  round: The revision that opened the current round; absent if none is open
  members: The sessions in the open round and those waiting for the next

DoubleBarrierSummary:
  members: The number of sessions in the open round or waiting for the next

EnterBody:
  members: The size of a round including the caller, 1 to 1,000; all participants must send the same value

BarrierEntered, BarrierLeft, BarrierMember:
  session: The id of the member's session

BarrierEntered:
  entered: Always true
  open: Whether the session is in an open round and may proceed
  members: The number of sessions in that round or, while this session waits, the number waiting
  round: The revision that opened the session's round; absent while it waits

BarrierLeft:
  left: Always true
  remaining: The number of sessions that have not yet left the round
  round: The revision that opened the session's round, to pass as `round` when waiting again; absent if it left before one opened

BarrierMember:
  inside: Whether the session is in the open round, rather than waiting for the next
  enteredMillis: When the session entered, in Unix milliseconds
