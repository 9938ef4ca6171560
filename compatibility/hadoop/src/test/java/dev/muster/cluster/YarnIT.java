package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.hadoop.yarn.api.records.ApplicationId;
import org.apache.hadoop.yarn.api.records.ApplicationReport;
import org.apache.hadoop.yarn.api.records.ApplicationSubmissionContext;
import org.apache.hadoop.yarn.api.records.ContainerLaunchContext;
import org.apache.hadoop.yarn.api.records.Resource;
import org.apache.hadoop.yarn.client.api.YarnClient;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that two YARN resource managers can use Muster for leader election and application state.
 */
@EnabledIfSystemProperty(
    named = "muster.soak",
    matches = "true",
    disabledReason = "Run .ci/release")
class YarnIT {
  @TempDir Path data;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theStandbyTakesOverWithAllApplications(int nodes) throws Exception {
    try (Ensemble muster = new Ensemble(nodes, data);
        ResourceManagers managers = new ResourceManagers(muster.connectString(), data);
        YarnClient client = YarnClient.createYarnClient()) {
      managers.start("rm1");
      managers.start("rm2");
      client.init(managers.configuration("rm1"));
      client.start();
      List<ApplicationId> submitted = new ArrayList<>();
      submitted.add(submit(client));

      muster.killLeader();
      submitted.add(submit(client));

      String active = managers.awaitActive();
      managers.kill(active);
      submitted.add(submit(client));
      assertNotEquals(active, managers.awaitActive());
      assertEquals(
          Set.copyOf(submitted),
          client.getApplications().stream()
              .map(ApplicationReport::getApplicationId)
              .collect(Collectors.toSet()));
    }
  }

  /** Submits an application, and returns once the resource manager has stored it. */
  private static ApplicationId submit(YarnClient client) throws Exception {
    ApplicationSubmissionContext context =
        client.createApplication().getApplicationSubmissionContext();
    context.setApplicationName("waits for a machine to run on");
    context.setAMContainerSpec(
        ContainerLaunchContext.newInstance(
            Map.of(), Map.of(), List.of("true"), Map.of(), null, Map.of()));
    context.setResource(Resource.newInstance(1_024, 1));
    return client.submitApplication(context);
  }
}
