package dev.muster.outbound;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.MultiMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A complete response of a {@link RemoteServer}. Its body is available only after a success. */
public final class RemoteResponse {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The only parts of an error's body that are quoted. Any other part may contain a secret. */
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

  /** Returns a header, or an empty string. */
  public String header(String name) {
    return Objects.requireNonNullElse(headers.get(name), "");
  }

  /** Throws {@link RemoteException} unless the status is 2xx. */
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

  public byte[] bytes() {
    requireSuccess();
    return body.clone();
  }

  /** Returns the JSON at a pointer. Fails if it is missing, as in another product's response. */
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
