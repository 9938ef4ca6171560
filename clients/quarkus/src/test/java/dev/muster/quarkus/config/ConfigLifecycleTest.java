package dev.muster.quarkus.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigLifecycleTest {
  private static final Pattern ADVICE = Pattern.compile("(?<=Set )\\S+");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          muster.url=URL quarkus.http.port=80                              | muster.app=cart muster.registration.enabled=true
          muster.url=URL quarkus.http.port=80 muster.items=a.yaml          | muster.registration.enabled=true
          muster.url=URL                                                   | muster.app=cart
          muster.url=URL quarkus.http.port=80 muster.app= muster.registration.enabled=false | ''
          muster.url=URL devservices.muster.url=URL devservices.muster.app=cart | ''
          quarkus.http.port=80                                             | ''
          """)
  void namesTheSettingsThatOnlyDevServicesProvide(String settings, String expected) {
    SmallRyeConfigBuilder config =
        new SmallRyeConfigBuilder().withDefaultValue("quarkus.application.name", "cart");
    for (String setting : settings.replace("URL", "http://127.0.0.1:1").split(" ", -1)) {
      String[] parts = setting.split("=", 2);
      config.withDefaultValue(parts[0], parts[1]);
    }
    var built = config.build();
    assertEquals(
        expected,
        Stream.of(
                Settings.missingApp(
                    key -> Optional.ofNullable(built.getConfigValue(key).getValue())),
                ConfigLifecycle.missingRegistration(built))
            .flatMap(Optional::stream)
            .map(warning -> ADVICE.matcher(warning).results().findFirst().orElseThrow().group())
            .collect(Collectors.joining(" ")));
  }
}
