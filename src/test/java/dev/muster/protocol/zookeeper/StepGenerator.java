package dev.muster.protocol.zookeeper;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/** Generates random steps from a seed. It uses few paths, so that requests often conflict. */
final class StepGenerator {
  private static final List<String> PATHS =
      List.of(
          "/",
          "/a",
          "/a",
          "/a",
          "/b",
          "/a/a",
          "/a/b",
          "/b/a",
          "/a/a/a",
          "/a/n0000000000",
          "/n0000000001");

  /**
   * The most frequently changed paths. Watches and ACLs use them, since those only take effect on a
   * change or access.
   */
  private static final List<String> BUSY_PATHS = List.of("/", "/a", "/a/a", "/b");

  private static final List<String> UNUSUAL_PATHS =
      List.of("a", "/a/", "//a", "/a//b", "/a/.", "/a/../b", "/a/\u0001", "/a\u0000", "/é");

  /**
   * Paths under {@code /zookeeper}. The built-in nodes are left out, because their stats differ
   * between servers.
   */
  private static final List<String> SYSTEM_PATHS = List.of("/zookeeper/none");

  /** Writes to the root and to ZooKeeper's built-in nodes, which must fail. */
  private static final List<RawRequest> FORBIDDEN_WRITES =
      List.of(
          RawRequest.delete("//", -1),
          RawRequest.delete("", -1),
          RawRequest.create("", null, TestAcls.OPEN, 0, false),
          RawRequest.delete("/zookeeper", -1),
          RawRequest.delete("/zookeeper/quota", -1),
          RawRequest.delete("/zookeeper/config", -1),
          RawRequest.create("//", null, TestAcls.OPEN, 0, false),
          RawRequest.create("/zookeeper/config", null, TestAcls.OPEN, 0, false),
          RawRequest.setData("/zookeeper/config", null, -1));

  /**
   * Requests after which the server disconnects, so each is sent alone. A check is valid only in a
   * multi.
   */
  private static final List<RawRequest> DISCONNECTING_REQUESTS =
      List.of(RawRequest.unknown(77), RawRequest.unknown(0), RawRequest.check("/a", -1));

  private static final List<byte[]> QUOTA_LIMITS =
      Stream.of(
              "count=3,bytes=-1",
              "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=4",
              "count=-1,bytes=-1=;byteHardLimit=8;countHardLimit=-1")
          .map(limits -> limits.getBytes(StandardCharsets.UTF_8))
          .toList();

  private static final byte[] ZERO_USAGE = "count=0,bytes=0".getBytes(StandardCharsets.UTF_8);
  private static final long TTL_MILLIS = 3_600_000;
  private static final int CLIENTS = 3;

  private final Random random;
  private final Set<FeatureGroup> groups;
  private final List<Supplier<RawRequest>> reads = new ArrayList<>();
  private final List<Supplier<RawRequest>> writes = new ArrayList<>();
  private final List<Supplier<RawRequest>> otherRequests = new ArrayList<>();
  private final Set<Integer> disconnected = new HashSet<>();
  private int valueCounter;

  /** A group of features that a run can include or leave out. */
  enum FeatureGroup {
    /** Several requests in flight at once. */
    PIPELINES,
    /** Several clients, which close their sessions and lose their connections. */
    SESSIONS,
    MULTIS,
    WATCHES,
    ACLS,
    QUOTAS
  }

  /**
   * Creates a generator. Each seed omits some of the allowed groups, so that the others interact
   * more often.
   */
  StepGenerator(long seed, Set<FeatureGroup> allowed) {
    this.random = new Random(seed);
    this.groups = EnumSet.noneOf(FeatureGroup.class);
    for (FeatureGroup group : FeatureGroup.values())
      if (!oneIn(4) && allowed.contains(group)) groups.add(group);
    // ZooKeeper's quota checks count only committed writes, not those in flight.
    if (groups.contains(FeatureGroup.QUOTAS)) groups.remove(FeatureGroup.PIPELINES);

    reads.addAll(
        List.of(
            () -> RawRequest.exists(path(), watch()),
            () -> RawRequest.getData(path(), watch()),
            () -> RawRequest.getChildren(pathOrSystemPath(), watch()),
            () -> RawRequest.getChildren2(path(), watch()),
            () -> RawRequest.getAllChildrenNumber(path()),
            () -> RawRequest.getEphemerals(path()),
            () -> RawRequest.getAcl(path()),
            () -> RawRequest.sync(pathOrSystemPath())));
    writes.addAll(
        List.of(
            () -> RawRequest.create(newPath(), data(), acl(), flags(), false),
            () -> RawRequest.create(newPath(), data(), acl(), flags(), true),
            () -> RawRequest.create(newPath(), data(), acl(), 0, false),
            () -> RawRequest.createContainer(newPath(), data(), acl()),
            () -> RawRequest.createTtl(newPath(), data(), acl(), ttlFlags(), ttlMillis()),
            () -> RawRequest.delete(path(), version()),
            () -> RawRequest.delete(path(), -1),
            () -> RawRequest.setData(path(), data(), version()),
            () -> RawRequest.setData(path(), data(), -1)));
    if (groups.contains(FeatureGroup.MULTIS))
      otherRequests.addAll(List.of(this::multi, this::multiRead));
    if (groups.contains(FeatureGroup.WATCHES))
      otherRequests.addAll(
          List.of(
              () -> RawRequest.addWatch(pick(BUSY_PATHS), pick(AddWatchMode.values())),
              () -> RawRequest.removeWatches(pick(BUSY_PATHS), pick(WatcherType.values())),
              () -> RawRequest.checkWatches(pick(BUSY_PATHS), pick(WatcherType.values()))));
    if (groups.contains(FeatureGroup.ACLS)) otherRequests.add(RawRequest::whoAmI);
    if (groups.contains(FeatureGroup.QUOTAS))
      otherRequests.addAll(
          List.of(
              this::createQuota,
              this::deleteQuota,
              () -> RawRequest.setData(limitsPath(quota()), pick(QUOTA_LIMITS), -1),
              () -> RawRequest.getData(statsPath(quota()), false)));
  }

  List<ClientStep> steps(int count) {
    // Start with a few nodes, or most requests would fail with NONODE.
    int mode = (oneIn(3) ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT).toFlag();
    ClientStep tree =
        new ClientStep.Requests(
            0,
            List.of(
                RawRequest.create("/a", data(), TestAcls.OPEN, 0, false),
                RawRequest.create("/a/a", data(), TestAcls.OPEN, 0, false),
                RawRequest.create("/b", data(), TestAcls.OPEN, mode, false)));
    ClientStep quotaParents =
        new ClientStep.Requests(
            0,
            List.of(
                RawRequest.createRootParent(RawRequest.QUOTA),
                RawRequest.create(RawRequest.QUOTA + "/", null, TestAcls.OPEN, 0, false)));
    return Stream.concat(
            groups.contains(FeatureGroup.QUOTAS) ? Stream.of(quotaParents, tree) : Stream.of(tree),
            Stream.generate(this::step))
        .limit(count)
        .toList();
  }

  private ClientStep step() {
    int client = groups.contains(FeatureGroup.SESSIONS) ? random.nextInt(CLIENTS) : 0;
    if (groups.contains(FeatureGroup.SESSIONS)) {
      if (oneIn(25)) return ScriptRun.closeSessionStep(client);
      if (oneIn(20)) {
        disconnected.add(client);
        return new ClientStep.Disconnect(client);
      }
    }
    if (disconnected.remove(client) && groups.contains(FeatureGroup.WATCHES))
      return new ClientStep.Requests(client, List.of(setWatches()));
    if (oneIn(100)) return new ClientStep.Requests(client, List.of(pick(DISCONNECTING_REQUESTS)));
    if (groups.contains(FeatureGroup.ACLS) && oneIn(8))
      return new ClientStep.Requests(
          client, List.of(random.nextBoolean() ? setAcl() : pick(TestAcls.AUTH_REQUESTS)));
    int requests = groups.contains(FeatureGroup.PIPELINES) && oneIn(4) ? 2 + random.nextInt(6) : 1;
    return new ClientStep.Requests(client, generate(requests, this::request));
  }

  private RawRequest request() {
    if (oneIn(60)) return pick(FORBIDDEN_WRITES);
    if (!otherRequests.isEmpty() && oneIn(4)) return pick(otherRequests).get();
    return pick(random.nextBoolean() ? reads : writes).get();
  }

  /**
   * Returns a setACL request, to be sent alone: ZooKeeper may check pipelined requests against the
   * old ACL.
   */
  private RawRequest setAcl() {
    return RawRequest.setAcl(pick(BUSY_PATHS), acl(), oneIn(4) ? version() : -1);
  }

  private RawRequest multi() {
    if (oneIn(20)) return RawRequest.multi(List.of(pick(reads).get()));
    Supplier<RawRequest> check = () -> RawRequest.check(path(), version());
    return RawRequest.multi(
        generate(random.nextInt(5), () -> oneIn(4) ? check.get() : pick(writes).get()));
  }

  private RawRequest multiRead() {
    return RawRequest.multiRead(
        generate(
            random.nextInt(5),
            () ->
                random.nextBoolean()
                    ? RawRequest.getData(path(), false)
                    : RawRequest.getChildren(path(), false)));
  }

  /** Creates the same nodes as ZooKeeper's {@code setquota} command, in one multi. */
  private RawRequest createQuota() {
    String quota = quota();
    return RawRequest.multi(
        List.of(
            RawRequest.create(quota, null, TestAcls.OPEN, 0, false),
            RawRequest.create(limitsPath(quota), pick(QUOTA_LIMITS), TestAcls.OPEN, 0, false),
            RawRequest.create(statsPath(quota), ZERO_USAGE, TestAcls.OPEN, 0, false)));
  }

  private RawRequest deleteQuota() {
    String quota = quota();
    return RawRequest.multi(
        Stream.of(limitsPath(quota), statsPath(quota), quota)
            .map(path -> RawRequest.delete(path, -1))
            .toList());
  }

  private String quota() {
    return RawRequest.QUOTA + pick(List.of("/a", "/b"));
  }

  private static String limitsPath(String quota) {
    return quota + "/" + Quotas.limitNode;
  }

  private static String statsPath(String quota) {
    return quota + "/" + Quotas.statNode;
  }

  private RawRequest setWatches() {
    Supplier<List<String>> randomPaths = () -> generate(random.nextInt(3), this::path);
    return random.nextBoolean()
        ? RawRequest.setWatches(randomPaths.get(), randomPaths.get(), randomPaths.get())
        : RawRequest.setWatches(
            randomPaths.get(),
            randomPaths.get(),
            randomPaths.get(),
            randomPaths.get(),
            randomPaths.get());
  }

  private String path() {
    return oneIn(30) ? pick(UNUSUAL_PATHS) : pick(PATHS);
  }

  /**
   * Returns a path for requests whose response has no stat, which may therefore be under {@code
   * /zookeeper}.
   */
  private String pathOrSystemPath() {
    return oneIn(30) ? pick(SYSTEM_PATHS) : path();
  }

  /** Returns a path to create, which may be the prefix of a sequential node. */
  private String newPath() {
    return oneIn(3) ? pick(List.of("/a/n", "/a/", "/n")) : path();
  }

  private int flags() {
    return oneIn(30) ? 99 : pick(CreateMode.values()).toFlag();
  }

  private int ttlFlags() {
    return random.nextBoolean()
        ? CreateMode.PERSISTENT_WITH_TTL.toFlag()
        : CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL.toFlag();
  }

  private long ttlMillis() {
    return oneIn(5) ? pick(List.of(-1L, 0L, (1L << 40) - 1, 1L << 40)) : TTL_MILLIS;
  }

  private int version() {
    return pick(List.of(-1, -1, 0, 0, 1, 2, -2));
  }

  private boolean watch() {
    return groups.contains(FeatureGroup.WATCHES) && oneIn(3);
  }

  private @Nullable List<ACL> acl() {
    return groups.contains(FeatureGroup.ACLS) && oneIn(2) ? pick(TestAcls.CHOICES) : TestAcls.OPEN;
  }

  private byte @Nullable [] data() {
    if (oneIn(8)) return null;
    return oneIn(8) ? new byte[0] : ("v" + valueCounter++).getBytes(StandardCharsets.UTF_8);
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private <T> T pick(T[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static <T> List<T> generate(int count, Supplier<T> source) {
    return Stream.generate(source).limit(count).toList();
  }
}
