package dev.muster.config.effective;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** Generates configuration files from a seed. Every value is unique, so its origin shows. */
final class RandomFiles {
  static final List<String> PROFILES = List.of("dev", "prod", "eu", "canary");

  private final Random random;
  private int values;

  RandomFiles(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
  }

  /**
   * Returns the seeds of a differential test; {@code -Dmuster.differential.seeds} asks for more.
   */
  static int seeds() {
    return Integer.getInteger("muster.differential.seeds", 300);
  }

  boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  List<String> some(List<String> choices, int min, int max) {
    List<String> shuffled = new ArrayList<>(choices);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, random.nextInt(min, max + 1));
  }

  /** Returns a value in one of the forms, whose {@code #} becomes a new number. */
  String value(String... forms) {
    return pick(List.of(forms)).replace("#", Integer.toString(++values));
  }

  /** Joins documents the way that the file's format separates them, as any editor might save it. */
  String file(boolean isYaml, List<String> documents) {
    String text = String.join(isYaml ? "---\n" : "#---\n", documents);
    return (isYaml && oneIn(5) ? "\uFEFF" : "") + (oneIn(5) ? text.replace("\n", "\r\n") : text);
  }
}
