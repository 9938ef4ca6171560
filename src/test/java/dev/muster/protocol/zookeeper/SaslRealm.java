package dev.muster.protocol.zookeeper;

import dev.muster.cluster.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.URIParameter;
import java.util.List;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/** Runs a loopback KDC and installs a JAAS file for this JVM's ZooKeeper clients until closed. */
final class SaslRealm {
  static final String SERVICE = "zookeeper/localhost@EXAMPLE.TEST";

  private static final String DIGEST_SECTIONS =
      """
      Server {
        org.apache.zookeeper.server.auth.DigestLoginModule required
        user_kafka="secret" user_ann="secret" user_admin="secret";
      };
      """
          + digest("digest-kafka", "kafka", "secret")
          + digest("digest-ann", "ann", "secret")
          + digest("digest-admin", "admin", "secret")
          + digest("wrong-password", "ann", "wrong")
          + digest("unknown-user", "ben", "secret");

  final Path jaasFile;
  private final Path directory;
  private final SimpleKdcServer kdc = new SimpleKdcServer();

  SaslRealm(Path directory) throws Exception {
    this.directory = directory;
    kdc.setWorkDir(directory.toFile());
    kdc.setKdcRealm("EXAMPLE.TEST");
    kdc.setKdcHost("127.0.0.1");
    kdc.setAllowUdp(false);
    kdc.setKdcTcpPort(Ports.free());
    kdc.init(); // Writes krb5.conf and sets java.security.krb5.conf.
    kdc.start();
    jaasFile =
        Files.writeString(
            directory.resolve("jaas.conf"),
            DIGEST_SECTIONS
                + kerberos("KerberosServer", SERVICE)
                + kerberos("kerberos-kafka", "broker/localhost@EXAMPLE.TEST")
                + kerberos("kerberos-ann", "ann@EXAMPLE.TEST")
                + kerberos("kerberos-admin", "admin@EXAMPLE.TEST"));
    Configuration.setConfiguration(
        Configuration.getInstance("JavaLoginConfig", new URIParameter(jaasFile.toUri())));
    // The JDK caches krb5.conf, possibly from an earlier test. Only a login can refresh it.
    new LoginContext("kerberos-ann").login();
  }

  /** Returns the options for a ZooKeeper server in this realm. */
  List<String> jvmOptions() {
    return List.of(
        "-Djava.security.auth.login.config=" + jaasFile,
        "-Djava.security.krb5.conf=" + directory.resolve("krb5.conf"),
        "-Dzookeeper.fips-mode=false");
  }

  private static String digest(String section, String user, String password) {
    return """
    %s {
      org.apache.zookeeper.server.auth.DigestLoginModule required username="%s" password="%s";
    };
    """
        .formatted(section, user, password);
  }

  private String kerberos(String section, String principal) throws KrbException {
    Path keytab = directory.resolve(section + ".keytab");
    kdc.createPrincipal(principal);
    kdc.exportPrincipal(principal, keytab.toFile());
    return """
    %s {
      com.sun.security.auth.module.Krb5LoginModule required
      useKeyTab=true storeKey=true refreshKrb5Config=true keyTab="%s" principal="%s";
    };
    """
        .formatted(section, keytab, principal);
  }

  void close() throws KrbException {
    Configuration.setConfiguration(null);
    kdc.stop();
    System.clearProperty("java.security.krb5.conf");
  }
}
