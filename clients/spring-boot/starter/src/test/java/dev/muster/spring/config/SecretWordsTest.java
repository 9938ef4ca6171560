package dev.muster.spring.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.EffectiveConfig.Layer;
import dev.muster.client.EffectiveConfig.Source;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.MapPropertySource;

class SecretWordsTest {
  @ParameterizedTest
  @CsvSource({
    "Unable to find GatewayFilterFactory with name StripPrefx, false",
    "No constant HUNTER2, true",
    "For input string: 42, true",
    "Expected 420, false",
    "Cannot parse db://ann:fromenv, true",
    "Invalid: decrypted, true",
    "Bad login xletmeinx, true"
  })
  void findsPartsOfSecretsFromAnySource(String message, boolean isSecret) {
    Map<String, Object> plain =
        Map.of("filter", "StripPrefx=1", "url", "${db}", "pin", "{cipher}00");
    Map<String, Object> secret = Map.of("logins", "hunter2,42");
    Map<String, Object> local =
        Map.of(
            "db",
            "db://ann:fromenv",
            "pin",
            "decrypted",
            "mail.password",
            "letmein",
            "motto",
            "find a name");
    var environment = new AbstractEnvironment() {};
    List.of(local, secret, plain)
        .forEach(values ->
            environment
                .getPropertySources()
                .addLast(new MapPropertySource(values.keySet().toString(), values)));
    List<Source> documents =
        List.of(
            new Source(new Layer("a.yml", 1, false, false), plain),
            new Source(new Layer("b.yml", 1, false, true), secret));
    assertEquals(
        isSecret, new SecretWords(documents, new Values(environment)).mayBeQuotedIn(message));
  }
}
