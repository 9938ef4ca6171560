package dev.muster.till;

import jakarta.annotation.PostConstruct;
import jakarta.validation.constraints.Min;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.validation.annotation.Validated;

/** A properties bean with accessors of many kinds, and a job. */
@Validated
@ConfigurationProperties("till")
public class TillProperties {
  static volatile int sharedLanes;
  static volatile TillProperties instance;

  final AtomicInteger runs = new AtomicInteger();
  final AtomicInteger initializations = new AtomicInteger();

  @Min(1)
  private volatile int lanes = 1;

  private volatile long millis = 1000;
  private volatile String zone = "UTC";
  private volatile String secret = "";
  private volatile String id = "";
  private volatile int low;
  private volatile int high = 10;
  private volatile List<String> paths = List.of();
  private volatile Menu menu;
  private volatile Money fee;
  private final List<String> cashiers = new ArrayList<>();
  private final Map<String, String> labels = new LinkedHashMap<>();
  private final Printer printer = new Printer();

  public record Menu(List<String> items) {
    public Menu {
      items = List.copyOf(items);
    }
  }

  /** Only the application's own converter can create it. */
  public record Money(int units, int cents) {}

  public static class Printer {
    private volatile int width = 40;

    int getWidth() {
      return width;
    }

    void setWidth(int width) {
      this.width = width;
    }
  }

  @PostConstruct
  void initialize() {
    instance = this;
    initializations.incrementAndGet();
  }

  @Scheduled(fixedDelay = 2)
  void run() {
    runs.incrementAndGet();
  }

  public int getLanes() {
    return lanes;
  }

  public void setLanes(int lanes) {
    this.lanes = lanes;
    sharedLanes = lanes;
  }

  public long getTimeout() {
    return millis;
  }

  public void setTimeout(long seconds) {
    millis = seconds * 1000;
  }

  public List<String> getPaths() {
    return paths;
  }

  public void setPaths(List<String> names) {
    paths = new ArrayList<>(names.stream().map(name -> "/" + name).toList());
  }

  public List<String> getCashiers() {
    return cashiers;
  }

  public Map<String, String> getLabels() {
    return labels;
  }

  public Printer getPrinter() {
    return printer;
  }

  public String getZone() {
    return zone;
  }

  public void setZone(String zone) {
    this.zone = zone;
  }

  public String getSecret() {
    return secret;
  }

  public void setSecret(String secret) {
    this.secret = secret;
  }

  public String getId() {
    return id;
  }

  public void setId(String id) {
    this.id = id;
  }

  public int getLow() {
    return low;
  }

  public void setLow(int low) {
    this.low = low;
  }

  public int getHigh() {
    return high;
  }

  public void setHigh(int high) {
    this.high = high;
  }

  public Menu getMenu() {
    return menu;
  }

  public void setMenu(Menu menu) {
    this.menu = menu;
  }

  public Money getFee() {
    return fee;
  }

  public void setFee(Money fee) {
    this.fee = fee;
  }
}
