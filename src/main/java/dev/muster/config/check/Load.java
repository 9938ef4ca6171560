package dev.muster.config.check;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.PartialConfig;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.search.Footprint;
import dev.muster.config.effective.search.LayerSearch;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.secret.SecretException;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One attempt to load a configuration as a process would, and what the attempt has looked for. */
final class Load implements Viewer {
  /** The items that the search has read or missed. */
  final Set<String> items = new HashSet<>();

  /** The names, such as {@code shared/db}, whose files it has looked for in all forms. */
  final Set<String> stems = new HashSet<>();

  private final Set<String> secrets = new HashSet<>();
  private final LayerSource source;
  private final Predicate<Rollout> canaries;
  private final List<String> requestedProfiles;
  private boolean computesNames;
  private boolean isResolved;
  private @Nullable Layers layers;
  private @Nullable PartialConfig config;
  private @Nullable MusterException error;

  /** Searches for the layers, with the content of the selected canaries. */
  Load(LayerSource source, ClientSpec client, Predicate<Rollout> canaries) {
    this.source = source;
    this.canaries = canaries;
    this.requestedProfiles = client.profiles();
    try {
      layers =
          LayerSearch.find(source.state, client, this, (item, node) -> read(client, item, node));
    } catch (EffectiveException | SecretException failure) {
      error = failure;
    }
  }

  private ParsedItem read(ClientSpec client, String item, Node node) {
    if (source.isSecret(item, node)) {
      secrets.add(item);
    }
    ParsedItem parsed = source.read(client, item, node);
    computesNames |= source.computesNames(parsed);
    return parsed;
  }

  /** Resolves the references, and returns why the configuration fails, or null. */
  @Nullable MusterException failure() {
    if (layers != null && !isResolved) {
      error = source.budget.check(config());
      isResolved = true;
    }
    return error;
  }

  /** Returns whether it fails. A label that a repository no longer has is meant to get a 404. */
  boolean isBroken() {
    MusterException failure = failure();
    return failure != null && failure.code() != ErrorCode.NOT_FOUND;
  }

  /** Returns the values of a configuration that has no {@link #failure}. */
  PartialConfig config() {
    if (config == null) {
      config = new PartialConfig(Objects.requireNonNull(layers));
    }
    return config;
  }

  /** Returns a new set of the items that are layers. */
  Set<String> layerItems() {
    return new HashSet<>(layers == null ? Set.of() : layers.revisions().keySet());
  }

  /** Returns the names of the files that can change the result, each for all of its forms. */
  Stream<String> names() {
    Stream<String> ofProfiles =
        (layers == null ? requestedProfiles : layers.profiles())
            .stream().flatMap(profile -> stems.stream().map(stem -> stem + "-" + profile));
    return Stream.of(Stream.of(RepositoryLayout.ITEM), items.stream(), stems.stream(), ofProfiles)
        .flatMap(names -> names.map(Footprint::normalize));
  }

  /** Returns whether a change to a plain value can make this configuration fail. */
  boolean dependsOnValues() {
    return computesNames;
  }

  /** Returns the secrets that a failure's message may quote. */
  Set<String> quotableSecrets(MusterException failure) {
    return failure.member("item") instanceof String item && !secrets.contains(item)
        ? Set.of()
        : secrets;
  }

  @Override
  public boolean mayReveal(String item) {
    return true; // The source decides about the values.
  }

  @Override
  public void checkRead(String item) {
    items.add(item);
  }

  @Override
  public void lookedFor(String stem) {
    stems.add(stem);
  }

  @Override
  public boolean receives(Rollout rollout) {
    return canaries.test(rollout);
  }
}
