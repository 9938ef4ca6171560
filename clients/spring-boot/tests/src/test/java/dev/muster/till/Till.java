package dev.muster.till;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.convert.converter.Converter;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.Assert;

/** An application whose beans do more with their configuration than hold it. */
@SpringBootConfiguration
@EnableAutoConfiguration
@EnableScheduling
@EnableConfigurationProperties(TillProperties.class)
@Import({
  Till.Greetings.class,
  Till.Range.class,
  Till.Job.class,
  Till.Receipts.class,
  Till.Tax.class,
  Till.MoneyConverter.class
})
public class Till {
  /** The values that {@link Job} has run with, and those that a {@link Pool} was opened with. */
  static final Set<Integer> JOB_RATES = ConcurrentHashMap.newKeySet();

  static final List<Integer> OPENED_POOLS = new CopyOnWriteArrayList<>();

  @Autowired TillProperties properties;
  @Autowired Range range;
  @Autowired Job job;
  @Autowired Pool pool;
  @Autowired Supplier<String> greeting;
  @Autowired Tax tax;
  @Autowired Drawer drawer;

  /** Returns what the beans use. It leaves out the random values. */
  Map<String, Object> state() {
    Map<String, Object> state = new TreeMap<>();
    state.put("lanes", properties.getLanes());
    state.put("static lanes", TillProperties.sharedLanes);
    state.put("static instance", TillProperties.instance.getTimeout());
    state.put("timeout", properties.getTimeout());
    state.put("paths", List.copyOf(properties.getPaths()));
    state.put("menu", properties.getMenu());
    state.put("fee", properties.getFee());
    state.put("cashiers", List.copyOf(properties.getCashiers()));
    Map<String, String> labels = new TreeMap<>(properties.getLabels());
    labels.remove("random");
    state.put("labels", labels);
    state.put("width", properties.getPrinter().getWidth());
    state.put("range", range.bounds());
    state.put("rate", job.rate());
    state.put("pool", pool.size());
    state.put("greeting", greeting.get());
    state.put("tax", tax.getPercent());
    state.put("drawer", drawer.openSlots);
    return state;
  }

  @Bean
  @RefreshScope
  static Pool pool(@Value("${pool.size:1}") int size) {
    return new Pool(size);
  }

  @Bean
  @ConfigurationProperties("drawer")
  static Drawer drawer() {
    return new Drawer();
  }

  /** Opens something when it is initialized, and can fail only then. */
  public static class Drawer {
    private int slots = 1;
    volatile int openSlots;

    @PostConstruct
    void open() {
      Assert.isTrue(slots < 100, "The drawer is too small");
      openSlots = slots;
    }

    @PreDestroy
    void close() {
      openSlots = 0;
    }

    public void setSlots(int slots) {
      this.slots = slots;
    }
  }

  public static class Pool implements AutoCloseable {
    private final int size;
    private volatile boolean isClosed;

    Pool(int size) {
      OPENED_POOLS.add(size);
      Assert.isTrue(size < 100, "The database refuses so many connections");
      this.size = size;
    }

    public int size() {
      Assert.state(!isClosed, "The pool is closed");
      return size;
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }

  /** Reads two properties as one version. */
  @RefreshScope
  public static class Range {
    private final List<Integer> bounds;

    Range(TillProperties properties) {
      bounds = List.of(properties.getLow(), properties.getHigh());
      Assert.isTrue(bounds.get(0) < bounds.get(1), "The range is empty");
    }

    public List<Integer> bounds() {
      return bounds;
    }
  }

  @RefreshScope
  public static class Job {
    @Value("${job.rate:1}")
    int rate;

    @Scheduled(fixedDelay = 2)
    public void run() {
      JOB_RATES.add(rate);
    }

    public int rate() {
      return rate;
    }
  }

  /** Copies one property, and reads another at each use. */
  public static class Receipts {
    final ZoneId zone;
    private final TillProperties properties;

    Receipts(TillProperties properties) {
      this.properties = properties;
      this.zone = ZoneId.of(properties.getZone());
    }

    int lanes() {
      return properties.getLanes();
    }
  }

  @RefreshScope
  @ConfigurationProperties("tax")
  public static class Tax {
    private int percent;

    public int getPercent() {
      return percent;
    }

    public void setPercent(int percent) {
      this.percent = percent;
    }
  }

  /** The bean method gets its properties through a field, and not as a parameter. */
  @Configuration
  static class Greetings {
    @Autowired TillProperties properties;

    @Bean
    @RefreshScope
    Supplier<String> greeting() {
      String text = "Welcome to our " + properties.getLanes() + " lanes";
      return () -> text;
    }
  }

  @ConfigurationPropertiesBinding
  static class MoneyConverter implements Converter<String, TillProperties.Money> {
    @Override
    public TillProperties.Money convert(String text) {
      int cents = Integer.parseInt(text.replace("c", ""));
      return new TillProperties.Money(cents / 100, cents % 100);
    }
  }

  static SpringApplicationBuilder application(Class<?>... more) {
    return new SpringApplicationBuilder(Till.class).sources(more).web(WebApplicationType.NONE);
  }
}
