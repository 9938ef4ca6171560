package dev.muster.cluster;

import static dev.muster.cluster.ConfigClientsIT.awaitValue;
import static dev.muster.cluster.ConfigClientsIT.muster;
import static dev.muster.cluster.ConfigClientsIT.tokenName;
import static dev.muster.cluster.ConfigClientsIT.with;
import static dev.muster.cluster.SecuredCluster.HTTP;
import static dev.muster.cluster.SecuredCluster.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.ctrip.framework.apollo.Config;
import com.ctrip.framework.apollo.ConfigService;
import com.ctrip.framework.apollo.core.enums.ConfigFileFormat;
import com.ctrip.framework.apollo.core.signature.Signature;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Tests the unmodified Apollo client and its access keys. Runs in {@link ConfigClientsIT}. */
interface ApolloScenarios {

  @Test
  default void apolloReadsPublicNamespacesAndFiles() throws IOException {
    muster.publish("apollo-public/OPS.db.properties.owner", "infra\n");
    muster.publish("infra/eu/OPS.db.properties?secret=true", "host=eu\npool=1");
    muster.publish("billing/OPS.db.properties", "pool=9");
    muster.publish("billing/log.yml", "log: {level: info}");
    muster.publish("billing/rates.xml", "<rate>茶</rate>");
    Config db = ConfigService.getConfig("OPS.db");
    awaitValue(db, "host", "eu");
    assertEquals(9, db.getIntProperty("pool", 0));
    awaitValue(ConfigService.getConfig("log.yml"), "log.level", "info");
    assertEquals(
        "<rate>茶</rate>", ConfigService.getConfigFile("rates", ConfigFileFormat.XML).getContent());
  }

  /** Runs first, because the client watches a new namespace only from its next long poll. */
  @Test
  @Order(0)
  default void apolloFollowsACanaryForItsLabel() throws IOException {
    Config config = ConfigService.getAppConfig();
    awaitValue(config, "limit", "1");
    String rollout = NAMESPACE + "/rollouts/billing/application.properties";
    muster.admin("PUT", rollout + "?where=label%3Dbeta", "limit=2");
    awaitValue(config, "limit", "2");
    muster.admin("DELETE", rollout, "");
    awaitValue(config, "limit", "1");
  }

  @Test
  default void anAccessKeyHasExactlyThePermissionsOfItsToken() throws Exception {
    String path = "/apollo/configs/mail/default/application";
    String other = "/apollo/configs/billing/default/application";
    muster.publish("mail/application.properties", "a=1");
    muster.createRole("mail", NAMESPACE + "/configs/mail");
    muster.createToken(tokenName("first"), "mail");
    muster.publish("mail/access-keys", "first");
    signed(path, path, "first", 0).expect(401); // The item is not a secret.
    muster.admin("DELETE", NAMESPACE + "/configs/mail/access-keys", "");
    muster.publish("mail/access-keys?secret=true", "first\nsecond");

    signed(path, path, "first", 0).expect(200);
    signed(
            path,
            "/muster" + path,
            "first",
            0,
            "X-Forwarded-For",
            "127.0.0.2",
            "X-Forwarded-Prefix",
            "/muster")
        .expect(200);
    signed(other, other, "first", 0).expect(403);
    signed(path + "?label=beta", path, "first", 0).expect(401);
    signed(path, path, "first", -120).expect(401);
    signed(path, path, "first", 120).expect(401);
    signed(path, path, "wrong", 0).expect(401);
    assertTrue(signed(path, path, "second", 0).expect(401).text().contains(tokenName("second")));
    muster.admin("DELETE", "/access/tokens/" + tokenName("first"), "");
    signed(path, path, "first", 0).expect(401);
  }

  private static Response signed(
      String path, String signedPath, String key, long skewSeconds, String... headers)
      throws IOException {
    String timestamp = Long.toString(System.currentTimeMillis() + skewSeconds * 1_000);
    return HTTP.get(
        muster.uri(),
        path,
        with(
            headers,
            "Timestamp",
            timestamp,
            "Authorization",
            "Apollo mail:" + Signature.signature(timestamp, signedPath, key)));
  }
}
