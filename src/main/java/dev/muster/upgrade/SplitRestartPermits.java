package dev.muster.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.config.JsonRecords;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Update;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.supervision.restarter.GroupReader;
import dev.muster.supervision.run.Runs;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Turns the permit of release 0.7.0, which covers several processes, into a rolling update with a
 * permit for each. Exits from before the upgrade then count against the budget until their
 * successors have passed.
 */
final class SplitRestartPermits implements Migration {

  @Override
  public Stream<Command.Transact> pending(State state) {
    return state.tree().children(Restarts.ALL).keySet().stream()
        .map(namespace -> new Restarts(state, namespace))
        .flatMap(restarts -> restarts.records().stream().flatMap(each -> split(restarts, each)));
  }

  private static Stream<Command.Transact> split(Restarts restarts, RestartRecord record) {
    State state = restarts.state();
    Path path = restarts.recordPath(record.cohort());
    Node node = Objects.requireNonNull(state.tree().find(path));
    JsonNode permit = JsonRecords.decode(node.data(), ObjectNode.class).path("permit");
    if (!permit.isObject()) {
      return Stream.of();
    }
    Target target = JsonRecords.decode(JsonRecords.encode(permit.path("target")), Target.class);
    // The values that a restart is needed for do not depend on the registry.
    var runs = new Runs(state, restarts.namespace(), (service, instances) -> List.of());
    Update update =
        Update.ofSize(permit.path("wellBefore").asInt())
            .withPermits(
                new GroupReader(restarts, runs).goal(record.cohort(), target), permits(permit));
    RestartRecord next = record.with(record.progress(), update, record.past());
    return Stream.of(
        new Command.Transact(
            List.of(Guard.asRead(path, node)),
            List.of(new Change.SetData(path, JsonRecords.encode(next)))));
  }

  /** The leader's next round marks the permits whose holders have exited. */
  private static List<Permit> permits(JsonNode permit) {
    List<Permit> permits = new ArrayList<>();
    for (JsonNode holder : permit.path("holders")) {
      permits.add(
          new Permit(
              holder.path("client").asText(),
              holder.path("run").asText(),
              holder.path("name").asText(),
              permit.path("revision").asLong(),
              permit.path("millis").asLong(),
              permit.path("needsInstance").asBoolean(),
              false));
    }
    return permits;
  }
}
