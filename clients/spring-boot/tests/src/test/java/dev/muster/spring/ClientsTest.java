package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.commons.logging.LogFactory;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

class ClientsTest {
  @Test
  void twoTokensAreRefusedAndTheVariableIsNamed() {
    var environment =
        new MockEnvironment()
            .withProperty("muster.token", "secret")
            .withProperty("muster.token-file", "token");
    var settings = Binder.get(environment).bindOrCreate("muster", MusterProperties.class);
    assertThatThrownBy(() -> Clients.forCluster(settings, environment, LogFactory.getLog("test")))
        .hasMessageContaining("MUSTER_TOKEN")
        .hasMessageNotContaining("secret");
  }
}
