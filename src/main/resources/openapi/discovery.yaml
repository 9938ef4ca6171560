# Services, instances and health checks.
# ApiDescriptions explains the format.

InstanceBody, ServiceInstance, InstanceDetail:
  address: The IP address or host name at which consumers reach the instance
  ports: The instance's named ports, up to 16
  zone: The instance's rack, data center or availability zone, if any
  region: The group of nearby zones that the instance is in, if any
  version: The version of the instance's software, if any
  tags: The instance's tags, an unordered set
  metadata: Free-form text entries, which selectors can match

InstanceBody:
  port: The default port; if omitted, the first of `ports`
  weight: The relative share of traffic, 0 (none) to 10,000; 1 by default
  checks: The health checks that the cluster runs against the instance, up to 8
  ttlSeconds: The seconds without a heartbeat after which the instance is critical, 2 to 86,400; 15 by default
  graceSeconds: The seconds from lease expiry to removal, 0 to 86,400; the TTL by default
  ephemeral: If false, the instance needs no heartbeats and stays until it is deregistered; true by default
  session: The id of a session to bind the instance to, instead of a lease of its own; needs `Muster-Session-Secret`

ServiceInstance, InstanceDetail, InstanceRegistered, InstanceRemoved, LeaseRenewed, DrainStatus, BulkRegister, BulkRenew, BulkDeregister:
  id: The instance's id, which is unique within its service

ServiceInstance, InstanceDetail, InstanceRegistered:
  revision: The revision that last modified the instance
  session: The id of the instance's lease or shared session; absent if the instance is not ephemeral
  ttlSeconds: The seconds within which the next heartbeat must arrive; absent if the instance needs none

ServiceInstance, InstanceDetail:
  createdRevision: The revision that first registered the instance
  health: The worst health among the instance's lease, heartbeat status and checks
  reason: The output of the least healthy component when its health last changed; absent if the instance is passing
  unchecked: Why no node can run one of the instance's checks, so that its health may be out of date; otherwise absent
  traffic: Whether the instance gets traffic after the service's weight rules, and why not
  kept: True if mass-failure protection keeps the instance in traffic although its lease expired; otherwise absent
  keptBy: Whether the protection is that of the `service` or the `zone`; absent unless `kept`
  draining: True if the instance is being drained and gets no traffic; otherwise absent
  drainingSinceMillis: When the drain began, in Unix milliseconds; absent unless draining
  maintenance: The reason why the instance's host is in maintenance; absent if it is not
  remote: True if the instance is registered in another region; otherwise absent
  unreachable: True if the instance's region or Kubernetes API server cannot be reached, so that it may be out of date; otherwise absent. Consumers get such an instance of another region only as a last resort
  registeredBy: The client whose registration created or last changed the instance; absent for a bridge's copy, or if an earlier release stored it
  port: The default port; 0 if the instance has none
  graceSeconds: The seconds from lease expiry to removal; absent if the registration set none, in which case the TTL applies

ServiceInstance:
  weight: The relative share of traffic, after the service's weight rules; 0 gets none. If a Nacos instance has a fractional weight, all weights of the service are multiplied by a power of ten

InstanceDetail:
  weight: The registered share of traffic, before the service's weight rules; 0 gets none
  flapping: True if the health changes so often that recoveries are delayed; otherwise absent
  components: The health of each source (the lease, the heartbeat status and each check); one that has always passed may be missing
  history: The last 10 changes of the overall health, oldest first
  checks: The instance's health checks; header values, queries and bodies are `<redacted>` without the `register` permission

InstanceTraffic:
  result: "`serving`; `warning` if a check or the heartbeat warns; `kept` if mass-failure protection holds the silent instance; `out` if it gets no traffic"
  reason: The most important reason why the instance is `out`; otherwise absent. `offline` and `unhealthy` are set through Nacos's API

ComponentHealth:
  health: The component's current health
  sinceMillis: When the component's health last changed, in Unix milliseconds
  output: The probe's output or the reported reason at that change. A probe's output starts with the nodes that saw it

HealthChange:
  atMillis: When the health changed, in Unix milliseconds
  health: The instance's overall health after the change
  component: The component that caused the change
  reason: That component's output

PortBody:
  name: The port's name, 1 to 15 characters of `a-z`, `0-9` and `-`
  port: The port number
  protocol: The protocol that the port serves, such as `grpc`

InstanceList, InstancePage, CompactInstances, ServiceProtectionEnded, BulkRegister, BulkRenew, BulkDeregister:
  service: The service's name

InstancePage:
  instances: The matching instances on this page, sorted by id, or nearest first with `zone` or `region`

InstanceList, InstancePage, ServiceSummary, NamespacedService:
  protected: The service's active mass-failure protection; absent if there is none

InstanceList:
  instances: The matching instances on this page; absent with `form=compact`
  endpoints: The matching instances as arrays; only with `form=compact`

CompactInstances:
  endpoints: The matching instances, each as an array of id, address, port, weight and zone

InstanceRemoved:
  revision: The revision that removed the instance

Heartbeat, BulkRenew:
  status: The health that the instance reports for itself
  output: The reason for the status; the first 200 bytes are stored

LeaseRenewed:
  session: The id of the instance's lease
  ttlSeconds: The seconds within which the next heartbeat must arrive

LeaseRenewed, BulkResult:
  heldBackSeconds: The seconds for which flap damping still ignores a reported recovery; absent if it does not
  displaced: True if another process has taken over the id, so that the heartbeat has renewed nothing; otherwise absent. Keep sending heartbeats, and register again after a 404

BulkBody:
  register: The instances to register or update; a request holds up to 500 entries in total
  renew: The leases to renew
  deregister: The instances to deregister

BulkRegister:
  instance: The registration, as in a request for a single instance

BulkResults:
  results: The result of each entry
  failed: The number of entries that failed; the response status is 200 regardless

BulkResult:
  action: "The entry's list: `register`, `renew` or `deregister`"
  service: The entry's service name; absent if the entry has none
  id: The entry's instance id; absent if the entry has none
  status: The HTTP status that a single request would have had
  revision: The revision of a successful registration or deregistration
  session: The id of the instance's lease or session, after a successful registration or renewal
  problem: The error, with the fields of `Problem`; absent on success

DrainStatus:
  lastServing: True if no other instance serves in this region, so that a drain would take the service down; absent otherwise
  draining: Whether the instance is being drained
  drainingSinceMillis: When the drain began, in Unix milliseconds; absent unless draining
  revision: The revision that last modified the instance
  drained: Whether every subscriber has confirmed a list without the instance; absent unless draining
  unconfirmed: The subscribers that have not confirmed, up to 256 per node; absent unless draining
  unconfirmedTotal: The number of subscribers that have not confirmed; absent unless draining
  silentNodes: The nodes that did not respond, or started too recently to know their subscribers; absent unless draining

HttpCheck, TcpCheck, GrpcCheck:
  id: The check's id, which is unique within the instance
  type: The kind of probe
  address: Another host to probe, which requires a port number; the instance's address by default
  port: A port number, or the name of one of the instance's ports; the instance's default port if omitted
  intervalSeconds: The seconds between probes, less up to 10% of jitter; 10 by default
  timeoutMillis: The milliseconds allowed for DNS, connecting, TLS and the response; by default 3,000, capped at the interval
  healthyThreshold: The number of consecutive better results that improve the health; 1 by default
  unhealthyThreshold: The number of consecutive worse results that degrade the health; 3 by default
  initial: The health before the first result; `critical` by default
  secondOpinion: Also has another node confirm a failure that has a response, such as a 503; false by default. A failure without a response is always confirmed

HttpCheck:
  scheme: The URL scheme; `http` by default
  path: The request path, which may include a query; `/` by default
  method: The request method; `GET` by default
  body: The request body, up to 64 KiB
  headers: The request headers; `host` overrides the address, `accept` is `text/plain, text/*, */*` by default, and connection headers are rejected
  expectedStatus: The status codes and ranges that pass, such as `200-299,304`; `200-299` by default
  bodyContains: Text that the first 64 KiB of the response body must contain
  tls: The TLS options, which require the `https` scheme

GrpcCheck:
  service: The service name to send to `grpc.health.v1.Health/Check`; the whole server by default
  tls: The TLS options; without them, the probe uses plaintext HTTP/2

CheckTls:
  verify: Verifies the certificate chain and the host name; true by default
  serverName: The name for SNI and verification; the instance's address by default
  ca: The trusted certificates in PEM format; the JVM's trust store by default

Service, ServiceReset, ServiceSummary, NamespacedService:
  name: The service's name

Service, ServiceBody, ServiceSummary, NamespacedService:
  owner: The team or person responsible for the service, if set
  description: A free-text description of the service, if set

Service, ServiceBody:
  metadata: Free-form text entries about the service
  protectionThreshold: Mass-failure protection starts when more than this fraction of the serving instances expires within one TTL; 1 disables it. By default it is 0.5, and at least three must expire. Null restores that default
  protectionMaxSeconds: The maximum duration of a mass-failure protection, in seconds
  failoverBelow: Consumers also get other regions' instances while fewer than this many of this region's are passing. The default is 1, and 0 never fails over

Service, ServiceBody, Weights:
  weights: Up to 16 rules, of which the first that matches overrides an instance's registered weight

Service:
  revision: The revision that last modified the settings; 0 if they are the defaults
  warnings: Says so if the weight rules that were just written leave no instance serving; otherwise absent

InstanceRemoved, DrainStatus:
  warnings: Says so if no instance of the service is serving now; otherwise absent

ServiceReset:
  revision: The revision that reset the settings

Weight:
  where: The selector for the instances that the rule applies to, such as `version=2.1`
  weight: The relative share of traffic for each matching instance; 0 gets none

ServiceSummary, NamespacedService:
  instances: The number of registered instances
  serving: The number of healthy instances that get traffic. The service is down while this is 0
  passing: The number of instances that `health=passing` lists, which includes kept ones and those of weight 0
  degraded: True if fewer than half of its expected instances have been serving for 20 seconds; otherwise absent
  missing: The number of crashed instances of the last hour that have been removed, and for which no other has registered; absent if there are none
  revision: The revision of the latest change to the service or its instances; 0 if it has neither instances nor settings

ServiceSummary, NamespacedService, ServiceHistory:
  status: "`up`; `impaired` if at least a third of its expected instances do not serve; `degraded`; `down` if none serves; or `empty` if it has no instance and no outage"
  lostMillis: When its last instance was lost, in Unix milliseconds; absent unless it is down and has no instance left

ServiceHistory, OutageDismissed:
  service: The service's name

OutageDismissed:
  revision: A revision at which no crashed instance is expected

ServiceHistory, ServiceSample:
  serving: The number of serving instances
  expected: The registered instances that have served and that nobody has taken out, and the crashed ones of the last hour that no new one has replaced

ServiceHistory:
  degraded: Whether fewer than half of at least three expected instances have been serving for 20 seconds
  missing: Whether `expected` includes instances that have been removed
  samples: The counts after each change, oldest first. Where a long history has merged two, it keeps the lower one
  events: The events of the last week, newest first. The leader writes them about a second after they happen

ServiceSample:
  atMillis: When these counts began to hold, in Unix milliseconds

ServiceEvent:
  atMillis: When the first of the events happened, in Unix milliseconds
  untilMillis: When the last one happened
  type: "`arrived`, `left`, `serving` or `removed` for instances, and `degraded`, `restored`, `dismissed` or `settings` for the service"
  cause: Why the instances do not serve, or were removed; absent if they serve. See docs/reference/discovery.md#history
  summary: What happened and why, for people
  actor: The caller or bridge that caused it; absent if there is none, or if merged events had several
  count: The number of events in this entry
  instances: The address and port of each instance, by its id
  complete: Whether `instances` names every instance of the events

ServicePage, AllServicesPage:
  services: The services on this page, with their instance counts
  total: The number of services before filtering

Protection:
  sinceMillis: When the protection began, in Unix milliseconds
  lost: The number of serving instances whose leases expired
  of: The number of instances that were serving before
  threshold: The fraction of expired instances above which the protection began
  untilMillis: When the protection ends at the latest, in Unix milliseconds

ServiceProtectionEnded, ZoneProtectionEnded:
  revision: A revision at which the protection has ended

Zone, ZoneProtectionEnded:
  zone: The zone's name

Zone:
  instances: The number of instances in the zone, across all services and namespaces
  serving: The number of instances whose traffic is `serving`, which excludes the kept ones
  kept: The number of expired instances that mass-failure protection keeps in traffic
  protected: The zone's active mass-failure protection; absent if there is none

ZonePage:
  zones: The zones on this page

Host, MaintenanceChanged, MaintenancePreview:
  address: The host's IP address or name, in canonical form

Host, Maintenance:
  reason: Why the host is in maintenance, which its instances show as `maintenance`

Host:
  since: When the maintenance began (RFC 3339)

HostPage:
  hosts: The hosts in maintenance on this page

MaintenanceChanged, MaintenancePreview:
  instances: The number of affected instances
  warnings: The services that lose every serving instance to the maintenance. Up to 20 that the caller may read are named; absent if there are none

MaintenanceChanged:
  revision: A revision at which all affected instances are updated

PrometheusTarget:
  targets: The instance's `host:port`, with the requested port, else the one named `metrics`, else the management port, else the default port
  labels: The instance's properties as `__meta_muster_*` labels, for relabeling

Registrant:
  protocol: "`rest`, `eureka`, `consul`, `nacos` or `zookeeper`"
  address: The address that the registration came from; absent for ZooKeeper
  library: The first product in the client's user agent, as `name/version`; absent if it sent none
  client: The name in the registration's `Muster-Client` header; absent if it had none

Migration:
  totals: The counts for the whole namespace, regardless of `search` and paging
  services: The services with instances on this page, by name
  registryConsumers: The clients that read all services at once, as Eureka's do; the 50 largest groups
  registryConsumersTotal: The number of those clients
  notKept: The number of requests and consumers that are not included because a limit was reached

MigrationTotals:
  services: The number of services with instances
  servicesMoved: The number of services whose instances are all registered with Muster
  consumers: The number of clients that read services from Muster

MigrationTotals, MigratingService:
  onMuster: The number of instances that are registered with Muster
  onlyRemote: The number of instances that are registered only with another registry, and copied by a bridge

MigratingService:
  name: The service's name
  bridges: The number of copies by the name of their bridge
  providers: The instances on Muster by protocol and library; the 50 largest groups
  consumers: The clients that read this service from Muster, apart from `registryConsumers`; the 50 largest groups
  consumersTotal: The number of those clients

ProviderGroup:
  protocol: The protocol that the instances registered through; absent if an earlier release stored them
  instances: The number of instances

ProviderGroup, ConsumerGroup:
  library: The first product in the user agent, as `name/version`; absent if there is none

ConsumerGroup:
  client: The name or address of one of the clients
  service: The service in the clients' names, or else the only one with an instance at their address; absent if there is none
  protocol: The protocol that the clients use
  clients: The number of clients
  heardSecondsAgo: The seconds since the latest request of any of them; 0 while one is waiting

RegionListing:
  bridges: The namespace's own bridges, by which a bridge recognizes that it points at its own cluster
  instances: Every instance of the namespace, including copies

RegionBridge:
  id: The bridge's random id

RegionInstance, RemovedCopy, RegionProblem:
  service: The name of the service
  id: The id of the instance

RegionInstance:
  kind: "`original`, `dead` (an original without a sign of life), `copy` (from another registry), `remote` (from another region) or `unreachable` (from a silent region)"
  health: The health for a copy to show
  drained: Whether the original is drained or its host is in maintenance
  instance: The address, ports, effective weight and labels, as in a registration, and a Curator registration's JSON as `original`

RegionProblem:
  detail: Why the instance cannot be copied

RegionExport:
  bridgeId: The random id of the bridge that exports
  retainSeconds: How long the copies stay after the bridge has been silent for 10 seconds
  put: The originals to copy, each with the bridge's `muster-origin` in its metadata
  remove: The copies to remove

Exported:
  version: The revision that last changed the namespace's services, including this export
  copies: How many of the originals have an up-to-date copy now
  problems: The originals that cannot be copied

Unsubscribed:
  client: The client's name, as in its `Muster-Client` header
  silentNodes: The nodes that did not respond, and may wait for the client for another 65 seconds

Maintenance:
  expectedWarnings: The warnings of a preview. The request fails with 412 if the maintenance now has another one
