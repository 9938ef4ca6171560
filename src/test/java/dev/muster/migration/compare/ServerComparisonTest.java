package dev.muster.migration.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.migration.compare.ComparisonPlan.Query;
import dev.muster.migration.compare.ComparisonReport.Difference;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerComparisonTest {
  private static final ComparedServer OLD =
      new ComparedServer(
          "old", List.of(), HttpClient.newHttpClient(), Duration.ZERO, unused -> Map.of());

  @ParameterizedTest
  @CsvSource({
    "spring.datasource.password, a",
    "DB_PWD, a",
    "stripe.apiKeyLive, a",
    "aws.access-key, a",
    "url, redis://:a@cache",
    "url, https://a@example.org",
    "url, jdbc:oracle:thin:scott/tiger@db",
    "url, jdbc:mysql://db/shop?user=me&password=a",
    "content, '<db><secret>a</secret></db>'",
    "content, -----BEGIN CERTIFICATE-----",
    "header, Bearer a",
    "id, ghp_16C7e42F292c6912E7710c838347",
    "id, 123e4567-e89b-12d3-a456-426614174000"
  })
  void masksBothSidesOfWhatLooksLikeACredential(String key, String value) {
    assertEquals(
        List.of(new Difference("s", key, ServerComparison.MASKED, ServerComparison.MASKED)),
        compare(key, ComparedValue.of(value, false), ComparedValue.of("plain", false)));
  }

  @ParameterizedTest
  @CsvSource({
    "timeout, 5",
    "url, jdbc:postgresql://db.example.org:5432/shop",
    "keyspace, orders",
    "driver, org.h2.Driver",
    "Health, passing"
  })
  void showsOrdinaryValues(String key, String value) {
    assertEquals(
        List.of(new Difference("s", key, value, "")),
        compare(key, ComparedValue.of(value, false), ComparedValue.of("", false)));
  }

  @Test
  void showsWhereLongValuesStartToDiffer() {
    String same = "a: 1\n".repeat(100);
    Difference difference =
        compare("content", ComparedValue.of(same + "b: 1", false), ComparedValue.of(same, false))
            .get(0);
    assertEquals("..." + "a: 1\n".repeat(8) + "b: 1", difference.old());
    assertEquals("..." + "a: 1\n".repeat(8), difference.muster());
  }

  @Test
  void distinguishesBytesThatAreNotText() {
    assertEquals(
        1,
        compare(
                "v",
                ComparedValue.of(new byte[] {-1}, false),
                ComparedValue.of(new byte[] {-2}, false))
            .size());
  }

  private static List<Difference> compare(String key, ComparedValue old, ComparedValue muster) {
    Query query =
        Query.of("s", server -> Optional.of(Map.of(key, server.equals(OLD) ? old : muster)));
    ComparisonPlan plan =
        new ComparisonPlan(OLD, OLD.with("Other", "server"), List.of(query), List.of());
    return ServerComparison.run(plan, name -> false, false, (done, total) -> {}).differences();
  }
}
