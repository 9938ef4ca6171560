package dev.muster.protocol.spring;

import dev.muster.protocol.http.adapter.AdapterConfig;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings of the Spring Cloud Config adapter, named like those of Config Server. */
@ConfigMapping(prefix = "muster.spring")
public interface SpringConfig extends AdapterConfig {
  /** The labels that mean the same as no label, unless a Git source shows that they do not. */
  @WithDefault("main,master")
  List<String> defaultLabels();

  /** The folders to search after the root, with Config Server's wildcards and placeholders. */
  @WithDefault("{application}")
  List<String> searchPaths();

  /** Properties that override every application's files. */
  Map<String, String> overrides();

  Encrypt encrypt();

  /** The key that decrypts {@code {cipher}} values. Without one, clients get them encrypted. */
  interface Encrypt {
    /** A password, or an RSA private key as PEM. */
    Optional<String> key();

    /** The password's salt in hexadecimal. */
    @WithDefault("deadbeef")
    String salt();

    Optional<KeyStore> keyStore();

    Rsa rsa();
  }

  /** A JKS or PKCS #12 file with RSA keys. */
  interface KeyStore {
    String location();

    String password();

    /** The key alias for values that do not name one. */
    String alias();

    /** The keys' password, if it is not that of the store. */
    Optional<String> secret();
  }

  /** How the keys of a key store are used. */
  interface Rsa {
    @WithDefault("DEFAULT")
    RsaAlgorithm algorithm();

    @WithDefault("deadbeef")
    String salt();

    /** Whether values use AES in GCM mode instead of CBC. */
    @WithDefault("false")
    boolean strong();
  }

  /** The RSA padding. */
  enum RsaAlgorithm {
    DEFAULT,
    OAEP
  }
}
