package dev.muster.store.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.muster.store.core.Acl;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Event;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Session;
import dev.muster.store.core.Settings;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.core.Timeline;
import dev.muster.store.core.Tree;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * Checks that every version reads and writes the bytes in {@code src/test/resources/log-format}.
 *
 * <p>Never change or delete a golden file. For a new row, add a sample here and run the test. It
 * fails and writes the new file to {@code target/log-format}, for you to review and copy. A failure
 * on an existing file means that old logs can no longer be read.
 */
class GoldenFilesTest {
  private static final java.nio.file.Path FILES =
      java.nio.file.Path.of("src/test/resources/log-format");
  private static final java.nio.file.Path CANDIDATES = java.nio.file.Path.of("target/log-format");
  private static final int LINE_BYTES = 32;

  private static final String WRITER = "0.1.0";

  private static final Path PATH = Path.of("/a/ключ/😀");
  private static final Bytes DATA = Bytes.wrap(new byte[] {0, 1, (byte) 0xFF});
  private static final Stat STAT =
      new Stat(
          300,
          1_700_000_000_000L,
          301,
          1_700_000_000_001L,
          302,
          1_700_000_000_000L,
          9_000_000_000L,
          2,
          -3,
          Integer.MAX_VALUE,
          new NodeLifetime.Ephemeral(Long.MAX_VALUE));

  private static final List<NodeLifetime> LIFETIMES =
      List.of(
          NodeLifetime.persistent(),
          NodeLifetime.container(),
          new NodeLifetime.Ttl(60_000),
          new NodeLifetime.Ephemeral(0x0123_4567_89AB_CDEFL));

  private static final List<Guard> GUARDS =
      List.of(
          new Guard.Exists(PATH),
          new Guard.Absent(Path.ROOT),
          new Guard.Version(PATH, -1),
          new Guard.Modified(PATH, 1L << 40),
          new Guard.Created(PATH, 300),
          new Guard.Unchanged(PATH, 0),
          new Guard.SessionAlive(0x0123_4567_89AB_CDEFL));

  /** Newer guards are kept out of the sample commands, whose golden files must not change. */
  private static final List<Guard> NEWER_GUARDS =
      List.of(
          new Guard.AttributesVersion(PATH, -3),
          new Guard.SubtreeBytesBelow(List.of(PATH, Path.ROOT), 1L << 40),
          new Guard.SubtreeNodesBelow(PATH, 1L << 40),
          new Guard.SessionHeld(7, Long.MIN_VALUE),
          new Guard.Permitted(
              PATH, Acl.READ | Acl.ADMIN, List.of(new Acl.Principal("digest", "bob:ä="))),
          new Guard.Attribute(PATH, "ä", true));

  private static final List<Change> CHANGES =
      List.of(
          new Change.Create(
              PATH,
              DATA,
              Change.attributes(Map.of("type", "text/plain", "\ud800", "unpaired")),
              new NodeLifetime.Ephemeral(7),
              true),
          new Change.Ensure(PATH, NodeLifetime.container()),
          new Change.Put(PATH, DATA, Change.attributes(Map.of("a", "", "b", "ä"))),
          new Change.SetData(PATH, Bytes.EMPTY),
          new Change.SetAttributes(PATH, Change.attributes(Map.of())),
          new Change.Delete(PATH),
          new Change.DeleteSubtree(PATH));

  private static final List<Change> NEWER_CHANGES =
      List.of(
          new Change.SetDataBudget(1L << 40),
          new Change.Require(new Guard.Version(PATH, 7)),
          new Change.SetAcl(
              PATH, new Acl(List.of(new Acl.Rule(Acl.ALL, new Acl.Principal("ip", "10.0.0.0/8"))))),
          new Change.Add(PATH, Long.MIN_VALUE),
          new Change.Move(PATH, Path.of("/source"), true),
          new Change.Merge(
              PATH,
              DATA,
              Change.attributes(Map.of("a", "ä")),
              new Change.Merge.Base(Path.of("/base"), List.of("b", "c.")),
              true),
          new Change.Prune(PATH),
          new Change.Drop(PATH),
          new Change.SkipSequence(PATH, 300));

  private static final List<Command> COMMANDS =
      List.of(
          new Command.Transact(GUARDS, CHANGES),
          new Command.OpenSession(0x7EDC_BA98_7654_3210L, 30_000, "10.0.0.7 naïve", DATA),
          new Command.CloseSessions(
              List.of(new Guard.Created(PATH, 300)), List.of(1L, 0x7EDC_BA98_7654_3210L)),
          new Command.EnableFeature(Feature.BASELINE),
          new Command.SetDataBudget(1L << 30));

  private static final List<Command> NEWER_COMMANDS =
      List.of(
          new Command.HoldSession(7, Long.MIN_VALUE),
          new Command.SetTimeToLive(7, 40_000),
          new Command.SetClock(1_700_000_000_000L, 1_699_992_800_000L),
          new Command.UseReserve(
              new Command.Transact(
                  List.of(new Guard.Exists(PATH)), List.of(new Change.Delete(PATH))),
              3L << 29));

  private static final List<Reply> REPLIES =
      List.of(
          new Reply.Done(
              5,
              List.of(
                  new Reply.ChangeResult(PATH, STAT, null),
                  new Reply.ChangeResult(Path.ROOT, null, null))),
          new Reply.Rejected(RejectionReason.VERSION_CONFLICT, 3, "version 2, not 1: ä", 2, 0));

  private static final Reply REPLY_WITH_SUMS =
      new Reply.Done(
          5,
          List.of(new Reply.ChangeResult(PATH, STAT, -7L), new Reply.ChangeResult(PATH, null, 7L)));

  private static final Entry ENTRY = new Entry(1_700_000_000_000L, "node-1", 3, 4_711, COMMANDS);

  @Test
  void everyTypeHasARow() {
    assertEquals(
        permitted(Command.class), Set.copyOf(CommandWire.COMMAND.typesByNumber().values()));
    assertEquals(permitted(Guard.class), Set.copyOf(CommandWire.GUARD.typesByNumber().values()));
    assertEquals(permitted(Change.class), Set.copyOf(CommandWire.CHANGE.typesByNumber().values()));
    assertEquals(
        permitted(NodeLifetime.class), Set.copyOf(CoreWire.LIFETIME.typesByNumber().values()));
    assertEquals(permitted(Reply.class), Set.copyOf(ReplyWire.REPLY.typesByNumber().values()));
  }

  @TestFactory
  Stream<DynamicTest> everyRowMatchesItsGoldenFile() {
    return Stream.of(
            rows("life", CoreWire.LIFETIME, LIFETIMES),
            rows("guard", CommandWire.GUARD, concat(GUARDS, NEWER_GUARDS)),
            rows("change", CommandWire.CHANGE, concat(CHANGES, NEWER_CHANGES)),
            rows("command", CommandWire.COMMAND, concat(COMMANDS, NEWER_COMMANDS)),
            rows("reply", ReplyWire.REPLY, REPLIES))
        .flatMap(tests -> tests);
  }

  private static <T> List<T> concat(List<T> some, List<T> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }

  private static <T> Stream<DynamicTest> rows(String kind, OneOf<T> table, List<T> samples) {
    return table.typesByNumber().entrySet().stream()
        .map(row -> {
          String name = name(kind, row.getKey(), row.getValue());
          return DynamicTest.dynamicTest(
              name,
              () -> {
                T sample = sampleOf(row.getValue(), samples);
                Output out = new Output(64);
                table.write(out, sample);
                boolean isLegacy = table.isLegacy(row.getKey());
                byte[] golden = golden(name, isLegacy ? new byte[0] : out.toByteArray());
                Input in = new Input(name, WRITER, golden, 0, golden.length);
                T read = table.read(in);
                in.expectEnd();
                assertEquals(sample, read);
                if (!isLegacy) {
                  assertArrayEquals(golden, out.toByteArray(), name);
                }
              });
        });
  }

  /** Sums are newer than the sample snapshots, so they have their own golden file. */
  @Test
  void sumMatchesGoldenFile() {
    Output out = new Output(64);
    ReplyWire.REPLY.write(out, REPLY_WITH_SUMS);
    byte[] golden = golden("reply-001-Done-sum", out.toByteArray());
    assertEquals(
        REPLY_WITH_SUMS,
        ReplyWire.REPLY.read(new Input("a sum", WRITER, golden, 0, golden.length)));
    assertArrayEquals(golden, out.toByteArray());
  }

  @Test
  void timelineMatchesGoldenFile() {
    var timeline = new Timeline(-7_200_000, List.of(new Timeline.Step(9_000_000, 1_800_000)));
    var settings = new Settings(TreePSet.singleton(Feature.CLUSTER_CLOCK), 1L << 30, timeline);
    Output out = new Output(64);
    SnapshotWire.SETTINGS.write(out, settings);
    byte[] golden = golden("settings-timeline", out.toByteArray());
    assertEquals(
        settings,
        SnapshotWire.SETTINGS.read(new Input("settings", WRITER, golden, 0, golden.length)));
    assertArrayEquals(golden, out.toByteArray());
  }

  @Test
  void restampingAnEntryChangesOnlyItsTime() {
    var restamped =
        new Entry(5, ENTRY.proposer(), ENTRY.incarnation(), ENTRY.sequence(), ENTRY.commands());
    assertArrayEquals(
        EntryCodec.encode(restamped, WRITER),
        EntryCodec.withTime(EntryCodec.encode(ENTRY, WRITER), 5));
  }

  @Test
  void entryMatchesGoldenFile() {
    byte[] written = EntryCodec.encode(ENTRY, WRITER);
    byte[] golden = golden("entry-format-1", written);
    assertEquals(ENTRY, EntryCodec.decode(1, golden, 0, golden.length));
    assertArrayEquals(golden, written);
  }

  @Test
  void snapshotMatchesGoldenFile() throws IOException {
    State state = sampleState(Long.MIN_VALUE);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    SnapshotCodec.write(state, out, WRITER);
    byte[] golden = golden("snapshot-format-2", out.toByteArray());
    assertEquals(state, SnapshotCodec.read(new ByteArrayInputStream(golden)));
    assertArrayEquals(golden, out.toByteArray());
  }

  /** Sessions in format 1 have no holder. */
  @Test
  void readsSnapshotFormat1() throws IOException {
    byte[] golden = golden("snapshot-format-1", new byte[0]);
    assertEquals(sampleState(0), SnapshotCodec.read(new ByteArrayInputStream(golden)));
  }

  @Test
  void digestMatchesGoldenFile() {
    byte[] digest = SnapshotCodec.digest(sampleState(Long.MIN_VALUE));
    assertArrayEquals(golden("snapshot-format-2-digest", digest), digest);
  }

  /** These numbers are permanent, because the encoding and the chained hash contain them. */
  @Test
  void constantsKeepTheirNumbers() throws IOException {
    Set<String> numbers = new TreeSet<>();
    for (RejectionReason reason : RejectionReason.values()) {
      numbers.add("refusal %03d %s".formatted(reason.number(), reason));
    }
    for (Feature feature : Feature.values()) {
      numbers.add("feature %03d %s".formatted(feature.number(), feature));
    }
    for (Event.Type type : Event.Type.values()) {
      numbers.add("event %03d %s".formatted(type.number(), type));
    }
    for (Proposer.Verdict verdict : Proposer.Verdict.values()) {
      numbers.add("verdict %03d %s".formatted(verdict.number(), verdict));
    }
    java.nio.file.Path file = FILES.resolve("constants.txt");
    String now = String.join("\n", numbers) + "\n";
    if (!Files.exists(file) || !now.equals(Files.readString(file))) {
      writeCandidate(
          "constants.txt", now); // A new constant adds a line. Existing lines must not change.
    }
    assertTrue(
        Files.exists(file), () -> file + " is missing: review " + CANDIDATES + " and copy it");
    assertEquals(Files.readString(file), now);
  }

  @Test
  void everyGoldenFileHasARow() throws IOException {
    Set<String> expected = new TreeSet<>();
    Map<String, OneOf<?>> tables = new LinkedHashMap<>();
    tables.put("life", CoreWire.LIFETIME);
    tables.put("guard", CommandWire.GUARD);
    tables.put("change", CommandWire.CHANGE);
    tables.put("command", CommandWire.COMMAND);
    tables.put("reply", ReplyWire.REPLY);
    tables.forEach((kind, table) ->
        table.typesByNumber().forEach((number, type) -> expected.add(name(kind, number, type))));
    expected.add("reply-001-Done-sum");
    expected.add("settings-timeline");
    expected.add("entry-format-1");
    expected.add("snapshot-format-1");
    expected.add("snapshot-format-1-digest"); // Format 1 is no longer written.
    expected.add("snapshot-format-2");
    expected.add("snapshot-format-2-digest");
    try (Stream<java.nio.file.Path> files = Files.list(FILES)) {
      Set<String> actual =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.endsWith(".hex"))
              .map(name -> name.substring(0, name.length() - ".hex".length()))
              .collect(Collectors.toCollection(TreeSet::new));
      assertEquals(expected, actual);
    }
  }

  /**
   * Builds a state directly, so that its golden file does not depend on how commands are applied.
   */
  private static State sampleState(long holder) {
    Path owned = Path.of("/services/s-1");
    Node instance = leaf(new NodeLifetime.Ephemeral(7), Map.of("zone", "ä"), TreePMap.empty());
    Node services =
        leaf(
            NodeLifetime.container(),
            Map.of(),
            TreePMap.<String, Node>empty().plus("s-1", instance));
    Node ttl = leaf(new NodeLifetime.Ttl(60_000), Map.of(), TreePMap.empty());
    Node root =
        leaf(
            NodeLifetime.persistent(),
            Map.of(),
            TreePMap.<String, Node>empty().plus("services", services).plus("配置", ttl));
    PSortedSet<Path> expirable = TreePSet.<Path>empty().plus(owned.parent()).plus(Path.of("/配置"));
    Session session =
        new Session(
            7, 30_000, "10.0.0.7", DATA, 1_700_000_000_000L, holder, TreePSet.singleton(owned));
    Session idle = new Session(Long.MAX_VALUE, 2_000, "", Bytes.EMPTY, 0, 0, TreePSet.empty());
    Proposer proposer =
        new Proposer(
            3,
            12,
            TreePVector.<Proposer.EntryReplies>empty()
                .plus(new Proposer.EntryReplies(11, REPLIES))
                .plus(new Proposer.EntryReplies(12, List.of())));
    return new State(
        4_711,
        300,
        1_700_000_000_500L,
        new Tree(root, expirable),
        TreePMap.<Long, Session>empty().plus(7L, session).plus(idle.id(), idle),
        TreePMap.<String, Proposer>empty().plus("node-1", proposer),
        new Settings(TreePSet.singleton(Feature.BASELINE), 1L << 30),
        0xFEDC_BA98_7654_3210L);
  }

  private static Node leaf(
      NodeLifetime lifetime, Map<String, String> attributes, PSortedMap<String, Node> children) {
    Stat stat =
        new Stat(5, 1_700_000_000_000L, 6, 1_700_000_000_001L, 5, 9, 300, 1, 0, 2, lifetime);
    return Node.assemble(DATA, Change.attributes(attributes), stat, children);
  }

  private static <T> Set<Class<?>> permitted(Class<T> sealed) {
    return Set.copyOf(Arrays.asList(sealed.getPermittedSubclasses()));
  }

  private static <T> T sampleOf(Class<?> type, List<T> samples) {
    return samples.stream()
        .filter(type::isInstance)
        .findFirst()
        .orElseGet(() -> fail("add a sample of " + type.getSimpleName() + " to this test"));
  }

  private static String name(String kind, int number, Class<?> type) {
    return "%s-%03d-%s".formatted(kind, number, type.getSimpleName());
  }

  /**
   * Returns a golden file's bytes. If it is missing, saves the given bytes as a candidate and
   * fails.
   */
  private static byte[] golden(String name, byte[] written) {
    java.nio.file.Path file = FILES.resolve(name + ".hex");
    try {
      if (!Files.exists(file)) {
        writeCandidate(name + ".hex", hex(written));
      }
      assertTrue(
          Files.exists(file), () -> file + " is missing: review " + CANDIDATES + " and copy it");
      return HexFormat.of().parseHex(Files.readString(file).replaceAll("\\s", ""));
    } catch (IOException failed) {
      return fail(failed);
    }
  }

  private static void writeCandidate(String name, String content) throws IOException {
    Files.createDirectories(CANDIDATES);
    Files.writeString(CANDIDATES.resolve(name), content);
  }

  private static String hex(byte[] bytes) {
    StringBuilder hex = new StringBuilder();
    for (int at = 0; at < bytes.length; at += LINE_BYTES) {
      hex.append(HexFormat.of().formatHex(bytes, at, Math.min(at + LINE_BYTES, bytes.length)));
      hex.append('\n');
    }
    return hex.toString();
  }
}
