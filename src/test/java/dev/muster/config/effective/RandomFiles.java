package dev.muster.config.effective;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * Generates configuration files from a seed. Every value is unique, which identifies its origin.
 */
final class RandomFiles {
  static final List<String> PROFILES = List.of("dev", "prod", "eu", "canary");

  private final Random random;
  private int values;

  RandomFiles(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
  }

  /**
   * Returns the number of seeds for a differential test, which {@code -Dmuster.differential.seeds}
   * overrides.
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

  List<String> sample(List<String> choices, int min, int max) {
    List<String> shuffled = new ArrayList<>(choices);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, random.nextInt(min, max + 1));
  }

  /** Picks one of the templates and replaces its {@code #} with a unique number. */
  String value(String... templates) {
    return pick(List.of(templates)).replace("#", Integer.toString(++values));
  }

  /**
   * Joins documents with the format's separator, sometimes adding a byte order mark or CRLF line
   * endings.
   */
  String file(boolean isYaml, List<String> documents) {
    String text = String.join(isYaml ? "---\n" : "#---\n", documents);
    return (isYaml && oneIn(5) ? "\uFEFF" : "") + (oneIn(5) ? text.replace("\n", "\r\n") : text);
  }
}
