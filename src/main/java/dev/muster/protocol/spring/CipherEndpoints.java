package dev.muster.protocol.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.config.CipherService;
import dev.muster.store.core.Bytes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.net.URLDecoder;
import java.util.List;
import java.util.Map;

/** Config Server's {@code /encrypt}, {@code /decrypt} and {@code /key}. */
@Singleton
class CipherEndpoints {
  private static final int BODY_BYTES_MAX = 1 << 20;

  private final CipherService ciphers;

  CipherEndpoints(CipherService ciphers) {
    this.ciphers = ciphers;
  }

  void addTo(Routes routes) {
    routes.get("encrypt/status", Action.READ, this::status);
    // Like Config Server's default key locator, ignores the application and profiles.
    for (String scope : List.of("", "/{name}/{profiles}")) {
      routes
          .post("encrypt" + scope, Action.READ, this::encrypt)
          .post("decrypt" + scope, Action.SECRET_REVEAL, this::decrypt)
          .get("key" + scope, Action.READ, this::publicKey);
    }
  }

  private Uni<HttpResult> status(Exchange exchange) {
    return ciphers
        .encrypt(exchange.call(), exchange.namespace(), "")
        .map(encrypted -> HttpResult.of(200).withJson(Map.of("status", "OK")));
  }

  private Uni<HttpResult> publicKey(Exchange exchange) {
    return ciphers.publicKey(exchange.call(), exchange.namespace()).map(CipherEndpoints::text);
  }

  private Uni<HttpResult> encrypt(Exchange exchange) {
    return body(exchange)
        .map(body -> isForm(exchange) ? formText(body) : body)
        .flatMap(plain -> ciphers.encrypt(exchange.call(), exchange.namespace(), plain))
        .map(CipherEndpoints::text);
  }

  private Uni<HttpResult> decrypt(Exchange exchange) {
    return body(exchange)
        .map(body -> isForm(exchange) ? decode(body.replace("+", "%2B")) : body)
        // Strips Base64 padding, and the extra '=' that a form may end in.
        .map(body -> body.strip().replaceFirst("={1,3}$", ""))
        .flatMap(encrypted -> ciphers.decrypt(exchange.call(), encrypted))
        .map(CipherEndpoints::text);
  }

  private static Uni<String> body(Exchange exchange) {
    return exchange
        .body(BODY_BYTES_MAX)
        .map(bytes -> {
          if (bytes.length == 0) {
            throw new MusterException(ErrorCode.INVALID_PARAMETER, "The body is empty.");
          }
          return new String(bytes, UTF_8);
        });
  }

  private static boolean isForm(Exchange exchange) {
    return exchange.header("Content-Type").startsWith("application/x-www-form-urlencoded");
  }

  /** Reads what {@code curl -d secret} sends: a form whose only field name is the text. */
  private static String formText(String form) {
    int equals = form.indexOf('=');
    if (equals < 0) {
      return decode(form);
    }
    return equals == form.length() - 1 ? decode(form.substring(0, equals)) : form;
  }

  private static String decode(String form) {
    try {
      return URLDecoder.decode(form, UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw new MusterException(
          ErrorCode.INVALID_PARAMETER,
          "The body is not URL-encoded. Send it with Content-Type: text/plain.");
    }
  }

  private static HttpResult text(String body) {
    return HttpResult.of(200)
        .withContent(SpringAdapter.TEXT, Bytes.utf8(body))
        .withHeader("Cache-Control", "no-store");
  }
}
