package dev.muster.service.discovery;

import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.watch.StreamEvent;
import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The list of a client that reads a service once, and then follows its stream. */
public final class StreamedList {
  private final ReplicatedStore store;
  private final ServiceKey service;
  private final Selection selection;
  private final Path path;
  private final InstanceEvents events;
  private final SortedMap<String, InstanceView> instances = new TreeMap<>();
  private long revision;

  public StreamedList(ReplicatedStore store, ServiceKey service, Selection selection) {
    this.store = store;
    this.service = service;
    this.selection = selection;
    path = InstanceKey.servicePath(service.namespace(), service.name());
    events = new InstanceEvents(store, path, selection, view -> view);
    events.start(store.local(), -1);
    revision = store.local().revision();
    read();
  }

  /** Applies the events since the last call, and returns the instances by id. */
  public SortedMap<String, InstanceView> follow() {
    while (revision < store.local().revision()) {
      for (Event event : store.events(++revision)) {
        StreamEvent sent = event.path().isAtOrUnder(path) ? events.describe(event) : null;
        if (sent != null) {
          apply(sent);
          sent.following().forEach(this::apply);
        }
      }
    }
    return instances;
  }

  private void apply(StreamEvent event) {
    if (event.data() instanceof InstanceView view) {
      instances.put(view.id(), view);
    } else if (event.name().equals("deleted")) {
      instances.remove((String) ((Map<?, ?>) event.data()).get("id"));
    } else {
      read();
    }
  }

  private void read() {
    instances.clear();
    ServiceView.at(store.local(), service.namespace(), service.name())
        .select(selection)
        .forEach(view -> instances.put(view.id(), view));
  }
}
