package dev.muster.protocol.rest.config;

import dev.muster.config.delivery.Watchlist.Difference;
import dev.muster.config.item.Content;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Json;
import dev.muster.protocol.http.ResponseCache;
import dev.muster.service.Payload;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a batch poll is answered with. Each item is encoded by itself: of a change that wakes a
 * thousand polls, all of them share one encoding. Secrets are encoded for each who asks.
 *
 * @param told what the client is told of the content that is kept of an item
 */
public record BatchAnswer(
    State state,
    List<Difference> differences,
    boolean content,
    BiFunction<Difference, Content, Content> told) {
  /** More would drive out of {@link ResponseCache} what others share. */
  private static final int SHARED_ITEMS_MAX = 16;

  private static final int AT_ONCE_ITEMS_MAX = 128;

  /**
   * An item that is something else now, as clients see it; absent members are left out.
   *
   * @param rollout whether this is a content that only some are given: who applies it is to say
   *     what came of it
   */
  public record Changed(
      String namespace,
      String name,
      long revision,
      @Nullable Boolean deleted,
      @Nullable Boolean rollout,
      @Nullable String contentType,
      @Nullable Integer size,
      @Nullable String content,
      @Nullable String contentBase64) {

    static Changed gone(Difference difference) {
      return new Changed(
          difference.namespace(),
          difference.name(),
          difference.revision(),
          true,
          null,
          null,
          null,
          null,
          null);
    }

    static Changed of(Difference difference, Content content, Payload payload) {
      return new Changed(
          difference.namespace(),
          difference.name(),
          difference.revision(),
          null,
          difference.ofRollout() ? true : null,
          content.type(),
          content.data().length(),
          payload.content(),
          payload.contentBase64());
    }
  }

  /** The answer as a whole; for its description only, as it is put together from encoded items. */
  public record Changes(long revision, List<Changed> changed, boolean more) {}

  /** Nothing is something else, up to this revision. */
  static HttpResult empty(long revision) {
    return HttpResult.of(200)
        .withRevision(revision)
        .withJson(new Changes(revision, List.of(), false));
  }

  /** Whether encoding it takes long. */
  boolean isLong() {
    long bytes = 0;
    for (Difference difference : differences) {
      Node item = difference.item();
      if (content && item != null && Content.of(item).isSealed()) {
        return true;
      }
      bytes += item == null || !content ? 0 : item.data().length();
    }
    return bytes > Workers.INLINE_BYTES_MAX || differences.size() > AT_ONCE_ITEMS_MAX;
  }

  /**
   * With as many items as {@link RequestLimits#CONTENTS_BYTES_MAX} holds, but one at least.
   *
   * @param sent is told of each
   */
  HttpResult encode(ResponseCache encoded, Consumer<Difference> sent) {
    ByteArrayOutputStream json = new ByteArrayOutputStream(512);
    json.writeBytes(ascii("{\"revision\":" + state.revision() + ",\"changed\":["));
    int head = json.size();
    boolean more = false;
    for (Difference difference : differences) {
      byte[] item = encode(difference, encoded);
      if (json.size() == head) {
        json.writeBytes(item);
      } else if (json.size() + item.length < RequestLimits.CONTENTS_BYTES_MAX) {
        json.write(',');
        json.writeBytes(item);
      } else {
        more = true;
        break;
      }
      sent.accept(difference);
    }
    json.writeBytes(ascii("],\"more\":" + more + "}"));
    return HttpResult.of(200, state).withJson(HttpResult.JSON, json.toByteArray());
  }

  private byte[] encode(Difference difference, ResponseCache encoded) {
    Node item = difference.item();
    if (item == null) {
      return Json.encode(Changed.gone(difference));
    }
    if (differences.size() > SHARED_ITEMS_MAX || Content.of(item).isSealed()) {
      return Json.encode(changed(difference, item));
    }
    // Some may be given another content, of another revision.
    String which = difference.revision() + "\n" + content;
    String key = "poll\n" + difference.namespace() + '\n' + difference.name() + '\n' + which;
    return encoded.json(key, item, () -> changed(difference, item));
  }

  private Changed changed(Difference difference, Node item) {
    Content kept = Content.of(item);
    if (!content) {
      return Changed.of(difference, kept, Payload.NONE);
    }
    Content shown = told.apply(difference, kept);
    return Changed.of(difference, shown, Payload.of(shown.data()));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
