package dev.muster.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;

/** The results of {@code muster doctor}. Each is {@code ok}, {@code warn} or {@code fail}. */
record Checks(ArrayNode rows) {
  static final String WARN = "warn";
  static final String FAIL = "fail";

  Checks() {
    this(ApiClient.JSON.createArrayNode());
  }

  /** Adds a result. The severity and the advice apply only if the check has not passed. */
  void add(String name, boolean passed, String severity, String advice) {
    rows.addObject()
        .put("check", name)
        .put("status", passed ? "ok" : severity)
        .put("advice", passed ? "" : advice);
  }

  /** Adds a check whose request has failed, as with an older server or a narrow token. */
  void addUnchecked(String name, String severity, CliException cause) {
    add(name, false, severity, "Not checked: " + cause.getMessage());
  }

  boolean hasFailure() {
    return rows.findValuesAsText("status").contains(FAIL);
  }
}
