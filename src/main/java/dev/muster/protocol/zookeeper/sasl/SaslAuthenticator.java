package dev.muster.protocol.zookeeper.sasl;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A node's SASL credentials and policy, loaded from a ZooKeeper server's JAAS file. Only the
 * options are read, so the login modules need not be on the class path. Thread-safe.
 */
public final class SaslAuthenticator {
  private static final Logger LOG = Logger.getLogger(SaslAuthenticator.class);
  private static final String USER_PREFIX = "user_";

  private final boolean required;
  private final Set<String> superUsers;
  private final PrincipalMapper mapper;
  private final Mechanism mechanism;

  private SaslAuthenticator(SaslConfig config, Path file) {
    required = config.required();
    superUsers = config.superUsers().orElse(Set.of());
    mapper = new PrincipalMapper(config, KerberosMechanism.defaultRealm());
    try {
      mechanism = mechanism(readSection(file, config.loginContext()));
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          "Cannot use muster.zookeeper.sasl.jaas-file " + file + ". " + invalid.getMessage(),
          invalid);
    }
  }

  /**
   * Loads the credentials, or returns null if SASL is off.
   *
   * @throws IllegalArgumentException naming the invalid setting
   */
  public static @Nullable SaslAuthenticator load(SaslConfig config) {
    if (config.required() && config.jaasFile().isEmpty()) {
      throw new IllegalArgumentException(
          "muster.zookeeper.sasl.required needs muster.zookeeper.sasl.jaas-file.");
    }
    return config.jaasFile().map(file -> new SaslAuthenticator(config, file)).orElse(null);
  }

  public SaslExchange newExchange() {
    return new SaslExchange(mechanism, mapper);
  }

  public boolean isRequired() {
    return required;
  }

  public boolean isSuperUser(String id) {
    return superUsers.contains(id);
  }

  private static AppConfigurationEntry[] readSection(Path file, String name) {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new IllegalArgumentException("It is not a readable file.");
    }
    try {
      var modules =
          Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()))
              .getAppConfigurationEntry(name);
      if (modules == null) {
        throw new IllegalArgumentException("It has no section named " + name + ".");
      }
      return modules;
    } catch (NoSuchAlgorithmException malformed) { // Wraps the parser's error.
      Throwable cause = Objects.requireNonNullElse(malformed.getCause(), malformed);
      throw new IllegalArgumentException(
          String.valueOf(cause.getMessage()).replaceAll("\\s+", " "), malformed);
    }
  }

  /** As in ZooKeeper, a Kerberos module disables the passwords in the same section. */
  private Mechanism mechanism(AppConfigurationEntry[] modules) {
    Map<String, String> passwords = new HashMap<>();
    for (AppConfigurationEntry module : modules) {
      if (module.getLoginModuleName().endsWith(".Krb5LoginModule")) {
        return new KerberosMechanism(module.getOptions());
      }
      module
          .getOptions()
          .forEach((option, value) -> {
            if (option.startsWith(USER_PREFIX)) {
              passwords.put(option.substring(USER_PREFIX.length()), value.toString());
            }
          });
    }
    if (passwords.isEmpty()) {
      throw new IllegalArgumentException(
          "The section needs a Krb5LoginModule or user_NAME options.");
    }
    if (passwords.containsKey("super") && !isSuperUser("super")) {
      LOG.warn(
          "The SASL user 'super' bypasses ACLs only if muster.zookeeper.sasl.super-users lists it.");
    }
    return new DigestMechanism(passwords);
  }
}
