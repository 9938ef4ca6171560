package dev.muster.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.InstanceStatus.HealthChange;
import dev.muster.discovery.protection.LeaseFixture;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RewordInstanceStatusTest extends LeaseFixture {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "lease     | not heard of for 15 s                         | no heartbeat for 15 s",
        "check:rpc | more than one message came, maybe without end | the response has more than one message"
      })
  void rewordsTheOutputAndTheHistory(String component, String stored, String reworded) {
    register(1, 1, "");
    storeFailure(component, stored);
    Node before = node(1);

    pending().forEach(this::commit);

    assertEquals(reworded, InstanceStatus.reason(node(1)));
    assertEquals(
        List.of(reworded),
        InstanceStatus.of(node(1)).history().stream().map(HealthChange::reason).toList());
    assertEquals(before.data(), node(1).data());
    assertEquals(before.stat().lifetime(), node(1).stat().lifetime());
    assertEquals(before.attributes().keySet(), node(1).attributes().keySet());
    assertEquals(List.of(), pending());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "lease       | no heartbeat for 15 s",
        "heartbeat   | not heard of for ages",
        "heartbeat   | more than one message came, maybe without end",
        "check:lease | not heard of for ages",
        "heartbeat   | {\\\"lease\\\":{\\\"output\\\":\\\"not heard of for ages\\\"}}"
      })
  void leavesCurrentAndReportedTextAlone(String component, String output) {
    register(1, 1, "");
    storeFailure(component, output);
    assertEquals(List.of(), pending());
  }

  @Test
  void doesNotOverwriteANewerStatus() {
    register(1, 1, "");
    storeFailure("lease", "not heard of for 15 s");
    Command stale = pending().get(0);
    storeFailure("heartbeat", "disk full");

    assertInstanceOf(Reply.Rejected.class, store.submitFromOtherNode(stale));
  }

  /** Stores a critical component in the layout of every release up to 0.9.0. */
  private void storeFailure(String component, String output) {
    String status =
        "{\"%s\":{\"health\":\"critical\",\"sinceMillis\":3,\"output\":\"%s\"}}"
            .formatted(component, output);
    String history =
        "[{\"atMillis\":3,\"health\":\"critical\",\"component\":\"%s\",\"reason\":\"%s\"}]"
            .formatted(component, output);
    var attributes =
        node(1)
            .attributes()
            .plus("health", "critical")
            .plus("status", status)
            .plus("history", history);
    commit(
        new Command.Transact(
            List.of(), List.of(new Change.SetAttributes(PATH.child("i1"), attributes))));
  }

  private List<Command.Transact> pending() {
    return new RewordInstanceStatus().pending(store.local()).toList();
  }
}
