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
final class Generator {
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

  private static final List<String> ODD_PATHS =
      List.of("a", "/a/", "//a", "/a//b", "/a/.", "/a/../b", "/a/\u0001", "/a\u0000", "/é");

  /**
   * Paths under {@code /zookeeper}. The built-in nodes are left out, because their stats differ
   * between servers.
   */
  private static final List<String> ZOOKEEPERS_OWN = List.of("/zookeeper/none");

  /** Writes to the root and to ZooKeeper's built-in nodes, which must fail. */
  private static final List<RawRequest> FORBIDDEN =
      List.of(
          RawRequest.delete("//", -1),
          RawRequest.delete("", -1),
          RawRequest.create("", null, AccessLists.OPEN, 0, false),
          RawRequest.delete("/zookeeper", -1),
          RawRequest.delete("/zookeeper/quota", -1),
          RawRequest.delete("/zookeeper/config", -1),
          RawRequest.create("//", null, AccessLists.OPEN, 0, false),
          RawRequest.create("/zookeeper/config", null, AccessLists.OPEN, 0, false),
          RawRequest.setData("/zookeeper/config", null, -1));

  /**
   * Requests after which the server disconnects, so each is sent alone. A check is valid only in a
   * multi.
   */
  private static final List<RawRequest> UNKNOWN =
      List.of(RawRequest.unknown(77), RawRequest.unknown(0), RawRequest.check("/a", -1));

  private static final List<byte[]> LIMITS =
      Stream.of(
              "count=3,bytes=-1",
              "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=4",
              "count=-1,bytes=-1=;byteHardLimit=8;countHardLimit=-1")
          .map(limits -> limits.getBytes(StandardCharsets.UTF_8))
          .toList();

  private static final byte[] NO_USE = "count=0,bytes=0".getBytes(StandardCharsets.UTF_8);
  private static final long TTL_MILLIS = 3_600_000;
  private static final int CLIENTS = 3;

  private final Random random;
  private final Set<Group> groups;
  private final List<Supplier<RawRequest>> reads = new ArrayList<>();
  private final List<Supplier<RawRequest>> writes = new ArrayList<>();
  private final List<Supplier<RawRequest>> others = new ArrayList<>();
  private final Set<Integer> disconnected = new HashSet<>();
  private int written;

  /** A group of features that a run can include or leave out. */
  enum Group {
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
  Generator(long seed, Set<Group> allowed) {
    this.random = new Random(seed);
    this.groups = EnumSet.noneOf(Group.class);
    for (Group group : Group.values()) if (!oneIn(4) && allowed.contains(group)) groups.add(group);
    // ZooKeeper's quota checks count only committed writes, not those in flight.
    if (groups.contains(Group.QUOTAS)) groups.remove(Group.PIPELINES);

    reads.addAll(
        List.of(
            () -> RawRequest.exists(path(), watch()),
            () -> RawRequest.getData(path(), watch()),
            () -> RawRequest.getChildren(listedPath(), watch()),
            () -> RawRequest.getChildren2(path(), watch()),
            () -> RawRequest.getAllChildrenNumber(path()),
            () -> RawRequest.getEphemerals(path()),
            () -> RawRequest.getAcl(path()),
            () -> RawRequest.sync(listedPath())));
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
    if (groups.contains(Group.MULTIS)) others.addAll(List.of(this::multi, this::multiRead));
    if (groups.contains(Group.WATCHES))
      others.addAll(
          List.of(
              () -> RawRequest.addWatch(one(BUSY_PATHS), one(AddWatchMode.values())),
              () -> RawRequest.removeWatches(one(BUSY_PATHS), one(WatcherType.values())),
              () -> RawRequest.checkWatches(one(BUSY_PATHS), one(WatcherType.values()))));
    if (groups.contains(Group.ACLS)) others.add(RawRequest::whoAmI);
    if (groups.contains(Group.QUOTAS))
      others.addAll(
          List.of(
              this::createQuota,
              this::deleteQuota,
              () -> RawRequest.setData(limitsOf(quota()), one(LIMITS), -1),
              () -> RawRequest.getData(useOf(quota()), false)));
  }

  List<Step> steps(int count) {
    // Start with a few nodes, or most requests would fail with NONODE.
    int mode = (oneIn(3) ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT).toFlag();
    Step tree =
        new Step.Requests(
            0,
            List.of(
                RawRequest.create("/a", data(), AccessLists.OPEN, 0, false),
                RawRequest.create("/a/a", data(), AccessLists.OPEN, 0, false),
                RawRequest.create("/b", data(), AccessLists.OPEN, mode, false)));
    Step roomForQuotas =
        new Step.Requests(
            0,
            List.of(
                RawRequest.createAbove(RawRequest.QUOTA),
                RawRequest.create(RawRequest.QUOTA + "/", null, AccessLists.OPEN, 0, false)));
    return Stream.concat(
            groups.contains(Group.QUOTAS) ? Stream.of(roomForQuotas, tree) : Stream.of(tree),
            Stream.generate(this::step))
        .limit(count)
        .toList();
  }

  private Step step() {
    int client = groups.contains(Group.SESSIONS) ? random.nextInt(CLIENTS) : 0;
    if (groups.contains(Group.SESSIONS)) {
      if (oneIn(25)) return Run.farewell(client);
      if (oneIn(20)) {
        disconnected.add(client);
        return new Step.HangUp(client);
      }
    }
    if (disconnected.remove(client) && groups.contains(Group.WATCHES))
      return new Step.Requests(client, List.of(setWatches()));
    if (oneIn(100)) return new Step.Requests(client, List.of(one(UNKNOWN)));
    if (groups.contains(Group.ACLS) && oneIn(8))
      return new Step.Requests(
          client, List.of(random.nextBoolean() ? setAcl() : one(AccessLists.IDENTITIES)));
    int requests = groups.contains(Group.PIPELINES) && oneIn(4) ? 2 + random.nextInt(6) : 1;
    return new Step.Requests(client, several(requests, this::request));
  }

  private RawRequest request() {
    if (oneIn(60)) return one(FORBIDDEN);
    if (!others.isEmpty() && oneIn(4)) return one(others).get();
    return one(random.nextBoolean() ? reads : writes).get();
  }

  /**
   * Returns a setACL request, to be sent alone: ZooKeeper may check pipelined requests against the
   * old ACL.
   */
  private RawRequest setAcl() {
    return RawRequest.setAcl(one(BUSY_PATHS), acl(), oneIn(4) ? version() : -1);
  }

  private RawRequest multi() {
    if (oneIn(20)) return RawRequest.multi(List.of(one(reads).get()));
    Supplier<RawRequest> check = () -> RawRequest.check(path(), version());
    return RawRequest.multi(
        several(random.nextInt(5), () -> oneIn(4) ? check.get() : one(writes).get()));
  }

  private RawRequest multiRead() {
    return RawRequest.multiRead(
        several(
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
            RawRequest.create(quota, null, AccessLists.OPEN, 0, false),
            RawRequest.create(limitsOf(quota), one(LIMITS), AccessLists.OPEN, 0, false),
            RawRequest.create(useOf(quota), NO_USE, AccessLists.OPEN, 0, false)));
  }

  private RawRequest deleteQuota() {
    String quota = quota();
    return RawRequest.multi(
        Stream.of(limitsOf(quota), useOf(quota), quota)
            .map(path -> RawRequest.delete(path, -1))
            .toList());
  }

  private String quota() {
    return RawRequest.QUOTA + one(List.of("/a", "/b"));
  }

  private static String limitsOf(String quota) {
    return quota + "/" + Quotas.limitNode;
  }

  private static String useOf(String quota) {
    return quota + "/" + Quotas.statNode;
  }

  private RawRequest setWatches() {
    Supplier<List<String>> some = () -> several(random.nextInt(3), this::path);
    return random.nextBoolean()
        ? RawRequest.setWatches(some.get(), some.get(), some.get())
        : RawRequest.setWatches(some.get(), some.get(), some.get(), some.get(), some.get());
  }

  private String path() {
    return oneIn(30) ? one(ODD_PATHS) : one(PATHS);
  }

  /**
   * Returns a path for requests whose response has no stat, which may therefore be under {@code
   * /zookeeper}.
   */
  private String listedPath() {
    return oneIn(30) ? one(ZOOKEEPERS_OWN) : path();
  }

  /** Returns a path to create, which may be the prefix of a sequential node. */
  private String newPath() {
    return oneIn(3) ? one(List.of("/a/n", "/a/", "/n")) : path();
  }

  private int flags() {
    return oneIn(30) ? 99 : one(CreateMode.values()).toFlag();
  }

  private int ttlFlags() {
    return random.nextBoolean()
        ? CreateMode.PERSISTENT_WITH_TTL.toFlag()
        : CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL.toFlag();
  }

  private long ttlMillis() {
    return oneIn(5) ? one(List.of(-1L, 0L, (1L << 40) - 1, 1L << 40)) : TTL_MILLIS;
  }

  private int version() {
    return one(List.of(-1, -1, 0, 0, 1, 2, -2));
  }

  private boolean watch() {
    return groups.contains(Group.WATCHES) && oneIn(3);
  }

  private @Nullable List<ACL> acl() {
    return groups.contains(Group.ACLS) && oneIn(2) ? one(AccessLists.CHOICES) : AccessLists.OPEN;
  }

  private byte @Nullable [] data() {
    if (oneIn(8)) return null;
    return oneIn(8) ? new byte[0] : ("v" + written++).getBytes(StandardCharsets.UTF_8);
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  private <T> T one(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private <T> T one(T[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static <T> List<T> several(int count, Supplier<T> source) {
    return Stream.generate(source).limit(count).toList();
  }
}
