package dev.muster.protocol.spring;

import dev.muster.config.secret.TextCipher;
import dev.muster.service.config.effective.ConfigServerSettings;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;

/** Loads the key of {@code {cipher}} values at startup, so that a wrong setting stops the node. */
@Singleton
class CipherProducer {
  @Produces
  @Singleton
  @Startup
  TextCipher cipher(SpringConfig config) {
    SpringConfig.Encrypt encrypt = config.encrypt();
    try {
      if (encrypt.keyStore().isPresent()) {
        return ofKeyStore(encrypt.keyStore().get(), encrypt.rsa());
      }
      return encrypt.key().isPresent()
          ? TextCipher.ofKey(encrypt.key().get(), encrypt.salt())
          : TextCipher.NONE;
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw new ConfigurationException(
          "Cannot load the key in muster.spring.encrypt: " + e.getMessage());
    }
  }

  /** Shares the settings with the REST API, which serves the Spring Boot starter. */
  @Produces
  @Singleton
  ConfigServerSettings settings(SpringConfig config, TextCipher cipher) {
    return new ConfigServerSettings(
        config.searchPaths(), config.defaultLabels().get(0), config.overrides(), cipher);
  }

  private static TextCipher ofKeyStore(SpringConfig.KeyStore settings, SpringConfig.Rsa rsa)
      throws GeneralSecurityException, IOException {
    File file = new File(settings.location().replaceFirst("^file:", ""));
    return TextCipher.ofKeyStore(
        KeyStore.getInstance(file, settings.password().toCharArray()),
        settings.alias(),
        settings.secret().orElse(settings.password()),
        new TextCipher.RsaOptions(
            rsa.algorithm() == SpringConfig.RsaAlgorithm.OAEP, rsa.salt(), rsa.strong()));
  }
}
