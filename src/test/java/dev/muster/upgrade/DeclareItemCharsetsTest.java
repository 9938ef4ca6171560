package dev.muster.upgrade;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.backup.Backup;
import dev.muster.backup.ItemsRestore;
import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Proposal;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.nio.charset.Charset;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Release 0.9.0 stored a Latin-1 file as opaque, and Spring clients got its right values. */
class DeclareItemCharsetsTest {
  private static final String ITEM = "cart.properties";
  private static final Precondition ANY = new Precondition.None();
  private static final Publication ANN = new Publication("ann", "");
  private static final MetadataChange SECRET = new MetadataChange(null, null, null, true);

  private final LocalStore store = new LocalStore();
  private final Secrets secrets = new Secrets(TestMasterKeys.of("k"));
  private final DirectChanges items = new DirectChanges(store, secrets).withRevealPermission();
  private final ChangeRequests requests = new ChangeRequests(store, secrets);

  @BeforeEach
  void createNamespace() {
    done(new Namespaces(store).put("n", "", ANY));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anItemAndItsReleasesKeepTheirValues(boolean isSecret) {
    put(ITEM, opaque("city=Köln"), isSecret ? SECRET : MetadataChange.NONE);
    put(ITEM, opaque("city=Düren"), MetadataChange.NONE);

    assertEquals(3, migrate(secrets));
    assertEquals("Düren", city());
    done(items.rollback("n", ITEM, 1, ANN, ANY));
    assertEquals("Köln", city());
    assertEquals(isSecret, stored(ITEM).isEncrypted());
  }

  @Test
  void aRequestStaysCurrent() {
    put(ITEM, opaque("city=Köln"), MetadataChange.NONE);
    var change = new Proposal(ITEM, opaque("city=Düren"), MetadataChange.NONE, null, null);
    done(requests.create("n", List.of(change), "ann", ANN));

    migrate(secrets);
    done(requests.publish("n", 1, new ChangeRequests.Actor("ann", any -> {}), null));
    assertEquals("Düren", city());
  }

  @Test
  void aCanaryGoesOn() {
    put(ITEM, opaque("city=Köln"), MetadataChange.NONE);
    var rollouts = new RolloutWriter(store, secrets);
    var few = new Audience(1, Selector.all(), new TreeSet<>(), List.of());
    var plan = RolloutPlan.of(few, RolloutSteps.NONE, 0);
    done(rollouts.put("n", ITEM, opaque("city=Düren"), plan, 0, ANN, ANY));

    migrate(secrets);
    assertEquals("Köln", city());
    done(rollouts.promote("n", ITEM, ANN, ANY, (state, rollout) -> true));
    assertEquals("Düren", city());
  }

  @Test
  void aLeaderWithoutTheMasterKeyMigratesTheRest() {
    put("secret.properties", opaque("city=Köln"), SECRET);
    put(ITEM, opaque("city=Köln"), MetadataChange.NONE);

    migrate(new Secrets(MasterKeys.NONE));
    assertEquals("Köln", city());
    assertTrue(stored("secret.properties").isOpaque());
  }

  @Test
  void aConcurrentWriteIsNotOverwritten() {
    put(ITEM, opaque("city=Köln"), MetadataChange.NONE);
    List<Command.Transact> planned =
        new DeclareItemCharsets(secrets).pending(store.local()).toList();
    put(ITEM, content("text/plain", "city=上海", UTF_8), MetadataChange.NONE);

    assertInstanceOf(Reply.Rejected.class, store.submit(planned.get(1)).join());
    migrate(secrets);
    assertEquals("上海", city());
  }

  @Test
  void otherItemsAreLeftAlone() {
    put(ITEM, content("text/plain", "city=Köln", UTF_8), MetadataChange.NONE);
    put("a.properties", content(Content.TYPE_OPAQUE, "city=Köln", UTF_8), MetadataChange.NONE);
    put("malformed.properties", opaque("path=ö\\users"), MetadataChange.NONE);
    put("notes.txt", opaque("Köln"), MetadataChange.NONE);
    put("logo.png", content("image/png; charset=latin1", "ö", ISO_8859_1), MetadataChange.NONE);
    assertEquals(0, migrate(secrets));
  }

  @Test
  void anItemOfTheDefaultTypeGetsItsFormat() {
    String type = Content.TYPE_DEFAULT + "; charset=GBK";
    put(ITEM, content(type, "city=上海", Charset.forName("GBK")), MetadataChange.NONE);
    migrate(secrets);
    assertEquals("上海", city());
    assertEquals("city=上海", stored(ITEM).text());
  }

  @Test
  void onlyTheRestoreOfAnEarlierBackupDeclaresTheCharset() {
    Content latin1 = opaque("city=Köln");
    var attributes = Change.attributes(Map.of(Configs.CONTENT_TYPE, latin1.type()));
    Path path = Configs.path("n", ITEM);
    Command write =
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(path.parent(), NodeLifetime.persistent()),
                new Change.Put(path, latin1.data(), attributes)));
    State earlier = State.EMPTY.apply(1, new Entry(0, "n1", 1, 1, List.of(write))).state();
    assertEquals("city=Köln", restored(earlier).text());

    put(ITEM, latin1, MetadataChange.NONE);
    assertEquals(latin1, restored(store.local()));
  }

  private Content restored(State saved) {
    return new ItemsRestore(secrets)
        .bundle(store.local(), Backup.of(saved, Instant.EPOCH), new Backup.Part("n", ""), List.of())
        .items()
        .get(ITEM)
        .content();
  }

  /** Returns the number of transactions, after which none may be pending. */
  private int migrate(Secrets keys) {
    int count = 0;
    for (Migration step : Migrations.due(store.local(), keys)) {
      for (Command.Transact command : step.pending(store.local()).toList()) {
        assertInstanceOf(Reply.Done.class, store.submit(command).join());
        count++;
      }
      assertEquals(List.of(), step.pending(store.local()).toList());
    }
    return count;
  }

  private String city() {
    var client = ClientSpec.of("n", "cart", List.of()).throughConfigServer();
    var layers = new EffectiveConfigs(secrets).layers(store.local(), client, secret -> true);
    return EffectiveConfig.of(layers, true).values().get("city").value();
  }

  private Content stored(String item) {
    return Content.of(Configs.find(store.local(), "n", item));
  }

  private void put(String item, Content content, MetadataChange metadata) {
    done(items.put("n", item, content, metadata, ANN, ANY));
  }

  private static Content opaque(String text) {
    return content(Content.TYPE_OPAQUE, text, ISO_8859_1);
  }

  private static Content content(String type, String text, Charset charset) {
    return new Content(type, Bytes.wrap(text.getBytes(charset)));
  }

  private static void done(CompletableFuture<WriteResult> write) {
    assertFalse(write.join() instanceof WriteResult.Rejected, write.join()::toString);
  }
}
