package dev.muster.client;

import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A resource that can be read, watched and cached: an item, the services, a service's instances, an
 * election or a group.
 *
 * @param path below {@code /api/v1/}, with the query; also the cache key
 * @param item the item's name as requested, or empty for other resources
 * @param notFoundCode the error code that means it does not exist, or empty if it always exists
 * @param kind null if the resource ends with its cluster, as everything that sessions hold does
 * @param reader converts a 200 response to a snapshot
 */
record Resource(
    String path,
    String item,
    String notFoundCode,
    EmptyCluster.@Nullable Kind kind,
    Reader reader) {
  private static final String UNKNOWN_NAMESPACE = "unknown-namespace";

  /** Converts a response to a snapshot, fetching further pages if needed. */
  @FunctionalInterface
  interface Reader {
    /**
     * Reads the response, and fails if any page is invalid.
     *
     * @param leftMillis the time remaining for further requests
     */
    CompletableFuture<ResourceSnapshot> read(ApiResponse response, LongSupplier leftMillis);
  }

  static Resource item(String namespace, String item) {
    return new Resource(
        ApiPaths.item(namespace, item),
        item,
        MusterException.UNKNOWN_ITEM,
        EmptyCluster.Kind.ITEMS,
        (response, leftMillis) ->
            response.etag() > 0
                ? CompletableFuture.completedFuture(ResourceSnapshot.of(response))
                : CompletableFuture.failedFuture(missingEtag(response)));
  }

  static Resource instances(
      String namespace, String service, Selection selection, CallExecutor calls) {
    return list(
        ApiPaths.instances(namespace, service) + "?" + selection.query(),
        EmptyCluster.Kind.SERVICES,
        calls,
        InstanceJson::decode);
  }

  static Resource services(String namespace, CallExecutor calls) {
    return list(
        ApiPaths.namespace(namespace) + "/services?limit=" + Limits.INSTANCE_PAGE_SIZE,
        EmptyCluster.Kind.SERVICES,
        calls,
        Resource::serviceNames);
  }

  static List<String> serviceNames(ResourceSnapshot snapshot) {
    return PagedListReader.split(snapshot).stream()
        .flatMap(page -> JsonBody.of(page).objects("services").stream())
        .map(service -> service.text("name"))
        .toList();
  }

  static Resource group(String namespace, String group, CallExecutor calls) {
    return list(
        ApiPaths.named(namespace, "groups", group) + "?limit=" + Limits.INSTANCE_PAGE_SIZE,
        null,
        calls,
        Group::members);
  }

  private static Resource list(
      String path,
      EmptyCluster.@Nullable Kind kind,
      CallExecutor calls,
      Consumer<ResourceSnapshot> check) {
    return new Resource(
        path,
        "",
        "",
        kind,
        (response, leftMillis) ->
            response.etag() >= 0
                ? new PagedListReader(calls, path, Call::get, leftMillis, check).read(response)
                : CompletableFuture.failedFuture(missingEtag(response)));
  }

  static Resource election(String namespace, String election) {
    return new Resource(
        ApiPaths.election(namespace, election),
        "",
        "",
        null,
        (response, leftMillis) ->
            response.etag() >= 0
                ? CompletableFuture.completedFuture(ResourceSnapshot.of(response))
                : CompletableFuture.failedFuture(missingEtag(response)));
  }

  /** Returns the error for a missing ETag, without which changes could not be detected. */
  private static MusterException missingEtag(ApiResponse response) {
    return new MusterException(
        MusterException.INVALID_ANSWER,
        response.server() + " returned content without a valid ETag");
  }

  /**
   * Returns whether a read may return this snapshot during an outage. A missing item does not
   * qualify: it may exist by now, and an empty result cannot be marked as stale.
   */
  boolean isUsableOffline(@Nullable ResourceSnapshot known) {
    return known != null && (known.exists() || notFoundCode.isEmpty());
  }

  /** Returns whether an item is missing, or a list of services or instances has no entries. */
  boolean isEmpty(ResourceSnapshot snapshot) {
    return isItem()
        ? !snapshot.exists()
        : PagedListReader.split(snapshot).stream()
            .map(JsonBody::of)
            .allMatch(
                page -> page.objects(page.has("services") ? "services" : "instances").isEmpty());
  }

  boolean isItem() {
    return !item.isEmpty();
  }

  /**
   * Returns whether the response means that the resource does not exist, which is not a failure.
   */
  boolean isAbsent(ApiResponse response) {
    return response.status() == 404
        && !notFoundCode.isEmpty()
        && response.code().equals(notFoundCode);
  }

  /** Returns whether the namespace does not exist, in which case a poll cannot wait. */
  static boolean isUnknownNamespace(ApiResponse response) {
    return response.status() == 404 && response.code().equals(UNKNOWN_NAMESPACE);
  }
}
