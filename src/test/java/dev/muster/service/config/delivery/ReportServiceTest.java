package dev.muster.service.config.delivery;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.access.identity.Identity;
import dev.muster.cluster.Await;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.FailureKind;
import dev.muster.config.delivery.UnusedKeys;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Policy;
import dev.muster.service.config.ItemKey;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
@TestProfile(TokensOnly.class)
class ReportServiceTest {
  private static final String NAMESPACE = "failure-kinds";
  private static final String BASE = Http.API + "/namespaces/" + NAMESPACE;

  @Inject ReportService reports;
  @Inject ReplicatedStore store;
  @Inject Policy policy;

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  @BeforeEach
  void createNamespace() {
    Await.until("the admin token exists", () -> Files.exists(data.resolve("admin-token")));
    Await.until("the namespace exists", () -> asAdmin().put(BASE).statusCode() < 300);
  }

  @ParameterizedTest
  @CsvSource({
    "false, true, hunter2 startet nicht, FAILED_START",
    "true, true, hunter2 startet nicht, FAILED_START",
    "false, false, The application failed to start: hunter2, FAILED_START",
    "true, false, The application failed to start: hunter2, FAILED_START",
    "false, false, hunter2 is too short, REJECTED",
    "true, false, hunter2 is too short, REJECTED"
  })
  void aSecretAndAPlainItemFailInTheSameWay(
      boolean isSecret, boolean isFailedStart, String reason, FailureKind kind) throws IOException {
    String item = kind + "-" + isSecret + "-" + isFailedStart + ".yml";
    long revision =
        Long.parseLong(
            asAdmin()
                .body("password: hunter2")
                .put(BASE + "/configs/" + item + "?secret=" + isSecret)
                .header("Muster-Revision"));
    var call = new Call(policy, new Caller(Identity.ANYONE, "127.0.0.1", "", "cart-1", Map.of()));
    var key = new ItemKey(NAMESPACE, item);
    var report =
        new ReportService.Report(key, revision, false, reason, isFailedStart, UnusedKeys.NONE);

    reports.report(call, "cart-1", report).await().atMost(Duration.ofSeconds(30));

    DeliveryRecord stored = Deliveries.failures(store.local(), NAMESPACE, item, revision).get(0);
    assertEquals(kind, stored.failureKind());
    assertEquals(!isSecret, stored.failure().contains("hunter2"), stored::failure);
  }

  private RequestSpecification asAdmin() throws IOException {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .header("Authorization", "Bearer " + Files.readString(data.resolve("admin-token")).trim());
  }
}
