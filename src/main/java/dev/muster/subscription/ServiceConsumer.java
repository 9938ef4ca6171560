package dev.muster.subscription;

import dev.muster.store.replicated.peer.PeerCodec;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A client that subscribes to services of a namespace, or has recently looked them up.
 *
 * @param services their names, or {@link SubscriptionRegistry#ALL_SERVICES}
 * @param idleMillis the time since its last request, or 0 while one is open
 */
public record ServiceConsumer(
    ClientIdentity identity, SortedSet<String> services, long idleMillis) {

  ServiceConsumer merge(ServiceConsumer other) {
    SortedSet<String> all = new TreeSet<>(services);
    all.addAll(other.services);
    ServiceConsumer latest = idleMillis <= other.idleMillis ? this : other;
    return new ServiceConsumer(latest.identity, all, latest.idleMillis);
  }

  /** Lists this node's consumers of the services whose paths start with a prefix. */
  static SubscriptionListing<ServiceConsumer> scan(ClientTable table, String prefix) {
    List<Role> roles = List.of(Role.values());
    Map<ClientIdentity, ServiceConsumer> found = new HashMap<>();
    for (WatchState watch : table.states(roles, each -> each.key.path().startsWith(prefix))) {
      ClientIdentity client = watch.identity().key();
      ServiceConsumer known = found.get(client);
      SortedSet<String> services = known == null ? new TreeSet<>() : known.services;
      services.add(watch.key().path().substring(prefix.length()));
      long idleMillis = watch.connected() ? 0 : watch.idleMillis();
      if (known == null || idleMillis < known.idleMillis) {
        found.put(client, new ServiceConsumer(watch.identity(), services, idleMillis));
      }
    }
    return SubscriptionListing.ofNode(
        List.copyOf(found.values()), found.size(), 0, table.untracked(roles));
  }

  /** Writes consumers until the size limit is reached, and counts the others as untracked. */
  static PeerCodec.Writer writer(SubscriptionListing<ServiceConsumer> listing, int truncateBytes) {
    return out -> {
      int omitted = 0;
      for (ServiceConsumer consumer : listing.entries()) {
        int bytes = consumer.services.stream().mapToInt(name -> name.length() + 2).sum();
        if (out.size() + bytes > truncateBytes) {
          omitted++;
        } else {
          out.writeBoolean(true);
          consumer.write(out);
        }
      }
      out.writeBoolean(false);
      out.writeInt(listing.untracked() + omitted);
    };
  }

  private void write(DataOutputStream out) throws IOException {
    SubscriptionCodec.writeOptional(out, identity.client());
    out.writeUTF(identity.address());
    out.writeUTF(identity.agent());
    out.writeUTF(identity.protocol());
    out.writeInt(services.size());
    for (String service : services) {
      out.writeUTF(service);
    }
    out.writeLong(idleMillis);
  }

  static SubscriptionListing<ServiceConsumer> read(DataInputStream in) throws IOException {
    List<ServiceConsumer> consumers = new ArrayList<>();
    while (in.readBoolean()) {
      var identity =
          new ClientIdentity(
              SubscriptionCodec.readOptional(in), in.readUTF(), in.readUTF(), in.readUTF());
      var services = new TreeSet<>(SubscriptionCodec.readList(in, data -> in.readUTF()));
      consumers.add(new ServiceConsumer(identity, services, in.readLong()));
    }
    return SubscriptionListing.ofNode(consumers, consumers.size(), 0, in.readInt());
  }
}
