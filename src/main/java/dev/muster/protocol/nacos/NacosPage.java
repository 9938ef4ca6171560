package dev.muster.protocol.nacos;

import dev.muster.compat.nacos.NacosFields;
import java.util.List;
import java.util.Map;

/** A page of a list, numbered from 1. */
record NacosPage(int number, int size) {
  private static final int SIZE_DEFAULT = 20;

  static NacosPage of(NacosFields request) {
    return new NacosPage(
        Math.max(1, request.integer("pageNo", 1)),
        Math.max(0, request.integer("pageSize", SIZE_DEFAULT)));
  }

  <T> List<T> slice(List<T> all) {
    return all.stream().skip((number - 1L) * size).limit(size).toList();
  }

  /** Encodes this page of a list that has {@code total} entries. */
  Map<String, Object> encode(int total, List<?> items) {
    return Map.of(
        "totalCount",
        total,
        "pageNumber",
        number,
        "pagesAvailable",
        size == 0 ? 0 : (total + (long) size - 1) / size,
        "pageItems",
        items);
  }
}
