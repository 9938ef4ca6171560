package dev.muster.outbound;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.muster.store.memory.FetchMemory.Fetch;
import dev.muster.store.memory.Heap;
import io.vertx.core.MultiMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A response from a {@link RemoteServer}. Any status of 2xx is a success. */
public final class RemoteResponse implements ApiResponse {
  /** The parser buffers a string before it can be charged. This is 4 Mi on a heap of 256 MiB. */
  private static final int STRING_CHARS_MAX =
      (int) Math.min(8L * Heap.PARSING_CHARS, RemoteServer.RESPONSE_BYTES_MAX);

  private static final ObjectMapper JSON =
      new ObjectMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder().maxStringLength(STRING_CHARS_MAX).build())
              .build());

  /** The average memory of a JSON token in a tree, without its text. */
  private static final int TOKEN_BYTES = 64;

  /** How much of an error's body is searched for a known cause. */
  private static final int ERROR_BYTES_MAX = 64 << 10;

  /**
   * Matches the parts of an error's body that a message may quote. Any other part could contain a
   * secret.
   */
  private static final Pattern KNOWN_CAUSE =
      Pattern.compile(
          "No path to datacenter|No cluster leader|Invalid Service Meta|unable to parse requirement"
              + "|region\\.listing"
              + "|Param '[A-Za-z/]{1,30}' is illegal, "
              + "(illegal characters|the param length should not exceed [0-9]{1,9})");

  private final String request;
  private final int status;
  private final MultiMap headers;
  private final byte[] body;
  private final Fetch memory;

  /** The memory of the JSON trees that have been built from the body. */
  private long treeBytes;

  private @Nullable JsonNode tree;

  RemoteResponse(String request, int status, MultiMap headers, byte[] body, Fetch memory) {
    this.request = request;
    this.status = status;
    this.headers = headers;
    this.body = body;
    this.memory = memory;
  }

  @Override
  public int status() {
    return status;
  }

  /** Returns whether the server, or a proxy before it, cannot serve any request at the moment. */
  boolean isUnavailable() {
    return status >= 502 && status <= 504;
  }

  @Override
  public String header(String name) {
    return Objects.requireNonNullElse(headers.get(name), "");
  }

  /** Throws a {@link RemoteException} that names the likely cause, unless the status is 2xx. */
  public void requireSuccess() {
    if (status / 100 != 2) {
      String hint =
          switch (status) {
            case 401, 403 -> ": check the credential and its permissions";
            case 404 -> ": check the URL and the type";

            default -> status / 100 == 3 ? ": redirects are not followed" : knownCause();
          };
      throw failure("HTTP " + status + hint);
    }
  }

  /** Returns the body of an error as JSON, or a missing node if it is not JSON or too long. */
  JsonNode errorJson() {
    try {
      return JSON.readTree(body, 0, Math.min(body.length, ERROR_BYTES_MAX));
    } catch (IOException notJson) {
      return MissingNode.getInstance();
    }
  }

  private String knownCause() {
    Matcher cause =
        KNOWN_CAUSE.matcher(
            new String(body, 0, Math.min(body.length, ERROR_BYTES_MAX), StandardCharsets.UTF_8));
    return cause.find() ? ": " + cause.group() : "";
  }

  @Override
  public byte[] bytes() {
    requireSuccess();
    return body;
  }

  @Override
  public JsonNode json(String pointer) {
    if (tree == null) {
      parse(parser -> tree = JSON.readTree(parser));
    }
    JsonNode json = tree == null ? MissingNode.getInstance() : tree.at(pointer);
    if (json.isMissingNode() || json.isNull()) {
      throw unexpected();
    }
    return json;
  }

  /**
   * Passes each value at a path of field names to an action, and holds only one of them in memory.
   * An array on the path stands for its elements. Fails unless the status is 2xx, the body is JSON
   * and the first field exists. An empty path stands for the elements of an array.
   */
  public void forEach(List<String> path, Consumer<JsonNode> action) {
    parse(parser -> {
      boolean isList = parser.nextToken() == JsonToken.START_ARRAY && path.isEmpty();
      if (!visit(parser, path, action) && !isList) {
        throw unexpected();
      }
    });
  }

  /** Consumes the parser's current value, and returns whether it has the path's first field. */
  private boolean visit(JsonParser parser, List<String> path, Consumer<JsonNode> action)
      throws IOException {
    boolean hasField = false;
    if (parser.hasToken(JsonToken.START_ARRAY)) {
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        visit(parser, path, action);
      }
    } else if (parser.hasToken(JsonToken.START_OBJECT) && path.isEmpty()) {
      action.accept(JSON.readTree(parser));
    } else if (parser.hasToken(JsonToken.START_OBJECT)) {
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        boolean isOnPath = parser.currentName().equals(path.get(0));
        if (parser.nextToken() != JsonToken.VALUE_NULL && isOnPath) {
          hasField = true;
          visit(parser, path.subList(1, path.size()), action);
        } else {
          parser.skipChildren();
        }
      }
    }
    releaseTrees();
    return hasField;
  }

  private interface Reader {
    void read(JsonParser parser) throws IOException;
  }

  /** Reads the body with a parser that charges each token, because a tree can dwarf its text. */
  private void parse(Reader reader) {
    requireSuccess();
    try (var parser =
        new JsonParserDelegate(JSON.createParser(body)) {
          @Override
          public @Nullable JsonToken nextToken() throws IOException {
            JsonToken token = super.nextToken();
            long bytes = TOKEN_BYTES + (token == JsonToken.FIELD_NAME ? 0 : 2L * getTextLength());
            memory.charge(bytes);
            treeBytes += bytes;
            return token;
          }
        }) {
      reader.read(parser);
    } catch (StreamConstraintsException exceeded) {
      throw failure(
          "JSON that is nested too deeply, or has a value that is too long for this heap");
    } catch (IOException mayContainSecrets) {
      throw failure("invalid JSON: check the URL and the type");
    }
  }

  private void releaseTrees() {
    memory.release(treeBytes);
    treeBytes = 0;
  }

  /** Returns the response's memory before its fetch ends. Call it once, after the last read. */
  public void release() {
    releaseTrees();
    memory.release(body.length);
  }

  private RemoteException unexpected() {
    return failure("an unexpected response: check the URL and the type");
  }

  /** Returns an exception that names the request and what it returned. */
  public RemoteException failure(String returned) {
    return new RemoteException(request + " returned " + returned, status);
  }
}
