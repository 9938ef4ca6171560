package dev.muster.boot;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.discovery.health.probe.NameResolver;
import dev.muster.store.raft.RaftConfig;
import dev.muster.store.raft.tls.MemberTlsFiles;
import java.net.UnknownHostException;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/** Chooses the authentication mode from the bind addresses, and rejects insecure setups. */
final class Exposure {
  private static final String TLS_HINT =
      "a certificate: https.crt and https.key in muster.credentials.dir, or"
          + " quarkus.tls.key-store.pem.* with quarkus.http.insecure-requests=disabled";

  private Exposure() {}

  static String host(Config config) {
    return config.getOptionalValue("quarkus.http.host", String.class).orElse("0.0.0.0");
  }

  /**
   * Returns the node's authentication mode.
   *
   * @throws CannotStartException if plain HTTP is exposed to the network without an explicit opt-in
   */
  static AuthenticationMode authenticationMode(Config config, MusterConfig muster) {
    return authenticationMode(config, muster, NameResolver.SYSTEM);
  }

  static AuthenticationMode authenticationMode(
      Config config, MusterConfig muster, NameResolver resolver) {
    String host = host(config);
    boolean loopback = isLoopback(host, resolver);
    boolean plain =
        !config
            .getOptionalValue("quarkus.http.insecure-requests", String.class)
            .orElse("enabled")
            .equalsIgnoreCase("disabled");
    if (!loopback && plain && !muster.insecure().plainHttp()) {
      throw new CannotStartException(
          ("quarkus.http.host=%s exposes plain HTTP to the network, so tokens and data could"
                  + " be intercepted. Configure %s. If the network or a proxy already protects the "
                  + "traffic, set muster.insecure.plain-http=true.")
              .formatted(host, TLS_HINT),
          null);
    }
    if (muster.insecure().noTokens()) {
      return AuthenticationMode.EVERYBODY;
    }
    MusterConfig.Access access = muster.access();
    boolean hasFirstToken = access.firstToken().isPresent() || access.firstTokenFile().isPresent();
    return loopback && !access.tokensOnLoopback().orElse(hasFirstToken)
        ? AuthenticationMode.THIS_MACHINE
        : AuthenticationMode.TOKENS;
  }

  /**
   * Checks that network access to the cluster port is not enough to join the cluster.
   *
   * @throws CannotStartException if the port is exposed without TLS or an explicit opt-in
   */
  static void checkClusterPort(RaftConfig raft, MusterConfig muster) {
    if (raft.hasClusterPort() && !allowsClusterPort(raft.bindAddress(), raft.tls(), muster)) {
      throw new CannotStartException(
          "The cluster port on "
              + raft.bindAddress()
              + " has no TLS, so anyone who can reach it could join the cluster and read or"
              + " change all data. Configure certificates on all members"
              + " (muster.cluster.tls.certificate, .key and .ca). On a trusted network,"
              + " set muster.insecure.plain-members=true.",
          null);
    }
  }

  /** Returns whether a cluster port on this address is protected, or allowed to be unprotected. */
  static boolean allowsClusterPort(
      String address, @Nullable MemberTlsFiles tls, MusterConfig muster) {
    return tls != null
        || muster.insecure().plainMembers()
        || isLoopback(address, NameResolver.SYSTEM);
  }

  /**
   * Returns whether anonymous clients of a listener on this address have full access. A node that
   * trusts only local clients does not trust them on a non-loopback address.
   */
  static boolean trustsAnonymousClientsAt(String address, AuthenticationMode mode) {
    return mode == AuthenticationMode.EVERYBODY
        || (mode == AuthenticationMode.THIS_MACHINE && isLoopback(address, NameResolver.SYSTEM));
  }

  /** Returns false for an unresolvable host, which fails later when the server binds. */
  private static boolean isLoopback(String host, NameResolver resolver) {
    try {
      return resolver.resolve(host).get(0).isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      return false;
    }
  }
}
