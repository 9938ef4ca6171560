package dev.muster.client;

import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Reads all pages of an instance or member list and joins them with newlines, which the servers'
 * JSON never contains. Starts again if the ETag changes between pages.
 */
final class PagedListReader {
  private final CallExecutor calls;
  private final String path;
  private final Function<String, Call> get;
  private final LongSupplier leftMillis;
  private final Consumer<ResourceSnapshot> check;
  private int attempts;

  /**
   * Creates a reader for one list.
   *
   * @param path must already have a query
   * @param get creates the request for a path
   * @param check throws if the list cannot be decoded, so that it is never cached or delivered
   */
  PagedListReader(
      CallExecutor calls,
      String path,
      Function<String, Call> get,
      LongSupplier leftMillis,
      Consumer<ResourceSnapshot> check) {
    this.calls = calls;
    this.path = path;
    this.get = get;
    this.leftMillis = leftMillis;
    this.check = check;
  }

  /** Splits a list back into its pages. */
  static List<byte[]> split(ResourceSnapshot snapshot) {
    List<byte[]> pages = new ArrayList<>();
    byte[] content = snapshot.content();
    int start = 0;
    for (int end = 0; end <= content.length; end++) {
      if (end == content.length || content[end] == '\n') {
        if (end > start) {
          pages.add(Arrays.copyOfRange(content, start, end));
        }
        start = end + 1;
      }
    }
    return pages;
  }

  CompletableFuture<ResourceSnapshot> read(ApiResponse first) {
    attempts++;
    return readFrom(first, first, new ByteArrayOutputStream(), 1);
  }

  private CompletableFuture<ResourceSnapshot> readFrom(
      ApiResponse first, ApiResponse page, ByteArrayOutputStream content, int pages) {
    if (page.status() != 200) {
      return CompletableFuture.failedFuture(
          MusterException.from(page, MusterException.Outcome.NOT_DONE));
    }
    if (page.etag() != first.etag() || !page.cluster().equals(first.cluster())) {
      return attempts < Limits.INSTANCE_PAGING_TRIES_MAX
          ? calls.tryEachServer(get.apply(path), leftMillis.getAsLong()).thenCompose(this::read)
          : CompletableFuture.failedFuture(
              new MusterException(
                  MusterException.LIST_CHANGED,
                  path + " changed " + attempts + " times while its pages were read"));
    }
    content.writeBytes(page.body());
    String next;
    try {
      next = Json.object(page.body()).get("next") instanceof String cursor ? cursor : "";
    } catch (Json.MalformedException e) {
      return CompletableFuture.failedFuture(
          new MusterException(
              MusterException.INVALID_ANSWER, page.server() + ": " + e.getMessage()));
    }
    if (next.isEmpty()) {
      return toSnapshot(first, content.toByteArray());
    }
    if (pages == Limits.INSTANCE_PAGES_MAX) {
      return CompletableFuture.failedFuture(
          new MusterException(
              MusterException.LIMIT_EXCEEDED,
              path + " has more than " + pages + " pages of " + Limits.INSTANCE_PAGE_SIZE));
    }
    content.write('\n');
    return calls
        .tryEachServer(
            get.apply(path + "&cursor=" + ApiPaths.encode(next, "")), leftMillis.getAsLong())
        .thenCompose(response -> readFrom(first, response, content, pages + 1));
  }

  private CompletableFuture<ResourceSnapshot> toSnapshot(ApiResponse first, byte[] content) {
    ResourceSnapshot snapshot =
        new ResourceSnapshot(
            first.cluster(), first.revision(), first.etag(), "application/json", content);
    try {
      check.accept(snapshot);
      return CompletableFuture.completedFuture(snapshot);
    } catch (MusterException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
