package dev.muster.boot;

import dev.muster.protocol.zookeeper.sasl.SaslConfig;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import io.vertx.core.http.ClientAuth;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * What can be set, with what holds if it is not. Documented for operators in {@code
 * docs/configuration.md}.
 */
@ConfigMapping(prefix = "muster")
public interface MusterConfig {
  Node node();

  Data data();

  Cluster cluster();

  Request request();

  Checks checks();

  /** Named as its users write it, in one word. */
  ZooKeeper zookeeper();

  Access access();

  Audit audit();

  Backup backup();

  Secrets secrets();

  Insecure insecure();

  /** This node. */
  interface Node {
    /** Its name: unique in the cluster, never changed, one of the members. */
    @WithDefault("n1")
    String name();
  }

  /** What is kept on disk. */
  interface Data {
    /** Holds everything this node must not forget. One process at a time. */
    @WithDefault("data")
    Path dir();

    /** A snapshot is taken, and the log shortened, after about this many bytes of log. */
    @WithDefault("67108864")
    long snapshotLogBytes();

    /** Overrides the data capacity that this node derives from its heap. */
    Optional<Long> capacityBytes();
  }

  /** Who belongs together. */
  interface Cluster {
    /**
     * All members as {@code name@host:port}, comma-separated, the same text on every node. Without
     * it this node is a cluster of its own, and nothing listens for others.
     */
    Optional<String> members();

    /** Whether a node without data waits to be added to a cluster instead of founding one. */
    @WithDefault("false")
    boolean join();

    /** Tells clusters apart that can reach each other; the same on every node. */
    @WithDefault("muster")
    String name();

    /**
     * The address to listen on for the other members; by default the one that {@link #members}
     * names for this node.
     */
    Optional<String> bindAddress();

    Tls tls();
  }

  /** How members know each other: PEM files, which are read again when they change. */
  interface Tls {
    /** This member's certificate, followed by those between it and the CA's. */
    Optional<Path> certificate();

    /** The certificate's key, without a password. */
    Optional<Path> key();

    /** The certificates of those who say who is a member. */
    Optional<Path> ca();

    /**
     * A DNS name that the certificates of all members have; without it every certificate of the CA
     * is a member's.
     */
    Optional<String> name();
  }

  /** What callers may expect. */
  interface Request {
    /** After this long without a majority, a command is answered 503. 100 ms to 5 min. */
    @WithDefault("5s")
    Duration timeout();
  }

  /** Active health checks. */
  interface Checks {
    /**
     * The ranges of addresses that they may reach, as {@code 10.0.0.0/8}, comma-separated; the same
     * on every node. If unset, only a single node that serves just its own machine runs checks, and
     * only of that machine.
     */
    Optional<List<String>> allow();
  }

  /** Whom this node lets in. */
  interface Access {
    /**
     * Whether also who is on this machine has to show a token. Everybody else has to, unless {@link
     * Insecure#noTokens}.
     */
    @WithDefault("false")
    boolean tokensOnLoopback();

    /**
     * Whether the HTTPS server asks its clients for certificates: {@code none}, {@code request} for
     * those who have one, {@code required} to have no connection without.
     */
    @WithDefault("none")
    ClientAuth clientCertificates();

    /** The IP addresses and CIDR ranges of the proxies whose X-Forwarded-* headers are used. */
    Optional<List<String>> trustedProxies();
  }

  /**
   * The master keys that secrets are sealed by, the same on every node: {@code id:key} with commas
   * or line ends between, each key 32 bytes in base64, or {@code id:command}. The first one is used
   * from now on.
   */
  interface Secrets {
    /** A file with them, which is read again whenever they are needed. */
    Optional<Path> keyFile();

    /** The keys themselves; for the environment, not for a command line that others see. */
    Optional<String> keys();

    /** A program that has the keys {@code id:command}, and its first arguments. */
    Optional<String> keyCommand();
  }

  /** How long this node remembers who did what: whichever is reached first. */
  interface Audit {
    /** 1 to 3650 days. */
    @WithDefault("365d")
    Duration keepFor();

    /** Of all records together; at least 16 MiB. */
    @WithDefault("1073741824")
    long bytes();
  }

  /** Scheduled backups. */
  interface Backup {
    /** The directory that this node saves backups to. Setting it enables the schedule. */
    Optional<Path> dir();

    /** The time between backups. */
    @WithDefault("1h")
    Duration interval();

    /** How many of this node's backups to retain. */
    @WithDefault("24")
    int keep();
  }

  /** What nobody should want by accident. */
  interface Insecure {
    /** Everybody who reaches this node may do everything. */
    @WithDefault("false")
    boolean noTokens();

    /**
     * Others may reach this node by plain HTTP, where tokens and contents can be read on their way.
     */
    @WithDefault("false")
    boolean plainHttp();

    /** Whoever reaches the port between the members can join the cluster, read and change all. */
    @WithDefault("false")
    boolean plainMembers();
  }

  /** Serving ZooKeeper's clients. */
  interface ZooKeeper {
    /** Whether this node serves them at all. */
    @WithDefault("true")
    boolean enabled();

    /** The IP address to listen on. */
    @WithDefault("127.0.0.1")
    String address();

    /** 2181, if nobody says otherwise and it is free. */
    OptionalInt port();

    /** For TLS, at the address of the HTTPS API and with its certificates. */
    OptionalInt tlsPort();

    /** Sessions live for 2 to 20 of these without a sign of life, as their clients wish. */
    @WithDefault("2s")
    Duration tick();

    /** Instead of 2 ticks. */
    Optional<Duration> minSessionTimeout();

    /** Instead of 20 ticks. */
    Optional<Duration> maxSessionTimeout();

    /** Of one request; a longer one ends its connection. */
    @WithDefault("1048576")
    int requestBytes();

    /** 0 for any number. */
    @WithDefault("1000")
    int connectionsPerAddress();

    /** The words of four letters that are answered; {@code *} for all. */
    @WithDefault("conf,cons,envi,isro,mntr,ruok,srvr,stat,wchs")
    Set<String> words();

    /** Whether writes that pass a hard quota under {@code /zookeeper/quota} are refused. */
    @WithDefault("false")
    boolean quotas();

    /** Whether clients that are content with that may read while this node has no majority. */
    @WithDefault("false")
    boolean readOnlyMode();

    /** So long a container stays that has lost its last child; the leader's setting holds. */
    @WithDefault("30s")
    Duration containerGrace();

    /**
     * Whom access control lists do not hold for: {@code name:hash}, as ZooKeeper's {@code
     * superDigest}.
     */
    Optional<String> superUser();

    /** Authentication with DIGEST-MD5 or Kerberos. */
    SaslConfig sasl();
  }
}
