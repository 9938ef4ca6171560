package dev.muster.store.raft.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstReleaseDataTest {
  @ParameterizedTest
  @CsvSource({
    "/services/shop/cart/a,           10.0.0.1, owner,            true",
    "/services/shop/cart/a,           shop_db,  owner,            false",
    "/services/shop/group@@cart/a,    10.0.0.1, owner,            false",
    "/services/shop/cart/10.0.0.1#80, 10.0.0.1, owner,            false",
    "/services/dubbo/api/.zk-a,       10.0.0.1, owner,            false",
    "/.zk-history/a,                  10.0.0.1, owner,            false",
    "/config/shop,                    10.0.0.1, app-named-layers, false",
    "/config/shop/a@b.json,           shop_db,  owner,            true",
  })
  void recognizesWhatTheFirstReleaseMisreads(
      String path, String address, String attribute, boolean supported) {
    var put =
        new Change.Put(
            Path.of(path),
            Bytes.utf8("{\"address\":\"" + address + "\"}"),
            Change.attributes(Map.of(attribute, "true")));
    var command = new Command.Transact(List.of(), List.of(put));
    assertEquals(
        supported, FirstReleaseData.findUnsupported(command, State.EMPTY.tree()).isEmpty());
  }
}
