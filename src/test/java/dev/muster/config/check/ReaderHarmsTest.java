package dev.muster.config.check;

import static dev.muster.config.check.CheckFixture.NONE;
import static dev.muster.config.check.CheckFixture.content;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.application.FilledObjects;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.Planner;
import dev.muster.config.change.Rename;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Proposal;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Renaming;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.promotion.Pick;
import dev.muster.config.promotion.Promotion;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.write.PlanWriter;
import dev.muster.error.ErrorCode;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.format.edit.SelectedKey;
import dev.muster.format.edit.ValueEdit;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests both errors of the check: it refuses each accident, and lets ordinary work pass. */
class ReaderHarmsTest {
  private static final ClientSpec CART = ClientSpec.of("n", "cart", List.of("prod"));
  private static final Publication ANYONE = Publication.ANONYMOUS;

  @AutoClose private final CheckFixture fixture = new CheckFixture();

  @BeforeEach
  void publishCart() {
    fixture.put("cart.yaml", "db: dev\npool: 1");
    fixture.put("cart-prod.yaml", "db: prod");
  }

  /** Asserts the harms that a write is refused for, separated by commas; "" if it passes. */
  private static void assertHarms(String expected, WriteResult result) {
    String actual =
        result instanceof WriteResult.Rejected rejected
            ? String.valueOf(rejected.members().getOrDefault("allow", rejected.code()))
            : "";
    assertEquals(expected, actual, result::toString);
  }

  private static ItemChange put(String item, String text) {
    return new ItemChange(
        item, ItemEdits.put(content(item, text), MetadataChange.NONE, Validation.STRICT));
  }

  private static ItemChange delete(String item) {
    return new ItemChange(item, ItemEdits.DELETE);
  }

  private WriteResult submit(ItemChange... changes) {
    return submit(new ChangeSet("n", List.of(changes), ANYONE));
  }

  private WriteResult submit(ChangeSet changeSet) {
    var planner = new Planner(fixture.secrets);
    return PlanWriter.runOnWorker(
            fixture.store, 1, state -> CheckedPlan.of(planner.plan(state, changeSet)).toWrite())
        .join();
  }

  private ChangeSet renaming(String from, String to) {
    var renaming = new Renaming(from, to);
    return new ChangeSet("n", Rename.changes(fixture.store.local(), "n", renaming), ANYONE)
        .withOrigin(Origin.DIRECT.withRenaming(renaming))
        .withReveal(item -> true);
  }

  private void apply(Change... changes) {
    var command = new Command.Transact(List.of(), List.of(changes));
    assertInstanceOf(Reply.Done.class, fixture.store.submit(command).join());
  }

  /** Leaves only the remembered read of a configuration, as a nightly job does. */
  private void runOnce(ClientSpec client) {
    fixture.run(client);
    apply(new Change.DeleteSubtree(NamespaceNodes.processes("n")));
  }

  @Test
  void aRunningProcessKeepsItsFileWhateverTakesIt() {
    fixture.run(CART);
    assertHarms("drop", fixture.delete("cart-prod.yaml"));
    assertHarms("drop", fixture.delete("cart.yaml"));
    assertHarms("drop", submit(renaming("cart-prod.yaml", "cart-production.yaml")));
    assertHarms(
        "drop",
        submit(
            delete("cart.yaml"),
            delete("cart-prod.yaml"),
            put("settings/cart.yaml", "db: dev\npool: 1"),
            put("settings/cart-prod.yaml", "db: prod")));

    Function<Harm, WriteResult> allowing =
        harm ->
            fixture.items.delete("n", "cart-prod.yaml", ANYONE.allowing(Set.of(harm)), NONE).join();
    assertHarms("break,drop", allowing.apply(Harm.BREAK));
    assertHarms("", allowing.apply(Harm.DROP));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          drop | hosts: [a, b]   | hosts: [a]
          drop | hosts: [a, b]   | hosts: []
          drop | a: 1            | muster.include: shared/db.yaml
          ''   | hosts: [a, b]   | hosts: [a, b]
          ''   | {a: 1, b: 1}    | a: ${b}
          ''   | a: 1            | '# nothing yet'
          """)
  void aDeletionCountsIfItChangesAValue(String harms, String lower, String deleted) {
    fixture.put("shared/db.yaml", "a: 2");
    fixture.put("pay.yaml", lower);
    fixture.put("pay-prod.yaml", deleted);
    fixture.run(ClientSpec.of("n", "pay", List.of("prod")));
    assertHarms(harms, fixture.delete("pay-prod.yaml"));
  }

  @Test
  void aNightlyJobKeepsItsFilesUntilItIsRetired() {
    fixture.put("cart.env", "A=1");
    runOnce(CART.withEnvFiles(List.of("cart.env")));
    assertHarms("drop", fixture.delete("cart-prod.yaml"));
    assertHarms("break", fixture.delete("cart.env"));
    assertHarms("", submit(delete("cart.yaml"), delete("cart-prod.yaml"), delete("cart.env")));
  }

  @Test
  void anObjectThatABridgeFillsKeepsItsFilesWhileThatBridgeIsUnchanged() {
    Path bridge = NamespaceNodes.bridges("n").child("k8s");
    apply(new Change.Ensure(bridge, NodeLifetime.persistent()));
    apply(FilledObjects.put(bridge, Set.of(CART)));
    assertHarms("drop", fixture.delete("cart-prod.yaml"));
    assertHarms("drop", submit(delete("cart.yaml"), delete("cart-prod.yaml")));

    apply(new Change.SetData(bridge, Bytes.utf8("another definition")));
    assertHarms("", fixture.delete("cart-prod.yaml"));
  }

  @Test
  void aSecretIsComparedOnlyForAnAuthorWhoMayRevealIt() {
    fixture.putSecret("pay.yaml", "password: dev");
    fixture.putSecret("pay-prod.yaml", "password: hunter2");
    fixture.run(ClientSpec.of("n", "pay", List.of("prod")));
    assertHarms("drop", fixture.delete("pay-prod.yaml"));
    assertHarms("", submit(renaming("pay-prod.yaml", "pay-prod.yml")));

    Function<String, ChangeSet> guess =
        password ->
            new ChangeSet(
                "n",
                List.of(delete("pay-prod.yml"), put("pay-prod.properties", "password=" + password)),
                ANYONE);
    assertHarms("drop", submit(guess.apply("wrong")));
    assertHarms("drop", submit(guess.apply("hunter2")));
    assertHarms("drop", submit(guess.apply("wrong").withReveal(item -> true)));
    assertHarms("", submit(guess.apply("hunter2").withReveal(item -> true)));
  }

  @Test
  void dropIsNotCheckedWhileAMemberCouldNotReadThatItWasAllowed() {
    assertFalse(Harm.DROP.isKnownIn(LocalStore.emptyWith(Feature.RELEASED)));
    assertTrue(Harm.BREAK.isKnownIn(LocalStore.emptyWith(Feature.RELEASED)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          empty | a.yaml       | a: 1    | '# Productiona: 1'
          empty | a.yaml       | a: 1    | ---
          empty | a.properties | a=1     | '# Productiona=1'
          empty | a.json       | {"a":1} | {}
          ''    | a.yaml       | '# old' | '# new'
          ''    | a.yaml       | a: 1    | muster.include: cart.yaml
          ''    | a.json       | [1]     | []
          ''    | nginx.conf   | a = 1   | '# off'
          """)
  void anItemKeepsAKey(String harms, String item, String before, String after) {
    fixture.put(item, before);
    assertHarms(harms, fixture.put(item, after));
  }

  @Test
  void aStoppedApplicationMustStillLoad() {
    assertHarms("break", fixture.put("cart-prod.yaml", "muster.include: shared/bd.yaml"));
    assertHarms("break", submit(put("cart.yaml", "muster.include: shared/bd.yaml")));
    assertHarms("", fixture.put("template.yaml", "muster.include: shared/bd.yaml"));
  }

  @Test
  void onlyTheFormInWhichAnApplicationIsReadIsChecked() {
    fixture.put("till.yml", "a: 1");
    runOnce(ClientSpec.of("n", "till", List.of()).throughConfigServer());
    runOnce(CART);
    assertHarms("", submit(put("till.json", "[1]")));
    assertHarms("break", submit(put("cart.json", "[1]")));

    // A client that only reads once, such as curl, leaves no record of its form.
    fixture.put("gate.yml", "a: 1");
    assertHarms(
        "break", submit(put("gate.json", "[1]"), put("gate.yml", "muster.include: no.yml")));
    assertHarms("", submit(put("gate.json", "[1]")));
  }

  @Test
  void aNewFileMustNotSetOnlyKeysThatOtherExtensionsHide() {
    fixture.put("pay.yml", "fee: 1");
    var refusal = assertInstanceOf(WriteResult.Rejected.class, fixture.put("pay.yaml", "fee: 2"));
    assertEquals(ErrorCode.INAPPLICABLE_CHANGE, refusal.code());
    assertTrue(refusal.detail().contains("'pay.yml' has that key"), refusal::detail);

    assertHarms("", fixture.put("pay.json", "{\"fee\": 2, \"own\": 1}"));
    assertHarms("", fixture.put("pay.yaml", "other: 2"));
    assertHarms("", fixture.put("pay.yaml", "fee: 2"));
    assertInstanceOf(WriteResult.Rejected.class, submit(put("pay.toml", "fee = 3")));
    assertHarms("", fixture.put("pay.toml", "fee = 3\n\"muster.include\" = \"cart.yaml\""));
    assertHarms("", submit(put("till.yml", "a: 1"), put("till.yaml", "a: 2")));
    assertHarms(
        "", submit(delete("till.yml"), delete("till.yaml"), put("till.json", "{\"a\": 3}")));
  }

  @Test
  void aRolloutReplacesAColleaguesOnlyOnPurpose() {
    var ann = new Publication("ann", "");
    var bob = new Publication("bob", "");
    assertHarms("", fixture.startCanary("cart.yaml", "db: a", ann));
    assertHarms("", fixture.startCanary("cart.yaml", "db: b", ann));
    assertHarms("overwrite", fixture.startCanary("cart.yaml", "db: c", bob));
    assertHarms(
        "", fixture.startCanary("cart.yaml", "db: c", bob.allowing(Set.of(Harm.OVERWRITE))));

    Rollout bobs = Rollouts.find(fixture.store.local(), "n", "cart.yaml");
    var seen = new Precondition.Modified(bobs.node().stat().modifiedRevision());
    Content next = content("cart.yaml", "db: d");
    assertHarms("", fixture.rollouts.put("n", "cart.yaml", next, bobs.plan(), 0, ann, seen).join());

    fixture
        .rollouts
        .updatePlan("n", "cart.yaml", plan -> plan.withStatus(RolloutStatus.HALTED, ""), NONE)
        .join();
    assertHarms("", fixture.startCanary("cart.yaml", "db: e", bob));
  }

  @Test
  void removingAKeyOrAnOverrideIsOrdinaryWork() {
    fixture.put("cart-prod.properties", "pool=9");
    fixture.run(CART);
    assertHarms("", fixture.put("cart.yaml", "db: dev"));
    byte[] patch = Bytes.utf8("{\"db\": null}").array();
    assertHarms(
        "",
        fixture.items.patch("n", "cart-prod.yaml", patch, DocumentChoice.ANY, ANYONE, NONE).join());
    assertHarms(
        "",
        fixture
            .items
            .removeProperty("n", "cart-prod.properties", "pool", DocumentChoice.ANY, ANYONE, NONE)
            .join());
    assertHarms("", submit(delete("cart-prod.yaml"), delete("cart-prod.properties")));
  }

  @Test
  void aRequestMayRemoveTheLastKeyOnlyByNamingIt() {
    fixture.run(CART);
    Function<Proposal, WriteResult> open =
        proposal -> fixture.requests.create("n", List.of(proposal), "ann", ANYONE).join();
    String item = "cart-prod.yaml";
    assertHarms(
        "empty",
        open.apply(new Proposal(item, content(item, ""), MetadataChange.NONE, null, null)));

    var removal = new Proposal.PropertyEdit(new ValueEdit("db", null, DocumentChoice.ANY), false);
    assertHarms(
        "",
        open.apply(new Proposal(item, null, MetadataChange.NONE, null, null, List.of(removal))));
    var ann = new ChangeRequests.Actor("ann", any -> {});
    assertHarms("", fixture.requests.publish("n", 1, ann, null).join());
    assertFalse(Configs.find(fixture.store.local(), "n", item).data().utf8().contains("db"));
  }

  @Test
  void aPromotionMayRemoveTheLastKeyOnlyByNamingIt() {
    String item = "cart-prod.yaml";
    new Namespaces(fixture.store).put("stage", "", NONE).join();
    fixture
        .items
        .put("stage", item, content(item, "# none"), MetadataChange.NONE, ANYONE, NONE)
        .join();
    Function<Pick, WriteResult> promote =
        pick -> {
          var promotion = Promotion.of(fixture.store.local(), "stage", "n", List.of(pick));
          return submit(new ChangeSet("n", promotion.changes(), ANYONE));
        };
    assertHarms("empty", promote.apply(new Pick(item, List.of())));
    assertHarms("", promote.apply(new Pick(item, List.of(new SelectedKey("db", null)))));
  }

  /** The check cannot tell this from a move of the wrong file. */
  @Test
  void aMoveThatAlsoChangesAValueTakesTwoSteps() {
    fixture.run(CART);
    assertHarms("drop", submit(delete("cart-prod.yaml"), put("cart-prod.yml", "db: other")));
    assertHarms("", fixture.put("cart-prod.yml", "db: other"));
    assertHarms("", fixture.delete("cart-prod.yaml"));
  }

  @Test
  void movingValuesInOneStepOrTwoIsOrdinaryWork() {
    fixture.run(CART);
    assertHarms(
        "", submit(delete("cart-prod.yaml"), put("cart/application-prod.yaml", "db: prod")));
    assertHarms("", fixture.put("application.yaml", "db: dev\npool: 1"));
    assertHarms("", fixture.delete("cart.yaml"));
  }

  @Test
  void changingAnExtensionInOneStepOrTwoIsOrdinaryWork() {
    fixture.run(CART);
    assertHarms("", submit(renaming("cart-prod.yaml", "cart-prod.yml")));
    assertHarms("", fixture.put("cart-prod.yaml", "db: prod"));
    assertHarms("", fixture.delete("cart-prod.yml"));
    assertHarms("", submit(delete("cart-prod.yaml"), put("cart-prod.properties", "db=prod")));
  }

  @Test
  void deletingAnUnusedProfileIsOrdinaryWorkEvenBesideAnEdit() {
    fixture.put("cart-qa.yaml", "db: qa");
    fixture.run(CART);
    assertHarms("", submit(delete("cart-qa.yaml"), put("cart-prod.yaml", "db: prod2")));
  }

  @Test
  void anUndoNeitherDropsNorEmpties() {
    fixture.run(CART);
    fixture.put("cart-prod.yml", "# to do");
    for (String item : List.of("cart-prod.yml", "cart-prod.properties")) {
      var written = (WriteResult.Written) fixture.put(item, "pool: 9");
      List<ItemChange> undo = new Rollback(fixture.store.local(), "n").undo(written.revision());
      assertHarms("", submit(new ChangeSet("n", undo, ANYONE)));
    }
    assertNull(Configs.find(fixture.store.local(), "n", "cart-prod.properties"));
  }
}
