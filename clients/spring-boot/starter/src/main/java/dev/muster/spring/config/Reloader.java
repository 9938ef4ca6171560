package dev.muster.spring.config;

import dev.muster.spring.internal.Environments;
import java.util.List;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.cloud.bootstrap.encrypt.AbstractEnvironmentDecrypt;
import org.springframework.cloud.bootstrap.encrypt.EnvironmentDecryptApplicationInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Builds the environment for a version on the side, and installs it once it has been validated. */
record Reloader(ConfigurableApplicationContext context, Environments environments) {
  /** Returns a copy of the application's environment. */
  ConfigurableEnvironment current() {
    ConfigurableEnvironment copy = Environments.copy(context.getEnvironment());
    copy.getPropertySources().remove(KeyReaders.SOURCE_NAME);
    return copy;
  }

  /** Returns a copy of the application's environment without Muster's values. */
  ConfigurableEnvironment withoutDocuments() {
    ConfigurableEnvironment copy = current();
    MutablePropertySources sources = copy.getPropertySources();
    sources.stream().filter(Documents::isDocument).forEach(old -> sources.remove(old.getName()));
    sources.remove(AbstractEnvironmentDecrypt.DECRYPTED_PROPERTY_SOURCE_NAME);
    return copy;
  }

  /**
   * Returns what {@code /actuator/refresh} would make of the environment if the import had these
   * documents. Every {@code EnvironmentPostProcessor} runs, and may throw.
   */
  ConfigurableEnvironment load(ConfigData documents) {
    ConfigurableEnvironment next = withoutDocuments();
    PropertySource<?> defaults = next.getPropertySources().get(Environments.DEFAULTS);
    try (GenericApplicationContext scratch =
        new GenericApplicationContext(new DefaultListableBeanFactory(context.getBeanFactory()))) {
      scratch.setEnvironment(next);
      scratch.refresh();
      StandardEnvironment start = environments.unprocessed(documents);
      start.setActiveProfiles(next.getActiveProfiles());
      start.setDefaultProfiles(next.getDefaultProfiles());
      environments.postProcess(start, scratch);
      if (defaults != null) {
        next.getPropertySources().replace(defaults.getName(), defaults);
      }
      // With Spring Cloud's bootstrap, this decrypts instead of a post-processor.
      context
          .getBeanProvider(EnvironmentDecryptApplicationInitializer.class)
          .ifAvailable(decrypter -> decrypter.initialize(scratch));
    }
    Libraries.decrypt(context, next);
    return next;
  }

  /** Gives the application these sources. Old ones go last, so a remaining key is never unset. */
  void install(ConfigurableEnvironment environment) {
    MutablePropertySources live = context.getEnvironment().getPropertySources();
    List<PropertySource<?>> obsolete =
        Environments.sourcesOf(current())
            .filter(source -> !environment.getPropertySources().contains(source.getName()))
            .toList();
    PropertySource<?> above = PropertySource.named(KeyReaders.SOURCE_NAME);
    for (PropertySource<?> source : Environments.sourcesOf(environment).toList()) {
      if (live.contains(source.getName())
          && (above.getName().equals(KeyReaders.SOURCE_NAME)
              || live.precedenceOf(source) > live.precedenceOf(above))) {
        live.replace(source.getName(), source);
      } else {
        live.addAfter(above.getName(), source);
      }
      above = source;
    }
    obsolete.forEach(source -> live.remove(source.getName()));
  }
}
