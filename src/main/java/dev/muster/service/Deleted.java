package dev.muster.service;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a deletion. */
public record Deleted(String name, long revision, String result, @Nullable List<String> warnings) {
  public static Versioned<Deleted> at(long revision, String name) {
    return Versioned.at(revision, new Deleted(name, revision, "deleted", null));
  }
}
