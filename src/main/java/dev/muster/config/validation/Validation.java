package dev.muster.config.validation;

import dev.muster.config.application.Application;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Planner;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.search.Variant;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.config.transfer.InvalidFiles;
import dev.muster.format.FormatException;
import dev.muster.format.schema.SchemaCheck;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Imports files into an empty namespace in memory, and loads every configuration that they
 * describe. One instance serves one run.
 */
public final class Validation {
  private static final String NAMESPACE = ScratchNamespace.NAME;

  /** A JSON Schema for an item or, if the target ends with a slash, for a folder's items. */
  public record SchemaFile(String target, String file, byte[] json) {}

  /**
   * What a run has found.
   *
   * @param configurations the number of combinations of application, profile and labels
   * @param errors sorted by file and line
   */
  public record Report(
      int files, int configurations, List<Finding> errors, List<String> warnings) {}

  private final Secrets keyless = new Secrets(MasterKeys.NONE);
  private final ScratchNamespace scratch = new ScratchNamespace();
  private final Set<String> invalidItems = new HashSet<>();
  private final Set<String> variables;
  private final SortedSet<Finding> errors =
      new TreeSet<>(
          Comparator.comparing(Finding::file)
              .thenComparingInt(Finding::line)
              .thenComparing(Finding::message));

  private Validation(Set<String> variables) {
    this.variables = variables;
  }

  /**
   * Checks a bundle.
   *
   * @param secrets the items that exist only on the server
   * @param variables the keys and variables that the environment or a secret supplies
   */
  public static Report run(
      Bundle bundle, List<SchemaFile> schemas, Set<String> secrets, Set<String> variables) {
    var run = new Validation(variables);
    schemas.forEach(run::addSchema);
    run.importFiles(bundle);
    schemas.forEach(schema -> run.requireItems(schema, bundle));
    Stream.concat(secrets.stream(), bundle.omittedSecrets().stream())
        .filter(secret -> !bundle.items().containsKey(secret))
        .forEach(run.scratch::putEmpty);
    List<ClientSpec> clients = run.clients();
    clients.forEach(run::load);
    return new Report(
        bundle.items().size(), clients.size(), List.copyOf(run.errors), bundle.warnings());
  }

  private void addSchema(SchemaFile schema) {
    try {
      SchemaCheck.compile(schema.json);
      scratch.putSchema(schema.target, schema.json);
    } catch (FormatException invalid) {
      invalid
          .problems()
          .forEach(at -> errors.add(new Finding(schema.file, at.line(), at.message())));
    }
  }

  /** A schema with a misspelt target would check nothing. */
  private void requireItems(SchemaFile schema, Bundle bundle) {
    String target = schema.target;
    if (bundle.items().keySet().stream()
        .noneMatch(item -> target.endsWith("/") ? item.startsWith(target) : item.equals(target))) {
      String message = "The directory has no '%s'. A folder's name must end with a slash.";
      errors.add(new Finding(schema.file, 0, message.formatted(target)));
    }
  }

  /** Stores the valid files. An invalid one is stored empty, so that it causes no more errors. */
  private void importFiles(Bundle source) {
    State state = scratch.state();
    Bundle bundle = InvalidFiles.checkNames(state, NAMESPACE, source, false);
    bundle.problems().forEach(at -> errors.add(Finding.of(at)));
    var changes = BundleChanges.of(state, NAMESPACE, "", bundle, BundleChanges.Mode.MERGE);
    Plan plan =
        new Planner(keyless).plan(state, new ChangeSet(NAMESPACE, changes, Publication.ANONYMOUS));
    for (Blocker problem : plan.problems()) {
      errors.addAll(
          Finding.ofRejection(Objects.requireNonNullElse(problem.item(), ""), problem.error()));
    }
    plan.steps().forEach(step -> scratch.put(step.item(), Objects.requireNonNull(step.after())));
    for (String item : plan.invalidItems()) {
      // If its name is the problem, nothing can read it.
      if (Blocker.from(item, () -> scratch.putEmpty(item)).isEmpty()) {
        invalidItems.add(item);
      }
    }
  }

  /** Returns each application without a profile and with each of its own, for all its labels. */
  private List<ClientSpec> clients() {
    ApplicationIndex index = ApplicationIndex.of(scratch.state(), NAMESPACE);
    if (index.isTruncated()) {
      errors.add(new Finding("", 0, "There are too many applications and profiles to load all."));
    }
    List<Application> applications =
        index.applications().isEmpty()
            ? Stream.ofNullable(index.find(LayerName.DEFAULTS)).toList()
            : index.applications();
    List<ClientSpec> clients = new ArrayList<>();
    for (Application application : applications) {
      ClientSpec plain = ClientSpec.of(NAMESPACE, application.name(), List.of());
      Set<SortedMap<String, String>> labelSets = labelSets(application, index.withOwnRules(plain));
      Stream.concat(
              Stream.of(plain),
              application.profiles().stream().map(each -> plain.withProfiles(List.of(each))))
          .map(index::withOwnRules)
          .forEach(client -> labelSets.forEach(labels -> clients.add(client.withLabels(labels))));
    }
    return clients;
  }

  /** Returns no labels, and those that each of an application's variants and documents needs. */
  private Set<SortedMap<String, String>> labelSets(Application application, ClientSpec rules) {
    Set<SortedMap<String, String>> labelSets = new LinkedHashSet<>();
    labelSets.add(Collections.emptySortedMap());
    for (String item : application.files()) {
      Node node = Objects.requireNonNull(Configs.find(scratch.state(), NAMESPACE, item));
      labelSets.add(Variant.of(item, node).conditions());
      ParsedItemCache.SHARED
          .forClient(rules)
          .get(item, node)
          .sections()
          .forEach(section -> labelSets.add(new TreeMap<>(section.activation().labels())));
    }
    return labelSets;
  }

  private void load(ClientSpec client) {
    try {
      Layers layers = new EffectiveConfigs(keyless).layers(scratch.state(), client);
      EffectiveConfig config = EffectiveConfig.of(layers, true);
      // An invalid file may define the keys that seem to be missing.
      if (Collections.disjoint(layers.revisions().keySet(), invalidItems)) {
        errors.addAll(new ReferenceTypos(config, variables, client.configServer() != null).find());
      }
    } catch (EffectiveException failure) {
      errors.add(Finding.ofFailure(failure, client.app()));
    }
  }
}
