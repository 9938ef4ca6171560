package dev.muster.kubernetes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A parsed Dockerfile. Its last stage is the image. */
public record Dockerfile(List<Stage> stages) {
  private static final Pattern COPY =
      Pattern.compile("(?:--from=(\\S+) +)?(?:--\\S+ +)*(\\S+) +(\\S+)");

  /** An instruction, with its continuation lines joined. */
  public record Instruction(String name, String arguments) {}

  /**
   * A COPY instruction.
   *
   * @param from the source stage, or empty for the build context
   */
  public record Copy(String from, String source, String target) {}

  /**
   * A build stage.
   *
   * @param name the name after AS, or empty
   */
  public record Stage(String from, String name, List<Instruction> instructions) {

    /** Returns the arguments of all instructions with this name, in order. */
    public List<String> all(String name) {
      return instructions.stream()
          .filter(each -> each.name().equals(name))
          .map(Instruction::arguments)
          .toList();
    }

    /**
     * Returns the arguments of the only instruction with this name, and fails unless there is
     * exactly one.
     */
    public String only(String name) {
      List<String> all = all(name);
      if (all.size() != 1) {
        throw new AssertionError("one " + name + " is expected: " + all);
      }
      return all.get(0);
    }

    public List<Copy> copies() {
      return all("COPY").stream().map(Stage::copy).toList();
    }

    /** Parses the arguments of a COPY instruction. */
    public static Copy copy(String arguments) {
      Matcher copy = COPY.matcher(arguments);
      if (!copy.matches()) {
        throw new AssertionError("one source and one target are expected: " + arguments);
      }
      return new Copy(Objects.requireNonNullElse(copy.group(1), ""), copy.group(2), copy.group(3));
    }

    /** Returns the variables that the ENV instructions set. */
    public Map<String, String> environment() {
      Map<String, String> environment = new LinkedHashMap<>();
      for (String line : all("ENV")) {
        for (String variable : line.split(" +", -1)) {
          int equals = variable.indexOf('=');
          environment.put(variable.substring(0, equals), variable.substring(equals + 1));
        }
      }
      return environment;
    }

    /** Returns the entry point, which must be in exec form. */
    public List<String> entryPoint() {
      try {
        return new ObjectMapper().readValue(only("ENTRYPOINT"), new TypeReference<>() {});
      } catch (JsonProcessingException e) {
        throw new AssertionError("ENTRYPOINT must be in exec form to receive SIGTERM", e);
      }
    }
  }

  public static Dockerfile of(String file) throws IOException {
    List<Stage> stages = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String part : Files.readAllLines(Path.of(file))) {
      if (part.isBlank() || part.startsWith("#")) {
        continue;
      }
      boolean continues = part.endsWith("\\");
      line.append(continues ? part.substring(0, part.length() - 1) : part);
      if (!continues) {
        String[] words = line.toString().split(" +", 2);
        line.setLength(0);
        if (words[0].equals("FROM")) {
          String[] names = words[1].split(" AS ", 2);
          stages.add(new Stage(names[0], names.length > 1 ? names[1] : "", new ArrayList<>()));
        } else {
          stages.get(stages.size() - 1).instructions().add(new Instruction(words[0], words[1]));
        }
      }
    }
    return new Dockerfile(stages);
  }

  public Stage stage(String name) {
    return stages.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  public Stage image() {
    return stages.get(stages.size() - 1);
  }
}
