package dev.muster.protocol.http;

import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;

/** Encodes errors as RFC 9457 problem details. */
public final class ProblemDetails {
  private ProblemDetails() {}

  public static HttpResult result(MusterException error) {
    return HttpResult.of(error.status())
        .withJson(HttpResult.PROBLEM_JSON, Json.encode(json(error)))
        .withHeaders(error.headers())
        .withRevision(error.revision())
        .withEtag(error.version());
  }

  public static Map<String, Object> json(MusterException error) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("type", "about:blank");
    body.put("title", error.code().title());
    body.put("status", error.status());
    body.put("code", error.code().text());
    body.put("detail", error.detail());
    body.putAll(error.members());
    return body;
  }
}
