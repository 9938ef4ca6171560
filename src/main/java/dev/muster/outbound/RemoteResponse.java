package dev.muster.outbound;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.MultiMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A complete response from a {@link RemoteServer}. The body can be read only if the status is 2xx,
 * so a caller cannot mistake an error for data.
 */
public final class RemoteResponse {
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * Matches the parts of an error's body that a message may quote. Any other part could contain a
   * secret.
   */
  private static final Pattern KNOWN_CAUSE =
      Pattern.compile(
          "No path to datacenter|No cluster leader|Invalid Service Meta"
              + "|Param '[A-Za-z/]{1,30}' is illegal, "
              + "(illegal characters|the param length should not exceed [0-9]{1,9})");

  private final String request;
  private final int status;
  private final MultiMap headers;
  private final byte[] body;

  RemoteResponse(String request, int status, MultiMap headers, byte[] body) {
    this.request = request;
    this.status = status;
    this.headers = headers;
    this.body = body;
  }

  public int status() {
    return status;
  }

  public boolean isMissing() {
    return status == 404;
  }

  /** Returns a header's value, or an empty string if the header is missing. */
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
            case 410 ->
                ": Nacos 3 needs nacos.core.api.compatibility.console.enabled and .admin.enabled";
            default -> status / 100 == 3 ? ": redirects are not followed" : knownCause();
          };
      throw failure("HTTP " + status + hint);
    }
  }

  private String knownCause() {
    Matcher cause = KNOWN_CAUSE.matcher(new String(body, StandardCharsets.UTF_8));
    return cause.find() ? ": " + cause.group() : "";
  }

  /** Returns the body. Fails unless the status is 2xx. */
  public byte[] bytes() {
    requireSuccess();
    return body.clone();
  }

  /**
   * Returns the value at a JSON Pointer, which is empty for the whole body. Fails unless the status
   * is 2xx, the body is JSON and the value exists. A missing value usually means that the URL leads
   * to another product.
   */
  public JsonNode json(String pointer) {
    requireSuccess();
    try {
      JsonNode json = JSON.readTree(body).at(pointer);
      if (json.isMissingNode() || json.isNull()) {
        throw failure("an unexpected response: check the URL and the type");
      }
      return json;
    } catch (IOException mayContainSecrets) {
      throw failure("invalid JSON: check the URL and the type");
    }
  }

  /** Returns an exception that names the request and what it returned. */
  public RemoteException failure(String returned) {
    return new RemoteException(request + " returned " + returned);
  }
}
