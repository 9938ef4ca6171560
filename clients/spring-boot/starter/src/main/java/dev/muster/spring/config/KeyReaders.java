package dev.muster.spring.config;

import java.lang.StackWalker.StackFrame;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.named.NamedContextFactory;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Records which keys each bean reads while it is created, and which keys the rest of startup, child
 * contexts and static initializers read. These readers keep the values, so a change does not reach
 * them unless they are refreshed or read the key again. Other readers get the new value at their
 * next lookup.
 */
final class KeyReaders implements InstantiationAwareBeanPostProcessor {
  /** The name of the empty property source that sees each lookup before the others do. */
  static final String SOURCE_NAME = "musterReads";

  /** The name of the reader for conditions, logging and other parts of startup. */
  private static final String STARTUP = "";

  /** Starts the name of a reader that is a class, such as a runner, and not a bean in creation. */
  static final String CLASS_PREFIX = "class ";

  /**
   * Starts the name of the reader for child contexts and static initializers. They can run at any
   * time, so each version has its own reader.
   */
  private static final String INITIALIZER_PREFIX = "initializers of version ";

  /** The classes that pass a lookup on. */
  private static final Pattern PLUMBING =
      Pattern.compile("(java|jdk|org\\.springframework|dev\\.muster\\.spring)\\..*");

  /** A runner may never return, so only this many of the starting thread's later reads count. */
  private static final int RUNNER_READS_MAX = 10_000;

  /** Sees each lookup, and has no values. */
  final class Source extends MapPropertySource {
    Source() {
      super(SOURCE_NAME, Map.of());
    }

    /** Starts to record, and moves in front of the other sources. */
    void activate(ConfigurableEnvironment environment) {
      startingThread = Thread.currentThread();
      environment.getPropertySources().addFirst(this);
      if (processedSources.isEmpty()) {
        environment.getPropertySources().forEach(source -> processedSources.add(source.getName()));
      }
    }

    @Override
    public @Nullable Object getProperty(String key) {
      if (!key.equals(Libraries.RENAMED_PREFIX)) {
        lookups.record(key);
        record(key);
      }
      return null;
    }
  }

  /**
   * The names that a reader has looked up.
   *
   * @param values the values at its first lookup, or null for those that the application started on
   */
  record Reads(Set<ConfigurationPropertyName> names, @Nullable Values values) {
    /** A map, list or object is looked up by its own name first, which covers its members. */
    boolean include(ConfigurationPropertyName name) {
      return names.contains(name) || (!name.isEmpty() && include(name.getParent()));
    }
  }

  private final Map<String, Reads> reads = new ConcurrentHashMap<>();

  /** The beans that each thread began to create, latest first. Finished ones are removed lazily. */
  @SuppressWarnings("ThreadLocalUsage") // A JVM can run several applications.
  private final ThreadLocal<Deque<String>> creating = ThreadLocal.withInitial(ArrayDeque::new);

  private final Set<String> processedSources = ConcurrentHashMap.newKeySet();
  private volatile Runnable onUse = () -> {};
  private final Rereads rereads = new Rereads(this::signalUse);
  private final Lookups lookups = new Lookups(this::signalUse);
  private final AtomicInteger version = new AtomicInteger();
  private volatile boolean areBeansCreated;
  private int runnerReadsLeft = RUNNER_READS_MAX;
  private volatile @Nullable Values current;
  private volatile @Nullable Thread startingThread;

  /** The bean that startup binds a second time, as Spring Cloud does if it has a bootstrap. */
  private volatile String reboundAtStartup = STARTUP;

  private volatile Predicate<String> isInCreation = bean -> false;

  /** Adds the source, which records nothing until {@link EarlyReads} activates it. */
  void addTo(ConfigurableEnvironment environment) {
    environment.getPropertySources().addFirst(new Source());
  }

  void observe(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
    isInCreation = beans::isCurrentlyInCreation;
    beans.addBeanPostProcessor(this);
    new Source().activate(environment);
    // Spring Boot has already used these keys.
    Stream.of(
            "debug",
            "trace",
            "logging",
            "spring.application.name",
            "spring.banner",
            "spring.main",
            "spring.output",
            "spring.profiles")
        .forEach(this::record);
    Stream.of("spring.application.name", "spring.profiles").forEach(lookups::record);
  }

  void onBeansCreated() {
    areBeansCreated = true;
  }

  /** Returns whether the environment had a source when its post-processors had just run. */
  boolean isProcessed(String source) {
    return processedSources.contains(source);
  }

  /** Sets the action to run when the application starts to use a key that it did not use. */
  void onUse(Runnable action) {
    onUse = action;
  }

  void signalUse() {
    onUse.run();
  }

  Lookups lookups() {
    return lookups;
  }

  Rereads rereads() {
    return rereads;
  }

  @Override
  public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String bean) {
    beansInCreation().push(bean);
    return null;
  }

  private Deque<String> beansInCreation() {
    Deque<String> beans = creating.get();
    while (!beans.isEmpty() && !isInCreation.test(beans.getFirst())) {
      beans.pop();
    }
    return beans;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (Thread.currentThread() == startingThread && !isInCreation.test(name)) {
      reboundAtStartup = name;
    }
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (Thread.currentThread() == startingThread && name.equals(reboundAtStartup)) {
      reboundAtStartup = STARTUP;
    }
    return bean;
  }

  private void record(String key) {
    Deque<String> beans = beansInCreation();
    if (beans.isEmpty()) {
      rereads.record(key);
    }
    String reader = beans.isEmpty() ? startupReader() : beans.getFirst();
    if (reader != null) {
      add(reader, key);
    }
    // What a scoped bean initializes outlives it.
    if ((reader == null || ScopedProxyUtils.isScopedTarget(reader))
        && lookups.tryInspect(key)
        && StackWalker.getInstance().walk(frames -> frames.anyMatch(this::isInitializer))) {
      add(INITIALIZER_PREFIX + version, key);
    }
  }

  /** A load balancer, for example, gets its context at the first call to its service. */
  private boolean isInitializer(StackFrame frame) {
    return switch (frame.getMethodName()) {
      case "createContext" -> frame.getClassName().equals(NamedContextFactory.class.getName());
      case "refresh" ->
          areBeansCreated
              && frame.getClassName().equals(AbstractApplicationContext.class.getName());
      case "<clinit>" -> areBeansCreated;
      default -> false;
    };
  }

  private void add(String reader, String key) {
    ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
    if (!name.isEmpty()) {
      reads
          .computeIfAbsent(reader, any -> new Reads(ConcurrentHashMap.newKeySet(), current))
          .names
          .add(name);
    }
  }

  /**
   * Names the reader of a lookup outside the creation of beans, or returns null if it is not part
   * of startup. Startup includes other threads until the beans exist, and the starting thread until
   * its runners and listeners have returned.
   */
  private @Nullable String startupReader() {
    Thread starting = startingThread;
    boolean isStarting = Thread.currentThread() == starting;
    if (starting == null || (areBeansCreated && !isStarting)) {
      return null;
    } else if (isStarting && !areBeansCreated) {
      return reboundAtStartup;
    }
    List<String> stack =
        StackWalker.getInstance().walk(frames -> frames.map(StackFrame::getClassName).toList());
    int run = stack.indexOf(SpringApplication.class.getName());
    if (isStarting && (run < 0 || --runnerReadsLeft < 0)) {
      startingThread = null;
      return null;
    }
    return stack.stream()
        .limit(run < 0 ? stack.size() : run)
        .filter(PLUMBING.asMatchPredicate().negate())
        .findFirst()
        .map(CLASS_PREFIX::concat)
        .orElse(reboundAtStartup);
  }

  /** Sets the values that readers get from now on. */
  void setCurrent(Values values) {
    current = values;
    version.incrementAndGet();
    lookups.resetInspections();
  }

  /** Returns the reads by the name of the bean, with an empty name for startup. */
  Map<String, Reads> all() {
    return reads;
  }

  boolean isAffected(String reader, Change change) {
    Reads known = reads.get(reader);
    return known != null && changedFor(known, change).findAny().isPresent();
  }

  /** Returns the changed names that would give the reader something else if it read them again. */
  Stream<ConfigurationPropertyName> changedFor(Reads reader, Change change) {
    return change.names().stream()
        .filter(reader::include)
        .filter(name ->
            !change.isOnlyRespelt(name)
                || mayBeInMap(reader, name)
                || lookups.isReadLiterally(change.before().key(name))
                || lookups.isReadLiterally(change.after().key(name)));
  }

  private boolean mayBeInMap(Reads reader, ConfigurationPropertyName name) {
    return reader.names.stream()
        .anyMatch(each -> each.isAncestorOf(name) && !lookups.isObject(each));
  }
}
