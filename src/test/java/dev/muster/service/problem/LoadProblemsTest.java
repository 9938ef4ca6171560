package dev.muster.service.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.config.WriteResult;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.RunningProcesses;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoadProblemsTest {
  private static final Precondition ANY = new Precondition.None();
  private static final Publication BREAKING = Publication.ANONYMOUS.allowing(Set.of(Harm.BREAK));
  private static final ClientSpec CART = ClientSpec.of("shop", "cart", List.of());
  private static final String MISSING = "cart because a file that it needs does not exist.";

  @AutoClose private final LocalStore store = new LocalStore();
  private final Secrets secrets = new Secrets(TestMasterKeys.of("a"));
  private final DirectChanges items = new DirectChanges(store, secrets);
  private final LoadProblems scanner = new LoadProblems(secrets);

  @BeforeEach
  void publish() {
    new Namespaces(store).ensure("shop").join();
    put("shared/db.yaml", "host: db1");
    put("cart.yaml", "muster.include: shared/db.yaml");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAllowedBreakIsListedUntilItIsRepaired(boolean isSpring) {
    run(isSpring ? CART.throughConfigServer() : CART);
    assertEquals(List.of(), problems());

    deleteInclude();
    assertEquals(List.of(MISSING), problems());
    put("pay.yaml", "a: 1");
    assertEquals(List.of(MISSING), problems());

    put("shared/db.yaml", "host: db2");
    assertEquals(List.of(), problems());
  }

  @Test
  void namesOnlyTheProfilesThatFail() {
    run(
        CART,
        ClientSpec.of("shop", "cart", List.of("prod")),
        ClientSpec.of("shop", "pay", List.of()));
    assertEquals(List.of(), problems());

    put("cart-prod.yaml", "a: ${b}\nb: ${a}");
    assertEquals(
        List.of("cart with --profile prod, because an include or a reference is circular."),
        problems());
  }

  @Test
  void aChangeOfValuesAloneCanRepairACircle() {
    put("cart.yaml", "muster.include: shared/db.yaml\nurl: ${host}");
    run(CART);
    put("shared/db.yaml", "host: db2");
    assertEquals(List.of(), problems());

    put("shared/db.yaml", "host: ${url}");
    assertEquals(List.of("cart because an include or a reference is circular."), problems());
    put("shared/db.yaml", "host: db3");
    assertEquals(List.of(), problems());
  }

  @Test
  void aScanAfterAPublishVisitsNoProcess() {
    run(CART);
    problems();
    put("shared/db.yaml", "host: db2");

    long before = ProcessIndex.visitCount();
    assertEquals(List.of(), scanner.find(store.local()));
    assertEquals(before, ProcessIndex.visitCount());
  }

  @Test
  void onlyRunningProcessesCount() {
    deleteInclude();
    assertEquals(List.of(), problems());
    run(CART);
    assertEquals(List.of(MISSING), problems());

    var process = ProcessIndex.of(store.local(), "shop").all().get(0);
    Change end =
        new Change.SetAttributes(
            ProcessRecord.path("shop", process.identity()),
            Change.attributes(Map.of("ended", "true")));
    store.submit(new Command.Transact(List.of(), List.of(end))).join();
    assertEquals(List.of(), problems());
  }

  @Test
  void aBrokenCanaryIsLeftToItsRollout() {
    run(CART);
    RolloutPlan plan = RolloutPlan.of(RolloutSteps.parse("10:1h,100"), Selector.all(), 0);
    Content broken = content("cart.yaml", "muster.include: missing.yaml");
    assertWritten(
        new RolloutWriter(store).put("shop", "cart.yaml", broken, plan, 0, BREAKING, ANY));
    assertEquals(List.of(), problems());
  }

  @Test
  void aSettingOfTheNamespaceCanBreakAndRepair() {
    deleteInclude();
    run(CART);
    assertEquals(List.of(MISSING), problems());
    setAppNamedLayers(false);
    assertEquals(List.of(), problems());
    setAppNamedLayers(true);
    assertEquals(List.of(MISSING), problems());
  }

  @Test
  void theValuesOfASecretDecideWhetherItLoads() {
    putSecret("cart.yaml", "file: eu.yaml\nspring.config.import: ${file}");
    put("eu.yaml", "a: 1");
    run(CART.throughConfigServer());
    assertEquals(List.of(), problems());

    putSecret("cart.yaml", "muster.include: missing.yaml");
    assertEquals(List.of(MISSING), problems());
  }

  @Test
  void aNodeWithoutTheMasterKeyDoesNotBlameTheConfiguration() {
    putSecret("cart.yaml", "password: 1");
    run(CART);
    assertEquals(List.of(), new LoadProblems(new Secrets(MasterKeys.NONE)).find(store.local()));
  }

  private void setAppNamedLayers(boolean isOn) {
    var update =
        new Namespaces.NamespaceUpdate(
            null,
            Retention.Update.NONE,
            null,
            NamespaceQuota.Update.NONE,
            ChangeRule.Update.NONE,
            isOn);
    assertWritten(new Namespaces(store).put("shop", update, ANY));
  }

  private void run(ClientSpec... requests) {
    RunningProcesses.start(store, List.of(requests));
  }

  private void deleteInclude() {
    assertWritten(items.delete("shop", "shared/db.yaml", BREAKING, ANY));
  }

  private void put(String item, String text) {
    assertWritten(items.put("shop", item, content(item, text), MetadataChange.NONE, BREAKING, ANY));
  }

  private void putSecret(String item, String text) {
    var secret = new MetadataChange(null, null, null, true);
    assertWritten(items.put("shop", item, content(item, text), secret, BREAKING, ANY));
  }

  private static Content content(String item, String text) {
    return Content.of(Content.TYPE_DEFAULT, item, Bytes.utf8(text));
  }

  private static void assertWritten(CompletableFuture<WriteResult> write) {
    WriteResult result = write.join();
    assertFalse(result instanceof WriteResult.Rejected, result::toString);
  }

  /** Also checks that a node that has just started finds the same. */
  private List<String> problems() {
    List<Finding> found = scanner.find(store.local());
    assertEquals(new LoadProblems(secrets).find(store.local()), found);
    return found.stream().map(at -> at.subject() + " " + at.detail()).toList();
  }
}
