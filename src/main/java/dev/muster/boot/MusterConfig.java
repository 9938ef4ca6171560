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

/** The node's settings and their defaults. See {@code docs/reference/configuration.md}. */
@ConfigMapping(prefix = "muster")
public interface MusterConfig {
  Node node();

  Data data();

  Cluster cluster();

  Request request();

  Readiness readiness();

  Checks checks();

  Outbound outbound();

  /** Spelled as one word, so that the prefix is {@code muster.zookeeper}. */
  ZooKeeper zookeeper();

  Access access();

  Audit audit();

  Backup backup();

  Secrets secrets();

  Credentials credentials();

  Insecure insecure();

  interface Node {
    /** The member name. It must be unique in the cluster and must never change. */
    @WithDefault("n1")
    String name();
  }

  interface Data {
    /** The directory for all persistent state. Only one process may use it at a time. */
    @WithDefault("data")
    Path dir();

    /** The approximate log size that triggers a snapshot and log compaction. */
    @WithDefault("67108864")
    long snapshotLogBytes();

    /** Overrides the data capacity that this node derives from its heap. */
    Optional<Long> capacityBytes();
  }

  interface Cluster {
    /**
     * All members as comma-separated {@code name@host:port}, identical on every node. If unset, the
     * node is a single-node cluster and opens no cluster port.
     */
    Optional<String> members();

    /** Whether a node without data waits to be added to a cluster instead of founding one. */
    @WithDefault("false")
    boolean join();

    /** The cluster name, identical on every node. It separates clusters on the same network. */
    @WithDefault("muster")
    String name();

    /** The bind address of the cluster port. Defaults to this node's host in {@link #members}. */
    Optional<String> bindAddress();

    Tls tls();
  }

  /** Mutual TLS between members. The PEM files are reloaded when they change. */
  interface Tls {
    /** This member's certificate, followed by any intermediate certificates. */
    Optional<Path> certificate();

    /** The certificate's unencrypted private key. */
    Optional<Path> key();

    /** The CA certificates that issue member certificates. */
    Optional<Path> ca();

    /**
     * A DNS name that every member's certificate must contain. If unset, any certificate from the
     * CA is accepted.
     */
    Optional<String> name();
  }

  interface Request {
    /** How long a command waits for a quorum before it fails with 503. 100 ms to 5 min. */
    @WithDefault("5s")
    Duration timeout();
  }

  interface Readiness {
    /** A further port for the readiness probe, which no load on the clients' port delays. */
    OptionalInt port();
  }

  interface Checks {
    /**
     * The comma-separated CIDR ranges that checks may probe, identical on every node. If unset,
     * checks run only on a single node that serves loopback clients, and probe only loopback.
     */
    Optional<List<String>> allow();
  }

  interface Outbound {
    /**
     * The comma-separated CIDR ranges that Git sources and webhooks may connect to, identical on
     * every node. The default is the same as for {@link Checks#allow}.
     */
    Optional<List<String>> allow();
  }

  interface Access {
    /**
     * Whether a node on loopback requires tokens. By default, it does if a first token is set.
     * Other nodes always do, unless {@link Insecure#noTokens} is set.
     */
    Optional<Boolean> tokensOnLoopback();

    /**
     * Whether the HTTPS server asks for client certificates: {@code none}, {@code request}
     * (optional) or {@code required}.
     */
    @WithDefault("none")
    ClientAuth clientCertificates();

    /** The IP addresses and CIDR ranges of the proxies whose X-Forwarded-* headers are used. */
    Optional<List<String>> trustedProxies();

    /** The initial admin token, instead of a generated one. Identical on every node. */
    Optional<String> firstToken();

    /** A file with {@link #firstToken}. */
    Optional<Path> firstTokenFile();

    /** Whether a generated initial token is logged at each start, until its file is deleted. */
    @WithDefault("false")
    boolean printFirstToken();
  }

  /**
   * The master keys that encrypt secrets, identical on every node. Entries are {@code id:key} (32
   * bytes in Base64) or {@code id:command}, separated by commas or newlines. The first key encrypts
   * new secrets.
   */
  interface Secrets {
    /** A file with the keys. It is reread whenever they are needed. */
    Optional<Path> keyFile();

    /** The keys inline. Set this in the environment, because other users can see a command line. */
    Optional<String> keys();

    /** The program, with its leading arguments, that holds the {@code id:command} keys. */
    Optional<String> keyCommand();
  }

  interface Credentials {
    /**
     * A directory with certificates and keys under fixed names. See {@link CredentialsDirectory}.
     */
    Optional<Path> dir();
  }

  /** Audit log retention. The limit that is reached first applies. */
  interface Audit {
    /** How long records are retained, from 1 to 3650 days. */
    @WithDefault("365d")
    Duration keepFor();

    /** The total size of the audit log, at least 16 MiB. */
    @WithDefault("1073741824")
    long bytes();
  }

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

  /** Explicit opt-ins to insecure setups. */
  interface Insecure {
    /** Gives full access to every client that can reach this node. */
    @WithDefault("false")
    boolean noTokens();

    /** Allows plain HTTP from the network, where tokens and data can be intercepted. */
    @WithDefault("false")
    boolean plainHttp();

    /** Allows a cluster port without TLS. Anyone who reaches it can read and change all data. */
    @WithDefault("false")
    boolean plainMembers();
  }

  interface ZooKeeper {
    @WithDefault("true")
    boolean enabled();

    @WithDefault("127.0.0.1")
    String address();

    /** The client port. If unset, 2181 is used if it is free. */
    OptionalInt port();

    /** The TLS port, which uses the address and certificates of the HTTPS API. */
    OptionalInt tlsPort();

    /** ZooKeeper's tick time. Clients may request a session timeout of 2 to 20 ticks. */
    @WithDefault("2s")
    Duration tick();

    /** Overrides the default of 2 ticks. */
    Optional<Duration> minSessionTimeout();

    /** Overrides the default of 20 ticks. */
    Optional<Duration> maxSessionTimeout();

    /** The maximum request size. A larger request closes its connection. */
    @WithDefault("1048576")
    int requestBytes();

    /** The connection limit per client address, or 0 for no limit. */
    @WithDefault("1000")
    int connectionsPerAddress();

    /** The allowed four-letter commands, or {@code *} for all. */
    @WithDefault("conf,cons,envi,isro,mntr,ruok,srvr,stat,wchs")
    Set<String> words();

    /** Whether writes that exceed a hard quota under {@code /zookeeper/quota} are rejected. */
    @WithDefault("false")
    boolean quotas();

    /** Whether clients that allow read-only mode may read while this node has no quorum. */
    @WithDefault("false")
    boolean readOnlyMode();

    /** How long a container znode outlives its last child. The leader's setting applies. */
    @WithDefault("30s")
    Duration containerGrace();

    /** The user that bypasses ACLs, as {@code name:hash} like ZooKeeper's {@code superDigest}. */
    Optional<String> superUser();

    /** Authentication with DIGEST-MD5 or Kerberos. */
    SaslConfig sasl();
  }
}
