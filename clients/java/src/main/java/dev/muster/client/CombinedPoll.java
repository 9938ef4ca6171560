package dev.muster.client;

import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.codec.Texts;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One {@code POST /poll} that stands for the requests of several watches. */
final class CombinedPoll {
  /** The request of one watch, and the future for its response. */
  static final class Part {
    final Call call;

    /** Null unless the call is itself a batch poll of items. */
    final @Nullable BatchPollRequest items;

    final CompletableFuture<ApiResponse> response = new CompletableFuture<>();

    Part(Call call, @Nullable BatchPollRequest items) {
      this.call = call;
      this.items = items;
    }

    /** Returns whether the part can join a request to this cluster. */
    boolean fits(String cluster) {
      return (call.cluster() == null || cluster.equals(call.cluster()))
          && (call.etag() >= 0 || !call.headers().containsKey("If-None-Match"));
    }
  }

  /**
   * A part's share of the response.
   *
   * @param response null if the part must be sent on its own to get one
   * @param isNews false if the response says nothing that the watch does not know
   */
  record Share(Part part, @Nullable ApiResponse response, boolean isNews) {
    void deliver() {
      if (response != null) {
        part.response.complete(response);
      }
    }
  }

  private CombinedPoll() {}

  static Call call(List<Part> parts, String cluster) {
    StringJoiner items = new StringJoiner(",");
    StringJoiner watches = new StringJoiner(",");
    for (Part part : parts) {
      if (part.items != null) {
        items.add(part.items.itemsJson());
      } else {
        long etag = part.call.etag();
        watches.add(
            "{\"path\":"
                + Json.quote(part.call.path())
                + (etag < 0 ? "}" : ",\"etag\":" + etag + "}"));
      }
    }
    String body = "{\"content\":true,\"items\":[" + items + "],\"watches\":[" + watches + "]}";
    return Call.batchPoll(Texts.utf8(body), parts.get(0).call.waitSeconds())
        .inCluster(cluster)
        .minimal();
  }

  /** Divides a response among the parts. After an error, each part must find its own. */
  static List<Share> split(List<Part> parts, @Nullable ApiResponse response) {
    try {
      if (response != null && response.status() == 200) {
        return split(parts, response, new JsonBody(Json.envelope(response.body(), "body")));
      }
    } catch (Json.MalformedException | MusterException unusable) {
      // One malformed body must not fail the other watches.
    }
    return parts.stream().map(part -> new Share(part, null, true)).toList();
  }

  private static List<Share> split(List<Part> parts, ApiResponse response, JsonBody body) {
    Set<String> changed =
        body.objects("changed").stream().map(item -> item.text("name")).collect(Collectors.toSet());
    Iterator<JsonBody> results =
        (body.has("watches") ? body.objects("watches") : List.<JsonBody>of()).iterator();
    List<Share> shares = new ArrayList<>();
    for (Part part : parts) {
      if (part.items != null) {
        // A truncated response may have left out this part's changes.
        shares.add(
            new Share(
                part,
                response,
                response.isCutOff() || body.flag("more") || part.items.includesAny(changed)));
      } else {
        ApiResponse own = results.hasNext() ? toResponse(response, results.next()) : null;
        if (own != null && own.status() == 304 && own.revision() < 0) {
          // The server has not read this watch again, so the part just stays in the poll.
          if (own.isCutOff()) {
            shares.add(new Share(part, null, true));
          }
          continue;
        }
        shares.add(
            new Share(
                part,
                own,
                own == null
                    || own.isCutOff()
                    || own.status() != 304
                    || own.etag() != part.call.etag()));
      }
    }
    return shares;
  }

  /** Returns null if the response was full, or if another server may give a better result. */
  private static @Nullable ApiResponse toResponse(ApiResponse whole, JsonBody result) {
    int status = (int) result.number("status");
    if (status >= 500 || status == 429) {
      return null;
    }
    return whole.part(
        status,
        result.has("revision") ? result.number("revision") : -1,
        result.has("etag") ? result.number("etag") : -1,
        result.has("body") ? Texts.utf8(result.text("body")) : new byte[0]);
  }
}
