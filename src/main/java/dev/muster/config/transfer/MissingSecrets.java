package dev.muster.config.transfer;

import dev.muster.config.application.Application;
import dev.muster.config.application.CandidateApplications;
import dev.muster.config.application.IndexedApplication;
import dev.muster.config.change.Plan;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.effective.Preview;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The secrets of a transfer's origin that its applications would lack at the destination, where the
 * values that those secrets override would then apply.
 *
 * <p>Each absent secret is replaced by an empty item, so that the ordinary layer search finds its
 * readers, before and after the transfer. Only an application that is worse off counts: one that
 * gets its first plain file, its first own plain file, or a new include of the secret.
 *
 * @param isComplete false if a limit has ended the analysis
 */
public record MissingSecrets(
    SortedSet<String> secrets, SortedSet<String> applications, boolean isComplete) {
  /** The plain files that an application reads in addition to a secret, in ascending order. */
  private enum PlainFiles {
    NONE,
    SHARED,
    OWN
  }

  private record Layer(String application, String secret) {}

  /** Analyzes a plan whose origin has these secrets. Call it on a worker. */
  public static MissingSecrets of(Plan plan, Collection<String> originSecrets) {
    State state = plan.state();
    String namespace = plan.namespace();
    Set<String> absent =
        originSecrets.stream()
            .filter(secret -> Configs.find(state, namespace, secret) == null)
            .collect(Collectors.toSet());
    SortedSet<String> secrets = new TreeSet<>();
    SortedSet<String> applications = new TreeSet<>();
    if (absent.isEmpty() || plan.changedSteps().isEmpty()) {
      return new MissingSecrets(secrets, applications, true);
    }
    List<Preview.Edit> edits = new ArrayList<>();
    absent.stream().sorted().forEach(secret -> edits.add(standIn(secret)));
    CandidateApplications before = CandidateApplications.of(state, namespace, List.copyOf(edits));
    plan.changedSteps().forEach(step -> edits.add(PlanReaders.edit(step)));
    CandidateApplications after = CandidateApplications.of(state, namespace, edits);

    Map<Layer, PlainFiles> earlier = layers(before, namespace, absent);
    layers(after, namespace, absent)
        .forEach((layer, files) -> {
          if (files.compareTo(earlier.getOrDefault(layer, PlainFiles.NONE)) > 0) {
            secrets.add(layer.secret);
            applications.add(layer.application);
          }
        });
    return new MissingSecrets(secrets, applications, after.hasKnownReaders());
  }

  /** A variant such as {@code cart+eu.yaml} is a layer only if it has a condition. */
  private static Preview.Edit standIn(String secret) {
    Map<String, String> labels = secret.contains("+") ? Map.of("for.variant", "any") : Map.of();
    return new Preview.Edit(
        secret,
        Content.of(Content.TYPE_DEFAULT, secret, Bytes.EMPTY),
        new ItemMetadata("", "", new TreeMap<>(labels)));
  }

  private static Map<Layer, PlainFiles> layers(
      CandidateApplications candidates, String namespace, Set<String> secrets) {
    Map<Layer, PlainFiles> layers = new HashMap<>();
    for (IndexedApplication candidate : candidates.all()) {
      Application application = candidate.application();
      PlainFiles files = plainFiles(candidates.change().after(), namespace, application);
      application.files().stream()
          .filter(secrets::contains)
          .forEach(secret -> layers.put(new Layer(application.name(), secret), files));
    }
    return layers;
  }

  private static PlainFiles plainFiles(State state, String namespace, Application application) {
    List<String> plain =
        application.files().stream().filter(item -> isPlain(state, namespace, item)).toList();
    if (plain.isEmpty()) {
      return PlainFiles.NONE;
    }
    return plain.stream().anyMatch(application.items()::contains)
        ? PlainFiles.OWN
        : PlainFiles.SHARED;
  }

  /** The stand-ins, and the secrets that the plan writes, are empty in the analysis. */
  private static boolean isPlain(State state, String namespace, String item) {
    Node node = Configs.find(state, namespace, item);
    return node != null && node.data().length() > 0 && !Content.of(node).isEncrypted();
  }
}
