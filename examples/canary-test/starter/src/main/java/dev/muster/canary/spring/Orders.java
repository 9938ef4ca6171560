package dev.muster.canary.spring;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Takes orders into a table whose name it reads only at the start, and responds with that name. */
@RestController
final class Orders {
  private final String table;

  Orders(@Value("${orders.table:orders}") String table) {
    this.table = table;
  }

  @PostMapping("/orders")
  ResponseEntity<String> order() {
    return ResponseEntity.status(table.startsWith("orders") ? 200 : 500).body(table);
  }
}
