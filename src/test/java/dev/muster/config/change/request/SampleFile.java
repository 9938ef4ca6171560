package dev.muster.config.change.request;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.config.item.Content;
import dev.muster.format.Format;
import dev.muster.store.core.Bytes;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * A configuration file as a person might write it, which knows where each of its values is.
 *
 * @param sections its documents
 */
record SampleFile(
    Format format, Charset charset, boolean hasMark, String lineEnd, List<Section> sections) {
  static final String BASE = "*";

  private static final List<String> KEYS =
      List.of("city", "greeting", "pool", "%dev", "db", "hosts", "flow", "shared");

  /** A document. The seed of an entry decides its comments, layout and values. */
  record Section(String name, List<Entry> entries) {}

  record Entry(String key, long seed) {}

  /**
   * The place of a value in the text.
   *
   * @param isShared whether it has an anchor or comes from one
   */
  record Slot(String document, String key, int start, int end, boolean isShared) {}

  record Text(String text, List<Slot> slots) {}

  static SampleFile random(Random random, Format format) {
    Charset charset = pick(random, UTF_8, UTF_8, UTF_8, ISO_8859_1, Charset.forName("GBK"));
    List<Section> sections = new ArrayList<>(List.of(section(random, BASE)));
    if (format != Format.JSON && random.nextInt(3) > 0) {
      for (String name : List.of("qa", "prod", "dev,eu")) {
        if (random.nextInt(4) > 0) {
          sections.add(section(random, name));
        }
      }
      Collections.shuffle(sections.subList(1, sections.size()), random);
    }
    boolean hasMark = charset.equals(UTF_8) && random.nextInt(4) == 0;
    return new SampleFile(format, charset, hasMark, pick(random, "\n", "\r\n"), sections);
  }

  static Section section(Random random, String name) {
    List<String> keys = new ArrayList<>(KEYS);
    Collections.shuffle(keys, random);
    return new Section(
        name,
        keys.subList(0, 1 + random.nextInt(5)).stream()
            .map(key -> new Entry(key, random.nextLong()))
            .toList());
  }

  @SafeVarargs
  static <T> T pick(Random random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  SampleFile with(List<Section> others) {
    return new SampleFile(format, charset, hasMark, lineEnd, others);
  }

  String item() {
    return "cart." + format.name().toLowerCase(Locale.ROOT);
  }

  Content content() {
    String declaration = charset.equals(UTF_8) ? "" : "; charset=" + charset.name();
    return new Content(
        format.contentType() + declaration, Bytes.wrap(render().text.getBytes(charset)));
  }

  Text render() {
    Writer writer = new Writer(this);
    writer.out.append(hasMark ? "\uFEFF" : "");
    sections.forEach(writer::document);
    return new Text(writer.out.toString(), writer.slots);
  }

  private static final class Writer {
    private final SampleFile file;
    private final StringBuilder out = new StringBuilder();
    private final List<Slot> slots = new ArrayList<>();
    private String document = "";
    private Random random = new Random(0);

    Writer(SampleFile file) {
      this.file = file;
    }

    void document(Section section) {
      boolean isFirst = document.isEmpty();
      document = section.name;
      if (file.format == Format.JSON) {
        write("{");
      } else if (!isFirst) {
        write(file.format == Format.YAML ? "---\n" : "#---\n");
      }
      if (!document.equals(BASE)) {
        write(
            file.format == Format.YAML
                ? "spring:\n  config.activate.on-profile: " + document + "\n"
                : "spring.config.activate.on-profile=" + document + "\n");
      }
      String comma = "";
      for (Entry entry : section.entries) {
        random = new Random(entry.seed);
        switch (file.format) {
          case YAML -> yaml(entry.key);
          case JSON -> json(comma, entry.key);
          default -> properties(entry.key, isFirst || !comma.isEmpty());
        }
        comma = ",";
      }
      write(file.format == Format.JSON ? "\n}\n" : "");
    }

    private void properties(String key, boolean mayComment) {
      if (mayComment && random.nextInt(3) == 0) {
        write(pick(random, "# ", "\n! ") + word() + "\n");
      }
      for (String name :
          switch (key) {
            case "db" -> List.of("db.host", "db.user");
            case "hosts" -> List.of("hosts[0]", "hosts[1]");
            case "%dev" -> List.of("%dev.pool");
            default -> List.of(key);
          }) {
        write(pick(random, "", "  ") + name + pick(random, "=", " = ", ": ", " "));
        value(
            name,
            pick(random, word(), "8", "K\\u00f6ln", "a, \\\n    b", "C:\\\\tmp\\\\", "x # y ", ""));
        write("\n");
      }
    }

    private void yaml(String key) {
      comment("");
      switch (key) {
        case "db", "%dev" -> {
          write((key.equals("db") ? "db:" : "\"%dev\":") + trailing());
          String indent = pick(random, "  ", "    ");
          for (String name : List.of("host", "user").subList(random.nextInt(2), 2)) {
            comment(indent);
            write(indent + name + ":");
            scalar(key + "." + name, indent);
          }
        }
        case "hosts" -> {
          write("hosts:\n");
          String indent = pick(random, "", "  ");
          for (int i = 0; i < 2; i++) {
            write(indent + "-");
            scalar("hosts[" + i + "]", indent);
          }
        }
        case "flow" -> {
          write("flow: {a: ");
          value("flow.a", pick(random, "db1", "1", "'x, y'"));
          write(", b: 2}" + trailing());
        }
        case "shared" -> {
          write("shared: &shared\n  size: ");
          shared("shared.size", pick(random, "4", "off", "&size 10_000"));
          write("\ncopy:\n  <<: *shared\n  own: ");
          value("copy.own", word());
          write("\n");
        }
        default -> {
          write(key + ":");
          scalar(key, "");
        }
      }
    }

    private void scalar(String key, String indent) {
      String next = "\n" + indent + "  ";
      if (random.nextInt(5) == 0) {
        write(" ");
        value(key, pick(random, "|", ">-", "one") + next + word() + pick(random, "", next + "z"));
        write("\n");
      } else if (random.nextInt(8) == 0) {
        value(key, "");
        write(trailing());
      } else {
        write(pick(random, " ", "   "));
        value(
            key,
            pick(random, word(), "'it''s'", '"' + word() + "\\t\"", "8", "0.5", "off", "010", "~"));
        write(trailing());
      }
    }

    private void json(String comma, String key) {
      write(comma + "\n  \"" + key + "\": ");
      String value = pick(random, '"' + word() + '"', "\"K\\u00f6ln\"", "8", "true", "null");
      switch (key) {
        case "db" -> {
          write("{\"host\":");
          value("db.host", value);
          write("}");
        }
        case "hosts" -> {
          write("[ ");
          value("hosts[0]", value);
          write(", \"b\" ]");
        }
        default -> value(key, value);
      }
    }

    private void comment(String indent) {
      if (random.nextInt(3) == 0) {
        write(pick(random, "", "\n") + indent + "# " + word() + "\n");
      }
    }

    private String trailing() {
      return pick(random, "\n", "\n", " # " + word() + "\n");
    }

    private String word() {
      String word = pick(random, "db1", "two words", "http://a/b?c=d", "Grüße", "上海", "ok 🙂");
      return file.charset.newEncoder().canEncode(word) ? word : "plain";
    }

    private void value(String key, String written) {
      int start = out.length();
      write(written);
      slots.add(new Slot(document, key, start, out.length(), false));
    }

    private void shared(String key, String written) {
      int start = out.length();
      write(written);
      slots.add(new Slot(document, key, start, out.length(), true));
    }

    private void write(String text) {
      out.append(text.replace("\n", file.lineEnd));
    }
  }
}
