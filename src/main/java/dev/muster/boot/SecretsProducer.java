package dev.muster.boot;

import dev.muster.config.secret.KeyCommand;
import dev.muster.config.secret.KeyRing;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import io.quarkus.runtime.StartupEvent;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jboss.logging.Logger;

/** Loads the master keys and creates the component that encrypts secrets. */
class SecretsProducer {
  private static final Logger LOG = Logger.getLogger("muster");

  private static final String KEYS = "muster.secrets.keys";
  private static final String KEY_FILE = "muster.secrets.key-file";
  private static final String KEY_COMMAND = "muster.secrets.key-command";

  @Produces
  @Singleton
  KeyRing masterKeys(MusterConfig config) {
    MusterConfig.Secrets settings = config.secrets();
    if (settings.keys().isPresent() && settings.keyFile().isPresent()) {
      throw StartFailures.invalidConfiguration(
          KEYS + " and " + KEY_FILE + " are both set. Set only one of them.");
    }
    KeyCommand command =
        parseSetting(KEY_COMMAND, settings.keyCommand(), KeyCommand::of).orElse(null);
    Optional<KeyRing> keys =
        parseSetting(KEY_FILE, settings.keyFile(), file -> KeyRing.of(file, command));
    if (keys.isEmpty()) {
      keys = parseSetting(KEYS, settings.keys(), text -> KeyRing.of(text, command));
    }
    if (keys.isEmpty() && command != null) {
      throw StartFailures.invalidConfiguration(
          KEY_COMMAND
              + " is set, but no key uses it. Set "
              + KEYS
              + ", for example to '2026a:command'.");
    }
    return keys.orElse(MasterKeys.NONE);
  }

  /** Tests the keys in the background, to warn of a broken key command before secrets need it. */
  void verifyKeys(@Observes StartupEvent event, KeyRing keys) {
    Infrastructure.getDefaultWorkerPool()
        .execute(() -> {
          List<String> broken = keys.findUnusable();
          if (!broken.isEmpty()) {
            LOG.warnf(
                "Secrets: the master keys %s do not work on this node. Fix %s before"
                    + " secrets depend on them.",
                broken, KEY_COMMAND);
          }
        });
  }

  private static <T, R> Optional<R> parseSetting(
      String name, Optional<T> value, Function<T, R> reader) {
    try {
      return value.map(reader);
    } catch (IllegalArgumentException invalid) {
      throw StartFailures.invalidConfiguration(name + ": " + invalid.getMessage());
    }
  }

  @Produces
  @Singleton
  Secrets secrets(MasterKeys masterKeys) {
    return new Secrets(masterKeys);
  }
}
