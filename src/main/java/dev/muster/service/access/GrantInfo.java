package dev.muster.service.access;

import dev.muster.access.permission.Grant;
import dev.muster.access.permission.Verb;
import java.util.List;

/** A {@link Grant} as clients see it. */
public record GrantInfo(List<String> verbs, String on) {
  static GrantInfo of(Grant grant) {
    return new GrantInfo(grant.verbs().stream().map(Verb::text).toList(), grant.on().toString());
  }
}
