package dev.muster.service.config;

import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Verb;
import dev.muster.config.ParseExecutor;
import dev.muster.config.WriteResult;
import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.application.HarmlessWrites;
import dev.muster.config.application.RevealedEnvFiles;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.application.process.LostKeys;
import dev.muster.config.change.PastStates;
import dev.muster.config.change.Plan;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.TextCipher;
import dev.muster.error.SuggestedCommand;
import dev.muster.format.Format;
import dev.muster.format.Problem;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.denial.Lockouts;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Warns a publisher about suspicious content, and about configurations that its write breaks. */
@Singleton
public class PublishWarnings {
  /** The write has been applied, so its caller must get the response before it gives up. */
  private static final Duration CHECK_WAIT_MAX = Duration.ofSeconds(10);

  private static final String UNCHECKED =
      "The write was applied, but this node is too busy to check its effect on applications.";

  private final EffectiveConfigs configs;
  private final ReplicatedStore store;
  private final TextCipher cipher;
  private final SecretEnvFiles envFiles;

  PublishWarnings(
      EffectiveConfigs configs, ReplicatedStore store, TextCipher cipher, SecretEnvFiles envFiles) {
    this.configs = configs;
    this.store = store;
    this.cipher = cipher;
    this.envFiles = envFiles;
  }

  /** A finished write of one item, and the state from before it. */
  private record Write(Call call, ItemKey key, State before, WriteResult result) {}

  private Uni<Write> run(Call call, ItemKey key, Supplier<CompletionStage<WriteResult>> write) {
    State before = store.local();
    return Uni.createFrom()
        .completionStage(write)
        .map(result -> new Write(call, key, before, result));
  }

  /** Runs a write to an item's rollout, and returns its result with the warnings. */
  public Uni<Versioned<ItemWritten>> rollOut(
      Call call, ItemKey key, Supplier<CompletionStage<WriteResult>> write) {
    return run(call, key, write).flatMap(done -> written(done, false, gitWarning(key, false)));
  }

  /** Runs the rollback of an item, and returns its result with the warnings. */
  public Uni<Versioned<ItemWritten>> rollBack(
      Call call, ItemKey key, Supplier<CompletionStage<WriteResult>> write) {
    return run(call, key, write).flatMap(this::rolledBack);
  }

  private Uni<Versioned<ItemWritten>> rolledBack(Write write) {
    ItemKey key = write.key;
    WriteResult.Written result = WriteResults.written(write.result);
    if (result.effect() == WriteResult.Effect.UNCHANGED) {
      return written(write, false, gitWarning(key, true));
    }
    State state = store.local();
    long revision = result.stat().modifiedRevision();
    return Workers.run(
            true,
            () ->
                SourceWarnings.ofMix(
                    PastStates.mixedBy(state, key.namespace(), key.name(), revision),
                    new VisibleApplications(write.call, state, key.namespace())))
        .map(mixed -> concat(gitWarning(key, true), mixed))
        .flatMap(notes -> written(write, false, notes));
  }

  /** Promoting the canary of a commit is no departure from Git. */
  private List<String> gitWarning(ItemKey key, boolean isRollback) {
    State state = store.local();
    List<String> warning =
        concat(
            SourceWarnings.ofGit(state, key.namespace(), List.of(key.name()), isRollback),
            standbyWarning(state, key.namespace()));
    Release latest = warning.isEmpty() ? null : Releases.latest(state, key.namespace(), key.name());
    return latest != null && latest.kind().isSource() ? List.of() : warning;
  }

  /** Runs a direct write, and returns its result with the warnings. */
  Uni<Versioned<ItemWritten>> publish(
      Call call, ItemKey key, Supplier<CompletionStage<WriteResult>> write, boolean patch) {
    return run(call, key, write)
        .flatMap(
            done -> {
              boolean isUnchanged =
                  WriteResults.written(done.result).effect() == WriteResult.Effect.UNCHANGED;
              return written(
                  done, patch, isUnchanged ? gitWarning(key, false) : directWarnings(call, key));
            });
  }

  private List<String> directWarnings(Call call, ItemKey key) {
    String skipped =
        "This write went to all clients at once, without the namespace's default canary. To take"
            + " the canary, use "
            + SuggestedCommand.in(key.namespace(), "rollout start ITEM FILE")
            + ", or open a change request with --review."
            + " 'muster namespace set %s --require-canary' makes that the rule."
                .formatted(key.namespace());
    State state = store.local();
    boolean isOversight =
        DefaultRollout.of(state, key.namespace()) != null
            && !call.skipsCanary()
            && !ChangeRule.enforcesCanary(state, key.namespace());
    return concat(gitWarning(key, false), isOversight ? List.of(skipped) : List.of());
  }

  private static List<String> standbyWarning(State state, String namespace) {
    String warning =
        "This namespace is a standby. An edit here does not reach the primary, and its item is not"
            + " followed until "
            + SuggestedCommand.in(namespace, "bridge sync --force BRIDGE")
            + " overwrites it. Make the change in the primary.";
    return StandbyNodes.isStandby(state, namespace) ? List.of(warning) : List.of();
  }

  private Uni<Versioned<ItemWritten>> written(Write write, boolean patch, List<String> notes) {
    ItemKey key = write.key;
    WriteResult.Written written = WriteResults.written(write.result);
    return withWarnings(
        write,
        written.effect() == WriteResult.Effect.CREATED,
        notes,
        warnings ->
            WriteResults.versioned(
                written,
                new ItemWritten(
                    key.namespace(),
                    key.name(),
                    written.stat().modifiedRevision(),
                    written.release() == 0 ? null : written.release(),
                    WriteResults.effectName(written),
                    patch ? written.inPlace() : null,
                    warnings)));
  }

  /** Runs the deletion of an item, and returns its result with the warnings. */
  Uni<Versioned<Deleted>> delete(
      Call call, ItemKey key, Supplier<CompletionStage<WriteResult>> write) {
    return run(call, key, write).flatMap(this::deleted);
  }

  private Uni<Versioned<Deleted>> deleted(Write write) {
    ItemKey key = write.key;
    long revision = WriteResults.deleted(write.result, key.name()).revision();
    return withWarnings(
        write,
        false,
        directWarnings(write.call, key),
        warnings -> Versioned.at(revision, new Deleted(key.name(), revision, "deleted", warnings)));
  }

  private <T> Uni<T> withWarnings(
      Write write, boolean isNew, List<String> notes, Function<@Nullable List<String>, T> result) {
    Call call = write.call;
    ItemKey key = write.key;
    State state = store.local();
    Set<String> items = Set.of(key.name());
    boolean needed =
        !HarmlessWrites.isHarmless(state, key.namespace(), key.name())
            || LostKeys.arePossible(write.before, state, key.namespace(), key.name())
            || (call.caller().identity() != Identity.ANYONE
                && HarmlessWrites.mayNeedGrant(state, key.namespace(), key.name(), isNew));
    Map<String, Content> contents = contents(state, key.namespace(), items);
    long bytes = contents.values().stream().mapToLong(content -> content.data().length()).sum();
    // The current thread also wakes long polls, so it must not parse a large item.
    return Workers.run(
        needed || ParseExecutor.isLarge(bytes),
        () -> {
          List<String> broken =
              needed ? ofWritten(call, write.before, state, key.namespace(), items) : List.of();
          List<String> overridden =
              isNew ? ofNewItems(call, write.before, key.namespace(), items) : List.of();
          List<String> warnings =
              concat(
                  concat(notes, overridden),
                  concat(broken, ofContents(state, key.namespace(), contents)));
          return result.apply(warnings.isEmpty() ? null : warnings);
        });
  }

  /**
   * Returns the warnings about an analyzed change and the contents of its items. Call it on a
   * worker.
   */
  public List<String> find(
      Call call,
      ChangeAnalysis analysis,
      Plan plan,
      List<Preview.Edit> edits,
      RevealedEnvFiles revealed) {
    String namespace = plan.namespace();
    Set<String> items = plan.steps().stream().map(Plan.Step::item).collect(Collectors.toSet());
    boolean isOwnEdit = !edits.isEmpty() && !plan.changeSet().origin().kind().isSource();
    return concat(
        concat(
            LossWarnings.of(call, plan.state(), namespace, edits, revealed),
            describe(call, analysis, plan.state(), namespace, edits)),
        concat(
            concat(
                ofNewItems(call, plan.state(), namespace, items),
                ofContents(plan.state(), namespace, contents(analysis.after(), namespace, items))),
            isOwnEdit ? standbyWarning(plan.state(), namespace) : List.of()));
  }

  /** Returns what written items, or their canaries, do to applications. Call it on a worker. */
  public List<String> ofWritten(
      Call call, State before, State state, String namespace, Set<String> items) {
    List<Preview.Edit> written = items.stream().map(item -> new Preview.Edit(item, null)).toList();
    return AnalysisPermits.tryRun(
            CHECK_WAIT_MAX,
            () -> {
              var analysis = ChangeAnalysis.ofWritten(state, namespace, items);
              Map<String, Content> contents = contents(state, namespace, items);
              List<Preview.Edit> edits =
                  items.stream()
                      .filter(item -> !isHalted(state, namespace, item))
                      .map(item -> new Preview.Edit(item, contents.get(item)))
                      .toList();
              var revealed = envFiles.reveal(call, before, state, namespace, edits);
              return concat(
                  LossWarnings.of(call, before, namespace, edits, revealed),
                  describe(call, analysis, state, namespace, written));
            })
        .orElse(List.of(UNCHECKED));
  }

  private static boolean isHalted(State state, String namespace, String item) {
    Rollout rollout = Rollouts.find(state, namespace, item);
    return rollout != null && rollout.isHalted();
  }

  /** Warns of a new {@code app.yaml} whose author probably meant the existing {@code app.yml}. */
  private static List<String> ofNewItems(
      Call call, State before, String namespace, Set<String> items) {
    List<String> warnings = new ArrayList<>();
    for (String item : new TreeSet<>(items)) {
      if (Configs.find(before, namespace, item) != null) {
        continue;
      }
      for (String other : LayerName.overridingNames(item)) {
        if (!items.contains(other)
            && Configs.find(before, namespace, other) != null
            && call.isAllowed(Verb.READ, Addresses.item(namespace, other))) {
          warnings.add(
              "%s is a new item. The existing %s takes precedence for the keys that both have."
                  .formatted(item, other));
        }
      }
    }
    return warnings;
  }

  /** Parses contents, keyed by item name, and returns the warnings that each causes alone. */
  private List<String> ofContents(State state, String namespace, Map<String, Content> contents) {
    List<String> warnings = new ArrayList<>();
    contents.forEach(
        (item, content) -> {
          if (!EnvFileReaders.isEnvFile(state, namespace, item)) {
            Optional.ofNullable(LayerName.misspelling(item)).ifPresent(warnings::add);
          }
          if (!cipher.hasKey() && hasEncryptedValue(item, content)) {
            warnings.add(
                item
                    + " has {cipher} values, but muster.spring.encrypt has no key."
                    + " Spring clients will get them encrypted.");
          }
          List<Problem> repeated = content.repeatedKeys(item);
          if (!repeated.isEmpty()) {
            warnings.add(
                "%s, line %d: %s%s"
                    .formatted(
                        item,
                        repeated.get(0).line(),
                        repeated.get(0).message(),
                        repeated.size() > 1 ? " The file has more repeated keys." : ""));
          }
        });
    return warnings;
  }

  private static boolean hasEncryptedValue(String item, Content content) {
    Format format = content.format(item);
    return (format == Format.YAML || format == Format.PROPERTIES)
        && !content.isEncrypted()
        && content.data().utf8().contains(TextCipher.MARKER);
  }

  /** Returns the newest content of each item that exists, which may be a canary. */
  private static Map<String, Content> contents(State state, String namespace, Set<String> items) {
    Map<String, Content> contents = new TreeMap<>();
    for (String item : items) {
      Rollout rollout = Rollouts.find(state, namespace, item);
      Node node =
          rollout == null
              ? Configs.find(state, namespace, item)
              : Configs.asItem(rollout.content());
      if (node != null) {
        contents.put(item, Content.of(node));
      }
    }
    return contents;
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  private List<String> describe(
      Call call,
      ChangeAnalysis analysis,
      State before,
      String namespace,
      List<Preview.Edit> edits) {
    ChangeAnalysis.SecretReader secrets =
        (client, item, node) ->
            call.isAllowed(Verb.REVEAL, Addresses.item(client.namespace(), item))
                ? configs.readSecret(analysis.after(), client, item, node)
                : null;
    List<String> failures =
        analysis.failures(secrets).stream().map(at -> describe(call, at)).distinct().toList();
    List<String> lockouts =
        Lockouts.of(before, namespace, analysis, edits, secrets)
            .warnings(new VisibleApplications(call, before, namespace)::includesCredentials);
    return concat(
        analysis.isComplete() ? failures : concat(failures, List.of(ChangeAnalysis.INCOMPLETE)),
        concat(lockouts, analysis.encodingWarnings()));
  }

  private static String describe(Call call, ChangeAnalysis.Failure failure) {
    var client = failure.client();
    if (!failure.items().stream()
        .allMatch(item -> call.isAllowed(Verb.READ, Addresses.item(client.namespace(), item)))) {
      return "An effective configuration that uses this change fails. Details need read permission on all its layers.";
    }
    String profile =
        client.profiles().isEmpty() ? "" : " with profile " + String.join(",", client.profiles());
    return "The effective configuration of '%s'%s fails: %s"
        .formatted(client.app(), profile, failure.error().detail());
  }
}
