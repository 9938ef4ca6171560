package dev.muster.till;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.shop.Fixture;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.http.MediaType;
import org.springframework.web.client.RestClient;

/** Compares the starter with Spring Cloud's refresh and with a fresh start, on the same beans. */
class DifferentialIT extends Fixture {
  private static final String RANDOM =
      "till.id: ${random.uuid}\ntill.labels.random: ${random.uuid}\n";

  private static final List<String> VALID =
      List.of(
          "till: {lanes: 2, timeout: 2, cashiers: [ann], menu.items: [tea]}",
          """
          till: {lanes: 3, timeout: 5, cashiers: [ann, bob], menu.items: [tea, cake], paths: [a]}
          till.labels: {a: x, b: y}
          job.rate: 2
          """,
          """
          till: {lanes: 3, timeout: '${job.rate}', cashiers: [bob], paths: [a, b], fee: 150c}
          till.labels: {a: z}
          till.printer.width: 80
          till.low: 20
          till.high: 30
          job.rate: 7
          pool.size: 5
          tax.percent: 19
          drawer.slots: 6
          """,
          "till.lanes: 4");

  private static final List<String> INVALID =
      List.of(
          "till.lanes: 0",
          "till.lanes: many",
          "till: {lanes: 9, low: 50, high: 40}",
          "till: {lanes: 9, fee: free}",
          "till.lanes: 9\npool.size: few",
          "till.lanes: 9\npool.size: 100",
          "till.lanes: 9\ndrawer.slots: 100",
          "till.lanes: 9\ntax.percent: high");

  @Test
  void beansEqualThoseOfSpringCloudOrAFreshStartAndARejectionLeavesNoTrace() throws Exception {
    // The applications run one after the other, because they share static fields.
    List<Map<String, Object>> refreshed = underActuatorRefresh();
    List<Map<String, Object>> fresh = new ArrayList<>();
    for (String version : VALID) {
      try (var context = start(Till.application(), withoutMuster(version))) {
        fresh.add(context.getBean(Till.class).state());
      }
    }
    assertThat(refreshed.get(1)).containsEntry("timeout", 5000L).isEqualTo(fresh.get(1));

    operator.put("shop.yml", RANDOM + "till.lanes: 1");
    Till till = start(Till.application()).getBean(Till.class);
    String id = till.properties.getId();
    String label = till.properties.getLabels().get("random");
    for (int i = 0; i < VALID.size(); i++) {
      publish(RANDOM + VALID.get(i), "applied");
      Map<String, Object> state = till.state();
      assertThat(state).as("Spring Cloud has %s", refreshed.get(i)).isEqualTo(fresh.get(i));
      assertJobsRun(till);

      for (String invalid : i == 2 ? INVALID : INVALID.subList(0, 1)) {
        operator.canary("shop.yml", RANDOM + invalid + "\njob.rate: 666\ntill.timeout: 666");
        operator.awaitHalt("shop.yml");
        assertThat(till.state()).as(invalid).isEqualTo(state);
        assertJobsRun(till);
      }
    }
    assertThat(Till.JOB_RATES).doesNotContain(666);
    assertThat(till.properties.getId()).isEqualTo(id);
    assertThat(till.properties.getLabels()).containsEntry("random", label);
  }

  private static void assertJobsRun(Till till) {
    int runs = till.properties.runs.get();
    Till.JOB_RATES.remove(till.job.rate());
    eventually(() -> assertThat(till.properties.runs).hasValueGreaterThan(runs + 1));
    eventually(() -> assertThat(Till.JOB_RATES).contains(till.job.rate()));
  }

  private List<Map<String, Object>> underActuatorRefresh() throws IOException {
    List<Map<String, Object>> states = new ArrayList<>();
    try (var context =
        start(Till.application().web(WebApplicationType.SERVLET), withoutMuster("till.lanes: 1"))) {
      String port = context.getEnvironment().getProperty("local.server.port");
      for (String version : VALID) {
        withoutMuster(version);
        RestClient.create()
            .post()
            .uri("http://127.0.0.1:" + port + "/actuator/refresh")
            .contentType(MediaType.APPLICATION_JSON)
            .retrieve()
            .toBodilessEntity();
        states.add(context.getBean(Till.class).state());
      }
    }
    return states;
  }

  /** Writes the version to a file, and returns the settings of an application that reads it. */
  private String[] withoutMuster(String version) throws IOException {
    return new String[] {
      "muster.enabled=false",
      "management.endpoints.web.exposure.include=refresh",
      "spring.config.import=file:"
          + Files.writeString(directory.resolve("till.yml"), RANDOM + version)
    };
  }
}
