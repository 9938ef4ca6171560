package dev.muster.protocol.zookeeper.sasl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.security.auth.callback.NameCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.SaslClientCallbackHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SaslAuthenticatorTest {
  @TempDir Path directory;

  private SaslAuthenticator load(String jaas) throws IOException {
    Path file = Files.writeString(directory.resolve("jaas.conf"), jaas);
    return SaslAuthenticator.load(SaslConfigs.of("jaas-file=" + file));
  }

  private static void assertRejected(String cause, Executable load) {
    String message = assertThrows(IllegalArgumentException.class, load).getMessage();
    assertTrue(message.contains("muster.zookeeper.sasl.") && message.contains(cause), message);
  }

  @ParameterizedTest
  @CsvSource({
    "Client { a.B required; };, no section named Server",
    "Server { a.B required; };, user_NAME",
    "Server { a.B required user_a=b };, Line 1",
    "Server { a.Krb5LoginModule required; };, principal and keyTab",
    "Server { a.Krb5LoginModule required principal=a keyTab=absent; };, read the keytab absent"
  })
  void explainsAnUnusableJaasFile(String jaas, String cause) {
    assertRejected(cause, () -> load(jaas));
  }

  @Test
  void rejectsAKeytabWithoutTheKey() throws IOException {
    Path keytab = Files.write(directory.resolve("empty.keytab"), new byte[] {5, 2});
    String jaas =
        "Server { a.Krb5LoginModule required principal=\"a/b@C\" keyTab=\"FILE:"
            + keytab
            + "\"; };";
    assertRejected("no usable key for a/b@C", () -> load(jaas));
  }

  @Test
  void needsAJaasFile() {
    assertNull(SaslAuthenticator.load(SaslConfigs.of()));
    assertRejected("required needs", () -> SaslAuthenticator.load(SaslConfigs.of("required=true")));
    assertRejected(
        "not a readable file",
        () -> SaslAuthenticator.load(SaslConfigs.of("jaas-file=" + directory)));
  }

  @Test
  void identityComesFromTheCredentialsOfTheSameExchange() throws IOException {
    SaslAuthenticator sasl = load("Server { a.B required \"user_ann@OTHER\"=secret; };");
    var client =
        Sasl.createSaslClient(
            new String[] {"DIGEST-MD5"},
            "admin",
            "zookeeper",
            "zk-sasl-md5",
            null,
            callbacks -> {
              new SaslClientCallbackHandler("secret", "Client").handle(callbacks);
              for (var callback : callbacks) {
                if (callback instanceof NameCallback name) {
                  name.setName("ann@OTHER");
                }
              }
            });
    SaslExchange exchange = sasl.newExchange();
    byte[] response = client.evaluateChallenge(exchange.evaluate(new byte[0]));
    assertNull(exchange.id());
    exchange.evaluate(response);
    assertEquals("ann@OTHER", exchange.id());

    SaslExchange other = sasl.newExchange();
    other.evaluate(new byte[0]);
    assertThrows(SaslException.class, () -> other.evaluate(response));
    assertNull(other.id());
  }
}
