package dev.muster.protocol.nacos;

import dev.muster.compat.nacos.NacosFields;
import dev.muster.config.transfer.archive.NacosItems;
import dev.muster.service.config.ItemKey;
import java.util.Map;

/**
 * A Nacos configuration's ID and the item that stores it. Notifications must repeat the ID exactly
 * as the client sent it.
 */
record ConfigId(String tenant, String group, String dataId, ItemKey key) {
  static ConfigId of(NacosFields fields) {
    String dataId = fields.required("dataId");
    return new ConfigId(
        fields.tenant(),
        fields.group(),
        dataId,
        new ItemKey(fields.namespace(), NacosItems.name(fields.group(), dataId)));
  }

  Map<String, Object> toJson() {
    return Map.of("tenant", tenant, "group", group, "dataId", dataId);
  }
}
