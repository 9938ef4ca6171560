package dev.muster.spring;

import dev.muster.spring.config.StartupException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootVersion;
import org.springframework.cloud.context.scope.refresh.RefreshScope;

/** Names a wrong version of Spring Boot or Spring Cloud before it causes a linkage error. */
final class Versions {
  private static final String RELEASE_TRAINS =
      "2023.0 for Boot 3.2 and 3.3, 2024.0 for 3.4, 2025.0 for 3.5, 2025.1 for 4.0 and 4.1, or 2026.0 for 4.2";

  /** The version of Spring Cloud Commons for each version of Spring Boot 3, from 3.2 on. */
  private static final List<String> COMMONS_FOR_BOOT_3 = List.of("4.1", "4.1", "4.2", "4.3");

  private Versions() {}

  /** Fails with a {@link StartupException} if the class path cannot work. */
  static void check() {
    check(
        SpringBootVersion.getVersion(), RefreshScope.class.getPackage().getImplementationVersion());
  }

  /** A version is null if its jar was repackaged without the manifest. */
  static void check(@Nullable String boot, @Nullable String commons) {
    if (boot != null && line(boot) < line("3.2")) {
      throw new StartupException(
          "Muster's starter needs Spring Boot 3.2 or later, but this is " + boot + ".",
          "Upgrade Spring Boot, or connect with Spring Cloud's Config and Eureka clients.");
    }
    if (boot != null && commons != null && !canLink(line(boot), line(commons))) {
      throw new StartupException(
          "Spring Boot " + boot + " does not work with Spring Cloud Commons " + commons + ".",
          "Import the BOM org.springframework.cloud:spring-cloud-dependencies: "
              + RELEASE_TRAINS
              + ".");
    }
  }

  /** Spring Cloud's own verifier reports the remaining mismatches. */
  private static boolean canLink(int boot, int commons) {
    if (boot >= line("4.0")) {
      return commons >= line("5.0");
    }
    return commons <= line(COMMONS_FOR_BOOT_3.get(Math.min(boot, line("3.5")) - line("3.2")));
  }

  /** Returns the major and minor version as one number. */
  private static int line(String version) {
    String[] parts = version.split("\\D", 3);
    return 100 * Integer.parseInt(parts[0]) + Integer.parseInt(parts[1]);
  }
}
