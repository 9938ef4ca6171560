package dev.muster.boot;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.Principal;
import dev.muster.access.ratelimit.ClusterSettings;
import dev.muster.access.ratelimit.RateLimiter;
import dev.muster.access.role.Administrators;
import dev.muster.access.role.Authorizer;
import dev.muster.access.role.RoleBindings;
import dev.muster.access.role.Roles;
import dev.muster.access.token.Tokens;
import dev.muster.access.user.SignIns;
import dev.muster.access.user.SsoSessions;
import dev.muster.access.user.Users;
import dev.muster.protocol.http.TrustedProxies;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import io.vertx.core.http.ClientAuth;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/** Creates the authentication, authorization and rate limiting components. */
class AccessProducer {
  private static final Logger LOG = Logger.getLogger("muster");

  @Produces
  @Singleton
  AuthenticationMode authenticationMode(MusterConfig config) {
    AuthenticationMode authenticationMode =
        Exposure.authenticationMode(ConfigProvider.getConfig(), config);
    LOG.info(
        switch (authenticationMode) {
          case THIS_MACHINE ->
              "Authentication is disabled: the node is reachable only from this machine, and"
                  + " all callers have full access";
          case TOKENS -> "Authentication is required";
          case EVERYBODY ->
              "Authentication is disabled: anyone who can reach this node has full access";
        });
    return authenticationMode;
  }

  @Produces
  @Singleton
  Administrators administrators(
      AuthenticationMode mode,
      MusterConfig config,
      KubernetesConfig kubernetes,
      @ConfigProperty(name = "quarkus.oidc.tenant-enabled") boolean hasSingleSignOn,
      ReplicatedStore store) {
    if (mode != AuthenticationMode.TOKENS) {
      return Administrators.EVERY_CALLER;
    }
    Set<Principal.Kind> holderKinds = EnumSet.noneOf(Principal.Kind.class);
    if (hasSingleSignOn) {
      holderKinds.addAll(List.of(Principal.Kind.SSO, Principal.Kind.GROUP));
    }
    if (config.access().clientCertificates() != ClientAuth.NONE) {
      holderKinds.addAll(List.of(Principal.Kind.URI, Principal.Kind.DNS, Principal.Kind.CN));
    }
    if (kubernetes.audience().isPresent()) {
      holderKinds.add(Principal.Kind.SERVICEACCOUNT);
    }
    return Administrators.authenticated(holderKinds, store.clock());
  }

  @Produces
  @Singleton
  Tokens tokens(ReplicatedStore store, OptimisticWriter writer, Administrators administrators) {
    return new Tokens(store, writer, store.clock(), administrators);
  }

  @Produces
  @Singleton
  Users users(ReplicatedStore store, OptimisticWriter writer, Administrators administrators) {
    return new Users(store, writer, administrators);
  }

  @Produces
  @Singleton
  SignIns signIns(Users users, ReplicatedStore store, OptimisticWriter writer) {
    return new SignIns(users, store, writer, store.clock());
  }

  @Produces
  @Singleton
  SsoSessions ssoSessions(OptimisticWriter writer) {
    return new SsoSessions(writer);
  }

  @Produces
  @Singleton
  TrustedProxies trustedProxies(MusterConfig config) {
    try {
      return new TrustedProxies(config.access().trustedProxies().orElse(List.of()));
    } catch (IllegalArgumentException invalid) {
      throw new CannotStartException(TrustedProxies.SETTING + ": " + invalid.getMessage(), invalid);
    }
  }

  @Produces
  @Singleton
  Roles roles(OptimisticWriter writer, Administrators administrators) {
    return new Roles(writer, administrators);
  }

  @Produces
  @Singleton
  ClusterSettings settings(OptimisticWriter writer) {
    return new ClusterSettings(writer);
  }

  @Produces
  @Singleton
  RateLimiter rateLimiter() {
    return new RateLimiter();
  }

  @Produces
  @Singleton
  RoleBindings roleBindings() {
    return new RoleBindings();
  }

  @Produces
  @Singleton
  Authorizer authorizer() {
    return new Authorizer();
  }
}
