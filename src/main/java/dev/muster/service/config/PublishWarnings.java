package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.ParseExecutor;
import dev.muster.config.WriteResult;
import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.application.HarmlessWrites;
import dev.muster.config.change.PastStates;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.TextCipher;
import dev.muster.format.Format;
import dev.muster.format.Problem;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Warns a publisher about suspicious content, and about configurations that its write breaks. */
@Singleton
public class PublishWarnings {
  private final EffectiveConfigs configs;
  private final ReplicatedStore store;
  private final TextCipher cipher;

  PublishWarnings(EffectiveConfigs configs, ReplicatedStore store, TextCipher cipher) {
    this.configs = configs;
    this.store = store;
    this.cipher = cipher;
  }

  public Uni<Versioned<ItemWritten>> written(Call call, ItemKey key, WriteResult writeResult) {
    return written(call, key, writeResult, false);
  }

  public Uni<Versioned<ItemWritten>> rolledBack(Call call, ItemKey key, WriteResult writeResult) {
    State state = store.local();
    long revision = WriteResults.written(writeResult).stat().modifiedRevision();
    return Workers.run(
            true,
            () ->
                SourceWarnings.ofMix(
                    PastStates.mixedBy(state, key.namespace(), key.name(), revision),
                    new VisibleApplications(call, state, key.namespace())))
        .map(mixed -> concat(gitWarning(key, true), mixed))
        .flatMap(notes -> written(call, key, writeResult, false, notes));
  }

  /** Promoting the canary of a commit is no departure from Git. */
  private List<String> gitWarning(ItemKey key, boolean isRollback) {
    State state = store.local();
    List<String> warning =
        SourceWarnings.ofGit(state, key.namespace(), List.of(key.name()), isRollback);
    Release latest = warning.isEmpty() ? null : Releases.latest(state, key.namespace(), key.name());
    return latest != null && latest.kind().isSource() ? List.of() : warning;
  }

  Uni<Versioned<ItemWritten>> written(
      Call call, ItemKey key, WriteResult writeResult, boolean patch) {
    return written(call, key, writeResult, patch, gitWarning(key, false));
  }

  private Uni<Versioned<ItemWritten>> written(
      Call call, ItemKey key, WriteResult writeResult, boolean patch, List<String> notes) {
    WriteResult.Written written = WriteResults.written(writeResult);
    return withWarnings(
        call,
        key,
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

  public Uni<Versioned<Deleted>> deleted(Call call, ItemKey key, WriteResult writeResult) {
    long revision = WriteResults.deleted(writeResult, key.name()).revision();
    return withWarnings(
        call,
        key,
        gitWarning(key, false),
        warnings -> Versioned.at(revision, new Deleted(key.name(), revision, "deleted", warnings)));
  }

  private <T> Uni<T> withWarnings(
      Call call, ItemKey key, List<String> notes, Function<@Nullable List<String>, T> result) {
    State state = store.local();
    Set<String> items = Set.of(key.name());
    boolean needed = !HarmlessWrites.isHarmless(state, key.namespace(), key.name());
    Map<String, Content> contents = contents(state, key.namespace(), items);
    long bytes = contents.values().stream().mapToLong(content -> content.data().length()).sum();
    // The current thread also wakes long polls, so it must not parse a large item.
    return Workers.run(
        needed || ParseExecutor.isLarge(bytes),
        () -> {
          List<String> broken =
              needed
                  ? AnalysisPermits.run(
                      () -> describe(call, ChangeAnalysis.ofWritten(state, key.namespace(), items)))
                  : List.of();
          List<String> warnings = concat(notes, concat(broken, ofContents(contents)));
          return result.apply(warnings.isEmpty() ? null : warnings);
        });
  }

  /**
   * Returns the warnings about an analyzed change and the contents of its items. Call it on a
   * worker.
   */
  public List<String> find(
      Call call, ChangeAnalysis analysis, String namespace, Set<String> items) {
    return concat(
        describe(call, analysis), ofContents(contents(analysis.after(), namespace, items)));
  }

  /** Parses contents, keyed by item name, and returns the warnings that each causes alone. */
  private List<String> ofContents(Map<String, Content> contents) {
    List<String> warnings = new ArrayList<>();
    contents.forEach(
        (item, content) -> {
          Optional.ofNullable(LayerName.misspelling(item)).ifPresent(warnings::add);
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
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private List<String> describe(Call call, ChangeAnalysis analysis) {
    ChangeAnalysis.SecretReader secrets =
        (client, item, node) ->
            call.isAllowed(Verb.REVEAL, Addresses.item(client.namespace(), item))
                ? configs.readSecret(analysis.after(), client, item, node)
                : null;
    List<String> failures =
        analysis.failures(secrets).stream().map(at -> describe(call, at)).distinct().toList();
    return concat(
        analysis.isComplete() ? failures : concat(failures, List.of(ChangeAnalysis.INCOMPLETE)),
        analysis.encodingWarnings());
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
