package dev.muster.cli.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.cli.api.CliException;
import dev.muster.file.TextFiles;
import dev.muster.format.Property;
import io.quarkus.qute.CompletedStage;
import io.quarkus.qute.Engine;
import io.quarkus.qute.EvalContext;
import io.quarkus.qute.Template;
import io.quarkus.qute.TemplateException;
import io.quarkus.qute.ValueResolver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The Qute templates of {@code muster sync}, with the functions {@code service}, {@code config},
 * {@code metadata} and {@code generation}. Rendering is strict, and uses no reflection.
 */
final class Templates {
  /** What the functions read. */
  interface Data {
    List<Map<String, Object>> instances(InstanceLists.Query query);

    /** Returns a configuration value, or null if the key is not defined. */
    @Nullable Property property(String key);

    Set<String> keys();
  }

  /** The content of each file, and what the program serves once it has loaded them. */
  record Rendered(Map<String, byte[]> files, Generation generation) {}

  private static final String SUFFIX = ".qute";
  private static final String DATA = "data";
  private static final String GENERATION = "generation";
  private static final List<String> FILTERS =
      List.of("health", "tag", "where", "port", "zone", "region", "spillBelow", "regions");

  /** The filters that take several conditions, separated by commas. */
  private static final Set<String> REPEATABLE_FILTERS = Set.of("tag", "where");

  /**
   * Without Quarkus, nothing sets a log level, and Qute would trace the values that it resolves.
   */
  private static final Logger QUTE_LOG = Logger.getLogger("io.quarkus.qute");

  private final Map<String, Template> byFileName = new TreeMap<>();

  /** Reads and parses the templates. {@code nginx.conf.qute} gives the file {@code nginx.conf}. */
  Templates(List<Path> files) throws IOException {
    QUTE_LOG.setLevel(Level.OFF);
    Engine engine =
        Engine.builder()
            .addDefaults()
            .addValueResolver(function("service", Templates::service))
            .addValueResolver(function("config", Templates::config))
            .addValueResolver(function(GENERATION, Templates::generation))
            .addValueResolver(function(TemplateInstances.METADATA, Templates::metadata))
            .strictRendering(true)
            .build();
    for (Path file : files) {
      String name = String.valueOf(file.getFileName());
      if (!name.endsWith(SUFFIX)) {
        throw new CliException(
            "The name of a template must be that of its file plus .qute, as in "
                + name
                + SUFFIX
                + ".");
      }
      String target = name.substring(0, name.length() - SUFFIX.length());
      if (byFileName.put(target, parse(engine, file, name)) != null) {
        throw new CliException("Two templates would write " + target + ".");
      }
    }
  }

  private static Template parse(Engine engine, Path file, String name) throws IOException {
    try {
      String source = TextFiles.read(file).replace("\r\n", "\n");
      return engine.parse(TemplateText.protect(source, name), null, name);
    } catch (TemplateException e) {
      throw new CliException(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Renders all files. Rethrows a failure of the data, and fails with status 422 for a mistake in a
   * template. That message may quote a value.
   *
   * @param salt is part of the generation
   */
  Rendered render(Data data, String salt) {
    // The generation is a hash of the files without it. That pass also collects its ports.
    var blank = new Generation("", new TreeSet<>());
    Map<String, byte[]> files = render(data, blank);
    if (blank.ports().isEmpty()) {
      return new Rendered(files, Generation.NONE);
    }
    Generation generation = Generation.of(files, salt, blank.ports());
    return new Rendered(render(data, generation), generation);
  }

  private Map<String, byte[]> render(Data data, Generation generation) {
    Map<String, byte[]> files = new TreeMap<>();
    byFileName.forEach((name, template) -> {
      try {
        // The default root is a map, for which text such as {size} would be an expression.
        var instance =
            template
                .data(new Object())
                .setAttribute(DATA, data)
                .setAttribute(GENERATION, generation);
        files.put(name, instance.render().getBytes(UTF_8));
      } catch (RuntimeException e) {
        throw describe(template, e);
      }
    });
    return files;
  }

  private static CliException describe(Template template, Throwable failure) {
    if (failure instanceof CliException known) {
      return known;
    }
    Throwable cause = failure.getCause();
    if (cause != null) {
      return describe(template, cause);
    }
    String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    if (failure instanceof TemplateException) {
      message += ". " + TemplateText.ADVICE;
    }
    return new CliException(
        message.contains(template.getId()) ? message : template.getId() + ": " + message, 422);
  }

  /** Implements {@code service('cart', 'zone', 'eu-1a', 'spillBelow', 2)}. */
  private static Object service(EvalContext context, List<Object> arguments) {
    if (arguments.size() % 2 == 0) {
      throw new IllegalArgumentException(
          "service takes a name, and a name and a value for each filter, as in"
              + " service('cart', 'tag', 'v2').");
    }
    Map<String, String> filters = new TreeMap<>();
    for (int i = 1; i < arguments.size(); i += 2) {
      String filter = arguments.get(i).toString();
      if (!FILTERS.contains(filter)) {
        throw new IllegalArgumentException(
            "'%s' is not a filter. Use one of %s.".formatted(filter, String.join(", ", FILTERS)));
      }
      if (filters.containsKey(filter) && !REPEATABLE_FILTERS.contains(filter)) {
        throw new IllegalArgumentException("The filter '" + filter + "' can be given only once.");
      }
      filters.merge(filter, arguments.get(i + 1).toString(), (first, next) -> first + "," + next);
    }
    filters.putIfAbsent("health", "passing");
    filters.remove("health", "any"); // Without this filter, the server lists all instances.
    return data(context).instances(new InstanceLists.Query(arguments.get(0).toString(), filters));
  }

  /** Implements {@code config('key')} and {@code config('key', 'default')}. */
  private static Object config(EvalContext context, List<Object> arguments) {
    if (arguments.isEmpty() || arguments.size() > 2) {
      throw new IllegalArgumentException("config takes a key and perhaps a default.");
    }
    Object value = new TemplateValues(data(context)).get(arguments.get(0).toString());
    if (value != null) {
      return value;
    }
    if (arguments.size() == 1) {
      throw new IllegalArgumentException(
          "The key '%1$s' has no value. Define it, or give it a default: config('%1$s', 'default')."
              .formatted(arguments.get(0)));
    }
    return arguments.get(1);
  }

  /**
   * Implements {@code instance.metadata('key', default)}. One instance must not break the file, so
   * the default is required.
   */
  private static Object metadata(EvalContext context, List<Object> arguments) {
    if (arguments.size() != 2
        || !(context.getBase() instanceof Map<?, ?> instance)
        || !(instance.get(TemplateInstances.METADATA)
            instanceof TemplateInstances.Metadata entries)) {
      throw new IllegalArgumentException(
          "An instance's metadata takes a key and a default, as in it.metadata('team', 'none').");
    }
    return entries.get(arguments.get(0).toString(), arguments.get(1));
  }

  /** Implements {@code generation(8079)}, which the program must serve on that loopback port. */
  private static Object generation(EvalContext context, List<Object> arguments) {
    String text = arguments.get(0).toString();
    int port = arguments.size() == 1 && text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("generation takes a port, as in generation(8079).");
    }
    var generation = (Generation) context.getAttribute(GENERATION);
    generation.ports().add(port);
    return generation.word();
  }

  private static Data data(EvalContext context) {
    return (Data) context.getAttribute(DATA);
  }

  private static ValueResolver function(
      String name, BiFunction<EvalContext, List<Object>, Object> body) {
    return new ValueResolver() {
      // Precedes the resolver of maps, which would return an instance's metadata as a whole.
      @Override
      public int getPriority() {
        return DEFAULT_PRIORITY + 1;
      }

      // Without arguments, "service" and "config" may be variables.
      @Override
      public boolean appliesTo(EvalContext context) {
        return context.getName().equals(name)
            && (!context.getParams().isEmpty() || name.equals(TemplateInstances.METADATA));
      }

      @Override
      public CompletionStage<Object> resolve(EvalContext context) {
        // No resolver is asynchronous, so the arguments are complete.
        List<Object> arguments =
            context.getParams().stream()
                .map(each -> context.evaluate(each).toCompletableFuture().join())
                .toList();
        return CompletedStage.of(body.apply(context, arguments));
      }
    };
  }
}
