package dev.muster.protocol.nacos;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.access.token.Tokens;
import dev.muster.compat.nacos.NacosFields;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.HttpAdapter;
import dev.muster.service.Action;
import dev.muster.service.Caller;
import dev.muster.service.access.SignInService;
import dev.muster.subscription.ClientIdentity;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Serves Nacos' HTTP APIs under {@code /nacos}, including the login that gRPC clients use. */
@Singleton
class NacosAdapter extends HttpAdapter {
  /** How long clients wait before they log in again. The token itself keeps its own expiry. */
  private static final int LOGIN_TTL_SECONDS = 18_000;

  private final AuthenticationMode authenticationMode;
  private final SignInService signIns;

  NacosAdapter(
      NacosConfig config,
      Support support,
      AuthenticationMode authenticationMode,
      SignInService signIns,
      ConfigRoutes configs,
      NamingRoutes naming,
      ServiceRoutes services,
      ConsoleRoutes console) {
    super("nacos", "/nacos/", config, support);
    this.authenticationMode = authenticationMode;
    this.signIns = signIns;
    configs.addTo(routes);
    naming.addTo(routes);
    services.addTo(routes);
    console.addTo(routes);
    for (String path : List.of("v1/auth/login", "v1/auth/users/login", "v3/auth/user/login")) {
      routes.unauthenticated(HttpMethod.POST, path, Action.SIGN_IN, NacosHttp.form(this::login));
    }
  }

  @Override
  public boolean needsState(String path) {
    return !path.endsWith("/liveness");
  }

  @Override
  public int bodyBytesMax(HttpServerRequest request) {
    return NacosHttp.CONFIG_FORM_BYTES_MAX;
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
        authenticationMode == AuthenticationMode.TOKENS
            && token(exchange).isEmpty()
            && exchange.header("Authorization").isEmpty()
            && exchange.header("Content-Type").startsWith("application/x-www-form-urlencoded");
    return mayBeInForm
        ? NacosHttp.readForm(exchange, NacosHttp.CONFIG_FORM_BYTES_MAX)
            .chain(() -> super.credentials(exchange))
        : super.credentials(exchange);
  }

  /** Some clients leave the User-Agent to their HTTP library, and name only their version. */
  @Override
  protected void identify(Exchange exchange) {
    String version = exchange.header("Client-Version");
    if (!version.isEmpty() && !exchange.call().caller().userAgent().startsWith("Nacos-")) {
      exchange
          .call()
          .withUserAgent(
              Character.isDigit(version.charAt(0)) ? "Nacos-Client/" + version : version);
    }
    if (exchange.context().request().path().contains("/cs/")) {
      identifyConfigClient(exchange);
    }
  }

  /** Names a client library like one that connects by gRPC. Other callers stay anonymous. */
  private static void identifyConfigClient(Exchange exchange) {
    Caller caller = exchange.call().caller();
    String application = NacosClients.application(exchange.header("Client-AppName"));
    String name =
        Objects.requireNonNullElse(
            caller.clientId(), NacosClients.name(application, caller.address()));
    boolean isLibrary =
        caller.userAgent().startsWith("Nacos-") || !exchange.header("Client-Version").isEmpty();
    if ((isLibrary || caller.clientId() != null) && ClientIdentity.isName(name)) {
      exchange
          .call()
          .fromProcessOf(application, caller.clientId() != null)
          .fromClient(name, caller.labels());
    }
  }

  @Override
  protected String namespace(Exchange exchange) {
    return NacosHttp.fields(exchange).namespace();
  }

  @Override
  protected HttpResult encode(RoutingContext context, MusterException error) {
    // The Node.js client treats a 404 as success.
    boolean write = !List.of(HttpMethod.GET, HttpMethod.HEAD).contains(context.request().method());
    return NacosHttp.error(
        context,
        write && error.code() == ErrorCode.UNKNOWN_NAMESPACE ? 400 : NacosErrors.status(error),
        error);
  }

  /**
   * Verifies the password as a token, and returns it. A node without authentication accepts any.
   */
  private Uni<HttpResult> login(Exchange exchange, NacosFields fields) {
    String password = fields.text("password");
    if (authenticationMode != AuthenticationMode.TOKENS && !password.contains(Tokens.PREFIX)) {
      return exchange.constant(loggedIn(fields, "anonymous"));
    }
    return signIns
        .withToken(exchange.call().withAuditSubject(Address.of("nacos")), password)
        .replaceWith(loggedIn(fields, password));
  }

  private static HttpResult loggedIn(NacosFields request, String token) {
    return HttpResult.of(200)
        .withHeader("Cache-Control", "no-store")
        .withJson(
            Map.of(
                "accessToken",
                token,
                "tokenTtl",
                LOGIN_TTL_SECONDS,
                "globalAdmin",
                false,
                "username",
                request.text("username")));
  }
}
