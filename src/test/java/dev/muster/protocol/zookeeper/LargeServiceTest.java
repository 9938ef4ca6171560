package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.muster.compat.zookeeper.model.CuratorInstances;
import dev.muster.compat.zookeeper.read.ZnodeReader;
import dev.muster.discovery.registration.Registration;
import dev.muster.service.watch.Views;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Test;

/** Tests that the readers of a large service share its encodings. */
class LargeServiceTest extends CuratorFixture {
  private static final String SERVICE = KEY.servicePath().toString();

  private void register(String id) throws Exception {
    submit(
        new Change.Ensure(KEY.servicePath(), NodeLifetime.container()),
        new Change.Put(
            KEY.servicePath().child(id),
            Registration.of("10.0.0.1", 8080).encode(),
            Change.attributes(Map.of())));
  }

  private Node render(Path path) {
    State state = server.store.local();
    return CuratorInstances.render(state, path, state.tree().find(path));
  }

  @Test
  void rendersAServiceOncePerRevisionAndAnInstanceOnce() throws Exception {
    register(KEY.id());
    Node service = render(KEY.servicePath());
    Node instance = render(KEY.path());
    assertSame(service, render(KEY.servicePath()));

    register("other");
    assertNotSame(service, render(KEY.servicePath()));
    assertSame(instance.data(), render(KEY.path()).data());
  }

  @Test
  void encodesAListOncePerSource() {
    var cache = new Views();
    var encodings = new AtomicInteger();
    Function<Object, Bytes> read =
        source -> {
          var children =
              new ZnodeReader.Children(source, () -> List.of("v" + encodings.incrementAndGet()));
          return ChildrenResponse.of(cache, SERVICE, children, null).names();
        };
    Object first = new Object();
    assertEquals(read.apply(first), read.apply(first));
    assertEquals(1, encodings.get());
    assertNotEquals(read.apply(first), read.apply(new Object()));
    assertEquals(2, encodings.get());
  }

  @Test
  void aSharedListFollowsChanges() throws Exception {
    List<String> ids = new ArrayList<>();
    ZooKeeper reader = server.connect();
    for (int i = 100; i < 150; i++) {
      ids.add("p" + i);
      register("p" + i);
      reader.sync(SERVICE); // The write bypasses this session, so its reads could lag.
      Stat stat = new Stat();
      assertEquals(ids, reader.getChildren(SERVICE, false));
      assertEquals(ids, reader.getChildren(SERVICE, false, stat));
      assertEquals(ids.size(), stat.getNumChildren());
    }
  }
}
