package dev.muster.boot;

import dev.muster.access.Admittance;
import dev.muster.access.Authority;
import dev.muster.access.ClusterSettings;
import dev.muster.access.Holders;
import dev.muster.access.RateLimiter;
import dev.muster.access.Roles;
import dev.muster.access.SignIns;
import dev.muster.access.Tokens;
import dev.muster.access.Users;
import dev.muster.protocol.http.TrustedProxies;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.Steps;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.List;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;

/** Creates the authentication, authorization and rate limiting components. */
class AccessProducer {
  private static final Logger LOG = Logger.getLogger("muster");

  @Produces
  @Singleton
  Admittance admittance(MusterConfig config) {
    Admittance admittance = Exposure.of(ConfigProvider.getConfig(), config);
    LOG.info(
        switch (admittance) {
          case THIS_MACHINE ->
              "Authentication is disabled: the node is reachable only from this machine, and"
                  + " all callers have full access";
          case TOKENS -> "Authentication is required";
          case EVERYBODY ->
              "Authentication is disabled: anyone who can reach this node has full access";
        });
    return admittance;
  }

  @Produces
  @Singleton
  Tokens tokens(ReplicatedStore store, Steps steps) {
    return new Tokens(store, steps, System::currentTimeMillis);
  }

  @Produces
  @Singleton
  Users users(ReplicatedStore store, Steps steps) {
    return new Users(store, steps);
  }

  @Produces
  @Singleton
  SignIns signIns(Users users, ReplicatedStore store, Steps steps) {
    return new SignIns(users, store, steps, System::currentTimeMillis);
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
  Roles roles(Steps steps) {
    return new Roles(steps);
  }

  @Produces
  @Singleton
  ClusterSettings settings(Steps steps) {
    return new ClusterSettings(steps);
  }

  @Produces
  @Singleton
  RateLimiter rateLimiter() {
    return new RateLimiter();
  }

  @Produces
  @Singleton
  Holders holders() {
    return new Holders();
  }

  @Produces
  @Singleton
  Authority authority() {
    return new Authority();
  }
}
