package dev.muster.protocol.nacos;

import dev.muster.access.Address;
import dev.muster.access.Admittance;
import dev.muster.access.Identity;
import dev.muster.access.Tokens;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.HttpAdapter;
import dev.muster.service.Action;
import dev.muster.service.access.SignInService;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Serves Nacos' HTTP APIs under {@code /nacos}, including the login that gRPC clients use. */
@Singleton
class NacosAdapter extends HttpAdapter {
  /** How long clients wait before they log in again. The token itself keeps its own expiry. */
  private static final int LOGIN_SECONDS = 18_000;

  private final Admittance admittance;
  private final SignInService signIns;

  NacosAdapter(
      NacosConfig config,
      Support support,
      Admittance admittance,
      SignInService signIns,
      ConfigRoutes configs,
      NamingRoutes naming,
      ServiceRoutes services,
      ConsoleRoutes console) {
    super("nacos", "/nacos/", config, support);
    this.admittance = admittance;
    this.signIns = signIns;
    configs.addTo(routes);
    naming.addTo(routes);
    services.addTo(routes);
    console.addTo(routes);
    for (String path : List.of("v1/auth/login", "v1/auth/users/login", "v3/auth/user/login")) {
      routes.unauthenticated(HttpMethod.POST, path, Action.SIGN_IN, HttpApi.form(this::login));
    }
  }

  @Override
  public int bodyBytesMax(HttpServerRequest request) {
    return HttpApi.CONFIG_FORM_BYTES_MAX;
  }

  @Override
  protected String token(Exchange exchange) {
    String token = exchange.parameter("accessToken", exchange.header("accessToken"));
    return token.isEmpty() ? exchange.parameter("password", "") : token;
  }

  /** The Node.js and Python clients never log in. They send the password in each query or form. */
  @Override
  protected Uni<Supplier<Identity>> credentials(Exchange exchange) {
    boolean mayBeInForm =
        admittance == Admittance.TOKENS
            && token(exchange).isEmpty()
            && exchange.header("Authorization").isEmpty()
            && exchange.header("Content-Type").startsWith("application/x-www-form-urlencoded");
    return mayBeInForm
        ? HttpApi.readForm(exchange, HttpApi.CONFIG_FORM_BYTES_MAX)
            .chain(() -> super.credentials(exchange))
        : super.credentials(exchange);
  }

  @Override
  protected String namespace(Exchange exchange) {
    return Fields.of(exchange).namespace();
  }

  @Override
  protected HttpResult encode(RoutingContext context, MusterException error) {
    // The Node.js client treats a 404 as success.
    boolean write = !List.of(HttpMethod.GET, HttpMethod.HEAD).contains(context.request().method());
    return HttpApi.error(
        context,
        write && error.code() == ErrorCode.UNKNOWN_NAMESPACE ? 400 : NacosErrors.status(error),
        error);
  }

  /**
   * Verifies the password as a token, and returns it. A node without authentication accepts any.
   */
  private Uni<HttpResult> login(Exchange exchange, Fields fields) {
    String password = fields.text("password");
    if (admittance != Admittance.TOKENS && !password.contains(Tokens.PREFIX)) {
      return exchange.constant(loggedIn(fields, "anonymous"));
    }
    return signIns
        .withToken(exchange.call().about(Address.of("nacos")), password)
        .replaceWith(loggedIn(fields, password));
  }

  private static HttpResult loggedIn(Fields request, String token) {
    return HttpResult.of(200)
        .withHeader("Cache-Control", "no-store")
        .withJson(
            Map.of(
                "accessToken",
                token,
                "tokenTtl",
                LOGIN_SECONDS,
                "globalAdmin",
                false,
                "username",
                request.text("username")));
  }
}
