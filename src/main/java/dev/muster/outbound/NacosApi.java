package dev.muster.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;

/**
 * The client for a Nacos namespace, which bridges and comparisons share. Paths start with {@code
 * /v1} or {@code /v3}. Instances are thread-safe.
 *
 * <p>Nacos 2 has only the v1 API, and Nacos 3 has switched off most of it in favor of v3. The
 * choice is made again whenever a {@link #list} fails, so it follows an upgrade of the server.
 */
public final class NacosApi<R extends ApiResponse> implements HttpApi<R> {
  /** The path of a URL that has none. */
  public static final String DEFAULT_PATH = "/nacos";

  private final HttpApi<R> server;
  private final String tenant;

  /** The encoded user name and password, or empty if the client never logs in. */
  private final String loginForm;

  /** The access token, or empty for none. Each login replaces it. */
  private volatile String token;

  private volatile boolean isV3;

  /**
   * Creates a client without connecting.
   *
   * @param credential {@code USER:PASSWORD}, an access token, or empty for none
   */
  public NacosApi(HttpApi<R> server, String credential, String namespace) {
    String[] login = credential.split(":", 2);
    boolean isToken = login.length == 1;
    this.server = server;
    this.tenant = namespace.equals("public") ? "" : namespace;
    this.loginForm =
        isToken ? "" : RemoteServer.encode("username=%s&password=%s", login[0], login[1]);
    this.token = isToken ? credential : "";
  }

  /** Returns the ID of the namespace, which is empty for the public one. */
  public String tenant() {
    return tenant;
  }

  /**
   * Given a password, the client logs in before its first request, and again whenever Nacos rejects
   * its token. A failed login throws.
   */
  @Override
  public R send(
      String method, String path, String contentType, String body, Map<String, String> headers) {
    if (loginForm.isEmpty() || !token.isEmpty()) {
      R response = server.send(method, path, contentType, body, withToken(headers));
      if (loginForm.isEmpty() || !response.isDenied()) {
        return response;
      }
    }
    R login = server.postForm("/v1/auth/users/login", loginForm);
    if (login.status() != 200) {
      R v3 = server.postForm("/v3/auth/user/login", loginForm);
      login = v3.status() == 200 || v3.isDenied() ? v3 : login;
    }
    token = login.json("/accessToken").asText();
    return server.send(method, path, contentType, body, withToken(headers));
  }

  private Map<String, String> withToken(Map<String, String> headers) {
    Map<String, String> all = new HashMap<>(RemoteServer.bearer(token));
    all.putAll(headers);
    return all;
  }

  /** Returns whether the last successful {@link #list} used the v3 API. */
  public boolean isV3() {
    return isV3;
  }

  /**
   * Reads a list in the API that worked last, and in the other one if that fails. Returns the
   * successful response, or else the failure that is more likely to name the cause.
   */
  public R list(String v1Template, String v3Template, Object... arguments) {
    boolean wasV3 = isV3;
    R response = get(wasV3 ? v3Template : v1Template, arguments);
    if (response.status() == 200) {
      return response;
    }
    R other = get(wasV3 ? v1Template : v3Template, arguments);
    if (other.status() == 200) {
      isV3 = !wasV3;
      return other;
    }
    return other.isDenied() && !response.isDenied() ? other : response;
  }

  /** Returns the start of the paths that read services and instances. */
  public String adminPath() {
    return isV3 ? "/v3/admin" : "/v1";
  }

  /** Returns the value at a JSON Pointer into a response's result, which v3 wraps in an object. */
  public JsonNode data(R response, String pointer) {
    return response.json(isV3 ? "/data" + pointer : pointer);
  }

  /** Reads a page, whose {@link #data} has a {@code totalCount} and the {@code pageItems}. */
  public R configPage(int number, int size) {
    return list(
        "/v1/cs/configs?search=accurate&dataId=&group=&tenant=%s&pageNo=%s&pageSize=%s",
        "/v3/admin/cs/config/list?search=accurate&dataId=&groupName=&namespaceId=%s&pageNo=%s&pageSize=%s",
        tenant,
        number,
        size);
  }

  /** Returns the group of a configuration on a page. */
  public static String group(JsonNode config) {
    return config.path("group").asText(config.path("groupName").asText());
  }

  /** Returns the encoded path that reads or publishes a configuration. */
  public String configPath(String group, String dataId) {
    return RemoteServer.encode(
        isV3
            ? "/v3/admin/cs/config?groupName=%s&dataId=%s&namespaceId=%s"
            : "/v1/cs/configs?group=%s&dataId=%s&tenant=%s",
        group,
        dataId,
        tenant);
  }

  /** Returns the content of a configuration that was read at its {@link #configPath}. */
  public byte[] content(R config) {
    return isV3 ? data(config, "/content").asText().getBytes(UTF_8) : config.bytes();
  }
}
