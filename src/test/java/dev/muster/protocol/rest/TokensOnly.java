package dev.muster.protocol.rest;

import dev.muster.cluster.Ports;
import dev.muster.config.secret.TestMasterKeys;
import io.quarkus.test.junit.QuarkusTestProfile;
import java.util.Map;

/** Configures a node that requires tokens even on loopback, and has a master key for secrets. */
public class TokensOnly implements QuarkusTestProfile {
  @Override
  public Map<String, String> getConfigOverrides() {
    return Map.of(
        "muster.dns.enabled",
        "true",
        "muster.dns.txt-records",
        "true",
        "muster.dns.port",
        Integer.toString(Ports.free()),
        "muster.zookeeper.port",
        Integer.toString(Ports.free()),
        "muster.checks.allow",
        "127.0.0.1",
        "muster.outbound.allow",
        "127.0.0.1",
        "muster.access.tokens-on-loopback",
        "true",
        "muster.access.trusted-proxies",
        "127.0.0.0/8",
        "muster.data.dir",
        "target/test-data/${test.fork:0}/tokens-only",
        "muster.secrets.keys",
        TestMasterKeys.text("test"));
  }
}
