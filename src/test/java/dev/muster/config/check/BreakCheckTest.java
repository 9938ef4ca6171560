package dev.muster.config.check;

import static dev.muster.config.check.CheckFixture.NONE;
import static dev.muster.config.check.CheckFixture.content;
import static dev.muster.config.check.CheckFixture.isRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.WriteResult;
import dev.muster.config.application.process.Processes;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.Initiator;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Proposal;
import dev.muster.config.change.request.ScheduledRequest;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

class BreakCheckTest {
  private static final ClientSpec CART = ClientSpec.of("n", "cart", List.of());

  @AutoClose private final CheckFixture fixture = new CheckFixture();

  private void runCartWithInclude() {
    fixture.put("shared/db.yaml", "host: db1");
    fixture.put("cart.yaml", "muster.include: shared/db.yaml");
    fixture.run(CART);
  }

  private static void assertPasses(WriteResult result) {
    assertFalse(result instanceof WriteResult.Rejected, result::toString);
  }

  @Test
  void aConfigurationThatStaysBrokenIsNoHarm() {
    fixture.put("shared/db.yaml", "host: db1");
    fixture.put("cart.yaml", "muster.include: [shared/db.yaml, missing.yaml]");
    fixture.run(CART);
    assertPasses(fixture.delete("shared/db.yaml"));
  }

  @Test
  void advisesCreatingAMissingIncludeUnlessTheChangeDeletesIt() {
    runCartWithInclude();
    Initiator reader =
        new Initiator() {
          @Override
          public boolean showsContent(String item) {
            return true;
          }
        };
    DirectChanges items = fixture.items.with(changeSet -> changeSet.withInitiator(reader));
    WriteResult deleted = items.delete("n", "shared/db.yaml", Publication.ANONYMOUS, NONE).join();
    String deletion = ((WriteResult.Rejected) deleted).detail();
    assertTrue(
        deletion.contains("cart.yaml, line 1, includes 'shared/db.yaml'. Remove that include"),
        deletion);
    assertFalse(deletion.contains("Create it"), deletion);

    var content = CheckFixture.content("cart.yaml", "muster.include: mq.yaml");
    WriteResult edited =
        items
            .put("n", "cart.yaml", content, MetadataChange.NONE, Publication.ANONYMOUS, NONE)
            .join();
    String edit = ((WriteResult.Rejected) edited).detail();
    assertTrue(edit.contains("'mq.yaml', which does not exist. Create it"), edit);
  }

  @Test
  void protectsWhatOnlyACanaryIncludes() {
    runCartWithInclude();
    fixture.put("shared/mq.yaml", "host: mq1");
    assertPasses(
        fixture.startCanary("cart.yaml", "muster.include: shared/mq.yaml", Publication.ANONYMOUS));
    assertTrue(isRefused(fixture.delete("shared/mq.yaml")));
    assertTrue(isRefused(fixture.delete("shared/db.yaml")));

    fixture.rollouts.abort("n", "cart.yaml", Publication.ANONYMOUS, NONE).join();
    assertPasses(fixture.delete("shared/mq.yaml"));
  }

  @Test
  void aCanaryIsCheckedAtItsStartAndKeepsWhatWasAllowed() {
    runCartWithInclude();
    String broken = "muster.include: missing.yaml";
    assertTrue(isRefused(fixture.startCanary("cart.yaml", broken, Publication.ANONYMOUS)));

    fixture.startCanary("cart.yaml", broken, Publication.ANONYMOUS.allowing(Set.of(Harm.BREAK)));
    assertPasses(
        fixture
            .rollouts
            .promote("n", "cart.yaml", Publication.ANONYMOUS, NONE, (state, rollout) -> true)
            .join());
    assertEquals(
        Set.of(Harm.BREAK),
        Releases.latest(fixture.store.local(), "n", "cart.yaml").publication().allowed());
  }

  @Test
  void aHaltedCanaryIsCheckedAgainWhenSomebodyPublishesIt() {
    runCartWithInclude();
    fixture.put("shared/mq.yaml", "host: mq1");
    fixture.startCanary("cart.yaml", "muster.include: shared/mq.yaml", Publication.ANONYMOUS);
    fixture
        .rollouts
        .updatePlan("n", "cart.yaml", plan -> plan.withStatus(RolloutStatus.HALTED, ""), NONE)
        .join();
    assertPasses(fixture.delete("shared/mq.yaml"));

    Function<Publication, WriteResult> publish =
        by -> fixture.rollouts.promote("n", "cart.yaml", by, NONE, (state, rollout) -> true).join();
    assertTrue(isRefused(publish.apply(Publication.ANONYMOUS)));
    assertPasses(publish.apply(Publication.ANONYMOUS.allowing(Set.of(Harm.BREAK))));
  }

  @Test
  void protectsAStoppedApplicationWhoseSecretIncludesAFile() {
    fixture.put("shared/db.yaml", "host: db1");
    fixture.putSecret("application.yaml", "password: hunter2");
    fixture.putSecret("cart.yaml", "muster.include: shared/db.yaml");
    for (int i = 0; i < 20; i++) {
      fixture.put("app" + i + ".yaml", "a: 1");
    }
    var impact = impactOf(new Preview.Edit("shared/db.yaml", null), item -> item);

    assertEquals(List.of(Set.of("cart")), brokenBy(impact));
    assertEquals(
        List.of("cart"),
        impact
            .applications()
            .mayReadThroughSecrets((client, item) -> item.equals("cart.yaml"))
            .stream()
            .map(candidate -> candidate.application().name())
            .toList());
  }

  @Test
  void followsAnImportThatASecretSelectsForACallerWhoMayRevealIt() {
    fixture.put("tenants/acme.yml", "a: 1");
    fixture.putSecret("application.yml", "tenant: acme");
    fixture.put("cart.yml", "spring.config.import: tenants/${tenant}.yml");
    var broken =
        new Preview.Edit("tenants/acme.yml", new Content("application/yaml", Bytes.utf8("a: [")));

    assertEquals(List.of(Set.of("cart")), brokenBy(impactOf(broken, item -> null)));
    assertEquals(List.of(), brokenBy(impactOf(broken, item -> item)));
  }

  private ChangeImpact impactOf(Preview.Edit edit, Function<String, String> standIns) {
    var terms = new ChangeImpact.Terms(Set.of(), Set::of, standIns);
    return new ChangeImpact(fixture.store.local(), "n", List.of(edit), fixture.secrets, terms);
  }

  private static List<SortedSet<String>> brokenBy(ChangeImpact impact) {
    return impact.harms(Set.of(), false).stream().map(HarmFinding::applications).toList();
  }

  @Test
  void followsASecretsIncludeWithoutQuotingIt() {
    fixture.put("shared/db.yaml", "host: db1");
    fixture.putSecret("cart.yaml", "password: hunter2\nmuster.include: shared/db.yaml");
    fixture.run(CART);
    var seesAll =
        new Initiator() {
          @Override
          public boolean showsContent(String item) {
            return true;
          }
        };
    WriteResult result =
        fixture
            .items
            .with(changeSet -> changeSet.withInitiator(seesAll))
            .delete("n", "shared/db.yaml", Publication.ANONYMOUS, NONE)
            .join();
    assertTrue(isRefused(result));
    assertFalse(result.toString().contains("line 2"), result::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"hunter2", "wrong"})
  void aVerdictDoesNotConfirmAGuessOfASecret(String guess) {
    fixture.putSecret("cart.yaml", "password: hunter2");
    fixture.run(CART);
    assertPasses(fixture.put("application.yaml", "probe: ${${password}}\n" + guess + ": ${probe}"));
  }

  @Test
  void aScheduledRequestIsCheckedAgainAndNamesNoApplication() {
    fixture.put("shared/db.yaml", "host: db1");
    fixture.put("cart.yaml", "a: 1");
    fixture.run(CART);
    var deletion = new Proposal("shared/db.yaml", null, MetadataChange.NONE, null, null);
    assertPasses(
        fixture.requests.create("n", List.of(deletion), "ann", Publication.ANONYMOUS).join());
    var ann = new ChangeRequests.Actor("ann", any -> {});
    assertPasses(fixture.requests.schedule("n", 1, 1, ann).join());
    fixture.put("cart.yaml", "muster.include: shared/db.yaml");

    var scheduler =
        new JobRunner(
            fixture.store,
            Runnable::run,
            leadership -> ScheduledRequest.all(leadership, fixture.secrets, fixture.store.clock()));
    long term =
        fixture
                    .store
                    .submit(
                        new Command.Transact(
                            List.of(),
                            List.of(new Change.Ensure(LeaderTerm.PATH, NodeLifetime.persistent()))))
                    .join()
                instanceof Reply.Done done
            ? done.revision()
            : 0;
    scheduler.begin(new LeaderTerm(term));
    scheduler.tick(0);
    Supplier<String> failure =
        () -> ChangeRequest.find(fixture.store.local(), "n", 1).scheduleFailure();
    Await.until("the request is unscheduled", () -> !failure.get().isEmpty());
    assertTrue(failure.get().contains("configuration of an application fail"), failure);
    assertFalse(failure.get().contains("cart"), failure);
  }

  @Test
  void aChangeOfValuesTakesTheFastPathUnlessAValueSelectsAKey() {
    fixture.put("cart.yaml", "which: a\na: 1");
    fixture.run(CART);
    fixture.put("cart.yaml", "which: a\na: 2"); // Indexes the new process.
    assertTrue(isHarmless("cart.yaml", "which: b\na: 3"));
    assertTrue(isHarmless("till.yaml", "a: 1"));
    assertFalse(isHarmless("cart.yaml", "which: a"));

    fixture.put("application.yaml", "b: ${${which}}\nc: ${b}");
    assertTrue(isRefused(fixture.put("cart.yaml", "which: c\na: 3")));
  }

  private boolean isHarmless(String item, String text) {
    State state = fixture.store.local();
    var version =
        new ItemVersion(content(item, text), ItemMetadata.NONE, 0, ItemVersion.Validation.NONE);
    return HarmlessWrites.isHarmless(
        state, "n", item, Configs.find(state, "n", item), version.toNode());
  }

  @Test
  void oneApplicationsFileIsCheckedWithoutTheOthers() {
    runCartWithInclude();
    for (int i = 0; i < 200; i++) {
      fixture.put("app" + i + ".yaml", "muster.include: shared/db.yaml");
      fixture.run(ClientSpec.of("n", "app" + i, List.of()));
    }
    assertEquals(201, concernedBy("shared/db.yaml"));
    assertEquals(1, concernedBy("cart.yaml"));
  }

  private long concernedBy(String item) {
    var source = new LayerSource(fixture.store.local(), "n", fixture.secrets, secret -> secret);
    return RunningReads.of(source, "n").dependingOn(item).distinct().count();
  }

  @Test
  void thePollsReuseWhatTheCheckHasParsed() {
    var version =
        new ItemVersion(
            content("a.yaml", "reused: 1"), ItemMetadata.NONE, 0, ItemVersion.Validation.NONE);
    var copy =
        new ItemVersion(
            content("a.yaml", "reused: 1"), ItemMetadata.NONE, 0, ItemVersion.Validation.NONE);
    assertSame(
        ParsedItemCache.SHARED.get("a.yaml", version.toNode()),
        ParsedItemCache.SHARED.get("a.yaml", copy.toNode()));
  }

  @Test
  void withoutRoomForRecordsEveryKnownApplicationCountsAsRunning() {
    fixture.put("shared/db.yaml", "host: db1");
    fixture.put("cart.yaml", "muster.include: shared/db.yaml");
    var filler =
        new Change.Put(
            NamespaceNodes.PROCESSES.child("other"),
            Bytes.wrap(new byte[900_000]),
            TreePMap.empty());
    List<Change> changes =
        List.of(
            new Change.Ensure(NamespaceNodes.PROCESSES, NodeLifetime.persistent()),
            filler,
            new Change.SetDataBudget(3_000_000));
    assertInstanceOf(
        Reply.Done.class, fixture.store.submit(new Command.Transact(List.of(), changes)).join());
    assertFalse(Processes.areAllRecorded(fixture.store.local()));

    assertTrue(isRefused(fixture.delete("shared/db.yaml")));
    assertPasses(fixture.put("shared/db.yaml", "host: db2"));
  }

  @Test
  void aCheckThatCannotFinishDoesNotPassUnlessOnlyStoppedApplicationsAreLeft() {
    // Each reference doubles the value, until it is as long as a configuration may be.
    String doubling =
        IntStream.range(1, 20)
            .mapToObj(i -> "k%d: ${k%d}${k%d}\n".formatted(i, i - 1, i - 1))
            .collect(Collectors.joining());
    fixture.put("application.yaml", "k0: a\n" + doubling);
    List<ClientSpec> clients =
        IntStream.range(0, 400).mapToObj(i -> ClientSpec.of("n", "app" + i, List.of())).toList();
    clients.forEach(client -> fixture.put(client.app() + ".yaml", "a: 1"));
    var edit =
        new Preview.Edit("application.yaml", content("application.yaml", "k0: b\n" + doubling));

    ChangeImpact onStopped = impactOf(edit, item -> item);
    assertEquals(List.of(), onStopped.harms(Set.of(), false));
    assertThrows(MusterException.class, () -> onStopped.harms(Set.of(), true));

    fixture.run(clients.toArray(ClientSpec[]::new));
    MusterException error =
        assertThrows(
            MusterException.class, () -> impactOf(edit, item -> item).harms(Set.of(), false));
    assertEquals(503, error.status());
    assertTrue(error.detail().contains("allow=break"), error::detail);
  }
}
