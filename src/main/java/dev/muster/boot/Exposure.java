package dev.muster.boot;

import dev.muster.access.Admittance;
import dev.muster.store.raft.RaftConfig;
import dev.muster.store.raft.tls.MemberFiles;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/** Who can reach this node, and so whom it lets in. */
final class Exposure {
  private static final String TLS =
      "a certificate (quarkus.tls.key-store.pem.*), with"
          + " quarkus.http.insecure-requests=disabled";

  private Exposure() {}

  /** Where the API is. */
  static String host(Config config) {
    return config.getOptionalValue("quarkus.http.host", String.class).orElse("0.0.0.0");
  }

  /**
   * Whom the node lets in.
   *
   * @throws CannotStartException if others could listen to what is said to it, and nobody wants so
   */
  static Admittance of(Config config, MusterConfig muster) {
    String host = host(config);
    boolean alone = isLoopback(host);
    boolean plain =
        !config
            .getOptionalValue("quarkus.http.insecure-requests", String.class)
            .orElse("enabled")
            .equalsIgnoreCase("disabled");
    if (!alone && plain && !muster.insecure().plainHttp()) {
      throw new CannotStartException(
          StartFailures.CONFIGURATION,
          "quarkus.http.host="
              + host
              + " exposes plain HTTP to the network, so tokens and data could be intercepted."
              + " Configure "
              + TLS
              + ". If the network or a proxy already protects the traffic, set"
              + " muster.insecure.plain-http=true.",
          null);
    }
    if (muster.insecure().noTokens()) {
      return Admittance.EVERYBODY;
    }
    return alone && !muster.access().tokensOnLoopback()
        ? Admittance.THIS_MACHINE
        : Admittance.TOKENS;
  }

  /**
   * Sees to it that nobody joins the cluster who only reaches its port.
   *
   * @throws CannotStartException if others could, and nobody wants so
   */
  static void ofMembers(RaftConfig raft, MusterConfig muster) {
    if (raft.hasClusterPort() && !allowsClusterPort(raft.bindAddress(), raft.tls(), muster)) {
      throw new CannotStartException(
          StartFailures.CONFIGURATION,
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
  static boolean allowsClusterPort(String address, @Nullable MemberFiles tls, MusterConfig muster) {
    return tls != null || muster.insecure().plainMembers() || isLoopback(address);
  }

  /**
   * Whether all who reach an address may see everything, where nothing asks them for a token: what
   * holds for this machine does not hold for others.
   */
  static boolean trustsAllAt(String address, Admittance admittance) {
    return admittance == Admittance.EVERYBODY
        || (admittance == Admittance.THIS_MACHINE && isLoopback(address));
  }

  /** What nobody knows is left to whoever listens there, and fails. */
  private static boolean isLoopback(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      return false;
    }
  }
}
