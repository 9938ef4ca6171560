package dev.muster.upgrade;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;

/**
 * Stores two outputs in an instance's status as clients see them. Releases up to 0.9.0 reworded
 * them on every read.
 */
final class RewordInstanceStatus implements Migration {
  /**
   * What precedes a component's output: in the attribute {@code status}, and in {@code history}.
   * Neither can match inside a text that an instance has reported, where quotes are escaped.
   */
  private static final String OUTPUT_OF =
      "(\"%1$s\":\\{[^{}]*\"output\":\"|\"component\":\"%1$s\",\"reason\":\")";

  private static final Pattern EXPIRED_LEASE =
      Pattern.compile(OUTPUT_OF.formatted("lease") + "not heard of for ");
  private static final Pattern EXTRA_GRPC_MESSAGE =
      Pattern.compile(
          OUTPUT_OF.formatted("check:[^\"]*") + "more than one message came, maybe without end\"");

  @Override
  public Stream<Command.Transact> pending(State state) {
    return InstanceKey.allServices(state).entrySet().stream()
        .flatMap(service -> pendingIn(service.getKey(), service.getValue()));
  }

  private static Stream<Command.Transact> pendingIn(Path path, Node service) {
    return InstanceKey.instances(service).entrySet().stream()
        .filter(each -> !reworded(each.getValue()).equals(each.getValue().attributes()))
        .map(each -> rewrite(path.child(each.getKey()), each.getValue()));
  }

  /**
   * Writes the unchanged data too, because a new leader records a write of only the attributes in
   * the service's history as a change of health.
   */
  private static Command.Transact rewrite(Path path, Node instance) {
    return new Command.Transact(
        List.of(Guard.asRead(path, instance)),
        List.of(new Change.Put(path, instance.data(), reworded(instance))));
  }

  private static PSortedMap<String, String> reworded(Node instance) {
    PSortedMap<String, String> attributes = instance.attributes();
    for (String name : List.of("status", "history")) {
      String json = attributes.get(name);
      if (json != null) {
        json = EXPIRED_LEASE.matcher(json).replaceAll("$1no heartbeat for ");
        json =
            EXTRA_GRPC_MESSAGE
                .matcher(json)
                .replaceAll("$1the response has more than one message\"");
        attributes = attributes.plus(name, json);
      }
    }
    return attributes;
  }
}
