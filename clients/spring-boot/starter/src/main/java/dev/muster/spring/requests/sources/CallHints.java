package dev.muster.spring.requests.sources;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/** Declares the reflection that counting calls needs in a native image. */
final class CallHints implements RuntimeHintsRegistrar {
  /** The starter sets a field of Spring's classes. Feign applies a capability to all of its own. */
  private static final List<String> WITH_FIELDS =
      List.of(
          "org.springframework.web.client.RestTemplate",
          "org.springframework.web.client.DefaultRestClient",
          "org.springframework.web.client.DefaultRestClientBuilder",
          "org.springframework.web.reactive.function.client.DefaultWebClient",
          "org.springframework.web.reactive.function.client.DefaultWebClientBuilder",
          BuiltTemplates.BOOT3_CONFIGURER,
          BuiltTemplates.BOOT4_CONFIGURER,
          "feign.BaseBuilder",
          "feign.Feign$Builder");

  @Override
  public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
    ReflectionHints reflection = hints.reflection();
    WITH_FIELDS.forEach(
        type -> reflection.registerTypeIfPresent(loader, type, MemberCategory.DECLARED_FIELDS));
    // Feign looks up the methods of a capability by their name and return type.
    for (String type : List.of("feign.Capability", getClass().getPackageName() + ".FeignCalls")) {
      reflection.registerTypeIfPresent(loader, type, MemberCategory.INVOKE_PUBLIC_METHODS);
    }
  }
}
