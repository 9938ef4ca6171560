package dev.muster.cli.sync;

import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.sync.InstanceLists.Query;
import dev.muster.client.internal.agent.Agent;
import dev.muster.concurrent.ExponentialBackoff;
import dev.muster.format.Property;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Files that templates render from instances and from an application's configuration. Rendering
 * shows which services the templates use.
 */
final class TemplateSource implements SyncSource {
  /** Longer than a long poll. It ends the wait of templates that use nothing. */
  private static final long WAIT_SECONDS_MAX = 60;

  private volatile Templates templates;
  private final InstanceLists lists;
  private final @Nullable AppValues values;
  private final SyncDirectory directory;
  private final Consumer<String> warnings;
  private final TemplateInstances instances;

  /** The lists in the last snapshot, as the templates have seen them. */
  private final Map<Query, List<Map<String, Object>>> used = new HashMap<>();

  /** The configuration values in the last snapshot. Other secrets cannot be in its files. */
  private final Set<String> usedValues = new HashSet<>();

  /** Completes once the templates are newer than the last snapshot. */
  private volatile CompletableFuture<Boolean> newTemplates = new CompletableFuture<>();

  private boolean changesFiles;

  /** The snapshots since the last one that the program has loaded. */
  private int attempts;

  /**
   * Creates a source.
   *
   * @param values the configuration, or null if the user has named no application
   */
  TemplateSource(
      Templates templates,
      InstanceLists lists,
      @Nullable AppValues values,
      SyncDirectory directory,
      Consumer<String> warnings) {
    this.templates = templates;
    this.lists = lists;
    this.values = values;
    this.directory = directory;
    this.warnings = warnings;
    this.instances = new TemplateInstances(TemplateInstances::lookUp, warnings);
  }

  /** Uses other templates from now on, and ends the wait for a change. Any thread may call it. */
  void replaceTemplates(Templates next) {
    templates = next;
    newTemplates.complete(true);
  }

  /** Always needs a quorum, because a stale list could lack the instances that are running. */
  @Override
  public Snapshot read(boolean isLocal) throws IOException, InterruptedException {
    attempts++;
    newTemplates = new CompletableFuture<>();
    lists.refresh();
    AppValues.Reading reading = values == null ? null : values.read(false);
    Map<String, Long> revisions = reading == null ? Map.of() : reading.response().revisions();
    SecretMask mask = reading == null ? SecretMask.NONE : reading.mask();
    if (reading != null && reading.problem() != null) {
      return Snapshot.unusable(revisions, reading.problem());
    }
    Templates.Rendered rendered;
    try {
      rendered = render(reading);
    } catch (CliException e) {
      // After an update from this cluster, a refusal suggests that a change names a wrong service.
      boolean isEmptyCluster = e.isLikeEmptyCluster() && !lists.hasApplied();
      if (e.isTransient() || e.hasCode(ApiClient.WRONG_CLUSTER) || isEmptyCluster) {
        throw e;
      }
      return Snapshot.unusable(revisions, mask.apply(String.valueOf(e.getMessage())));
    }
    boolean replacesFile = directory.wouldReplace(rendered.files());
    if (replacesFile && !used.isEmpty() && used.keySet().stream().allMatch(this::looksWrong)) {
      return withoutInstances(revisions, mask);
    }
    used.keySet().stream()
        .filter(lists::isAbsent)
        .forEach(query -> warnings.accept("The service " + query.service() + " has no instances."));
    changesFiles = replacesFile || directory.isReloadPending() || directory.isUnused();
    return new Snapshot(
        rendered.files(), revisions, null, mask.retaining(usedValues), rendered.generation());
  }

  /**
   * Keeps the existing files. After an update from this cluster, a change has probably named the
   * wrong service. Before one, the instances may still register, so this fails as in an outage.
   */
  private Snapshot withoutInstances(Map<String, Long> revisions, SecretMask mask) {
    List<String> services = used.keySet().stream().map(Query::service).distinct().sorted().toList();
    String reason =
        mask.apply(
            "The new files would have no instance of %s, so the existing ones stay."
                .formatted(services));
    String message =
        reason + " Check the namespace and the names, register an instance, or remove the files.";
    if (!lists.hasApplied()) {
      throw new CliException(message, 503);
    }
    return Snapshot.unusable(revisions, new Problem(message, reason));
  }

  private Templates.Rendered render(AppValues.@Nullable Reading reading) throws IOException {
    used.clear();
    usedValues.clear();
    try {
      return templates.render(
          new Templates.Data() {
            @Override
            public List<Map<String, Object>> instances(Query query) {
              return used.computeIfAbsent(query, first -> instances.of(query, lists.get(query)));
            }

            @Override
            public @Nullable Property property(String key) {
              return propertyOf(reading, key);
            }

            @Override
            public Set<String> keys() {
              return reading == null ? Set.of() : reading.properties().keySet();
            }
          },
          directory.salt());
    } finally {
      instances.forgetUnused();
    }
  }

  /**
   * Returns whether a list is empty at its first use, for a reason that suggests a mistake: a wrong
   * name, namespace or cluster, or a resolver that is down. A service that has lost its instances
   * while this process watched it is really empty.
   */
  private boolean looksWrong(Query query) {
    return !lists.wasApplied(query)
        && Objects.requireNonNull(used.get(query)).isEmpty()
        && (lists.isAbsent(query)
            || lists.get(query).stream().anyMatch(TemplateInstances::getsTraffic));
  }

  private @Nullable Property propertyOf(AppValues.@Nullable Reading reading, String key) {
    if (reading == null) {
      throw new CliException("config('" + key + "') requires --app.", 422);
    }
    String reference = reading.unresolved().get(key);
    if (reference != null) {
      throw new CliException(reading.response().describeUnresolved(key, reference), 422);
    }
    Property property = reading.properties().get(key);
    if (property != null) {
      usedValues.add(property.value());
    }
    return property;
  }

  @Override
  public void markApplied() throws InterruptedException {
    lists.markApplied(used.keySet(), changesFiles);
    attempts = 0;
  }

  /** Also asks for a new snapshot after an idle poll, so that host names are resolved again. */
  @Override
  public boolean awaitChange(Agent agent) throws InterruptedException {
    if (attempts > 0) {
      // The check or the reload has failed, and a poll for the unconfirmed lists would not wait.
      Thread.sleep(ExponentialBackoff.pauseMillis(attempts, 1_000, 8_000));
      return true;
    }
    List<CompletableFuture<Boolean>> polls = new ArrayList<>(lists.poll());
    if (values != null) {
      polls.addAll(values.poll());
    }
    polls.add(newTemplates.copy().completeOnTimeout(true, WAIT_SECONDS_MAX, TimeUnit.SECONDS));
    agent.awaitChange(polls);
    return true;
  }

  @Override
  public void close() {
    lists.close();
  }
}
