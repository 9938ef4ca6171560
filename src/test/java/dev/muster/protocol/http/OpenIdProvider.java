package dev.muster.protocol.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;

/**
 * A fake OpenID Connect provider. {@code POST /sign} returns a token with the posted claims, and an
 * authorization code is simply its claims in Base64.
 */
public class OpenIdProvider implements QuarkusTestResourceLifecycleManager {
  public static final String CLIENT = "muster-test";
  static final String SECRET = "a secret of more than 32 characters";

  private final HttpServer server;
  private final RsaJsonWebKey key;
  private final RsaJsonWebKey untrustedKey;
  private final Map<String, String> issued = new ConcurrentHashMap<>();

  /** Called by Quarkus once per run. */
  public OpenIdProvider() throws IOException, JoseException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    key = key();
    untrustedKey = key();
    addRoute("/.well-known/openid-configuration", exchange -> configuration());
    addRoute("/keys", exchange -> "{\"keys\":[" + key.toJson() + "]}");
    addRoute("/sign", exchange -> sign(key, body(exchange)));
    addRoute("/forge", exchange -> sign(untrustedKey, body(exchange)));
    addRoute("/token", this::exchange);
  }

  private static RsaJsonWebKey key() throws JoseException {
    RsaJsonWebKey key = RsaJwkGenerator.generateJwk(2048);
    key.setKeyId("the-key");
    key.setAlgorithm(AlgorithmIdentifiers.RSA_USING_SHA256);
    key.setUse("sig");
    return key;
  }

  private interface RouteHandler {
    String handle(HttpExchange exchange) throws IOException, JoseException;
  }

  private void addRoute(String path, RouteHandler handler) {
    server.createContext(
        path,
        exchange -> {
          try (exchange) {
            byte[] body = handler.handle(exchange).getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          } catch (JoseException failure) {
            throw new IOException(failure);
          }
        });
  }

  /** Returns a short code or refresh token that yields these claims and the next refresh token. */
  public String issue(String claims, String refreshToken) throws JoseException {
    String code = "code-" + issued.size();
    String token = sign(key, claims);
    issued.put(
        code,
        JsonObject.of("id_token", token, "access_token", token, "refresh_token", refreshToken)
            .encode());
    return code;
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private String configuration() {
    return """
    {"issuer":"URL","authorization_endpoint":"URL/authorize","token_endpoint":"URL/token","jwks_uri":"URL/keys",
     "response_types_supported":["code"],"subject_types_supported":["public"],
     "id_token_signing_alg_values_supported":["RS256"]}\
    """
        .replace("URL", url());
  }

  private static String body(HttpExchange exchange) throws IOException {
    return new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static String sign(RsaJsonWebKey key, String claims) throws JoseException {
    JsonWebSignature token = new JsonWebSignature();
    token.setPayload(claims);
    token.setKey(key.getPrivateKey());
    token.setKeyIdHeaderValue(key.getKeyId());
    token.setAlgorithmHeaderValue(AlgorithmIdentifiers.RSA_USING_SHA256);
    return token.getCompactSerialization();
  }

  /** Exchanges a refresh token, or an authorization code with a PKCE verifier, for tokens. */
  private String exchange(HttpExchange exchange) throws IOException, JoseException {
    Map<String, String> form =
        Arrays.stream(body(exchange).split("&"))
            .map(field -> field.split("=", 2))
            .collect(
                Collectors.toMap(
                    field -> field[0],
                    field -> URLDecoder.decode(field[1], StandardCharsets.UTF_8)));
    String grant =
        form.getOrDefault(form.containsKey("code_verifier") ? "code" : "refresh_token", "");
    if (issued.containsKey(grant)) {
      return issued.get(grant);
    }
    if (!form.containsKey("code_verifier") || !form.containsKey("code")) {
      return "{}";
    }
    String claims =
        new String(Base64.getUrlDecoder().decode(form.get("code")), StandardCharsets.UTF_8);
    String token = sign(key, claims);
    return "{\"token_type\":\"Bearer\",\"expires_in\":300,\"id_token\":\""
        + token
        + "\",\"access_token\":\""
        + token
        + "\"}";
  }

  @Override
  public Map<String, String> start() {
    server.start();
    return Map.of(
        "test.provider",
        url(),
        "quarkus.oidc.tenant-enabled",
        "true",
        "quarkus.oidc.auth-server-url",
        url(),
        "quarkus.oidc.client-id",
        CLIENT,
        "quarkus.oidc.credentials.secret",
        SECRET);
  }

  @Override
  public void stop() {
    server.stop(0);
  }
}
