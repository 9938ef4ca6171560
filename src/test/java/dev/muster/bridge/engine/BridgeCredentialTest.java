package dev.muster.bridge.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BridgeCredentialTest extends BridgeFixture {
  private static final ObjectMapper JSON =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES).build();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          muster     | remoteNamespace: "a"             | remoteNamespace: "b"
          muster     | remoteNamespace: "a"             | remoteNamespace: ""
          muster     | config: null                     | config: {prefixes: ["a"]}
          muster     | config: {prefixes: ["a/"]}       | config: {prefixes: []}
          muster     | config: {prefixes: ["a/"]}       | config: {prefixes: ["a/", "b/"]}
          consul     | config: {prefixes: ["a/"]}       | config: {prefixes: ["a/../b"]}
          consul     | datacenter: ""                   | datacenter: "b"
          consul     | caCertificate: ""                | caCertificate: "other"
          eureka     | direction: "import"              | direction: "both"
          eureka     | services: ["cart"]               | services: ["cart*"]
          nacos      | remoteNamespace: ""              | remoteNamespace: "b"
          nacos      | group: "a"                       | group: ""
          kubernetes | remoteNamespace: "a"             | remoteNamespace: "b"
          kubernetes | url: "http://old"                | url: ""
          kubernetes | kubernetes: {labelSelector: "a"} | kubernetes: {labelSelector: ""}
          kubernetes | kubernetes: null                 | kubernetes: {labelSelector: "", secrets: true}
          kubernetes | kubernetes: null                 | kubernetes: {labelSelector: "", configMaps: true}
          kubernetes | kubernetes: {labelSelector: "", applications: ["a"]} | kubernetes: {labelSelector: "", applications: ["a*"]}
          """)
  void reachingSomethingElseNeedsTheCredentialAgain(String type, String before, String after)
      throws IOException {
    bridges.put(BRIDGE, parse(type, before), "token").join();
    BridgeSettings changed = parse(type, after);
    var failure =
        assertThrows(
            MusterException.class,
            () -> bridges.previewCredential(store.local(), BRIDGE, changed, null));
    assertEquals("credential", failure.member("field"));
    assertEquals(ErrorCode.INVALID_FIELD, errorCode(bridges.put(BRIDGE, changed, null)));
    bridges.put(BRIDGE, changed, "token").join();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          muster     | remoteNamespace: ""        | remoteNamespace: "shop", retainSeconds: 1
          muster     | config: {prefixes: []}     | config: null
          muster     | config: {prefixes: []}     | config: {prefixes: ["a"], rollout: {steps: "5:1m,100"}}
          consul     | config: {prefixes: ["a/"]} | config: {prefixes: ["a/b"], intervalSeconds: 9}
          eureka     | services: ["c*", "pay"]    | services: ["Cart*"], direction: "export"
          nacos      | group: ""                  | group: "a"
          kubernetes | kubernetes: {labelSelector: "", secrets: true} | kubernetes: {labelSelector: "a"}
          kubernetes | kubernetes: null           | kubernetes: {labelSelector: "", applications: ["a*"]}
          """)
  void narrowingKeepsTheCredential(String type, String before, String after) throws IOException {
    bridges.put(BRIDGE, parse(type, before), "token").join();
    bridges.put(BRIDGE, parse(type, after), null).join();
    assertEquals(
        "token", bridges.previewCredential(store.local(), BRIDGE, parse(type, after), null));
  }

  private static BridgeSettings parse(String type, String fields) throws IOException {
    ObjectNode all = JSON.valueToTree(DEFAULTS);
    all.put("type", type).setAll((ObjectNode) JSON.readTree("{" + fields + "}"));
    return JSON.treeToValue(all, BridgeSettings.class).inNamespace(NS);
  }
}
