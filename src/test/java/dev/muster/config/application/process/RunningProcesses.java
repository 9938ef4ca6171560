package dev.muster.config.application.process;

import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Stores the records of processes without a server. */
public final class RunningProcesses {
  private RunningProcesses() {}

  /** Records a process that reads single items. */
  public static void readItems(
      ReplicatedStore store,
      String namespace,
      String client,
      Map<String, String> labels,
      String... items) {
    var identity = new Identity(client, "", "127.0.0.1", "rest", Kind.OWN, labels, null);
    try (var recorder = new ProcessRecorder(store)) {
      for (String item : items) {
        recorder.record(namespace, identity, Reading.ofItem(item, 1), true);
        recorder.flush().join();
      }
    }
  }

  /** Records a process for each request. Like a record that lags behind, it names no item. */
  public static void start(ReplicatedStore store, List<ClientSpec> requests) {
    try (var recorder = new ProcessRecorder(store)) {
      for (ClientSpec request : requests) {
        String client =
            "%s@%x"
                .formatted(
                    request.app(),
                    (request.profiles() + "" + request.labels() + (request.configServer() == null))
                        .hashCode());
        recorder.record(
            request.namespace(),
            new Identity(client, request.app(), "127.0.0.1", "rest", Kind.OWN),
            Reading.ofEffective(request, new TreeMap<>()),
            true);
        recorder.flush().join();
      }
    }
  }
}
