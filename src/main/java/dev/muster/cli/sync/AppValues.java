package dev.muster.cli.sync;

import dev.muster.cli.reader.ApplicationTypo;
import dev.muster.cli.reader.EffectiveResponse;
import dev.muster.cli.reader.ReaderOptions;
import dev.muster.client.internal.agent.Agent;
import dev.muster.client.internal.agent.Feed;
import dev.muster.config.effective.merge.ReferenceResolver;
import dev.muster.error.MusterException;
import dev.muster.format.Property;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads an application's effective configuration. References are resolved here, because they may
 * name environment variables, which must not be sent to the server.
 */
final class AppValues {
  /**
   * The configuration in one state of the cluster.
   *
   * @param unresolved the first reference without a value in each key that has one
   * @param problem why the references cannot be resolved, in which case there are no properties
   */
  record Reading(
      EffectiveResponse response,
      SortedMap<String, Property> properties,
      SortedMap<String, String> unresolved,
      @Nullable String problem) {
    SecretMask mask() {
      return new SecretMask(
          response
              .body()
              .path("properties")
              .valueStream()
              .filter(property -> property.path("secret").asBoolean())
              .map(property -> properties.get(property.path("key").asText()))
              .filter(Objects::nonNull)
              .map(Property::value)
              .toList());
    }
  }

  private final Agent agent;
  private final String app;
  private final ReaderOptions reader;
  private final Feed<Agent.Effective> feed;
  private final @Nullable Function<String, Optional<String>> environment;
  private boolean isNameChecked;

  /**
   * Creates a reader.
   *
   * @param envFiles items that the same client reads as env files. They are left out here
   * @param environment looks up a key that no item defines; null leaves all references as written
   */
  AppValues(
      Agent agent,
      String app,
      ReaderOptions reader,
      List<String> envFiles,
      @Nullable Function<String, Optional<String>> environment) {
    this.agent = agent;
    this.app = app;
    this.reader = reader;
    this.feed = reader.effective(agent, app, envFiles, environment != null);
    this.environment = environment;
  }

  /** Reads the configuration. The first read fails if a name looks misspelt. */
  Reading read(boolean isLocal) {
    var response = EffectiveResponse.of(feed.read(isLocal));
    if (!isNameChecked) {
      ApplicationTypo.check(agent, app, reader, response.revisions().keySet());
      isNameChecked = true;
    }
    return resolve(response);
  }

  List<CompletableFuture<Boolean>> poll() {
    return feed.poll();
  }

  private Reading resolve(EffectiveResponse response) {
    SortedMap<String, String> unresolved = new TreeMap<>();
    if (environment == null) {
      return new Reading(response, response.written(), unresolved, null);
    }
    try {
      SortedMap<String, Property> properties =
          ReferenceResolver.resolveAll(
              response.written(),
              environment,
              (key, reference) -> unresolved.putIfAbsent(key, reference));
      return new Reading(response, properties, unresolved, null);
    } catch (MusterException e) {
      return new Reading(response, new TreeMap<>(), unresolved, e.detail());
    }
  }
}
