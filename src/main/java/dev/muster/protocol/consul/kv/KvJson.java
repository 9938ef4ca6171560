package dev.muster.protocol.consul.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.consul.kv.KvEntry;
import dev.muster.protocol.consul.catalog.ConsulDocuments;
import dev.muster.store.core.Bytes;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes keys as Consul does. */
final class KvJson {
  private KvJson() {}

  static List<ObjectNode> entries(List<KvEntry> entries) {
    return entries.stream().map(KvJson::entry).toList();
  }

  static ObjectNode entry(KvEntry entry) {
    ObjectNode json =
        ConsulDocuments.object()
            .put("LockIndex", entry.lockIndex())
            .put("Key", entry.key())
            .put("Flags", new BigInteger(Long.toUnsignedString(entry.flags())))
            .put("Value", base64(entry.value()));
    if (!entry.session().isEmpty()) {
      json.put("Session", entry.session());
    }
    return json.put("CreateIndex", entry.createIndex()).put("ModifyIndex", entry.modifyIndex());
  }

  /** Returns null for an empty value. */
  static @Nullable String base64(Bytes value) {
    return value.isEmpty() ? null : Base64.getEncoder().encodeToString(value.array());
  }
}
