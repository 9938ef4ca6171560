package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnknownVariablesTest {
  @TempDir Path raftDirectory;

  @ParameterizedTest
  @CsvSource({
    "MUSTER_ACCESS_TOKEN_ON_LOOPBACK, MUSTER_ACCESS_TOKENS_ON_LOOPBACK",
    "MUSTER_ACCESS_TOKENSONLOOPBACK, MUSTER_ACCESS_TOKENS_ON_LOOPBACK",
    "MUSTER_TOKENS_ON_LOOPBACK, MUSTER_ACCESS_TOKENS_ON_LOOPBACK",
    "MUTSER_ACCESS_FIRST_TOKEN, MUSTER_ACCESS_FIRST_TOKEN",
    "MUSTER_CLUSTER_MEMBER, MUSTER_CLUSTER_MEMBERS",
    "MUSTER_CLUSTR_MEMBERS, MUSTER_CLUSTER_MEMBERS",
    "MUSTER_CLUSTER_TLS_CERTIFICAT, MUSTER_CLUSTER_TLS_CERTIFICATE",
    "MUSTER_DATA_DIRS, MUSTER_DATA_DIR",
    "MUSTER_EUREKA_ENABLE, MUSTER_EUREKA_ENABLED",
    "MUSTER_SPRING_OVERRIDE_REGION, MUSTER_SPRING_OVERRIDES_*"
  })
  void aNearMissStopsTheStart(String name, String nearest) throws IOException {
    Files.createFile(raftDirectory.resolve("log"));
    var failure = assertThrows(CannotStartException.class, () -> check(name));
    assertEquals(StartFailures.CONFIGURATION, failure.exitCode());
    assertTrue(failure.getMessage().endsWith("nearest is " + nearest + "."), failure.getMessage());
  }

  @Test
  void anyOtherClusterVariableStopsOnlyANodeWithoutData() throws IOException {
    assertThrows(CannotStartException.class, () -> check("MUSTER_CLUSTER_PEERS"));
    Files.createFile(raftDirectory.resolve("log"));
    assertDoesNotThrow(() -> check("MUSTER_CLUSTER_PEERS"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MUSTER_APP",
        "MUSTER_CLIENT_NAME",
        "MUSTER_TOKEN_FILE",
        "MUSTER_TLS_CA",
        "MUSTER_CACHE_DIRECTORY",
        "MUSTER_REGISTRATION_PORT",
        "MUSTER_DEVSERVICES_ENABLED",
        "MUSTER_RESTART",
        "MUSTER_IMAGE",
        "MUSTER_NODE_IP",
        "MUSTER_BACKUP_BUCKET"
      })
  void theVariablesOfClientsAndScriptsDoNotStopTheStart(String name) {
    assertDoesNotThrow(() -> check(name));
  }

  private void check(String variable) {
    var environment = new EnvConfigSource(Map.of(variable, "x"), EnvConfigSource.ORDINAL);
    UnknownVariables.check(
        new SmallRyeConfigBuilder().withSources(environment).build(), raftDirectory);
  }

  @ParameterizedTest
  @CsvSource({
    "MUSTER_CLUSTER_MEMBERS, x",
    "muster.cluster.bind-address, x",
    "MUSTER_CHECKS_ALLOW, x",
    "MUSTER_CHECKS_ALLOW_0_, x",
    "MUSTER_SPRING_OVERRIDES_REGION, x",
    "MUSTER_TOKEN, x",
    "MUSTER_SERVICE_HOST, 10.0.0.1",
    "MUSTER_CLUSTER_SERVICE_PORT_RAFT, 7800",
    "MUSTER_CLUSTER_PORT, tcp://10.0.0.1:7800",
    "MUSTER_PORT_8080_TCP_PROTO, tcp",
    "MUSTER_NODE_PORT, tcp://10.0.0.1:8080",
    "MUSTER_DNS_PORT_53_UDP_ADDR, 10.0.0.1",
    "MUSTER_JAVA_OPTS, -Xmx1g",
    "MUSTER_FENCING_CLUSTER, x",
    "MASTER_NODE_NAME, x",
    "CLUSTER_NODE_NAME, x",
    "USER_DATA_DIR, x",
    "METER_URL, x",
    "PATH, /bin"
  })
  void acceptsSettingsAndOtherProgramsVariables(String name, String value) {
    assertEquals(List.of(), UnknownVariables.find(Map.of(name, value)));
  }

  @Test
  @Tag("extended")
  void knowsEveryMapping() {
    Set<Class<?>> mappings =
        new ClassFileImporter()
                .importUrl(MusterConfig.class.getProtectionDomain().getCodeSource().getLocation())
                .stream()
                .filter(type -> type.isAnnotatedWith(ConfigMapping.class))
                .map(JavaClass::reflect)
                .collect(Collectors.toSet());
    assertEquals(mappings, Set.copyOf(UnknownVariables.MAPPINGS));
  }
}
