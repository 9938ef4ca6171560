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

  static String dataId(String itemName) {
    return itemName.substring(itemName.indexOf('/') + 1);
  }

  static String group(String itemName) {
    int slash = itemName.indexOf('/');
    return slash < 0 ? NacosItems.DEFAULT_GROUP : itemName.substring(0, slash);
  }

  Map<String, Object> toJson() {
    return Map.of("tenant", tenant, "group", group, "dataId", dataId);
  }
}
