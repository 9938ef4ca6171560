package dev.muster.protocol.zookeeper.sasl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PrincipalMapperTest {
  @ParameterizedTest
  @CsvSource({
    "kafka/h@HOME, false, false, kafka/h@HOME",
    "kafka/h@HOME, true, false, kafka@HOME",
    "kafka/h@HOME, false, true, kafka/h",
    "kafka/h@HOME, true, true, kafka",
    "kafka/h@OTHER, true, true, kafka/h@OTHER",
    "kafka/h, true, true, kafka/h"
  })
  void removesHostAndRealmOnlyInTheDefaultRealm(
      String principal, boolean host, boolean realm, String id) {
    SaslConfig config = SaslConfigs.of("remove-host=" + host, "remove-realm=" + realm);
    assertEquals(id, new PrincipalMapper(config, "HOME").map(principal));
  }

  @ParameterizedTest
  @CsvSource({
    "RULE:[1:$1@$0](.*@OTHER)s/@.*//, ann@OTHER, ann",
    "RULE:[1:$1@$0](.*@OTHER)s/@.*//, ann@OTHERS, ann@OTHERS",
    "RULE:[2:$2-$1] DEFAULT, a/b@HOME, b-a/b",
    "RULE:[2:$2-$1] DEFAULT, a@HOME, a",
    "RULE:[1:$1]s/n/x/, ann@HOME, axn",
    "RULE:[1:$1]s/n/x/g, ann@HOME, axx",
    "RULE:[1:$1], PC$@HOME, PC$",
    "RULE:[1:$1@$0] DEFAULT, ann@HOME, ann@HOME"
  })
  void appliesTheFirstMatchingRule(String rules, String principal, String id) {
    SaslConfig config = SaslConfigs.of("auth-to-local=" + rules, "remove-realm=true");
    assertEquals(id, new PrincipalMapper(config, "HOME").map(principal));
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "RULE:[1:$2]", "RULE:[1:$x]", "RULE:[1:$1]([)"})
  void namesTheInvalidRule(String rule) {
    SaslConfig config = SaslConfigs.of("auth-to-local=DEFAULT " + rule);
    String message =
        assertThrows(IllegalArgumentException.class, () -> new PrincipalMapper(config, ""))
            .getMessage();
    assertTrue(message.contains("auth-to-local is invalid at '" + rule + "'"), message);
  }
}
