package dev.muster.cli.plan;

import dev.muster.cli.api.ApiRequest;
import dev.muster.config.harm.Harm;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option with which a user accepts the harms that a change would do. */
public final class AllowOption {
  private static final List<String> HARMS = Stream.of(Harm.values()).map(Harm::text).toList();

  @Option(
      names = "--allow",
      paramLabel = "HARM",
      split = ",",
      converter = Harms.class,
      completionCandidates = Harms.class,
      description = "Accept a harm that a refusal has named: ${COMPLETION-CANDIDATES}.")
  List<String> harms = new ArrayList<>();

  /** Lists the harms for completion, and rejects any other name. */
  static final class Harms implements Iterable<String>, ITypeConverter<String> {
    @Override
    public Iterator<String> iterator() {
      return HARMS.iterator();
    }

    @Override
    public String convert(String name) {
      if (!HARMS.contains(name)) {
        throw new TypeConversionException(
            "'" + name + "' is not one of " + String.join(", ", HARMS));
      }
      return name;
    }
  }

  public boolean isSet() {
    return !harms.isEmpty();
  }

  public ApiRequest applyTo(ApiRequest request) {
    return request.param("allow", isSet() ? String.join(",", harms) : null);
  }
}
